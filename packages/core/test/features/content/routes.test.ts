/** Content over HTTP and in the embedding API, on real peers. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { TASKS } from "../../../src/features/content/content-jobs.ts";
import { askPeer } from "../../ask.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { fullSchema, node, paragraph, text, type, typed } from "@yarrow/content/test/editor.ts";

const MARKDOWN = { "content-type": "text/markdown" };
const AS_MARKDOWN = { format: "markdown" } as const;

async function start(options = {}) {
  const data = temporaryFolder();
  const peer = await startPeer({ data, ...options });
  return { peer, data, ask: (method, path, body?, headers?) => askPeer(data, method, path, body, headers) };
}

/** Appends to a paragraph, as a user with the document open does. */
async function append(peer, name, index, words) {
  await using document = await peer.open(name);
  const run = document.doc.getXmlFragment("default").get(index).get(0);
  run.insert(run.length, words);
  await document.saved();
}

const markdownOf = async (peer, name) => (await peer.read(name, AS_MARKDOWN)).content;

describe("content over HTTP", () => {
  it("is written and read as Markdown and as ProseMirror JSON", async () => {
    const { ask } = await start();
    const put = await ask("PUT", "/documents/a", "# Rules\n\nfirst **edition**", MARKDOWN);
    const named = { token: expect.any(String), baseBefore: expect.any(String), baseAfter: expect.any(String) };
    expect(put.json()).toEqual({ root: "default", changed: true, others: [], ...named });
    const json = await ask("GET", "/documents/a?format=prosemirror");
    const expected = node("doc", [
      node("heading", ["Rules"], { level: 1 }),
      paragraph("first ", text("edition", "bold")),
    ]);
    expect(json.json()).toEqual(fullSchema.nodeFromJSON(expected).toJSON());
    await ask("PUT", "/documents/a?overwrite=true", JSON.parse(json.text.replace("first", "second")));
    const markdown = await ask("GET", "/documents/a?root=default&format=markdown");
    expect([markdown.headers["content-type"], markdown.text]).toEqual([
      "text/markdown; charset=utf-8",
      "# Rules\n\nsecond **edition**\n",
    ]);
    const { headers } = await ask("GET", "/documents/a");
    expect([headers["yarrow-base"], headers.etag]).toEqual([markdown.headers["yarrow-base"], markdown.headers.etag]);
    expect((await ask("PUT", "/documents/a", markdown.text, MARKDOWN)).json()).toMatchObject({ changed: false });
    expect(
      (await ask("GET", "/documents/a?format=markdown", undefined, { "if-none-match": headers.etag })).status,
    ).toBe(304);
  });

  it("[CNT2] preserves typing since the base, and [CNT3] applies a repeated request once", async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a", "one two\n\nthree", MARKDOWN);
    const base = (await ask("GET", "/documents/a?format=markdown")).headers["yarrow-base"];
    await append(peer, "a", 0, " typed");
    await peer.compact();
    const put = () => ask("PUT", `/documents/a?base=${String(base)}`, "one 2\n\nnew\n\nthree", MARKDOWN);
    await Promise.all([put(), put()]);
    await append(peer, "a", 1, " more");
    expect((await put()).status).toBe(200);
    expect(await markdownOf(peer, "a")).toBe("one 2 typed\n\nnew more\n\nthree\n");
  });

  it("preserves typing in plain text too", async () => {
    const { ask } = await start();
    await ask("PUT", "/documents/a", "one\ntwo\n");
    const base = (await ask("GET", "/documents/a?format=text")).headers["yarrow-base"];
    await ask("POST", "/documents/a", "typed", { "content-type": "text/plain" });
    await ask("PUT", `/documents/a?base=${String(base)}`, "1\ntwo\n");
    expect((await ask("GET", "/documents/a?format=text")).text).toBe("1\ntwo\ntyped\n");
  });

  it("writes JSON, and merges patches", async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a?root=meta", { title: "Plan", tags: ["a"], owner: { name: "ann", team: 7 } });
    const { base } = await peer.read("a", { format: "json" });
    const patch = { title: null, owner: { team: 8 } };
    await ask("PATCH", "/documents/a", JSON.stringify(patch), { "content-type": "application/merge-patch+json" });
    await ask("PUT", `/documents/a?base=${base}`, { title: "Plan", tags: ["a", "b"], owner: { name: "ann", team: 7 } });
    expect((await peer.read("a", { format: "json" })).content).toEqual({
      tags: ["a", "b"],
      owner: { name: "ann", team: 8 },
    });
    expect((await ask("PUT", "/documents/a?root=list", [1, 2])).json()).toMatchObject({ others: ["meta"] });
    await ask("PUT", "/documents/a?root=file&format=json", { type: "doc" });
    expect((await peer.show("a"))?.roots).toMatchObject({ list: { kind: "array" }, file: { value: { type: "doc" } } });
  });

  it("[CNT4] rejects bad input with its cause, and changes nothing", LONG, async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a", "kept", MARKDOWN);
    await ask("PUT", "/documents/a?root=meta", { kept: true });
    const { root } = peer.status();
    const json = { "content-type": "application/json" };
    const cases: [string, string, string | Buffer | undefined, object, number, string][] = [
      ["PUT", "", "{", json, 400, "not valid JSON"],
      ["PUT", "?root=default", '{"a":1}', json, 400, '"type": "doc"'],
      ["PUT", "?root=meta", "[]", json, 400, '"meta" is a map'],
      ["PUT", "?root=meta", "7", json, 400, "object or array"],
      ["PUT", "?root=meta", '{"id":9007199254740993}', json, 400, "cannot be stored exactly"],
      ["PUT", "?root=meta", '{"a":{"__proto__":1}}', json, 400, "__proto__"],
      ["PUT", "?root=meta", '{"a":"\\ud800"}', json, 400, "surrogate"],
      ["PUT", "?root=meta", '{"a":'.repeat(50_000) + "1" + "}".repeat(50_000), json, 400, "60 levels"],
      ["PATCH", "?root=default", "{}", json, 400, "is rich text"],
      ["PATCH", "?root=meta", "[]", json, 400, "must be an object"],
      ["PUT", "?root=meta", "text", MARKDOWN, 400, "is a map"],
      ["PUT", "", "text\n\n- [ ] task", MARKDOWN, 400, "line 3: task lists cannot be stored"],
      ["PUT", "", Buffer.from("text", "utf16le"), MARKDOWN, 400, "UTF-16"],
      ["PUT", "", "a".repeat(8 * 1024 * 1024 + 1), MARKDOWN, 413, "8388608 bytes"],
      ["PUT", "", "a\n\n".repeat(300_000), MARKDOWN, 413, "250000 nodes"],
      ["PUT", "?base=nonsense", "text", MARKDOWN, 409, "base"],
      ["PUT", `?base=1.${"0".repeat(32)}.1`, "text", MARKDOWN, 409, "not in this peer's history"],
      ["PUT", "", "text", { ...MARKDOWN, "if-match": '"other"' }, 412, ""],
      ["PUT", "", "kept", { ...MARKDOWN, "if-match": '"other"' }, 412, ""],
      ["GET", "?format=markdown&root=other", undefined, {}, 404, "it has default, meta"],
    ];
    for (const [method, query, body, headers, status, cause] of cases) {
      const answer = await ask(method, `/documents/a${query}`, body, headers);
      expect([answer.status, answer.json().error]).toEqual([status, expect.stringContaining(cause)]);
    }
    expect(peer.status().root).toBe(root);
  });

  it("lets pages of an allowed origin read the base and send a patch", async () => {
    const origin = "https://app.test";
    const peer = await startPeer({ allowOrigins: [origin], authorize: () => ({ user: "ann", access: "write" }) });
    await peer.write("a", "text", AS_MARKDOWN);
    const { headers } = await fetch(`${peer.url.replace("ws:", "http:")}/documents/a?format=markdown`, {
      headers: { origin },
    });
    expect(headers.get("access-control-expose-headers")).toContain("yarrow-base");
    expect(headers.get("access-control-allow-methods")).toContain("PATCH");
    expect(headers.get("yarrow-base")).toBe((await peer.read("a", AS_MARKDOWN)).base);
  });

  it("decodes UTF-16 with a byte-order mark", async () => {
    const { peer, ask } = await start();
    await ask("PUT", "/documents/a", Buffer.from("\uFEFF# Café\r\n", "utf16le"), MARKDOWN);
    expect(await markdownOf(peer, "a")).toBe("# Café\n");
  });

  it("reads an earlier state as Markdown", async () => {
    const { peer, ask } = await start();
    await peer.write("a", "*old*", AS_MARKDOWN);
    const at = peer.documents()[0].changedAt.getTime();
    await until(() => Date.now() > at + 5);
    await peer.write("a", "new", { ...AS_MARKDOWN, overwrite: true });
    expect((await ask("GET", `/past/a?at=${at}&format=markdown`)).text).toBe("*old*\n");
    expect((await ask("GET", `/past/b?at=${at}&format=markdown`)).status).toBe(404);
  });
});

describe("peer.write", () => {
  it("uses the configured schema, unless the check is off", async () => {
    const table = "| a |\n| :-: |\n| b |\n";
    const [plain, full] = [await startPeer(), await startPeer({ editorSchema: fullSchema })];
    await expect(plain.write("a", table, AS_MARKDOWN)).rejects.toMatchObject({ code: "YARROW_CONTENT_INVALID" });
    await plain.write("a", table, { ...AS_MARKDOWN, check: false });
    await full.write("a", table, AS_MARKDOWN);
    expect([await markdownOf(plain, "a"), await markdownOf(full, "a")]).toEqual([table, table]);
    await expect(startPeer({ editorSchema: { nodes: { doc: { content: "nothing+" } } } })).rejects.toThrow(
      "editor schema is invalid",
    );
  });

  it("lets the last of several concurrent writes without a base win", async () => {
    const peer = await startPeer();
    await Promise.all(
      ["one", "two", "three"].map((word) => peer.write("a", word, { ...AS_MARKDOWN, overwrite: true })),
    );
    expect(await markdownOf(peer, "a")).toBe("three\n");
  });

  it("does not hold up the next write while one waits for copies", async () => {
    const peer = await startPeer();
    const stop = new AbortController();
    const waiting = peer.write("a", "one", { ...AS_MARKDOWN, copies: 1, timeoutMs: 600_000, signal: stop.signal });
    await peer.write("a", "two", { ...AS_MARKDOWN, overwrite: true });
    stop.abort(new Error("stopped"));
    await expect(waiting).rejects.toThrow("stopped");
    expect(await markdownOf(peer, "a")).toBe("two\n");
  });

  it("rejects a base from before a deletion, and can write the same content again afterwards", async () => {
    const peer = await startPeer();
    await peer.write("a", "text", AS_MARKDOWN);
    const { base } = await peer.read("a", AS_MARKDOWN);
    for (const remove of [() => peer.delete("a"), () => peer.erase("a")]) {
      await remove();
      await expect(peer.read("a", AS_MARKDOWN)).rejects.toMatchObject({ code: "YARROW_DOCUMENT_NOT_FOUND" });
      await expect(peer.write("a", "more", { ...AS_MARKDOWN, base })).rejects.toMatchObject({
        code: "YARROW_BASE_UNKNOWN",
      });
      await peer.write("a", "text", AS_MARKDOWN);
      expect(await markdownOf(peer, "a")).toBe("text\n");
    }
  });

  it("accepts the id of a version as a base, on another peer too", async () => {
    const [here, there] = await startLine(2);
    await here.write("a", "one\n\ntwo", AS_MARKDOWN);
    const { id } = await here.saveVersion("a", { label: "draft" });
    await append(here, "a", 0, " typed");
    await until(() => rootsEqual([here, there]));
    await there.write("a", "one\n\n2", { ...AS_MARKDOWN, base: id });
    expect(await markdownOf(there, "a")).toBe("one typed\n\n2\n");
    await here.write("b", "other", AS_MARKDOWN);
    await expect(here.write("b", "x", { ...AS_MARKDOWN, base: id })).rejects.toMatchObject({
      code: "YARROW_BASE_UNKNOWN",
    });
  });

  it("brings along the edits of a version that arrived before them, but not as the caller's", async () => {
    const { peer, data } = await start();
    const doc = typed(paragraph("one"));
    await peer.importUpdate("a", Y.encodeStateAsUpdate(doc));
    const base = { incarnation: 1, update: Y.encodeStateAsUpdate(type(doc, [paragraph("one"), paragraph("two")])) };
    const request = { format: "markdown", source: "one\n\ntwo three", base, check: true };
    const { update, ownClient } = TASKS.edit(data, "a", request);
    expect(new Set(Y.parseUpdateMeta(update).to.keys())).toEqual(new Set([ownClient, doc.clientID]));
    await peer.importUpdate("a", update);
    expect(await markdownOf(peer, "a")).toBe("one\n\ntwo three\n");
  });

  it("accepts a base until the edits after it have left the history window", async () => {
    const data = temporaryFolder();
    let peer = await startPeer({ data });
    const expireHistory = async () => {
      await peer.close();
      const brief = await startPeer({ data, historyMs: 1, limits: { sweepIntervalMs: 20 } });
      await until(async () => (await brief.history("a")).entries.length === 0);
      await brief.close();
      peer = await startPeer({ data });
    };
    await peer.write("a", "one", AS_MARKDOWN);
    await expireHistory();
    const { base } = await peer.read("a", AS_MARKDOWN);
    await append(peer, "a", 0, " typed");
    await peer.write("a", "# Title\n\none", { ...AS_MARKDOWN, base });
    await expireHistory();
    await expect(peer.write("a", "x", { ...AS_MARKDOWN, base })).rejects.toMatchObject({ code: "YARROW_BASE_UNKNOWN" });
    expect(await markdownOf(peer, "a")).toBe("# Title\n\none typed\n");
  });

  it("accepts a base after a restart", async () => {
    const { peer, data } = await start();
    await peer.importUpdate("a", Y.encodeStateAsUpdate(typed(paragraph("one"), paragraph("two"))));
    const { base } = await peer.read("a", AS_MARKDOWN);
    await append(peer, "a", 0, " typed");
    await peer.close();
    const again = await startPeer({ data });
    await again.write("a", "one\n\n2", { ...AS_MARKDOWN, base });
    expect(await markdownOf(again, "a")).toBe("one typed\n\n2\n");
  });

  it("[CNT3] applies a request once that is sent to both sides of a partition", async () => {
    const [here, there] = await startLine(2);
    await there.waitFor((await here.write("a", "one", AS_MARKDOWN)).token);
    const { base } = await here.read("a", AS_MARKDOWN);
    await here.pauseLinks(true);
    await append(there, "a", 0, " typed");
    for (const peer of [here, there]) await peer.write("a", "one\n\ntwo", { ...AS_MARKDOWN, base });
    await here.pauseLinks(false);
    await until(() => rootsEqual([here, there]));
    expect(await markdownOf(here, "a")).toBe("one typed\n\ntwo\n");
  });

  it("is rejected by a follower, whose bases work on the writer", async () => {
    const writer = await startPeer({ cluster: "test" });
    const follower = await startPeer({ cluster: "test", role: "follower", peers: [writer.url] });
    await follower.waitFor((await writer.write("a", "one", AS_MARKDOWN)).token);
    const { base } = await follower.read("a", AS_MARKDOWN);
    await expect(follower.write("a", "two", AS_MARKDOWN)).rejects.toMatchObject({ code: "YARROW_FOLLOWER" });
    await append(writer, "a", 0, " typed");
    await writer.write("a", "# Title\n\none", { ...AS_MARKDOWN, base });
    expect(await markdownOf(writer, "a")).toBe("# Title\n\none typed\n");
  });
});
