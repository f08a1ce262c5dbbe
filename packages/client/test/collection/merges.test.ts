/** A device among peers that differ: cut off from each other, restored from a backup, or recovered into a new cluster. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { restoreBackup } from "@yarrow/core/src/backup/offline.ts";
import { Wire } from "../clients.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { rootsEqual, startLine, startPeer, temporaryFolder, until } from "@yarrow/core/test/peers.ts";
import { authorize, base64, goOffline, loadPumps, openPumps, post, put, shown, stored } from "./collections.ts";

useIndexedDb();

const NAMES = ["pumps/first-wins", "pumps/second-wins", "pumps/orphan"];

/** What a user can still get at. */
const visibleOrListed = async (peer, name) =>
  JSON.stringify([await stored(peer, name), (await peer.conflicts({ name })).map(({ value }) => value)]);

/** Two sites with every kind of conflict between them. The higher client id wins. */
async function dividedSites() {
  const peers = await startLine(2, { authorize });
  const [first, second] = peers;
  for (const name of NAMES) await put(first, name, { status: "new", readings: { level: 0 } });
  await until(() => rootsEqual(peers));
  await second.pauseLinks(true);
  const setStatus = async (peer, name, client, status) => {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await peer.show(name)).update);
    doc.clientID = client;
    doc.getMap("data").set("status", status);
    await peer.importUpdate(name, Y.encodeStateAsUpdate(doc));
  };
  for (const index of [0, 1]) {
    await setStatus(first, NAMES[index], 2 - index, "leaks");
    await setStatus(second, NAMES[index], 1 + index, "approved");
  }
  await put(first, NAMES[2], { readings: { level: "leaks" } });
  await put(second, NAMES[2], { readings: null, status: "approved" });
  const expectBothValues = async () => {
    for (const name of NAMES)
      for (const word of ["leaks", "approved"]) await expect.poll(() => visibleOrListed(second, name)).toContain(word);
  };
  return { first, second, expectBothValues };
}

describe("peers that are cut off from each other", () => {
  it("[COL13] a device that only reads passes on a state so that the peer finds its conflicts", LONG, async () => {
    const { first, second, expectBothValues } = await dividedSites();
    const offline = crypto.randomUUID();
    (await loadPumps([first], { offline })).client.close();
    await loadPumps([second], { offline });
    await expectBothValues();
  });

  it("[COL13] [CNF12] a peer lists a replaced array that a device brings from another", LONG, async () => {
    const peers = await startLine(2, { authorize });
    await put(peers[0], "pumps/1", { position: [1, 2] });
    await until(() => rootsEqual(peers));
    await peers[1].pauseLinks(true);
    const [offline, positions] = [crypto.randomUUID(), ["3,4", "5,6"]];
    for (const [at, peer] of peers.entries()) await put(peer, "pumps/1", { position: positions[at].split(",") });
    for (const peer of peers) {
      const { client, pumps } = await loadPumps([peer], { offline });
      await pumps.patch("pumps/1", { [peer.url]: true });
      await pumps.saved();
      client.close();
    }
    expect((await peers[1].conflicts()).map(({ value }) => String(value)).sort()).toEqual(positions);
  });

  it("[COL13] keeps the states apart across a reload, an edit and an open document", LONG, async () => {
    const { first, second, expectBothValues } = await dividedSites();
    const offline = crypto.randomUUID();
    await second.setRole("follower");
    for (const peer of [first, second]) (await loadPumps([peer], { offline })).client.close();
    await second.setRole("writer");
    const wire = await Wire.to(second);
    wire.cut();
    const { client, pumps } = openPumps([wire], { offline });
    const documents = NAMES.map((name) => client.open(name));
    await until(() => documents.every(({ state }) => state.loaded));
    for (const { name, doc } of documents) await second.importUpdate(name, Y.encodeStateAsUpdate(doc));
    for (const name of NAMES) await pumps.patch(name, { note: "seen" });
    wire.mode = "up";
    await pumps.saved();
    await expectBothValues();
  });

  it("[COL14] a state that only a follower has merged deletes no hidden content", LONG, async () => {
    const { first, second, expectBothValues } = await dividedSites();
    const follower = await startPeer({ authorize, cluster: "test", discovery: false });
    for (const name of NAMES)
      for (const peer of [first, second]) await follower.importUpdate(name, (await peer.show(name)).update);
    await follower.setRole("follower");
    const offline = crypto.randomUUID();
    (await loadPumps([follower], { offline })).client.close();
    const { pumps } = await loadPumps([second], { offline });
    for (const name of NAMES) await pumps.patch(name, { note: "seen" });
    await pumps.saved();
    await second.pauseLinks(false);
    await expectBothValues();
  });

  it("[COL14] a merged base that names no cluster deletes no hidden content", LONG, async () => {
    const { first, second, expectBothValues } = await dividedSites();
    for (const name of NAMES) {
      const doc = new Y.Doc();
      for (const peer of [first, second]) Y.applyUpdate(doc, (await peer.show(name)).update);
      const write = { name, incarnation: 1, base: base64(Y.encodeStateAsUpdate(doc)) };
      const writes = [write];
      doc.on("update", (update) => writes.push({ ...write, update: base64(update) }));
      doc.getMap("data").set("note", "seen");
      for (const peer of [second, first]) {
        await post(peer, "/documents?prefix=pumps/", { writes });
        expect(await stored(peer, name)).toMatchObject({ note: "seen" });
      }
    }
    await second.pauseLinks(false);
    await expectBothValues();
  });

  it("[COL16] an edit waits at a peer that may still receive the deletion before it", async () => {
    const [first, second] = await startLine(2, { authorize, discovery: false });
    await put(first, "pumps/1", { a: 1 });
    await until(() => rootsEqual([first, second]));
    await second.pauseLinks(true);
    await until(() => first.status().links.every(({ state }) => state !== "open"));
    const writes = [{ name: "pumps/1", incarnation: 3, base: "AAA=", update: "AAA=" }];
    for (const peer of [first, second])
      expect(await (await post(peer, "/documents?prefix=pumps/", { writes })).json()).toMatchObject({
        results: [{ outcome: "later" }],
      });
  });
});

it("[COL13] a record that was created offline does not replace one that its user has not seen", LONG, async () => {
  const peer = await startPeer({ authorize });
  const { pumps, reconnect } = await goOffline(peer);
  await pumps.patch("pumps/1", { owner: "ann", parts: ["seal"] });
  await put(peer, "pumps/1", { owner: "bob" });
  await peer.delete("pumps/1");
  await put(peer, "pumps/1", { owner: "cyd", parts: ["motor"] });
  await reconnect();
  for (const word of ["ann", "seal", "cyd", "motor"]) expect(await visibleOrListed(peer, "pumps/1")).toContain(word);
});

describe("a peer that was restored", () => {
  /** A device has seen what `change` did after the backup, and has then made `patches` offline. */
  async function restoredAfter(change, patches, options?) {
    const lost = await startPeer({ authorize });
    const [folder, offline] = [temporaryFolder(), crypto.randomUUID()];
    for (const index of [1, 2, 3]) await put(lost, `pumps/${index}`, { price: 100 });
    await lost.backup(join(folder, "backup"));
    await change(lost);
    const before = await goOffline(lost, { offline });
    for (const [name, patch] of Object.entries(patches)) await before.pumps.patch(name, patch);
    before.client.close();
    await lost.close();
    await restoreBackup(join(folder, "backup"), join(folder, "data"), options);
    const peer = await startPeer({ authorize, data: join(folder, "data") });
    return { peer, ...(await loadPumps([peer], { offline, checkOwner: !options?.cluster })) };
  }

  it("[COL15] in a new cluster gets only the edits that do not depend on the old one", LONG, async () => {
    const ruin = (peer) => Promise.all([1, 2, 3, 4].map((index) => put(peer, `pumps/${index}`, { price: 0 })));
    const patches = { "pumps/2": { note: "kept" }, "pumps/3": { price: 1 }, "pumps/5": { price: 5 } };
    const { peer, pumps } = await restoredAfter(ruin, patches, { cluster: "recovered" });
    await expect(pumps.saved()).rejects.toMatchObject({ code: "deleted", message: expect.stringContaining("pumps/3") });
    expect(shown(pumps)[3]).toEqual({ price: 1 });
    await pumps.discard("pumps/3");
    const expected = { 1: { price: 100 }, 2: { price: 100, note: "kept" }, 3: { price: 100 }, 5: { price: 5 } };
    expect(shown(pumps)).toEqual(expected);
    expect(shown((await loadPumps([peer])).pumps)).toEqual(expected);
  });

  it(
    "[COL16] refuses the edit of a record whose deletion it has lost, and takes it after a discard",
    LONG,
    async () => {
      const replace = (peer) => peer.delete("pumps/1").then(() => put(peer, "pumps/1", { price: 200 }));
      const { peer, pumps } = await restoredAfter(replace, { "pumps/1": { note: "leaks" } });
      await expect(pumps.saved()).rejects.toMatchObject({ code: "deleted" });
      expect(shown(pumps)[1]).toEqual({ price: 200, note: "leaks" });
      await pumps.discard("pumps/1");
      await pumps.patch("pumps/1", { note: "leaks" }).then(pumps.saved);
      expect(await stored(peer, "pumps/1")).toEqual({ price: 100, note: "leaks" });
    },
  );
});

it("[COL21] a record has the number of conflicts that its user may see, also offline", LONG, async () => {
  const peer = await startPeer({
    authorize: ({ token }) => ({ user: token, access: "write", history: token !== "guest" }),
  });
  await put(peer, "pumps/1", { status: "new" });
  const offline = crypto.randomUUID();
  const [guest, ann] = [await loadPumps([peer], { token: "guest" }), await goOffline(peer, { offline })];
  await ann.pumps.patch("pumps/1", { status: "leaks" });
  await put(peer, "pumps/1", { status: "approved" });
  await ann.reconnect();
  await until(() => ann.pumps.state.records[0].conflicts === 1);
  for (const name of ["pumps/2", "pumps/3"]) {
    await put(peer, name, { status: "new" });
    await until(() => [guest, ann].every(({ pumps }) => pumps.state.records.at(-1).name === name));
  }
  expect(guest.pumps.state.records[0]).not.toHaveProperty("conflicts");
  ann.client.close();
  ann.wire.cut();

  const { pumps } = openPumps([ann.wire], { offline });
  await until(() => pumps.state.loaded);
  expect(pumps.state.records.map(({ conflicts }) => conflicts)).toEqual([1, undefined, undefined]);
  ann.wire.mode = "up";
  const last = JSON.parse((await (await post(peer, "/changes", { where: {} })).text()).trim().split("\n").at(-1));
  const polled = post(peer, "/changes?waitMs=300000", { since: [last.cursor], conflicts: last.conflicts.tag });
  await peer.dismissConflict("pumps/1", (await peer.conflicts())[0].id);
  expect((await (await polled).json()).conflicts).toMatchObject({
    all: false,
    counts: [{ name: "pumps/1", count: 0 }],
  });
  await until(() => !("conflicts" in pumps.state.records[0]));
});
