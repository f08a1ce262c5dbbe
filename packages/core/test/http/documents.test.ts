/** Documents written over HTTP, as programs in any language do it. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { Peer } from "../../src/api/peer.ts";
import { askPeer } from "../ask.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";

const BYTES = { "content-type": "application/octet-stream" };
const TEXT = { "content-type": "text/plain; charset=utf-8" };

async function start(): Promise<{
  readonly peer: Peer;
  readonly ask: (
    ...asked: Parameters<typeof askPeer> extends [string, ...infer Rest] ? Rest : never
  ) => ReturnType<typeof askPeer>;
}> {
  const data = temporaryFolder();
  const peer = await startPeer({ data });
  return { peer, ask: (...asked) => askPeer(data, ...asked) };
}

function updateOf(text: string): Uint8Array {
  const doc = new Y.Doc();
  doc.getText("body").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

describe("a document over HTTP", () => {
  it("takes an update as bytes, and gives it back as bytes, JSON and text", async () => {
    const { peer, ask } = await start();
    const written = await ask("POST", "/documents/team/7/notes", updateOf("hello"), BYTES);
    expect([written.status, written.json()]).toEqual([200, { others: [], token: expect.any(String) }]);
    expect((await ask("GET", "/documents/team/7/notes?format=text")).text).toBe("hello");
    const bytes = (await ask("GET", "/documents/team/7/notes?format=update")).bytes;
    const doc = new Y.Doc();
    Y.applyUpdate(doc, bytes);
    expect(doc.getText("body").toString()).toBe("hello");
    expect(peer.documents().map(({ name }) => name)).toEqual(["team/7/notes"]);
    // Its token holds at any peer, this one too.
    const { token } = written.json() as { token: string };
    expect((await ask("GET", `/documents/team/7/notes?waitFor=${token}`)).status).toBe(200);
  });

  it("accepts bytes without a content type, and rejects an invalid update", async () => {
    const { ask } = await start();
    expect((await ask("POST", "/documents/a", updateOf("x"))).status).toBe(200);
    const bad = await ask("POST", "/documents/a", new Uint8Array([1, 2, 3]), BYTES);
    expect([bad.status, bad.json()]).toMatchObject([400, { code: "YARROW_UPDATE_INVALID" }]);
    const form = await ask("POST", "/documents/a", "x=y", { "content-type": "application/x-www-form-urlencoded" });
    expect([form.status, (form.json() as { error: string }).error]).toEqual([
      415,
      "send application/octet-stream or text/plain as content-type, not application/x-www-form-urlencoded",
    ]);
  });

  it("is named by all that follows, and no dots of it are resolved", async () => {
    const { peer, ask } = await start();
    const names = ["a/../b", "..", "a//b", "a%2Fb", "ü ?#", "/"];
    for (const name of names) {
      const path = `/documents/${name === "a/../b" ? name : encodeURIComponent(name)}`;
      expect([name, (await ask("PUT", path, name, TEXT)).status]).toEqual([name, 200]);
      expect((await ask("GET", `/documents/?name=${encodeURIComponent(name)}&format=text`)).text).toBe(name);
    }
    expect(
      peer
        .documents()
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual(names.toSorted());
    expect((await ask("DELETE", "/documents/a/../b")).json()).toEqual({ deleted: true });
    expect(peer.documents()).toHaveLength(names.length - 1);
  });

  it("text is replaced by an edit that merges with concurrent typing", async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a?root=body", "one\ntwo\nthree\n", TEXT);
    await using handle = await peer.open("a");
    const body = handle.doc.getText("body");
    // Somebody marks a place in the middle; what is written around it leaves the place where it is.
    const place = Y.createRelativePositionFromTypeIndex(body, "one\ntw".length);
    const written = await ask("PUT", "/documents/a?overwrite=true", "ONE\ntwo\nthree\nfour\n", TEXT);
    expect([written.status, written.text]).toEqual([200, expect.any(String)]);
    await expect.poll(() => body.toString()).toBe("ONE\ntwo\nthree\nfour\n");
    expect(Y.createAbsolutePositionFromRelativePosition(place, handle.doc)?.index).toBe("ONE\ntw".length);
  });

  it("a line is appended to text, and not to other types", async () => {
    const { peer, ask } = await start();
    await ask("POST", "/documents/log?root=lines", "first", TEXT);
    await ask("POST", "/documents/log", "second", TEXT);
    expect((await ask("GET", "/documents/log?format=text")).text).toBe("first\nsecond\n");
    await using handle = await peer.open("map");
    handle.doc.getMap("fields").set("a", 1);
    await handle.saved();
    const refused = await ask("PUT", "/documents/map", "x", TEXT);
    expect([refused.status, refused.json()]).toMatchObject([400, { error: expect.stringContaining("is a map") }]);
    expect((await ask("PUT", "/documents/map?root=title", "x", TEXT)).status).toBe(200);
    expect((await ask("PUT", "/documents/map", "x", TEXT)).json()).toMatchObject({
      error: "the document has several roots; set root to one of fields, title",
    });
  });

  it.each([
    [{}, "body"],
    [{ note: "text" }, "note"],
    [{ note: "text", fields: "json" }, "note"],
    [{ note: "text", title: "text" }, "body"],
    [{ fields: "json" }, "body"],
    [{ frontMatter: "text", page: "markdown" }, "body"],
  ] as const)("[CLI32] a line for a document with the roots %j goes to %s", async (formats, root) => {
    const { peer, ask } = await start();
    for (const [one, format] of Object.entries(formats))
      await peer.write("a", format === "json" ? { a: 1 } : "old\n", { format, root: one });
    expect((await ask("POST", "/documents/a", "new", TEXT)).json()).toMatchObject({ root });
    expect((await peer.read("a", { format: "text", root })).content).toBe(root in formats ? "old\nnew\n" : "new\n");
  });

  it("[OPT6] a document's description is refused as its own content, and stored in another document", async () => {
    const { peer, ask } = await start();
    await peer.writeRecords([{ name: "a", value: { status: "open" } }]);
    const { text } = await ask("GET", "/documents/a?format=json");
    const type = { "content-type": "application/json" };
    const refusal = { code: "YARROW_CONTENT_INVALID", hint: expect.stringContaining("roots.ROOT.value") };
    expect((await ask("PUT", "/documents/a", text, type)).json()).toMatchObject(refusal);
    expect((await ask("PUT", "/documents/a?format=json", text, type)).json()).toMatchObject(refusal);
    expect((await ask("PATCH", "/documents/a", text, type)).json()).toMatchObject(refusal);
    expect((await peer.record("a"))?.value).toEqual({ status: "open" });
    expect((await ask("PUT", "/documents/b", text, type)).status).toBe(200);
  });

  it("a text comes in the encoding that it names, or is refused", async () => {
    const { ask } = await start();
    const latin = Buffer.from("grün", "latin1");
    expect((await ask("PUT", "/documents/a", latin, TEXT)).json()).toMatchObject({
      error: expect.stringContaining("charset"),
    });
    const ISO = { "content-type": "text/plain; charset=ISO-8859-1" };
    // Packed, it would be text in any one-byte charset.
    expect((await ask("PUT", "/documents/a", latin, { ...ISO, "content-encoding": "gzip" })).status).toBe(415);
    await ask("PUT", "/documents/a", latin, ISO);
    expect((await ask("GET", "/documents/a?format=text")).text).toBe("grün");
    const windows = { "content-type": 'Text/Plain; charset="windows-1252";format=flowed' };
    await ask("PUT", "/documents/a?overwrite=true", Buffer.from([0x35, 0x80]), windows);
    expect((await ask("PUT", "/documents/a", Buffer.from("text", "utf16le"), TEXT)).status).toBe(400);
    for (const type of ["text/plain; charset=nonsense", "text"])
      expect((await ask("PUT", "/documents/a", "text", { "content-type": type })).status, type).toBe(415);
    expect((await ask("GET", "/documents/a?format=text")).text).toBe("5€");
  });
});

describe("a condition over HTTP", () => {
  it("a write applies only if the document matches If-Match", async () => {
    const { ask } = await start();
    expect((await ask("PUT", "/documents/a", "x", { ...TEXT, "if-match": "*" })).status).toBe(412);
    expect((await ask("PUT", "/documents/a", "x", { ...TEXT, "if-none-match": "*" })).status).toBe(200);
    expect((await ask("PUT", "/documents/a", "y", { ...TEXT, "if-none-match": "*" })).status).toBe(412);
    const { headers } = await ask("GET", "/documents/a");
    const etag = headers.etag ?? "";
    expect((await ask("PUT", "/documents/a", "xy", { ...TEXT, "if-match": etag })).status).toBe(200);
    for (const [method, body] of [
      ["PUT", "z"],
      ["POST", updateOf("z")],
      ["DELETE", undefined],
    ] as const) {
      const late = await ask(method, "/documents/a", body, { ...(method === "POST" ? BYTES : TEXT), "if-match": etag });
      // The document is named once.
      const error = expect.stringMatching(/^"?a"?: the document has changed/);
      const refusal = { error, code: "YARROW_DOCUMENT_CHANGED" };
      expect([method, late.status, late.json()]).toEqual([method, 412, refusal]);
    }
    expect((await ask("GET", "/documents/a?format=text")).text).toBe("xy");
    expect((await ask("PUT", "/documents/a", "z", { ...TEXT, "if-match": "W/nonsense" })).status).toBe(400);
    // What a proxy that compresses makes of it.
    const weak = `W/${(await ask("GET", "/documents/a")).headers.etag}`;
    expect((await ask("PUT", "/documents/a", "z", { ...TEXT, "if-match": weak })).status).toBe(200);
  });

  it.each(["erase", "revert"])("%s also honours If-Match", async (verb) => {
    const { peer, ask } = await start();
    const etag = async () => (await ask("GET", "/documents/a")).headers.etag;
    await ask("PUT", "/documents/a", "x", TEXT);
    const [stale, then] = [await etag(), peer.documents()[0].changedAt];
    await until(() => Date.now() > then.getTime() + 1);
    await ask("PUT", "/documents/a?overwrite=true", "xy", TEXT);
    const path = verb === "erase" ? "/erase/a" : `/revert/a?at=${then.getTime()}`;
    expect((await ask("POST", path, undefined, { "if-match": stale })).status).toBe(412);
    expect((await ask("GET", "/documents/a?format=text")).text).toBe("xy");
    expect((await ask("POST", path, undefined, { "if-match": await etag() })).status).toBe(200);
    expect((await peer.show("a")).roots.text?.value).toBe(verb === "erase" ? undefined : "x");
  });

  it("[LNK72] follows RFC 9110 for lists, foreign tags and tags changed by a compressing proxy", async () => {
    const { ask } = await start();
    const cases = [
      ["PUT", "if-match", '"a,b", TAG', 200],
      ["PUT", "if-match", ", TAG ,", 200],
      ["PUT", "if-match", '"HEX-gzip"', 200],
      ["PUT", "if-match", 'W/"HEX-br"', 200],
      ["PUT", "if-match", '"xyzzy"', 412],
      ["PUT", "if-match", '""', 412],
      ["PUT", "if-match", "HEX", 400],
      ["PUT", "if-none-match", '"other"', 200],
      ["PUT", "if-none-match", '"other", W/TAG', 412],
      ["GET", "if-match", '"other"', 412],
      ["GET", "if-match", '"other", TAG', 200],
      ["GET", "if-match", "*", 200],
      ["HEAD", "if-none-match", '"HEX-zstd"', 304],
      ["GET", "if-none-match", "*", 304],
    ];
    await ask("PUT", "/documents/a", "x", TEXT);
    for (const [index, [method, header, pattern, status]] of cases.entries()) {
      const { etag } = (await ask("GET", "/documents/a")).headers;
      const value = pattern.replace("TAG", etag).replace("HEX", etag.slice(1, -1));
      const answer = await ask(method, "/documents/a", method === "PUT" ? `v${index}` : undefined, {
        ...TEXT,
        [header]: value,
      });
      expect([method, header, pattern, answer.status]).toEqual([method, header, pattern, status]);
    }
  });

  it("is checked even if the write would change nothing", async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a", "x", TEXT);
    const { etag } = (await ask("GET", "/documents/a")).headers;
    const revert = `/revert/a?at=${peer.documents()[0].changedAt.getTime()}`;
    for (const [method, path, body] of [
      ["PUT", "/documents/a", "x"],
      ["POST", revert],
    ]) {
      const status = async (headers) => (await ask(method, path, body, { ...TEXT, ...headers })).status;
      const conditions = [{ "if-match": '"stale"' }, { "if-none-match": "*" }, { "if-match": etag }];
      expect(await Promise.all(conditions.map(status))).toEqual([412, 412, 200]);
    }
    await ask("POST", "/erase/a");
    expect((await ask("POST", "/erase/a", undefined, { "if-match": etag })).status).toBe(412);
  });

  it("the ETag of a deleted document matches that deletion and no later one", async () => {
    const { ask } = await start();
    await ask("PUT", "/documents/a", "x", TEXT);
    await ask("DELETE", "/documents/a");
    const { etag } = (await ask("GET", "/documents/a")).headers;
    const status = async (match) => (await ask("PUT", "/documents/a", "y", { ...TEXT, "if-match": match })).status;
    expect([await status("*"), await status(etag), await status(etag)]).toEqual([412, 200, 412]);
    await ask("DELETE", "/documents/a");
    expect(await status(etag)).toBe(412);
  });

  it("exactly one of several concurrent writes with the same ETag succeeds", async () => {
    const { ask } = await start();
    await ask("PUT", "/documents/a", "0", TEXT);
    const etag = (await ask("GET", "/documents/a")).headers.etag ?? "";
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, number) =>
        ask("PUT", "/documents/a", `by ${number}`, { ...TEXT, "if-match": etag }),
      ),
    );
    const written = answers.filter(({ status }) => status === 200);
    expect([written.length, answers.filter(({ status }) => status === 412).length]).toEqual([1, 7]);
  });

  it("an unchanged document is not sent again", async () => {
    const { ask } = await start();
    await ask("PUT", "/documents/a", "x", TEXT);
    const etag = (await ask("GET", "/documents/a")).headers.etag ?? "";
    const again = await ask("GET", "/documents/a", undefined, { "if-none-match": `"other", ${etag}` });
    expect([again.status, again.text, again.headers.etag]).toEqual([304, "", etag]);
    await ask("PUT", "/documents/a?overwrite=true", "y", TEXT);
    expect((await ask("GET", "/documents/a", undefined, { "if-none-match": etag })).status).toBe(200);
  });
});
