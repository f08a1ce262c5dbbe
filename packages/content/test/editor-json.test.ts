/** JSON and schemas as real editors produce them. */
import { Node, getSchema } from "@tiptap/core";
import { StarterKit } from "@tiptap/starter-kit";
import { Schema } from "prosemirror-model";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { serializeSchema } from "../src/schema/schema-option.ts";
import { FULL, mention, node, paragraph, prepare, read, shown, text, typed, write, written } from "./editor.ts";
import { basic } from "./editors.ts";

const JSON_FORMAT = { format: "prosemirror", schema: FULL };

describe("ProseMirror JSON", () => {
  const link = (href) => ({ type: "link", attrs: { href } });

  it.each([
    ["a bold mention", paragraph("Ask ", { ...mention("ann"), marks: [{ type: "bold" }] }), "content[0].content[1]: "],
    ["a linked image", { ...node("image", [], { src: "a.png" }), marks: [link("/a")] }, 'without "link"'],
    ["a link to a file share", paragraph(text("sheet", link("file://server/a.xlsx"))), undefined],
    ["empty attributes from PHP", node("paragraph", [text("a", { type: "bold", attrs: [] })], []), undefined],
  ])("[FMT8] with %s is stored as the editor's binding stores it", (_, block, warning) => {
    const doc = new Y.Doc();
    const { update, result } = prepare(doc, node("doc", [block]), JSON_FORMAT);
    Y.applyUpdate(doc, update);
    expect(shown(doc).toJSON()).toEqual(shown(typed(block)).toJSON());
    expect(result.warnings).toEqual(warning && [{ line: 1, message: expect.stringContaining(warning) }]);
    expect(write(doc, node("doc", [block]), JSON_FORMAT)).toBeUndefined();
  });

  it("[FMT8] may have the schema's own top node, whose attributes are left out", () => {
    const nodes = { page: { content: "paragraph+" }, paragraph: { content: "text*" }, text: {} };
    const options = { ...JSON_FORMAT, schema: JSON.stringify({ nodes, topNode: "page" }) };
    const content = node("page", [paragraph("a")], { dir: "auto" });
    expect(prepare(new Y.Doc(), content, options).result.warnings).toHaveLength(1);
    expect(read(written(content, options))).toBe("a\n");
    expect(() => written(content, JSON_FORMAT)).toThrow('must have "type": "doc"');
  });
});

describe("an attribute", () => {
  const schemaWith = (alt) => {
    const image = Node.create({ name: "image", group: "block", addAttributes: () => ({ src: { default: "" }, alt }) });
    return getSchema([StarterKit, image]);
  };
  const optional = schemaWith({ default: undefined, validate: "string|undefined" });

  it.each([
    ["an object", serializeSchema(optional)],
    ["a file", serializeSchema(JSON.parse(JSON.stringify(optional.spec)))],
  ])("[FMT94] whose default is undefined is optional in a schema from %s", (_, schema) => {
    expect(read(written("![](a.png)", { schema }))).toBe("![](a.png)\n");
  });

  it.each([
    ["Tiptap's schema", serializeSchema(schemaWith({ isRequired: true }))],
    ["ProseMirror's schema", serializeSchema(new Schema(basic.schema.spec))],
    ["a file with ProseMirror's schema", basic.spec],
  ])("[CNT4] without a default is required in %s", (_, schema) => {
    const image = node("image");
    const content = node("doc", [schema.includes('"bold"') ? image : paragraph(image)]);
    expect(() => written(content, { ...JSON_FORMAT, schema })).toThrow("No value supplied");
  });
});
