/** Collections with `where`, and what a device does without the names that it has not been sent. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { cut, heal } from "@yarrow/core/test/features/conflicts/outage.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startLine, startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { addFile, uploads } from "../../src/files.ts";
import { outbox } from "../../src/outbox.ts";
import { SELECTION_UNUSED_MS } from "../../src/wire/collection-limits.ts";
import { Wire, startClient } from "../clients.ts";
import { inJournal, inQueue } from "./collections.ts";
import { readOffline, storedNames } from "./collections.ts";
import { authorize, goOffline, intercept, loadPumps, openPumps, post, put, shown, stored } from "./collections.ts";

useIndexedDb();

const [OPEN, DONE] = [{ status: "open" }, { status: "done" }];

async function startSite(options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  for (const [name, value] of Object.entries({ 1: OPEN, 2: OPEN, old: DONE })) await put(peer, `pumps/${name}`, value);
  return peer;
}

/** The bodies of all responses from now on. */
function recordResponses() {
  const texts = [];
  intercept(async (_url, _body, send) => {
    const response = await send();
    return new Response(texts[texts.push(await response.text()) - 1], response);
  });
  return texts;
}

describe("reading", () => {
  it("[COL28] has and stores only the matching records", async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const { pumps, wire } = await goOffline(peer, { offline, where: OPEN });
    expect(shown(pumps)).toEqual({ 1: OPEN, 2: OPEN });
    expect(await storedNames(offline)).toEqual(["pumps/1", "pumps/2"]);
    await Promise.all([
      put(peer, "pumps/1", DONE),
      peer.delete("pumps/2"),
      put(peer, "pumps/old", OPEN),
      put(peer, "pumps/3", OPEN),
    ]);
    pumps.close();
    wire.mode = "up";
    const next = (await loadPumps([wire], { offline, where: OPEN })).pumps;
    expect(shown(next)).toEqual({ 3: OPEN, old: OPEN });
    await Promise.all([put(peer, "pumps/1", OPEN), peer.delete("pumps/3"), put(peer, "pumps/old", DONE)]);
    await expect.poll(() => shown(next)).toEqual({ 1: OPEN });
    await expect.poll(() => storedNames(offline)).toEqual(["pumps/1"]);
    expect(wire.log.filter((line) => line.startsWith("POST /documents"))).toEqual([]);
  });

  it("[COL28] matches as peer.records does, in the first sync and in the feed", LONG, async () => {
    const peer = await startPeer({ authorize });
    const wheres = [{ a: { $exists: false } }, { a: { $gt: "\uffff" } }, { a: { $in: [1] } }, { "a.b": { $ne: 2 } }];
    const load = () => Promise.all(wheres.map(async (where) => (await loadPumps([peer], { where })).pumps));
    const following = await load();
    await peer.write("pumps/text", "No record", { format: "markdown" });
    await peer.write("pumps/plain", "No record", { format: "text", root: "data" });
    await put(peer, "pumps/0", { a: 0 });
    for (const [index, a] of [null, "😀", "\ue000", 1, "1", [1, 1], { b: 1 }, { b: 2 }].entries())
      await put(peer, `pumps/${index}`, { a });
    const expected = await Promise.all(wheres.map((where) => Array.fromAsync(peer.records({ where }))));
    expect(expected.map(({ length }) => length)).toEqual([1, 1, 2, 1]);
    for (const all of [following, await load()])
      await expect.poll(() => all.map(({ state }) => state.records)).toEqual(expected);
  });

  it("[COL29] receives nothing of other records, and no name that was deleted before", async () => {
    const peer = await startSite();
    await peer.delete("pumps/2");
    const texts = recordResponses();
    const { pumps } = await loadPumps([peer], { where: OPEN });
    await put(peer, "pumps/old", { note: "changed" });
    await put(peer, "pumps/3", OPEN);
    await until(() => 3 in shown(pumps));
    expect(["pumps/3", "pumps/old"].filter((name) => texts.join().includes(name))).toEqual(["pumps/3"]);
    await loadPumps([peer]);
    expect(texts.join()).not.toContain("pumps/2");
  });

  it("[COL29] has the conflict counts of its own records, also of one that enters", LONG, async () => {
    const peer = await startSite();
    const other = await goOffline(peer);
    for (const name of ["pumps/1", "pumps/old"])
      await Promise.all([other.pumps.patch(name, { a: 1 }), put(peer, name, { a: 2 })]);
    await other.reconnect();
    other.client.close();
    await settle(peer);
    const texts = recordResponses();
    const { pumps } = await loadPumps([peer], { where: OPEN });
    expect(texts.join()).not.toContain("pumps/old");
    await put(peer, "pumps/old", OPEN);
    await expect.poll(() => pumps.state.records.map(({ conflicts }) => conflicts)).toEqual([1, undefined, 1]);
  });

  it("[COL28] refuses invalid conditions with the reason", async () => {
    const peer = await startSite();
    for (const where of [{ a: { $like: "x" } }, { a: undefined }, { a: [1] }, null, "a"])
      expect(() => openPumps([peer], { where })).toThrow(expect.objectContaining({ code: "invalid" }));
    const response = await post(peer, "/changes?prefix=pumps/", { where: { a: { $like: "x" } } });
    expect([response.status, (await response.json()).error]).toEqual([400, expect.stringContaining("$like")]);
  });

  it("[COL35] refuses an unknown option", () => {
    const client = startClient({ peers: ["ws://127.0.0.1:1"], token: "ann" });
    const refusal = { code: "invalid", message: expect.stringContaining('no option "status"') };
    for (const options of [OPEN, { ...OPEN, where: DONE }])
      expect(() => collection(client, "pumps/", options)).toThrow(expect.objectContaining(refusal));
  });

  it.each([0, 1, "title"])("[COL35] refuses %j as its options", (options) => {
    const client = startClient({ peers: ["ws://127.0.0.1:1"], token: "ann" });
    const refusal = { code: "invalid", message: expect.stringContaining("(prefix) => collection(client, prefix)") };
    expect(() => collection(client, "pumps/", options)).toThrow(expect.objectContaining(refusal));
  });

  it("[COL28] is refused with the reason of a status 400, and never asks for the whole prefix instead", async () => {
    const peer = await startSite();
    const conditions = new Set();
    intercept(async (_url, body) => {
      conditions.add(JSON.stringify(JSON.parse(body).where));
      return Response.json({ error: "the condition is too long" }, { status: 400 });
    });
    const { pumps } = openPumps([peer], { where: OPEN });
    await until(() => pumps.state.connection === "refused");
    expect(pumps.state.error).toMatchObject({ code: "invalid", message: expect.stringContaining("too long") });
    expect([...conditions]).toEqual([JSON.stringify(OPEN)]);
  });

  it("[COL30] gives a lagging peer the changes with which records have entered and left", async () => {
    const [first, second] = await startLine(2, { authorize, query: false });
    await Promise.all([put(first, "pumps/1", OPEN), put(first, "pumps/2", DONE)]);
    await settle(first, second);
    await second.pauseLinks(true);
    const [near, far] = [await Wire.to(first), await Wire.to(second)];
    far.cut();
    const { pumps } = await loadPumps([near, far], { where: OPEN });
    await Promise.all([pumps.patch("pumps/1", DONE), pumps.patch("pumps/2", OPEN), pumps.patch("pumps/3", OPEN)]);
    await pumps.saved();
    const lists = new Set();
    pumps.subscribe(() => lists.add(Object.keys(shown(pumps)).join()));
    near.cut();
    far.mode = "up";
    await expect
      .poll(() => Promise.all([1, 2, 3].map((id) => stored(second, `pumps/${id}`))))
      .toEqual([DONE, OPEN, OPEN]);
    await heal([first, second]);
    expect([...lists]).toEqual(["2,3"]);
  });

  it("[COL30] drops a record that a late message of another tab brings back", LONG, async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const tab = await goOffline(peer, { offline });
    await put(peer, "pumps/1", DONE);
    // The page that sees the record leave remembers it, so the message would change nothing there.
    (await loadPumps([peer], { offline, where: OPEN })).client.close();
    const { pumps } = await loadPumps([peer], { offline, where: OPEN });
    await tab.pumps.patch("pumps/2", { a: 1 });
    await until(() => tab.pumps.state.saved);
    const lists = [];
    pumps.subscribe(() => lists.push(Object.keys(shown(pumps)).join()));
    await Promise.all([tab.pumps.patch("pumps/1", { a: 1 }), tab.pumps.discard("pumps/1")]);
    await until(() => lists.includes("1,2"));
    await expect.poll(() => lists.at(-1)).toBe("2");
  });

  it("[COL25] refills a peer that has lost its disk", async () => {
    const device = { offline: crypto.randomUUID(), where: OPEN, checkOwner: false };
    (await loadPumps([await startSite({ cluster: undefined })], device)).client.close();
    const empty = await startPeer({ authorize, query: false, cluster: undefined });
    const { pumps } = await loadPumps([empty], device);
    await expect.poll(() => empty.documents().length).toBe(2);
    await put(empty, "pumps/1", DONE);
    await expect.poll(() => shown(pumps)).toEqual({ 2: OPEN });
  });
});

describe("writing", () => {
  it("[COL31] patches and deletes records outside the selection", async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const { pumps } = await loadPumps([peer], { offline, where: OPEN });
    for (const patch of [
      { note: 1, extra: 1 },
      { note: 2, extra: null },
    ]) {
      await pumps.patch("pumps/old", patch);
      await pumps.saved();
    }
    await settle(peer);
    expect([await stored(peer, "pumps/old"), await peer.conflicts()]).toEqual([{ ...DONE, note: 2 }, []]);
    await pumps.patch("pumps/1", DONE);
    expect(shown(pumps)).toEqual({ 2: OPEN });
    await Promise.all(["old", "never"].map((name) => pumps.delete(`pumps/${name}`)));
    await expect(pumps.delete("pumps/\0")).rejects.toMatchObject({ code: "invalid" });
    await pumps.saved();
    expect(peer.documents().map(({ name }) => name)).toEqual(["pumps/1", "pumps/2"]);
    await expect.poll(() => storedNames(offline)).toEqual(["pumps/2"]);
  });

  it("[COL31] offline, merges a patch of an absent record and rejects its deletion", async () => {
    const peer = await startSite();
    const { pumps, reconnect } = await goOffline(peer, { where: OPEN });
    await expect(pumps.delete("pumps/old")).rejects.toMatchObject({ code: "unavailable" });
    await pumps.patch("pumps/old", { note: "blind" });
    await reconnect();
    expect(await stored(peer, "pumps/old")).toEqual({ ...DONE, note: "blind" });
  });

  it.each([{}, OPEN])("[COL29] reuses a deleted name offline, with its file and its author (%j)", async (where) => {
    const peer = await startSite();
    await put(peer, "pumps/old", { lines: { first: 1 } });
    await peer.delete("pumps/old");
    const { client, pumps, reconnect } = await goOffline(peer, { where });
    await until(() => pumps.state.connection === "offline");
    const value = { ...OPEN, lines: { second: 1 } };
    await pumps.patch("pumps/old", value);
    const id = addFile(client, "pumps/old", new Blob(["photo"]));
    await reconnect();
    await uploads(client).saved();
    expect([shown(pumps).old, await stored(peer, "pumps/old")]).toEqual([value, value]);
    expect(JSON.stringify([await peer.files("pumps/old"), await peer.history("pumps/old")])).toMatch(
      new RegExp(`${id}.*"ann"`),
    );
  });

  it("[COL29] saves the file of a record that was created twice offline under a deleted name", LONG, async () => {
    const peer = await startSite();
    await peer.delete("pumps/old");
    const { client, pumps, reconnect } = await goOffline(peer);
    await Promise.all([pumps.patch("pumps/old", DONE), pumps.delete("pumps/old"), pumps.patch("pumps/old", OPEN)]);
    const id = addFile(client, "pumps/old", new Blob(["photo"]));
    await reconnect();
    await uploads(client).saved();
    expect([await stored(peer, "pumps/old"), await peer.files("pumps/old")]).toMatchObject([OPEN, [{ id }]]);
  });

  // The client id of the old record decides whose values win the merge at the lagging peer.
  it.each([
    { isOnline: true, oldClient: 1, isTaken: false },
    { isOnline: false, oldClient: 1, isTaken: true },
    { isOnline: false, oldClient: 2 ** 32 - 1, isTaken: false },
  ])("[COL29] can restore a record that reused a deleted name at a lagging peer (%j)", LONG, async (scenario) => {
    const { isOnline, oldClient, isTaken } = scenario;
    const [first, second] = await startLine(2, { authorize, query: false });
    const old = Object.assign(new Y.Doc(), { clientID: oldClient });
    old.getMap("data").set("status", "done");
    await first.importUpdate("pumps/old", Y.encodeStateAsUpdate(old));
    await put(first, "pumps/old", { lines: { first: 1 } });
    await settle(first, second);
    await cut([first, second]);
    await first.delete("pumps/old");
    if (isTaken) await put(first, "pumps/old", { other: true });
    const { client, pumps, reconnect } = isOnline
      ? await loadPumps([second], { where: OPEN })
      : await goOffline(second, { where: OPEN });
    if (reconnect) await until(() => pumps.state.connection === "offline");
    const value = { ...OPEN, note: "new", lines: { second: 1 } };
    await pumps.patch("pumps/old", value);
    const id = addFile(client, "pumps/old", new Blob(["photo"]));
    await (reconnect ?? pumps.saved)();
    await uploads(client).saved();
    await heal([first, second]);
    await expect.poll(() => shown(pumps)).toEqual({});

    const conflicts = (await first.conflicts()).sort((one, other) => Number(!one.version) - Number(!other.version));
    for (const conflict of conflicts.filter(({ value: hidden }) => hidden !== "done"))
      await first.restoreConflict("pumps/old", conflict.id);
    expect(await stored(first, "pumps/old")).toMatchObject(value);
    expect(await first.files("pumps/old")).toMatchObject([{ id, bytes: 5 }]);
    await expect.poll(() => shown(pumps).old).toMatchObject(value);
  });

  it("[COL32] moves a record between the selections of a page at once", async () => {
    const { client, pumps } = await goOffline(await startSite(), { where: OPEN });
    const done = collection(client, "pumps/", { where: DONE });
    await pumps.patch("pumps/1", DONE);
    expect([shown(pumps), shown(done)]).toEqual([{ 2: OPEN }, { 1: DONE }]);
  });
});

describe("the offline store", () => {
  it("[COL32] keeps selections apart, and gives closed ones the user's saved changes", async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const { client, pumps, wire } = await goOffline(peer, { offline, where: OPEN });
    expect(await readOffline(wire, { offline, where: DONE })).toEqual({ loaded: false, records: {} });
    expect(await readOffline(wire, { offline })).toEqual({ loaded: false, records: { 1: OPEN, 2: OPEN } });
    for (const where of [{}, DONE]) (await loadPumps([peer], { offline, where })).client.close();
    await Promise.all([pumps.patch("pumps/1", DONE), pumps.patch("pumps/3", OPEN)]);
    client.close();
    const box = outbox(startClient({ peers: [peer.url], token: "ann", offline }));
    await until(() => box.state.saved);
    const [open, done] = [
      { 2: OPEN, 3: OPEN },
      { 1: DONE, old: DONE },
    ];
    for (const [where, records] of [
      [OPEN, open],
      [DONE, done],
      [{}, { ...open, ...done }],
    ])
      expect(await readOffline(wire, { offline, where })).toEqual({ loaded: true, records });
  });

  it("[COL32] removes an unused selection when it is online, and keeps the unsaved changes", async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const { client, pumps, wire } = await goOffline(peer, { offline, where: OPEN });
    await pumps.patch("pumps/1", { note: "unsaved" });
    client.close();
    const { now } = Date;
    const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + SELECTION_UNUSED_MS + 1);
    onTestFinished(() => clock.mockRestore());
    await readOffline(wire, { offline, where: DONE });
    expect(await storedNames(offline)).toHaveLength(2);
    // Without a token for the pumps, this page cannot send their changes.
    const token = ({ prefix }) => (prefix === "valves/" ? "ann" : Promise.reject(new Error("no token")));
    const valves = collection(startClient({ peers: [peer.url], token, offline }), "valves/");
    await until(() => valves.state.loaded);
    expect(await readOffline(wire, { offline, where: OPEN })).toEqual({
      loaded: false,
      records: { 1: { ...OPEN, note: "unsaved" } },
    });
  });

  it("[COL33] stores the patches that start together in several collections all, or none", async () => {
    const [peer, offline] = [await startSite(), crypto.randomUUID()];
    const wire = await Wire.to(peer);
    const { client, pumps } = await loadPumps([wire], { offline, where: OPEN });
    const stock = collection(client, "stock/");
    await until(() => stock.state.loaded);
    wire.cut();
    const spies = ["put", "add"].map((method) => {
      const original = IDBObjectStore.prototype[method];
      return vi.spyOn(IDBObjectStore.prototype, method).mockImplementation(function (...entry) {
        if (JSON.stringify(entry).includes("stock/seals")) throw new DOMException("no space", "QuotaExceededError");
        return original.apply(this, entry);
      });
    });
    const free = () => spies.forEach((spy) => spy.mockRestore());
    onTestFinished(free);
    const unsent = async () => {
      const notes = (await inJournal(offline, (calls) => calls.getAll())).flat();
      const folded = await inQueue(offline, (entries) => entries.getAllKeys(["", []]));
      return [...new Set([...notes.map(({ name }) => name), ...folded])].sort((one, other) => one.localeCompare(other));
    };
    const results = await Promise.allSettled([pumps.patch("pumps/3", OPEN), stock.patch("stock/seals", { sold: 1 })]);
    expect([results.map(({ reason }) => reason?.code), await unsent()]).toEqual([["storage", "storage"], []]);
    free();
    await pumps.patch("pumps/1", DONE);
    expect(await unsent()).toEqual(["pumps/1", "pumps/3", "stock/seals"]);
  });
});
