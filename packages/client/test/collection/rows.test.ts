/** The rows that the collections of a device share. A new client is a new page or tab. */
import { IDBObjectStore } from "fake-indexeddb";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { settle, startPeer, until } from "@yarrow/core/test/peers.ts";
import { collection } from "../../src/collection.ts";
import { startRecords } from "../../src/collection/views/unsent.ts";
import { Wire } from "../clients.ts";
import { authorize, goOffline, inStore, intercept, loadPumps, openPumps, put, shown, stored } from "./collections.ts";
import { readOffline, storedNames } from "./collections.ts";
import { inJournal, inQueue } from "./collections.ts";

useIndexedDb();

const [OPEN, DONE] = [{ status: "open" }, { status: "done" }];
const CARD = { ...OPEN, title: "Call back", checks: { seal: "ok" } };
const TITLED = { title: { $exists: true } };

/** A peer with two open cards, and the line to it that a device lacks. */
async function startSite(options = {}) {
  const peer = await startPeer({ authorize, query: false, ...options });
  for (const id of [1, 2]) await put(peer, `pumps/${id}`, CARD);
  const cut = await Wire.to(peer);
  cut.cut();
  const offline = crypto.randomUUID();
  const visit = async (where, at = peer) =>
    (await loadPumps([at], { offline, where, checkOwner: false })).client.close();
  const openOffline = async (where) => {
    const page = openPumps([cut], { offline, where });
    await until(() => page.pumps.state.connection === "offline");
    return page;
  };
  return { peer, cut, offline, visit, openOffline, read: (where) => readOffline(cut, { offline, where }) };
}

describe("reading", () => {
  it("[COL36] a new selection shows the stored rows, is not loaded, and downloads only the others", async () => {
    const { peer, offline, visit, read } = await startSite();
    await put(peer, "pumps/3", { ...CARD, ...DONE });
    await visit(OPEN);
    expect(await read(TITLED)).toEqual({ loaded: false, records: { 1: CARD, 2: CARD } });
    const sent = [];
    intercept(async (_url, body, send) => {
      const response = await send();
      if (body.includes("digests")) sent.push(...(await response.clone().text()).match(/pumps\/\d/g));
      return response;
    });
    await visit(TITLED);
    expect([sent, await storedNames(offline)]).toEqual([["pumps/3"], ["pumps/1", "pumps/2", "pumps/3"]]);
  });

  it("[COL37] a row that leaves one selection stays for another, and goes with the last", async () => {
    const { peer, offline, visit, read } = await startSite();
    for (const where of [OPEN, TITLED]) await visit(where);
    await Promise.all([put(peer, "pumps/1", DONE), put(peer, "pumps/2", { ...DONE, title: null })]);
    await visit(OPEN);
    expect(await read(TITLED)).toEqual({ loaded: true, records: { 1: { ...CARD, ...DONE } } });
    expect(await storedNames(offline)).toEqual(["pumps/1"]);
  });

  it("[COL38] a selection at a lagging peer takes nothing from a closed one", LONG, async () => {
    const { peer, visit, read } = await startSite();
    const lagging = await startPeer({ authorize: () => ({ user: "ann", access: "read" }), peers: [peer.url] });
    await settle(peer, lagging);
    await lagging.pauseLinks(true);
    await peer.delete("pumps/2");
    for (const id of [1, 2]) await put(peer, `pumps/${id}`, DONE);
    await visit(DONE);
    await visit(OPEN, lagging);
    expect(await read(DONE)).toEqual({ loaded: true, records: { 1: { ...CARD, ...DONE }, 2: DONE } });
  });

  it("[COL38] rows of another cluster return, whichever selection has set them aside", async () => {
    const { peer, visit, read } = await startSite();
    const other = await startPeer({ authorize, query: false, cluster: "other" });
    await put(other, "pumps/1", DONE);
    await visit(OPEN);
    await visit(DONE, other);
    await visit(TITLED, other);
    expect((await read({})).records).toEqual({ 1: DONE });
    await peer.erase("pumps/2");
    await visit(OPEN);
    expect(await read(OPEN)).toEqual({ loaded: true, records: { 1: CARD } });
  });
});

describe("writing", () => {
  it.each(["the page", "another tab", "an earlier page"])(
    "[COL39] offline, a patch applies to the row that %s has brought",
    async (source) => {
      const { peer, offline, visit } = await startSite();
      if (source === "an earlier page") await visit(OPEN);
      const wire = await Wire.to(peer);
      const { client, pumps } = await loadPumps([wire], { offline, where: DONE });
      const open = source === "the page" && collection(client, "pumps/", { where: OPEN });
      if (open) await until(() => open.state.loaded);
      // If that tab stayed, it could send the patch before the store has its base, and so list the replaced values.
      if (source === "another tab") await visit(OPEN);
      wire.cut();
      await until(() => pumps.state.connection === "offline");
      await pumps.patch("pumps/1", { ...DONE, checks: { seal: null } });
      const moved = { ...CARD, ...DONE, checks: {} };
      expect([shown(pumps), open && shown(open)]).toEqual([{ 1: moved }, open && { 2: CARD }]);
      wire.mode = "up";
      client.reconnect();
      await pumps.saved();
      await settle(peer);
      expect([await stored(peer, "pumps/1"), await peer.conflicts()]).toEqual([moved, []]);
    },
  );

  it("[COL39] offline, a record that has left can be brought back whole", async () => {
    const wire = await Wire.to((await startSite()).peer);
    const { pumps } = await loadPumps([wire], { where: OPEN });
    await pumps.patch("pumps/1", DONE);
    await pumps.saved();
    wire.cut();
    await pumps.patch("pumps/1", OPEN);
    await until(() => pumps.state.connection === "offline");
    expect(shown(pumps)).toEqual({ 1: CARD, 2: CARD });
  });

  it.each([
    { where: DONE, conflicts: 2 },
    { where: TITLED, conflicts: 0 },
  ])("[COL40] fields that look unchanged are written only if no collection follows the row (%j)", async (given) => {
    const { peer, cut, visit, openOffline } = await startSite();
    await visit(OPEN);
    await put(peer, "pumps/1", { title: "Visit", checks: { seal: "worn" } });
    const { client, pumps } = await openOffline(given.where);
    for (const patch of [{ title: CARD.title }, { checks: CARD.checks }]) await pumps.patch("pumps/1", patch);
    cut.mode = "up";
    client.reconnect();
    await pumps.saved();
    await settle(peer);
    expect(await peer.conflicts()).toHaveLength(given.conflicts);
  });

  it.each([DONE, TITLED])(
    "[COL40] online, a patch of a stored row applies to the peer's record (%j)",
    async (where) => {
      const { peer, offline, visit } = await startSite();
      await visit(OPEN);
      await put(peer, "pumps/1", { title: "Visit" });
      const { pumps } = openPumps([peer], { offline, where });
      await pumps.patch("pumps/1", { title: CARD.title });
      await pumps.saved();
      expect(await stored(peer, "pumps/1")).toEqual(CARD);
    },
  );
});

describe("stores in other layouts", () => {
  /** Takes what the store has of the selections, and returns it without epochs and checksums. */
  const takeSelections = (offline) =>
    inStore(offline, async ({ rows }) => {
      const [[key], keys] = [await rows.getAllKeys([[3], [4]]), await rows.getAllKeys([[1], [2]])];
      const list = new Map([[key[2], { ...(await rows.get(key)), epoch: undefined }]]);
      const taken = await Promise.all(keys.map((one) => rows.get(one)));
      for (const one of [1, key, ...keys]) rows.delete(one);
      return { list, rows: taken.map((row) => ({ ...row, checksum: undefined })) };
    });

  it("[COL41] the copies under the keys of selections become one row, which keeps what a peer lacks", async () => {
    const { peer, offline, visit, read } = await startSite();
    await visit(OPEN);
    const older = await takeSelections(offline);
    await Promise.all([put(peer, "pumps/1", { note: "new" }), put(peer, "pumps/2", { title: "Visit" })]);
    await visit(TITLED);
    const newer = await takeSelections(offline);
    const records = { 1: { ...CARD, note: "new" }, 2: { ...CARD, title: "Visit" } };
    // The second round meets rows that have been converted before.
    for (const copies of [[newer, older], [older]]) {
      await inStore(offline, ({ rows }) => {
        rows.put(new Map(copies.flatMap(({ list }) => [...list])), 0);
        for (const { list, rows: own } of copies)
          for (const row of own) rows.put({ ...row, isAhead: true }, [0, [...list.keys()][0], row.name]);
      });
      for (const where of [OPEN, TITLED]) expect(await read(where)).toEqual({ loaded: true, records });
      const left = await inStore(offline, ({ rows }) => rows.getAll());
      const labelOf = ({ name, isAhead, where }) => (name ? `${name} ${isAhead}` : where ? "selection" : []);
      expect(left.flatMap(labelOf)).toEqual(["pumps/1 true", "pumps/2 true", "selection", "selection"]);
      expect(await inStore(offline, ({ rows }) => rows.get(0))).toBeUndefined();
    }
  });

  it("[COL41] a whole collection has all its rows under their plain names", async () => {
    const { peer, offline, visit } = await startSite();
    const plainKeys = () => inStore(offline, ({ rows }) => rows.getAllKeys(["pumps/", "pumps0"]));
    await visit(OPEN);
    expect(await plainKeys()).toEqual([]);
    await visit({});
    await Promise.all([put(peer, "pumps/1", DONE), put(peer, "pumps/3", OPEN)]);
    await visit(OPEN);
    const names = ["pumps/1", "pumps/2", "pumps/3"];
    expect([await plainKeys(), await storedNames(offline)]).toEqual([names, names]);
  });
});

describe("damage", () => {
  /** Fails each read that includes the record, until the returned function is called. */
  function loseFile(name) {
    const { getAll } = IDBObjectStore.prototype;
    const spy = vi.spyOn(IDBObjectStore.prototype, "getAll").mockImplementation(function (range) {
      if (this.name === "rows" && range.includes(name)) throw new DOMException("no file", "NotReadableError");
      return getAll.call(this, range);
    });
    onTestFinished(() => spy.mockRestore());
    return () => spy.mockRestore();
  }

  it.each([
    ["is no object", () => null],
    ["has changed bytes", (row) => ({ ...row, state: row.state.with(row.state.length - 3, 0) })],
    ["is cut off, and has no checksum", (row) => ({ ...row, state: row.state.slice(0, 9), checksum: undefined })],
    ["fails in the browser", undefined],
  ])("[COL42] a row that %s is fetched again", async (_, damage) => {
    const { offline, visit, read } = await startSite();
    await visit({});
    if (damage) await inStore(offline, async ({ rows }) => rows.put(damage(await rows.get("pumps/1")), "pumps/1"));
    const repair = damage ? undefined : loseFile("pumps/1");
    expect(await read({})).toEqual({ loaded: false, records: { 2: CARD } });
    repair?.();
    await visit(DONE);
    expect(await read({})).toEqual({ loaded: true, records: { 1: CARD, 2: CARD } });
  });

  it("[COL43] an edit that cannot be read is reported until it is discarded, and holds up no other", async () => {
    const { peer, offline } = await startSite();
    const first = await goOffline(peer, { offline });
    for (const id of [1, 2]) await first.pumps.patch(`pumps/${id}`, DONE);
    await expect.poll(() => inJournal(offline, (calls) => calls.getAll())).toEqual([]);
    first.client.close();
    await inQueue(offline, async (entries) => {
      const entry = await entries.get("pumps/1");
      const [{ base }] = entry.pending.calls;
      base.state = base.state.slice(0, 5);
      entries.put(entry, "pumps/1");
    });
    await inJournal(offline, (calls) => calls.add(null));
    const { client, pumps } = await loadPumps([peer], { offline });
    startRecords(client);
    const unsent = client.parts.record.openSource(() => {});
    onTestFinished(() => unsent.close());
    const listed = () => unsent.items().map(({ name, error }) => `${name} ${error?.code}`);
    await expect.poll(() => listed().sort()).toEqual([" storage", "pumps/1 storage"]);
    expect(await stored(peer, "pumps/2")).toMatchObject(DONE);
    expect(pumps.state).toMatchObject({ saved: false, storage: "ready", error: { code: "storage" } });
    await expect(pumps.saved()).rejects.toThrow("pumps/1");
    for (const item of unsent.items()) await unsent.discard(item);
    expect([listed(), pumps.state.saved]).toEqual([[], true]);
    await expect.poll(() => inQueue(offline, (entries) => entries.getAllKeys(["", []]))).toEqual([]);
    await expect.poll(() => inJournal(offline, (calls) => calls.getAll())).toEqual([]);
  });

  it("[COL44] a page writes its rows and edits again after the store has been cleared", async () => {
    const { peer, offline, read } = await startSite();
    const { client, pumps } = await goOffline(peer, { offline, where: OPEN });
    await pumps.patch("pumps/1", { note: "unsent" });
    for (const name of await client.storage.list(client.storage.namespace)) await client.storage.delete(name);
    await until(() => pumps.state.storage === "failed");
    await expect.poll(() => read(OPEN)).toEqual({ loaded: true, records: { 1: { ...CARD, note: "unsent" }, 2: CARD } });
  });
});
