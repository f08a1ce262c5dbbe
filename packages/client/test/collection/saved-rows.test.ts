/** A saved call leaves the queue only after its row, and what an offline patch costs. A new client is a new page. */
import { expect, it } from "vitest";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { startPeer, until } from "@yarrow/core/test/peers.ts";
import { engineOf } from "../../src/collection/engine/engine.ts";
import { outbox } from "../../src/outbox.ts";
import { Wire } from "../clients.ts";
import { fail, faulty } from "../storage/backends.ts";
import { authorize, goOffline, inJournal, inQueue, keptValues, loadPumps, openPumps, put } from "./collections.ts";
import { readOffline, shown, stored } from "./collections.ts";

useIndexedDb();

/** `rows.write` replaces the writes of rows. `writes` has the databases and modes of those that have been committed. */
async function startDevice() {
  const peer = await startPeer({ authorize, query: false });
  for (const name of ["pumps/1", "pumps/2"]) await put(peer, name, { status: "open" });
  const wire = await Wire.to(peer);
  const { backend, faults } = faulty();
  const offline = crypto.randomUUID();
  const device = await loadPumps([wire], { offline, storage: backend });
  const rows = { write: (run) => run() };
  const writes: string[] = [];
  faults.transact = async (run, { name, mode }) => {
    if (mode === "readonly") return run();
    const result = await (name.endsWith("records") ? rows.write(run) : run());
    writes.push(`${name.split("\0")[1]} ${mode}`);
    return result;
  };
  return { ...device, peer, wire, offline, rows, writes };
}

const queuedNames = (offline) => inQueue(offline, (entries) => entries.getAllKeys(["", []]));

async function payAndDelete({ pumps }) {
  await Promise.all([pumps.patch("pumps/1", { status: "paid" }), pumps.delete("pumps/2")]);
  await pumps.saved();
}

it.each([
  ["are busy", (run, done) => done.then(run)],
  ["fail", fail],
])("[COL1200] saved calls outlive a close and an offline reload while the writes of rows %s", async (_, write) => {
  const device = await startDevice();
  const { promise: done, resolve } = Promise.withResolvers<void>();
  device.rows.write = (run) => write(run, done);
  await payAndDelete(device);
  await outbox(device.client).saved();
  await device.pumps.patch("pumps/1", { note: "later" });
  await device.pumps.saved();
  await engineOf(device.client).queue.flush();
  device.client.close();
  device.wire.cut();
  const { records } = await readOffline(device.wire, { offline: device.offline });
  resolve();
  expect(records).toEqual({ 1: { status: "paid", note: "later" } });
});

it("[COL1200] a saved call leaves after a strict write of its row, and another user's change gets none", async () => {
  const device = await startDevice();
  const { peer, pumps, offline, writes } = device;
  await put(peer, "pumps/3", { status: "open" });
  await until(() => writes.includes("records relaxed"));
  expect(writes).not.toContain("records strict");
  const queuedAtWrite = [];
  device.rows.write = async (run) => {
    const result = await run();
    if (pumps.state.saved) queuedAtWrite.push(await queuedNames(offline));
    return result;
  };
  await payAndDelete(device);
  device.client.close();
  await expect.poll(() => queuedNames(offline)).toEqual([]);
  expect(writes.lastIndexOf("records strict")).toBeGreaterThan(-1);
  expect(writes.at(-1)).toBe("queue strict");
  expect(queuedAtWrite[0]).not.toEqual([]);
});

it("[COL1200] a row that cannot be stored does not block a logout", async () => {
  const device = await startDevice();
  device.rows.write = fail;
  await payAndDelete(device);
  device.wire.cut();
  await device.client.logout();
  expect(await device.client.storage.list(device.client.offline)).toEqual([]);
});

/** An offline page that has made five patches of a large record, each with time for a fold. */
async function typeInLargeRecord() {
  const peer = await startPeer({ authorize, query: false });
  const fields = Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`field ${at}`, crypto.randomUUID()]));
  await put(peer, "pumps/1", fields);
  const offline = crypto.randomUUID();
  const device = await goOffline(peer, { offline });
  await until(() => device.pumps.state.connection === "offline");
  const other = openPumps([device.wire], { offline });
  await until(() => other.pumps.state.loaded);
  for (const title of ["a", "ab", "abc", "abcd", "abcde"]) {
    await device.pumps.patch("pumps/1", { title });
    await until(() => shown(other.pumps)[1].title === title);
  }
  return { ...device, other, peer, offline, fields };
}

it("[COL1201] offline patches of a large record store it once, and reach other tabs and later pages", async () => {
  const { client, other, wire, peer, offline, fields } = await typeInLargeRecord();
  const { pending } = await inQueue(offline, (entries) => entries.get("pumps/1"));
  const notes = (await inJournal(offline, (calls) => calls.getAll())).flat();
  expect(pending.calls).toMatchObject([{ patch: { title: "a" } }]);
  expect(notes.map(({ action }) => action.call.base)).toEqual([undefined, undefined, undefined, undefined]);
  for (const one of [client, other.client]) one.close();
  expect((await readOffline(wire, { offline })).records).toEqual({ 1: { ...fields, title: "abcde" } });

  await openPumps([peer], { offline }).pumps.saved();
  expect(await stored(peer, "pumps/1")).toEqual({ ...fields, title: "abcde" });
  expect(await peer.conflicts()).toEqual([]);
});

it("[COL1201] a later page keeps such patches on their record, so they do not bring a deleted one back", async () => {
  const { client, other, peer, offline } = await typeInLargeRecord();
  for (const one of [client, other.client]) one.close();
  await peer.delete("pumps/1");
  await openPumps([peer], { offline }).pumps.saved();
  expect(peer.documents()).toEqual([]);
  await expect.poll(() => keptValues(peer)).toMatchObject([{ title: "abcde" }]);
});
