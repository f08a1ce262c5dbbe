/** Quill Deltas, line ends, and find and replace, through a peer and its HTTP API. */
import Delta from "quill-delta";
import { describe, expect, it } from "vitest";
import { askPeer } from "../../ask.ts";
import { startPeer, temporaryFolder } from "../../peers.ts";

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
    await peer.write("a", recipe("stew").ops, { ...DELTA, overwrite: true });
    expect((await ask("GET", "/documents/a?format=delta")).json()).toEqual({ ops: recipe("stew").ops });
    expect((await ask("GET", `/past/a?format=delta&version=${id}`)).json()).toEqual({ ops: recipe("pie").ops });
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
});

describe("find and replace", () => {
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
