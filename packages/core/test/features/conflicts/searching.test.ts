/** When a peer searches for conflicts, and which it skips. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import { afterEach, describe, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { performance } from "../../../src/base/time/performance.ts";
import { Searcher } from "../../../src/features/conflicts/searcher.ts";
import { SmallWrites } from "../../../src/features/content/small-writes.ts";
import { WorkerPool } from "../../../src/engine/worker-pool.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { shrinkCaches } from "../../caches.ts";
import { settle, startLine, startPeer, until } from "../../peers.ts";
import { connectSynced } from "../../stock-client.ts";
import { authorize, base64, post, put } from "@yarrow/client/test/collection/collections.ts";
import { cut } from "../versions/helpers.ts";
import { MARKDOWN, PLAN, contentOf, edit, offlineUser, patch, removeRoof, textsOf, typing } from "./outage.ts";

afterEach(() => vi.restoreAllMocks());

const firstText = (doc) => doc.getXmlFragment("default").get(0).get(0);

/** Returns a function that counts the searches since. */
function countSearches() {
  const run = vi.spyOn(WorkerPool.prototype, "run");
  return () => run.mock.calls.filter(([job]) => job.module === "conflicts" && job.task === "search").length;
}

/** Stores all further edits with one arrival time, however slow the machine is. A peer's clock cannot be stopped. */
function holdArrivalTime() {
  const { appendLog } = SqliteStore.prototype;
  let heldMs;
  vi.spyOn(SqliteStore.prototype, "appendLog").mockImplementation(function (row) {
    return appendLog.call(this, { ...row, arrivedMs: (heldMs ??= row.arrivedMs) });
  });
}

/** Makes an edit in a connected editor, and waits until the peer has it. */
async function send(peer, { doc }, change) {
  const { fingerprint } = await peer.show("a");
  doc.transact(() => change(doc));
  await until(async () => (await peer.show("a")).fingerprint !== fingerprint);
}

/** Editors that have sent their state, and have typed nothing yet. */
async function startEditors(count) {
  const peer = await startPeer();
  await peer.write("a", PLAN, MARKDOWN);
  const editors = await Promise.all(Array.from({ length: count }, () => connectSynced(peer.url, "a")));
  return { peer, editors };
}

describe("typing in a paragraph at the moment when it is deleted", () => {
  const hasEnded = (peer) => until(async () => !(await contentOf(peer)).includes("roof"));

  it("[CNF2] is no conflict between two connected editors", async () => {
    const { peer, editors } = await startEditors(2);
    const [typist, remover] = editors;
    holdArrivalTime();
    removeRoof(remover.doc);
    typing("Soon")(typist.doc);
    await hasEnded(peer);
    await until(
      async () =>
        Y.decodeStateVector(Y.encodeStateVectorFromUpdate((await peer.show("a")).update)).get(typist.doc.clientID) ===
        4,
    );
    expect(await textsOf(peer)).toEqual([]);
  });

  it("[SPC30] keeps all later typing examined, although another peer of the process evicts the outline", async () => {
    shrinkCaches(1);
    const { peer, editors } = await startEditors(2);
    const [typist, remover] = editors;
    const neighbour = await startEditors(1);
    holdArrivalTime();
    removeRoof(remover.doc);
    typing("Soon")(typist.doc);
    await until(() => Y.equalSnapshots(Y.snapshot(typist.doc), Y.snapshot(remover.doc)));
    expect(await textsOf(peer)).toEqual([]);
    const searches = countSearches();
    for (const words of [" for", " this", " week"]) {
      await send(neighbour.peer, neighbour.editors[0], (doc) => firstText(doc).delete(0, 1));
      await neighbour.peer.conflicts();
      const before = searches();
      await send(peer, typist, (doc) => firstText(doc).insert(firstText(doc).length, words));
      await peer.conflicts();
      expect(searches() - before).toBe(1);
    }
  });

  it("[CNF2] is a conflict just after another site's edits arrive, when editors rewrite text by themselves", async () => {
    const { peer, editors } = await startEditors(2);
    const [typist, remover] = editors;
    const site = await startPeer({ peers: [peer.url] });
    await settle(peer, site);
    await cut(site);
    await edit(site, (doc) => doc.getXmlFragment("default").push([new Y.XmlElement("paragraph")]));
    holdArrivalTime();
    await site.pauseLinks(false);
    await settle(peer, site);
    await site.close();
    removeRoof(remover.doc);
    typing("Soon")(typist.doc);
    await expect.poll(() => textsOf(peer)).toEqual(["Soon"]);
  });

  it("[CNF2] is a conflict if a program deletes it", async () => {
    const { peer, editors } = await startEditors(1);
    const program = await offlineUser(peer);
    await send(peer, editors[0], typing("Soon"));
    await program.send(removeRoof);
    expect(await textsOf(peer)).toEqual(["Soon"]);
  });

  it("[CNF2] is a conflict if it comes from an offline copy that loads after the client has connected", async () => {
    const { peer, editors } = await startEditors(1);
    const copy = (await offlineUser(peer)).make(typing("Soon"));
    const late = await connectSynced(peer.url, "a");
    removeRoof(editors[0].doc);
    Y.applyUpdate(late.doc, copy);
    await expect.poll(() => textsOf(peer)).toEqual(["Soon"]);
  });
});

it("[CNF10] typing and a new peer's catch-up need no search, and corrections only the first", async () => {
  const searches = countSearches();
  const { peer, editors } = await startEditors(1);
  const type = async (change) => {
    await send(peer, editors[0], change);
    await peer.conflicts();
  };
  for (const words of [" It", " leaks"]) await type(typing(words));
  expect(searches()).toBe(0);
  for (let round = 0; round < 3; round++) {
    await type((doc) => firstText(doc).delete(0, 1));
    await type((doc) => doc.getXmlFragment("default").push([new Y.XmlElement("paragraph")]));
  }
  expect(searches()).toBe(1);
  const newcomer = await startPeer({ peers: [peer.url] });
  await settle(peer, newcomer);
  await newcomer.conflicts();
  expect(searches()).toBe(1);
});

it("[CNF10] correcting fresh typing needs no search, until another user deletes its paragraph", async () => {
  const [searches, peer] = [countSearches(), await startPeer()];
  await peer.write("a", "Roof\n\nWalls", MARKDOWN);
  const user = await offlineUser(peer);
  const append = (words) => user.send((doc) => firstText(doc).insert(firstText(doc).length, words));
  const backspace = () => user.send((doc) => firstText(doc).delete(firstText(doc).length - 1, 1));
  await append(" leaj");
  await backspace();
  await append("kz");
  await backspace();
  expect({ conflicts: await textsOf(peer), searches: searches() }).toEqual({ conflicts: [], searches: 0 });
  await edit(peer, (doc) => doc.getXmlFragment("default").delete(0, 1));
  expect(await textsOf(peer)).toEqual([]);
  await append("s badly");
  expect(await textsOf(peer)).toEqual(["s badly"]);
});

it("[CNF10] a write needs a search only if the document has changed while it was computed", async () => {
  const { prepare } = SmallWrites.prototype;
  const [searches, peer] = [countSearches(), await startPeer()];
  const setStock = (stock) => peer.write("a", { stock }, { format: "merge-patch", root: "data" });
  for (const stock of [1, 2, 3]) await setStock(stock);
  expect({ conflicts: await peer.conflicts(), searches: searches() }).toEqual({ conflicts: [], searches: 0 });
  const user = await offlineUser(peer);
  vi.spyOn(SmallWrites.prototype, "prepare").mockImplementationOnce(async function (...write) {
    const result = await prepare.apply(this, write);
    await user.send((doc) => doc.getMap("data").set("stock", 4));
    await peer.conflicts();
    return result;
  });
  await setStock(5);
  expect(await peer.conflicts()).toMatchObject([{ kind: "overwritten" }]);
});

it.each([
  ["another field", { site: "B" }, false],
  ["the field that it changes", { status: "ok" }, true],
  ["the field that it adds", { note: "quiet" }, true],
  ["the nested field that it adds", { checks: { motor: "ok" } }, true],
  ["the object around a field", { checks: null }, true],
])(
  "[CNF10] a device's write is searched only if it can conflict, after a change to %s",
  async (_, other, conflicts) => {
    const [searches, peer, doc] = [countSearches(), await startPeer({ authorize }), new Y.Doc()];
    await put(peer, "a", { site: "A", status: "new", checks: { seal: "ok" } });
    const { update: base } = await peer.show("a");
    await put(peer, "a", other);
    Y.applyUpdate(doc, base);
    const write = { name: "a", incarnation: 1, base: base64(base), client: doc.clientID };
    doc.once("update", (update) => (write.update = base64(update)));
    applySharedPatch(doc, { status: "worn", note: "loud", checks: { motor: "hot" } });
    const { results } = await (await post(peer, "/documents", { writes: [write] })).json();
    expect(results).toEqual([{ outcome: "saved" }]);
    expect(await peer.conflicts()).toHaveLength(conflicts ? 1 : 0);
    expect(searches() > 0).toBe(conflicts);
  },
);

it("[CNF10] the history of a document stays until it has been searched", async () => {
  const peer = await startPeer({ historyMs: 1, limits: { sweepIntervalMs: 5 } });
  const postponed = vi.spyOn(Searcher.prototype, "handle").mockResolvedValue(false);
  await peer.write("a", PLAN, MARKDOWN);
  const user = await offlineUser(peer);
  await edit(peer, removeRoof);
  await user.send(typing("Soon"));
  // A client that has both edits lists the typing as deleted, after which a snapshot no longer has it.
  Y.applyUpdate(user.doc, (await peer.show("a")).update);
  await peer.importUpdate("a", Y.encodeStateAsUpdate(user.doc));
  await peer.write("later", "Other work.", MARKDOWN);
  await until(async () => (await peer.history("later")).entries.length === 0);
  postponed.mockRestore();
  expect(await textsOf(peer)).toEqual(["Soon"]);
});

it("[CNF17] a search that has failed for hours is reported as a problem, and finds the conflict once it works", async () => {
  const peer = await startPeer({ historyMs: 1, limits: { sweepIntervalMs: 5 } });
  const [{ run }, now] = [WorkerPool.prototype, performance.now.bind(performance)];
  let hours = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now() + hours * 3_600_000);
  const failing = vi.spyOn(WorkerPool.prototype, "run").mockImplementation(function (job, ...rest) {
    return job.task === "search" ? Promise.reject(new Error("out of memory")) : run.call(this, job, ...rest);
  });
  await peer.write("a", PLAN, MARKDOWN);
  const user = await offlineUser(peer);
  await edit(peer, removeRoof);
  await user.send(typing("Soon"));
  hours += 2;
  await expect.poll(() => JSON.stringify(peer.status().problems)).toMatch(/unsaved.*out of memory/);
  failing.mockRestore();
  hours += 1;
  expect(await textsOf(peer)).toEqual(["Soon"]);
});

it("[CNF10] a large update of a document's only writer is searched only if its container has been deleted", async () => {
  const [searches, peer, doc] = [countSearches(), await startPeer(), new Y.Doc()];
  const shapes = doc.getMap("board").set("shapes", new Y.Map());
  await peer.importUpdate("a", Y.encodeStateAsUpdate(doc));
  const move = async (label) => {
    let update;
    doc.once("update", (made) => (update = made));
    doc.transact(() => ["x", "y"].forEach((key) => shapes.set(key, label.repeat(20_000))));
    await peer.importUpdate("a", update);
    return (await peer.conflicts()).length;
  };
  expect([await move("a"), await move("b"), searches()]).toEqual([0, 0, 0]);
  await edit(peer, (other) => other.getMap("board").delete("shapes"));
  expect([await peer.conflicts(), await move("c")]).toEqual([[], 2]);
});

describe("a patch of the latest state", () => {
  const setField = (key, value) => (doc) => doc.getMap("data").set(key, value);

  /** A device that has the record as it is now. The returned function saves a patch of it. */
  async function startDevice(peer) {
    const { doc, make } = await offlineUser(peer);
    return async (fields) => {
      const base = base64(Y.encodeStateAsUpdate(doc));
      const update = base64(make(() => applySharedPatch(doc, fields)));
      const writes = [{ name: "a", incarnation: 1, base, update, client: doc.clientID }];
      expect(await (await post(peer, "/documents", { writes })).json()).toMatchObject({
        results: [{ outcome: "saved" }],
      });
    };
  }

  it("[CNF33] is not examined at a second writer, whether a program or a device has made it", async () => {
    const peers = await startLine(2, { authorize, insecureLinks: true });
    await put(peers[0], "a", { status: "new", tags: ["a"] });
    await settle(...peers);
    const save = await startDevice(peers[0]);
    const examinations = vi.spyOn(Searcher.prototype, "handle");
    await put(peers[0], "a", { tags: ["b"] });
    await save({ status: "sold" });
    await settle(...peers);
    expect(examinations).not.toHaveBeenCalled();
  });

  it("[CNF33] is not examined after a conflict, but a device's edit inside the hidden object is", async () => {
    const peer = await startPeer({ authorize });
    await put(peer, "a", { status: "new", checks: { seal: "ok" } });
    const save = await startDevice(peer);
    await put(peer, "a", { checks: null });
    await save({ checks: { motor: "hot" } });
    const [{ id }] = await peer.conflicts();
    await peer.dismissConflict("a", id);
    await settle(peer);
    const examinations = vi.spyOn(Searcher.prototype, "handle");
    await put(peer, "a", { status: "sold" });
    await settle(peer);
    expect(examinations).not.toHaveBeenCalled();
    await save({ checks: { motor: "burnt" } });
    expect(JSON.stringify(await peer.conflicts())).toContain("burnt");
  });

  it.each([
    ["that the history still has", {}],
    ["that has left the history", { historyMs: 1, limits: { sweepIntervalMs: 5 } }],
  ])("[CNF33] %s conflicts with an offline edit, although the last search was before it", async (_, options) => {
    const peer = await startPeer(options);
    await patch(peer, "a", { status: "new", count: 0 });
    const user = await offlineUser(peer);
    await user.send(setField("count", 1));
    await settle(peer);
    await patch(peer, "a", { status: "sold" });
    if (options.historyMs) await until(async () => (await peer.history("a")).entries.length === 0);
    await user.send(setField("status", "lost"));
    expect(await peer.conflicts()).toMatchObject([{ kind: "overwritten" }]);
  });

  it("[CNF10] causes no further search of the edits around it", async () => {
    const peer = await startPeer();
    await patch(peer, "a", { price: 0, count: 0 });
    const user = await offlineUser(peer);
    const searches = countSearches();
    for (const round of [1, 2, 3]) {
      await user.send(setField("count", round));
      await settle(peer);
      await patch(peer, "a", { price: round });
    }
    expect(searches()).toBe(1);
  });
});
