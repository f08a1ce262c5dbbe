/** Random documents, made and judged by Tiptap's own schema and binding. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { rounds } from "@yarrow/testing/rounds";
import { FULL, comment, fullSchema, mention, node, read, shown, text, typed, write, written } from "./editor.ts";

const RUNS = { numRuns: rounds(100) };
const PIECES = [
  ...String.raw`a b cat dog 1 1. 2) 漢字 😀 é * _ ** # - + > < <b> & &amp; [ ] ( ) ! | \ ~ = : . " ' [^1]:`.split(" "),
  "`",
  " ",
  " ",
  " ",
  "  ",
  "\t",
  "\u00a0",
];
const words = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 5 }).map((parts) => parts.join(""));
const link = words.map((href) => ({ type: "link", attrs: { href } }));
const marks = fc.oneof(
  fc.constant([]),
  fc.constant(["code"]),
  fc.subarray(["bold", "italic", "strike", "underline", comment("a"), comment("b")], { maxLength: 3 }),
  link.map((mark) => [mark]),
  link.map((mark) => [mark, "bold"]),
);
const inline = fc.array(
  fc.oneof(
    { weight: 8, arbitrary: fc.tuple(words, marks).map(([run, its]) => text(run, ...its)) },
    fc.constant(node("hardBreak")),
    words.map(mention),
  ),
  { maxLength: 5 },
);
const paragraph = inline.map((content) => node("paragraph", content));
const some = (element, maxLength = 3) => fc.array(element, { minLength: 1, maxLength });
const row = (cell) =>
  fc.tuple(paragraph, paragraph).map((cells) =>
    node(
      "tableRow",
      cells.map((one) => node(cell, [one])),
    ),
  );
const { block } = fc.letrec((tie) => {
  const item = (type, attrs) =>
    fc
      .tuple(paragraph, fc.array(tie("block"), { maxLength: 2 }), attrs)
      .map(([first, rest, its]) => node(type, [first, ...rest], its));
  return {
    block: fc.oneof(
      { maxDepth: 2 },
      { weight: 6, arbitrary: paragraph },
      fc.tuple(inline, fc.integer({ min: 1, max: 6 })).map(([content, level]) => node("heading", content, { level })),
      fc
        .tuple(some(words), fc.constantFrom(null, "js"))
        .map(([lines, language]) => node("codeBlock", [lines.join("\n")], { language })),
      fc.constant(node("horizontalRule")),
      fc.tuple(words, words).map(([src, alt]) => node("image", [], { src, alt })),
      some(tie("block")).map((content) => node("blockquote", content)),
      some(tie("block")).map((content) => node("callout", content, { id: "x" })),
      some(item("listItem", fc.constant({}))).map((items) => node("bulletList", items)),
      fc
        .tuple(some(item("listItem", fc.constant({}))), fc.nat(11))
        .map(([items, start]) => node("orderedList", items, { start })),
      some(item("taskItem", fc.record({ checked: fc.boolean() }))).map((items) => node("taskList", items)),
      fc.tuple(row("tableHeader"), row("tableCell")).map((rows) => node("table", rows)),
    ),
  };
});
const blocks = some(block, 5);
/** Two documents that share some blocks. */
const related = fc.tuple(blocks, blocks, blocks).map(([kept, old, added]) => [
  [...old, ...kept],
  [...added, ...kept.toReversed()],
]);

/** Overlapping marks of one type have no defined order. */
const normal = (content) =>
  JSON.parse(
    JSON.stringify(content, (key, value) =>
      key === "marks" ? value.map((mark) => JSON.stringify(mark)).sort() : value,
    ),
  );

describe("random documents", () => {
  it("[CNT1] are not edited when they are read and written back, even with the default schema", async () => {
    const property = fc.property(blocks, (content) => {
      const doc = typed(...content);
      expect(write(doc, read(doc))).toBeUndefined();
      expect(write(doc, read(doc, "prosemirror"), { format: "prosemirror" })).toBeUndefined();
      expect(write(doc, shown(doc).toJSON(), { format: "prosemirror", schema: FULL })).toBeUndefined();
    });
    await fc.assert(property, RUNS);
  });

  it("become exactly the ProseMirror JSON that is written", async () => {
    const property = fc.property(related, ([old, wanted]) => {
      const doc = typed(...old);
      write(doc, node("doc", wanted), { format: "prosemirror", schema: FULL });
      const [result, expected] = [shown(doc), shown(typed(...wanted))];
      const characters = (content) => {
        const found = [];
        content.descendants((child) => {
          const { marks: its, type, attrs } = normal(child.toJSON());
          found.push(...(child.isText ? child.text.split("").map((unit) => [unit, its]) : [[type, attrs]]));
        });
        return found;
      };
      expect(characters(result)).toEqual(characters(expected));
      expect(result.nodeSize).toBe(expected.nodeSize);
    });
    await fc.assert(property, RUNS);
  });

  it("read as the Markdown that is written, and stay valid", async () => {
    const property = fc.property(related, ([old, wanted]) => {
      const [doc, markdown] = [typed(...old), read(typed(...wanted))];
      // Hidden marks can conflict with new inline code, which the schema check would reject.
      write(doc, markdown, { schema: FULL, check: false });
      expect(write(doc, markdown, { schema: FULL })).toBeUndefined();
      expect(write(typed(...(shown(doc).toJSON().content ?? [])), markdown, { schema: FULL })).toBeUndefined();
      if (markdown !== "") fullSchema.nodeFromJSON(shown(written(markdown, { schema: FULL })).toJSON()).check();
    });
    await fc.assert(property, RUNS);
  });

  it("rarely need to embed a block that Markdown has a syntax for", async () => {
    const blocks = await fc.sample(block, { numRuns: 300, seed: 1 });
    const sample = blocks.filter(({ type }) => type !== "callout");
    const embedded = sample.map((one) => read(typed(one))).filter((markdown) => markdown.startsWith("```yarrow-node"));
    expect(embedded.length).toBeLessThan(sample.length / 50);
  });

  it("become exactly the JSON that is written, with nested shared types", async () => {
    const key = fc.constantFrom("a", "b", "c");
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.nat(3),
        words,
        fc.constant(null),
        fc.array(tie("value")),
        fc.dictionary(key, tie("value"), { noNullPrototype: true }),
      ),
    }));
    const share = (plain) => {
      if (typeof plain === "string") return new Y.Text(plain);
      if (Array.isArray(plain)) return Y.Array.from(plain.map(share));
      return plain !== null && typeof plain === "object"
        ? new Y.Map(Object.entries(plain).map(([name, field]) => [name, share(field)]))
        : plain;
    };
    const property = fc.property(value, value, (old, wanted) => {
      const doc = new Y.Doc();
      doc.getMap("data").set("x", share(old));
      expect(write(doc, { x: old }, { format: "json" })).toBeUndefined();
      write(doc, { x: wanted }, { format: "json" });
      expect(doc.getMap("data").toJSON()).toEqual({ x: wanted });
    });
    await fc.assert(property, RUNS);
  });
});
