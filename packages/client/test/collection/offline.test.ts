/** Collections with an offline store: reloads, tabs and a full store. A new client is a new page. */
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { authorize, fillStore, goOffline, inJournal, loadPumps, openPumps, put, shown, stored } from "./collections.ts";

useIndexedDb();

async function offlineDevice(options = {}) {
  const peer = await startPeer({ authorize, ...options });
  for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, { checks: { seal: "ok" } });
  const offline = crypto.randomUUID();
  const device = await goOffline(peer, { offline });
  const openPage = async () => {
    const page = openPumps([device.wire], { offline });
    await until(() => page.pumps.state.storage === "ready");
    return page;
  };
  return { ...device, peer, offline, openPage };
}

it("[COL9] loads and takes writes without a network, across reloads, and a logout deletes it all", async () => {
  const { peer, client, pumps, wire, offline, openPage } = await offlineDevice();
  await pumps.patch("pumps/1", { checks: { motor: "ok" } });
  await pumps.patch("pumps/1", { checks: { seal: "failed" } });
  await pumps.delete("pumps/2");
  client.close();

  const second = await openPage();
  await second.pumps.patch("pumps/3", { parts: [1] });
  second.client.close();
  const third = await openPage();
  const expected = { 1: { checks: { seal: "failed", motor: "ok" } }, 3: { parts: [1] } };
  expect(shown(third.pumps)).toEqual(expected);
  expect(third.pumps.state).toMatchObject({ loaded: true, saved: false });
  expect(await third.client.storage.copies()).toEqual([]);

  wire.mode = "up";
  await third.pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual(expected[1]);
  expect(JSON.stringify(await peer.history("pumps/1"))).toContain('"ann"');
  third.client.close();
  wire.cut();
  const fourth = await openPage();
  expect([shown(fourth.pumps), fourth.pumps.state.saved]).toEqual([expected, true]);
  await fourth.client.logout();
  expect(fourth.pumps.state.connection).toBe("closed");
  expect((await indexedDB.databases()).filter(({ name }) => name!.includes(offline))).toEqual([]);
});

it("[COL9] takes writes before it has ever loaded, but cannot delete a record that it does not know", async () => {
  const { peer, wire } = await offlineDevice();
  const { pumps } = openPumps([wire], { offline: crypto.randomUUID() });
  await pumps.patch("pumps/1", { note: "blind" });
  await expect(pumps.delete("pumps/2")).rejects.toMatchObject({ code: "unavailable" });
  expect(pumps.state.loaded).toBe(false);
  wire.mode = "up";
  await pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual({ checks: { seal: "ok" }, note: "blind" });
});

it("[COL9] tabs see each other's writes, and one saves those of a tab that has closed", async () => {
  const { peer, client, pumps, wire, openPage } = await offlineDevice();
  const other = await openPage();
  await pumps.patch("pumps/1", { step: 1 });
  await until(() => shown(other.pumps)[1].step === 1);
  await other.pumps.patch("pumps/1", { step: 2 });
  await until(() => shown(pumps)[1].step === 2);
  await pumps.patch("pumps/1", { step: 3 });
  await until(() => shown(other.pumps)[1].step === 3);
  client.close();
  wire.mode = "up";
  await other.pumps.saved();
  expect([(await stored(peer, "pumps/1")).step, await peer.conflicts()]).toEqual([3, []]);
});

it("[COL8] a refused write survives a reload, and is saved once it is allowed", async () => {
  let access = "read";
  const { peer, client, pumps, reconnect, openPage } = await offlineDevice({
    authorize: () => ({ user: "ann", access }),
  });
  await pumps.patch("pumps/1", { note: "refused" });
  await expect(reconnect()).rejects.toMatchObject({ code: "denied" });
  client.close();
  access = "write";
  await peer.recheck();
  await (await openPage()).pumps.saved();
  expect(await stored(peer, "pumps/1")).toMatchObject({ note: "refused" });
});

it("[COL11] reports a full store, keeps the change in memory, and stores it when there is space", async () => {
  const { client, pumps, wire, offline, openPage } = await offlineDevice();
  await pumps.patch("pumps/1", { first: true });
  await expect.poll(() => inJournal(offline, (calls) => calls.getAll())).toEqual([]);
  const free = fillStore("calls", "entries");
  await expect(pumps.patch("pumps/1", { second: true })).rejects.toMatchObject({ code: "storage" });
  expect(pumps.state).toMatchObject({ storage: "failed", saved: false, error: { code: "storage" } });
  expect(shown(pumps)[1]).toMatchObject({ first: true, second: true });
  const meanwhile = openPumps([wire], { offline });
  await until(() => meanwhile.pumps.state.loaded);
  expect(shown(meanwhile.pumps)[1]).toEqual({ checks: { seal: "ok" }, first: true });
  meanwhile.client.close();

  free();
  await pumps.patch("pumps/2", { third: true });
  await until(() => pumps.state.storage === "ready");
  client.close();
  expect(shown((await openPage()).pumps)).toMatchObject({ 1: { first: true, second: true }, 2: { third: true } });
});

it("[COL11] with a full store, it loads and saves from memory, and is not taken for complete later", async () => {
  const { peer, wire } = await offlineDevice();
  const free = fillStore("rows", "calls", "entries");
  const offline = crypto.randomUUID();
  const { client, pumps } = await loadPumps([peer], { offline });
  expect(pumps.state).toMatchObject({ loaded: true, storage: "failed" });
  await pumps.patch("pumps/1", { note: "saved" }).catch(() => pumps.saved());
  expect(await stored(peer, "pumps/1")).toMatchObject({ note: "saved" });
  client.close();
  const next = openPumps([wire], { offline }).pumps;
  await until(() => next.state.storage === "ready");
  free();
  expect(next.state).toMatchObject({ loaded: false, records: [] });
});
