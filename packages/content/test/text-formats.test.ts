/** Quill Deltas, line ends, and find and replace. */
import * as fc from "fast-check";
import Delta from "quill-delta";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { comment, copyOf, paragraph, read, shown, text, type, typed, write, written } from "./editor.ts";

const DELTA = { format: "delta" };
const REPLACE = { format: "replace" };

describe("a Delta", () => {
  const recipe = (dish) =>
    new Delta()
      .insert("Make ")
      .insert(dish, { italic: true })
      .insert("\n", { list: "bullet" })
      .insert({ image: "a.png" })
      .insert("\n");

  it("[FMT5] turns any content into any other, and makes no edit if it is equal", LONG, async () => {
    const insert = fc.constantFrom("a", "bc", "😀", "\n", { image: "d" }, { image: "e" }, { formula: "f" });
    const attributes = fc.constantFrom(undefined, { bold: true }, { link: "/g", bold: true }, { size: { px: 9 } });
    const delta = fc
      .array(fc.tuple(insert, attributes), { maxLength: 8 })
      .map((ops) => ops.reduce((all, op) => all.insert(...op), new Delta()));
    const finalLineFeeds = ({ ops }) => /\n*$/.exec(ops.map((op) => op.insert).join(""))[0].length;
    const property = fc.property(delta, delta, (old, wanted) => {
      const doc = new Y.Doc();
      doc.getText("quill").applyDelta(old.ops);
      expect(write(doc, old, DELTA)).toBeUndefined();
      write(doc, wanted, DELTA);
      const isImplied = finalLineFeeds(wanted) === finalLineFeeds(old) + 1 && !wanted.ops.at(-1).attributes;
      const expected =
        isImplied && (old.length() > 0 || wanted.length() === 1) ? wanted.slice(0, wanted.length() - 1) : wanted;
      expect(new Delta(doc.getText("quill").toDelta()).diff(expected).ops).toEqual([]);
      expect(JSON.parse(read(doc, "delta"))).toEqual({ ops: expected.ops });
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it.each([
    ["nothing", new Delta()],
    ["a word", new Delta().insert("Hello")],
    ["a bold word", new Delta().insert("Hello", { bold: true })],
    ["a new line", new Delta().insert("Hello\n")],
    ["an image", new Delta().insert({ image: "a.png" })],
  ])("[FMT5] does not store the line feed that Quill adds after %s", (_, stored) => {
    const doc = new Y.Doc();
    doc.getText("quill").applyDelta(stored.ops);
    expect(write(doc, stored.concat(new Delta().insert("\n")), DELTA)).toBeUndefined();
  });

  it("[CNT2] keeps typing and formatting since its base", () => {
    const doc = written(recipe("pie"), DELTA);
    const base = copyOf(doc);
    doc.getText("quill").applyDelta([{ insert: "Now: " }, { retain: 4, attributes: { bold: true } }]);
    write(doc, recipe("pies"), { ...DELTA, base });
    const expected = recipe("pies").compose(new Delta().insert("Now: ").retain(4, { bold: true }));
    expect(JSON.parse(read(doc, "delta")).ops).toEqual(expected.ops);
  });

  it.each([
    [{ insert: "a" }, 'an object with "ops"'],
    [[{ insert: "a" }, { retain: 1 }], 'ops[1]: an operation must "insert"'],
    [[{ insert: "a", attributes: [] }], '"attributes" must be an object'],
    [[{ insert: "a", attributes: { link: "javascript:b" } }], "unsafe URL"],
  ])("[CNT4] rejects %j", (content, cause) => {
    expect(() => written(content, DELTA)).toThrow(cause);
  });
});

describe("CRLF in text", () => {
  it("[FMT6] is kept in a document that an editor wrote with CRLF", () => {
    const doc = new Y.Doc();
    doc.getText("text").insert(0, "a\r\nb");
    expect(write(doc, "a\r\nb", { format: "text" })).toBeUndefined();
  });
});

describe("find and replace", () => {
  it("[FMT7] changes one passage of rich text, and keeps comments and typing since its base", () => {
    const blocks = (last) => [paragraph("Meet ", text("on Monday at noon", comment("1"))), paragraph(last)];
    const doc = typed(...blocks("Bring tea"));
    const base = copyOf(doc);
    type(doc, blocks("Bring green tea"));
    for (let attempt = 0; attempt < 2; attempt++)
      write(doc, { find: "Monday", replace: "**Friday**" }, { ...REPLACE, base });
    expect(shown(doc).toString()).toBe(
      'doc(paragraph("Meet ", comment("on "), bold(comment("Friday")), comment(" at noon")), paragraph("Bring green tea"))',
    );
  });

  it("[FMT7] inserts the replacement literally into plain text", () => {
    const doc = written("a.*b", { format: "text" });
    write(doc, { find: ".*", replace: "$& $1" }, REPLACE);
    expect(read(doc, "text")).toBe("a$& $1b");
  });
});
