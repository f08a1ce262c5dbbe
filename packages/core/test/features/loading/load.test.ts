import { HocuspocusProvider } from "@hocuspocus/provider";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { loadByUrl } from "../../../src/features/loading/load-by-url.ts";
import { LOAD_TIMEOUT_MS } from "../../../src/features/loading/load-limits.ts";
import { askPeer } from "../../ask.ts";
import { byName } from "../consumers/receiver.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "../../peers.ts";
import { byToken, caller, openTab, startApplication, statusOf, syncedTab } from "../../integration/application.ts";
import { ProviderSocket } from "../../provider-socket.ts";

const FAILED = { code: "YARROW_LOAD_FAILED" };

function textDoc(text, from) {
  const doc = new Y.Doc();
  if (from !== undefined) Y.applyUpdate(doc, from);
  doc.getText("text").insert(doc.getText("text").length, text);
  return Y.encodeStateAsUpdate(doc);
}

const update = (content) => ({ format: "update", content });
const markdown = (content) => ({ format: "markdown", content });
const paragraph = (text, attrs) => ({ type: "paragraph", attrs, content: [{ type: "text", text }] });
const json = (...content) => ({ format: "prosemirror", content: { type: "doc", content } });
const read = async (peer, name, format = "text") => (await peer.read(name, { format })).content.trim();

/** A peer whose hook records its calls, and returns what `store.answer` returns. */
async function start(answer, options) {
  const store = { answer, calls: [] };
  const load = (question) => (store.calls.push(question.name), store.answer(question));
  return { store, peer: await startPeer({ load, ...options }) };
}

describe("[APP7] loading", () => {
  test("concurrent sessions and calls share one load, and a browser's offline copy is not doubled", async () => {
    const stored = textDoc("stored");
    const answer = Promise.withResolvers();
    const { peer, store } = await start(() => answer.promise);
    const offline = new Y.Doc();
    Y.applyUpdate(offline, textDoc(" offline", stored));
    const tabs = [openTab(peer, "page", { doc: offline }), ...Array.from({ length: 5 }, () => openTab(peer, "page"))];
    const shown = peer.show("page");
    await until(() => peer.status().sessions === 6 && store.calls.length > 0);
    expect(tabs.some(({ provider }) => provider.synced)).toBe(false);
    answer.resolve(update(stored));
    expect((await shown).state).toBe("alive");
    await until(() => tabs.every(({ text }) => text.toString() === "stored offline"));
    expect(store.calls).toEqual(["page"]);
  });

  test("a Hocuspocus provider loads its document after authorization, and not its URL's path", async () => {
    const { peer, store } = await start(() => update(textDoc("stored")), { authorize: byToken });
    const stranger = openTab(peer, "secret");
    await until(() => stranger.closes[0] === 4401);
    expect(await statusOf(caller(peer)("GET", "/documents/secret"))).toBe(401);
    const options = {
      url: `${peer.url}/collab?token=ann`,
      name: "page",
      token: "ann",
      WebSocketPolyfill: ProviderSocket,
    };
    const provider = new HocuspocusProvider(options);
    onTestFinished(() => provider.destroy());
    await until(() => provider.synced);
    expect([provider.document.getText("text").toString(), store.calls]).toEqual(["stored", ["page"]]);
  });

  test("every read and write by name waits, and so does the target of a copy", LONG, async () => {
    const { peer, store } = await start(({ name }) => (name.startsWith("new") ? "empty" : update(textDoc("stored"))), {
      authorize: byToken,
    });
    const ask = caller(peer, "ann");
    expect((await peer.open("a")).doc.getText("text").toString()).toBe("stored");
    await peer.write("b", "# Appended", { format: "markdown", root: "rich" });
    await peer.saveVersion("c", { label: "first" });
    await peer.rename("d", "new-d");
    expect(await statusOf(ask("POST", "/documents/e", "line"))).toBe(200);
    expect(await statusOf(ask("POST", "/documents/f", textDoc("x"), "application/octet-stream"))).toBe(200);
    expect(await statusOf(ask("PUT", "/documents/g?root=other", "text"))).toBe(200);
    for (const name of ["b", "c", "new-d", "e", "f", "g"])
      expect((await peer.show(name)).roots.text.value).toContain("stored");
    await expect(peer.copy("a", "h")).rejects.toMatchObject({ code: "YARROW_DOCUMENT_EXISTS" });
    expect(await statusOf(ask("POST", "/copy/a?to=i"))).toBe(409);
    store.calls.length = 0;
    expect(await statusOf(ask("GET", "/documents/new"))).toBe(404);
    expect(await statusOf(ask("PUT", "/documents/new", "text"))).toBe(200);
    expect(store.calls).toEqual(["new", "new"]);
  });

  test("[APP93] imports and seeds do not load", async () => {
    const data = temporaryFolder();
    const { peer, store } = await start(() => markdown("stored"), { data });
    await peer.importUpdate("a", textDoc("imported"));
    await peer.seed("b", textDoc("seeded"));
    await peer.importState("c", { incarnation: 1, fence: [], update: textDoc("state") });
    await askPeer(data, "POST", "/documents/d", textDoc("command"));
    const texts = await Promise.all(["a", "b", "c", "d"].map((name) => read(peer, name)));
    expect([texts, store.calls]).toEqual([["imported", "seeded", "state", "command"], []]);
  });

  test("[APP93] an empty answer stores nothing", async () => {
    const { peer, store } = await start(() => "empty");
    const tab = await syncedTab(peer, "page");
    store.answer = () => update(Y.encodeStateAsUpdate(new Y.Doc()));
    expect([await peer.show("page"), peer.documents({ deleted: true })]).toEqual([undefined, []]);
    tab.text.insert(0, "typed");
    await until(() => peer.documents().length === 1);
  });

  test("at most 16 loads run at once in all spaces, and they delay no other document", LONG, async () => {
    const answer = Promise.withResolvers();
    const { peer, store } = await start(() => answer.promise, { spaces: { a: {}, b: {} } });
    await peer.importUpdate("a/here", textDoc("here"));
    const names = Array.from({ length: 40 }, (_, index) => `${"ab"[index % 2]}/${index}`);
    const reads = names.map((name) => read(peer, name));
    await until(() => store.calls.length >= 16);
    expect((await syncedTab(peer, "a/here")).text.toString()).toBe("here");
    expect(store.calls).toHaveLength(16);
    answer.resolve(update(textDoc("stored")));
    expect(new Set(await Promise.all(reads))).toEqual(new Set(["stored"]));
    await until(() => store.calls.includes("a/here"));
    expect(store.calls.toSorted(byName)).toEqual([...names, "a/here"].toSorted(byName));
  });

  test("a document that arrives from another peer ends the wait, and the answer is dropped", async () => {
    const a = await startPeer({ cluster: "test" });
    const aborted = Promise.withResolvers();
    const late = ({ signal }) => {
      signal.addEventListener("abort", () => aborted.resolve(update(textDoc("late"))));
      return aborted.promise;
    };
    const { peer: b, store } = await start(late, { cluster: "test", peers: [a.url] });
    const reading = read(b, "page");
    await until(() => store.calls.length === 1);
    await a.importUpdate("page", textDoc("written"));
    expect([await reading, await read(b, "page"), b.status().problems]).toEqual(["written", "written", []]);
  });

  test("a follower does not load, and serves the document once a writer has", async () => {
    const { peer: writer } = await start(() => update(textDoc("stored")), { cluster: "test" });
    const { peer, store } = await start(() => "empty", { cluster: "test", peers: [writer.url], role: "follower" });
    await expect(peer.show("page")).rejects.toMatchObject(FAILED);
    const tab = openTab(peer, "page");
    await until(() => tab.closes[0] === 1013);
    await writer.show("page");
    await until(() => tab.text.toString() === "stored");
    expect(store.calls).toEqual([]);
  });
});

describe("[APP8] failures", () => {
  const stored = textDoc("stored");
  const keystroke = Y.diffUpdate(textDoc("!", stored), Y.encodeStateVectorFromUpdate(stored));

  test("no invalid answer stores anything", async () => {
    const answers = [
      undefined,
      null,
      "stored",
      stored,
      { format: "html", content: "<p>stored</p>" },
      update(null),
      update(new Uint8Array()),
      update(stored.subarray(0, 10)),
      update(keystroke),
      update(Uint8Array.of(0, 1, 5, 1, 0, 3)),
      update(Buffer.from("<!doctype html><title>Error</title>")),
      update(new Uint8Array(33 * 2 ** 20)),
      markdown(""),
      markdown(7),
      markdown("x".repeat(9 * 2 ** 20)),
      { ...markdown("text"), root: 7 },
      { format: "prosemirror", content: { error: "not found" } },
      { format: "prosemirror", content: { type: "doc", content: [7] } },
    ];
    const { peer } = await start(({ name }) => answers[name]);
    for (const name of answers.keys())
      await expect(peer.show(String(name)), String(name)).rejects.toMatchObject(FAILED);
    expect([peer.documents({ deleted: true }), peer.counters().hookFailures.load]).toEqual([[], answers.length]);
  });

  test("a user who is already typing loses nothing, and the failure is reported until it ends", LONG, async () => {
    const lines = [];
    const options = { authorize: byToken, log: (line) => lines.push(line) };
    const { peer, store } = await start(() => Promise.reject(new Error("the database is down")), options);
    const tab = openTab(peer, "page", { token: "ann" });
    tab.provider.on("status", ({ status }) => status === "connected" && queueMicrotask(() => tab.text.insert(0, "x")));
    await until(() => tab.closes.length >= 2);
    expect([tab.closes[0], tab.provider.synced, peer.documents({ deleted: true })]).toEqual([1013, false, []]);
    const response = await caller(peer, "ann")("PUT", "/documents/page", "replaced");
    const body = await response.json();
    expect([response.status, body.code]).toEqual([503, FAILED.code]);
    expect(body.error).not.toContain("database");
    expect(peer.status().problems).toMatchObject([
      { part: "load", detail: 'cannot load "page": the database is down' },
    ]);
    expect(JSON.stringify(lines)).toContain("the database is down");
    store.answer = () => update(stored);
    await until(async () => tab.provider.synced && (await read(peer, "page")) === tab.text.toString());
    expect(tab.text.toString()).toMatch(/^x*storedx*$/);
    expect([tab.text.length > "storedx".length, peer.status().problems]).toEqual([true, []]);
  });

  test("the edits of a tab that closes during the load create no document", async () => {
    const answer = Promise.withResolvers();
    const { peer, store } = await start(() => answer.promise);
    const tab = openTab(peer, "page");
    await until(() => store.calls.length === 1);
    tab.text.insert(0, "typed");
    tab.provider.disconnect();
    await until(() => peer.status().sessions === 0);
    answer.resolve(update(stored));
    expect(await read(peer, "page")).toBe("stored");
  });

  test("a session that sends too much during the load reconnects, and keeps its edits", async () => {
    const answer = Promise.withResolvers();
    const { peer, store } = await start(() => answer.promise);
    const tab = openTab(peer, "page");
    await until(() => store.calls.length === 1);
    tab.text.insert(0, "x".repeat(2 ** 20));
    await until(() => tab.closes[0] === 1013);
    answer.resolve(update(stored));
    await until(async () => (await read(peer, "page")).length > 2 ** 20);
    expect(await read(peer, "page")).toContain("stored");
  });

  test("a silent hook is aborted after 30 seconds", async () => {
    const asked = Promise.withResolvers();
    const { peer } = await start(({ signal }) => new Promise(() => asked.resolve(signal)));
    const timers = vi.spyOn(globalThis, "setTimeout");
    const shown = peer.show("page");
    const signal = await asked.promise;
    timers.mock.calls.findLast(([, ms]) => ms === LOAD_TIMEOUT_MS)[0]();
    await expect(shown).rejects.toThrow("no answer within 30 s");
    expect(signal.aborted).toBe(true);
  });

  test("closing the peer ends a load", async () => {
    const { peer, store } = await start(() => new Promise(() => {}));
    const shown = peer.show("page").catch((error) => error.code);
    await until(() => store.calls.length === 1);
    await peer.close();
    expect(await shown).toBe("YARROW_PEER_CLOSED");
  });

  test("a URL must answer 204, or 200 with one of three types", async () => {
    const page = JSON.stringify(json(paragraph("é")).content);
    const good = {
      update: ["application/octet-stream", stored],
      markdown: ["Text/Markdown", "\uFEFFé\r\n", { "yarrow-root": "body" }],
      latin: ["text/markdown; charset=windows-1252", Buffer.from("é", "latin1")],
      utf16: ["text/markdown", Buffer.from("\uFEFFé", "utf16le")],
      json: ["application/json; charset=utf-8", page],
    };
    const bad = {
      missing: 404,
      error: 500,
      redirect: 302,
      html: ["text/html", "<h1>Sign in</h1>"],
      blank: ["text/markdown", ""],
      garbled: ["text/markdown", Buffer.from("é", "latin1")],
      compressed: ["text/markdown", "text", { "content-encoding": "gzip" }],
      syntax: ["application/json", page.slice(0, -1)],
      large: ["text/markdown", "x".repeat(9 * 2 ** 20)],
    };
    const application = await startApplication(({ name }, response) => {
      if (name !== "cut") return { ...good, ...bad, none: 204 }[name];
      response.writeHead(200, { "content-type": "text/markdown", "content-length": 100 });
      return void response.write("half", () => response.destroy());
    });
    const peer = await startPeer({ load: loadByUrl(application) });
    for (const name of [...Object.keys(bad), "cut"]) await expect(peer.show(name), name).rejects.toMatchObject(FAILED);
    expect([await peer.show("none"), await read(peer, "update")]).toEqual([undefined, "stored"]);
    for (const name of ["markdown", "latin", "utf16", "json"]) expect(await read(peer, name, "markdown")).toBe("é");
    expect(Object.keys((await peer.show("markdown")).roots)).toEqual(["body"]);
    expect(peer.documents().map(({ name }) => name)).toEqual(Object.keys(good).toSorted());
    expect(application.requests[0]).toMatchObject({ type: "document.load", data: { name: "missing" } });
  });
});

describe("[APP9] deleted documents and partitions", () => {
  test("a deleted, erased or renamed name is not loaded, even if it never was", async () => {
    const answer = Promise.withResolvers();
    const { peer, store } = await start(({ name }) => (name === "new" ? "empty" : answer.promise), {
      authorize: byToken,
    });
    const loading = peer.show("loading");
    await until(() => store.calls.length === 1);
    expect(await peer.delete("loading")).toBe(true);
    answer.resolve(markdown("stored"));
    await loading;
    await peer.erase("erased");
    expect(await (await caller(peer, "ann")("DELETE", "/documents/deleted")).json()).toEqual({ deleted: true });
    expect(await statusOf(caller(peer, "ann")("POST", "/erase/also-erased"))).toBe(200);
    await peer.rename("old", "new");
    for (const name of ["loading", "erased", "deleted", "also-erased", "old"])
      expect((await peer.show(name)).state).toBe("deleted");
    expect(store.calls.toSorted(byName)).toEqual(["loading", "new", "old"]);
  });

  test("a new peer does not load a document that its cluster has erased", async () => {
    const { peer: a } = await start(() => markdown("stored"), { cluster: "test" });
    await a.show("page");
    await a.erase("page");
    const { peer: b, store } = await start(() => markdown("stored"), { cluster: "test", peers: [a.url] });
    expect([(await b.show("page")).state, store.calls]).toEqual(["deleted", []]);
  });

  test("a deletion keeps the edits of a cut-off site, and also a page that it has only loaded", LONG, async () => {
    const stored = { read: markdown("Stored"), edited: markdown("Stored") };
    const peers = await startLine(3, { load: ({ name }) => stored[name] ?? "empty" });
    const [a, b, c] = peers;
    await until(() => peers.every((peer) => peer.status().filling === undefined));
    await a.pauseLinks(true);
    await b.show("read");
    await b.write("edited", "Stored and edited", { format: "markdown", overwrite: true });
    await until(() => rootsEqual([b, c]));
    // One peer's edit reaches the other only through the application, which does not make it any less of an edit.
    await c.pauseLinks(true);
    await c.importUpdate("relayed", textDoc("typed"));
    stored.relayed = update((await c.show("relayed")).update);
    await b.show("relayed");
    for (const name of ["read", "edited", "relayed"]) await a.delete(name);
    await a.pauseLinks(false);
    await until(() => b.documents().length === 0);
    await c.pauseLinks(false);
    const kept = async () => [...new Set((await a.conflicts()).map(({ name }) => name))];
    await expect.poll(async () => (await kept()).sort()).toEqual(["edited", "read", "relayed"]);
    await until(() => rootsEqual(peers));
  });

  test("two sites that load during a partition get the content once, unless it differs", LONG, async () => {
    const older = textDoc("older");
    const cases = {
      states: [update(older), update(textDoc(" newer", older))],
      markdown: [markdown("Same\n"), markdown("Same\r\n")],
      mixed: [markdown("Same"), json(paragraph("Same"))],
      keys: [
        json(paragraph("Same", { x: 1, y: { a: 1, b: 2 } })),
        json(paragraph("Same", { y: { b: 2, a: 1 }, x: 1 })),
      ],
      different: [markdown("One"), markdown("Two")],
      deleted: [undefined, markdown("Same")],
    };
    let site = 0;
    const peers = await startLine(2, { load: ({ name }) => cases[name][site] });
    const [a, b] = peers;
    await until(() => b.status().filling === undefined);
    await b.pauseLinks(true);
    await a.delete("deleted");
    for (site of [0, 1]) for (const name of Object.keys(cases)) await peers[site].show(name);
    await b.pauseLinks(false);
    await until(() => rootsEqual(peers));
    expect(await read(a, "states")).toBe("older newer");
    for (const name of ["markdown", "mixed", "keys"]) expect(await read(a, name, "markdown"), name).toBe("Same");
    expect((await read(a, "different", "markdown")).split("\n\n").toSorted()).toEqual(["One", "Two"]);
    expect((await b.show("deleted")).state).toBe("deleted");
    expect((await a.verify({ deep: true })).equal).toBe(true);
  });
});
