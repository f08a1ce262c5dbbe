/** Quill Deltas, line ends, and find and replace. */
import * as fc from "fast-check";
import Delta from "quill-delta";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { comment, copyOf, paragraph, read, shown, text, type, typed, write, written } from "./editor.ts";

const DELTA = { format: "delta" };
const REPLACE = { format: "replace" };

async function start() {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  return { peer, ask: (method, path, body?, headers?) => askPeer(data, method, path, body, headers) };
}

describe("a Delta", () => {
  const recipe = (dish) =>
    new Delta()
      .insert("Make ")
      .insert(dish, { italic: true })
      .insert("\n", { list: "bullet" })
      .insert({ image: "a.png" })
      .insert("\n");

  it("[FMT5] is written and read over HTTP, also at an earlier time", async () => {
    const { peer, ask } = await start();
    expect((await ask("PUT", "/documents/a?format=delta", recipe("pie"))).json()).toMatchObject({ root: "quill" });
    const { id } = await peer.saveVersion("a", { label: "first" });
    await peer.write("a", recipe("stew").ops, DELTA);
    expect((await ask("GET", "/documents/a?format=delta")).json()).toEqual({ ops: recipe("stew").ops });
    expect((await ask("GET", `/past/a?format=delta&version=${id}`)).json()).toEqual({ ops: recipe("pie").ops });
  });

  it("[FMT5] turns any content into any other, and makes no edit if it is equal", () => {
    const insert = fc.constantFrom("a", "bc", "😀", "\n", { image: "d" }, { image: "e" }, { formula: "f" });
    const attributes = fc.constantFrom(undefined, { bold: true }, { link: "/g", bold: true }, { size: { px: 9 } });
    const delta = fc
      .array(fc.tuple(insert, attributes), { maxLength: 8 })
      .map((ops) => ops.reduce((all, op) => all.insert(...op), new Delta()));
    const property = fc.property(delta, delta, (old, wanted) => {
      const doc = new Y.Doc();
      doc.getText("quill").applyDelta(old.ops);
      expect(write(doc, old, DELTA)).toBeUndefined();
      write(doc, wanted, DELTA);
      expect(new Delta(doc.getText("quill").toDelta()).diff(wanted).ops).toEqual([]);
      expect(JSON.parse(read(doc, "delta"))).toEqual({ ops: wanted.ops });
    });
    fc.assert(property, { numRuns: 300 });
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
  it("[FMT6] is stored as LF by every kind of write", async () => {
    const { peer, ask } = await start();
    const plain = { "content-type": "text/plain" };
    await ask("PUT", "/documents/a", "a\r\nb\r\r\n", plain);
    await ask("POST", "/documents/a", "c\r\nd\r", plain);
    await peer.write("a", { find: "a\r\nb", replace: "a\r\nx\r\nb" }, REPLACE);
    await peer.write("b", "a\r\nb\rc", { format: "text" });
    await peer.write("c", [{ insert: "a\r\n" }], DELTA);
    const texts = await Promise.all(
      ["a", "b", "c"].map(async (name) => (await peer.read(name, { format: "text" })).content),
    );
    expect(texts).toEqual(["a\nx\nb\nc\nd\n", "a\nb\rc", "a\n"]);
  });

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

  it("[FMT7] changes nothing if the passage is missing or ambiguous, or the request is invalid", async () => {
    const { peer, ask } = await start();
    await peer.write("a", "aaa\n\nb 😀", { format: "markdown" });
    await peer.write("map", { a: "b" }, { format: "json" });
    const outcome = async (name, body) => {
      const response = await ask("PATCH", `/documents/${name}?format=replace`, body);
      return `${response.status} ${response.json().code}`;
    };
    expect(await outcome("a", { find: "c", replace: "" })).toBe("409 YARROW_PASSAGE_NOT_FOUND");
    expect(await outcome("a", { find: "aa", replace: "" })).toBe("409 YARROW_PASSAGE_AMBIGUOUS");
    expect(await outcome("none", { find: "a", replace: "" })).toBe("409 YARROW_PASSAGE_NOT_FOUND");
    expect(await outcome("a", { find: "b", replace: "![c](d)" })).toBe("400 YARROW_CONTENT_INVALID");
    expect(await outcome("a", { find: "\ud83d", replace: "" })).toBe("400 YARROW_CONTENT_INVALID");
    expect(await outcome("map", { find: "b", replace: "" })).toBe("400 YARROW_CONTENT_INVALID");
    expect(await outcome("a", { find: "b" })).toBe("400 YARROW_CONTENT_INVALID");
    expect((await peer.read("a", { format: "markdown" })).content).toBe("aaa\n\nb 😀\n");
    expect(peer.documents().map(({ name }) => name)).toEqual(["a", "map"]);
    const lossy = await ask("PATCH", "/documents/a?format=replace&lossy=true", { find: "b 😀", replace: "![c](d)" });
    expect(lossy.json()).toMatchObject({ changed: true, warnings: [{ line: 3 }] });
  });
});
