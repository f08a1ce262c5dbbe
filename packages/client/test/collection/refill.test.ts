/** Devices that hold the last copy of their records, at a peer of another cluster. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { restoreBackup, restorePast } from "@yarrow/core/src/backup/offline.ts";
import { startPeer, temporaryFolder } from "@yarrow/core/test/peers.ts";
import { useIndexedDb } from "@yarrow/core/test/indexed-db.ts";
import { authorize, goOffline, loadPumps as loadAtOwner, put, shown, stored } from "./collections.ts";

useIndexedDb();

/** Each call creates a cluster of its own. */
const startUnnamed = (options = {}) => startPeer({ authorize, cluster: undefined, query: false, ...options });
/** A peer that has lost its disk usually keeps its address, but here each has a new one. */
const loadPumps = (peers, options) => loadAtOwner(peers, { ...options, checkOwner: false });
const valuesAt = (peer, ...names) => Promise.all(names.map((name) => stored(peer, `pumps/${name}`)));
const problemsAt = (peer) => peer.status().problems.map(({ part }) => part);

/** Loads the page at a peer and closes it. Returns what it has shown. */
async function visit(peer, offline) {
  const { client, pumps } = await loadPumps([peer], { offline });
  const records = shown(pumps);
  client.close();
  return records;
}

it("[COL25] devices refill a peer that has lost its disk, each with what it has", LONG, async () => {
  const [lost, early, late] = [await startUnnamed(), crypto.randomUUID(), crypto.randomUUID()];
  await put(lost, "pumps/again", { old: true });
  await lost.delete("pumps/again");
  for (const name of ["1", "again"]) await put(lost, `pumps/${name}`, { seal: "ok" });
  await visit(lost, early);
  for (const name of ["1", "2"]) await put(lost, `pumps/${name}`, { seal: "failed" });
  const { client, pumps } = await goOffline(lost, { offline: late });
  await pumps.patch("pumps/2", { note: "unsent" });
  client.close();

  const empty = await startUnnamed();
  const first = (await loadPumps([empty], { offline: early })).pumps;
  await expect.poll(() => valuesAt(empty, 1, "again")).toEqual([{ seal: "ok" }, { seal: "ok" }]);
  await loadPumps([empty], { offline: late });
  const all = { 1: { seal: "failed" }, 2: { seal: "failed", note: "unsent" }, again: { seal: "ok" } };
  await expect.poll(() => shown(first)).toEqual(all);
});

it("[COL25] a device keeps its records aside at a peer that has others, until one takes them", async () => {
  const [lost, used, offline] = [await startUnnamed(), await startUnnamed(), crypto.randomUUID()];
  await put(lost, "pumps/1", { seal: "ok" });
  await put(used, "pumps/2", { seal: "failed" });
  await visit(lost, offline);
  expect(await visit(used, offline)).toEqual({ 2: { seal: "failed" } });
  const empty = await startUnnamed();
  await loadPumps([empty], { offline });
  await expect.poll(() => valuesAt(empty, 1)).toEqual([{ seal: "ok" }]);
  expect(await valuesAt(used, 1)).toEqual([undefined]);
  expect(problemsAt(used)).toEqual([]);
});

it("[COL125] a peer that was refilled from another cluster reports that until its operator accepts it", async () => {
  const [lost, data, offline] = [await startUnnamed(), temporaryFolder(), crypto.randomUUID()];
  await put(lost, "pumps/1", { seal: "ok" });
  await visit(lost, offline);
  const empty = await startUnnamed({ data });
  expect(problemsAt(empty)).toEqual([]);
  await loadPumps([empty], { offline });
  await expect.poll(() => valuesAt(empty, 1)).toEqual([{ seal: "ok" }]);
  const file = join(data, "refilled");
  expect(empty.status().problems).toMatchObject([{ part: "refill", detail: expect.stringContaining(file) }]);
  await empty.close();

  const restarted = await startUnnamed({ data });
  expect(problemsAt(restarted)).toEqual(["refill"]);
  rmSync(file);
  await expect.poll(() => problemsAt(restarted)).toEqual([]);
  await restarted.close();
  expect(problemsAt(await startUnnamed({ data }))).toEqual([]);
});

it("[COL125] a refill within a named cluster is no problem", async () => {
  const [lost, offline] = [await startUnnamed({ cluster: "works" }), crypto.randomUUID()];
  await put(lost, "pumps/1", { seal: "ok" });
  await visit(lost, offline);
  const empty = await startUnnamed({ cluster: "works" });
  await loadPumps([empty], { offline });
  await expect.poll(() => valuesAt(empty, 1)).toEqual([{ seal: "ok" }]);
  expect(problemsAt(empty)).toEqual([]);
});

it(
  "[COL25] a recovery to an empty state is not undone, and only the first cluster gets the records",
  LONG,
  async () => {
    const [lost, folder, offline] = [await startUnnamed(), temporaryFolder(), crypto.randomUUID()];
    const [backup, at] = [join(folder, "backup"), (name) => join(folder, name)];
    const backedUpAt = Date.now();
    await lost.backup(backup);
    await put(lost, "pumps/1", { seal: "ok" });
    await visit(lost, offline);
    await restorePast(backup, at("past"), { at: backedUpAt, cluster: "past" });
    await restoreBackup(backup, at("moved"), { cluster: "moved" });
    // The last of them stands for a recovered peer that has lost its disk in turn.
    for (const data of [at("past"), at("moved"), at("empty")])
      expect(await visit(await startUnnamed({ data }), offline), data).toEqual({});
    await restoreBackup(backup, at("same"));
    const restored = await startUnnamed({ data: at("same") });
    await loadPumps([restored], { offline });
    await expect.poll(() => valuesAt(restored, 1)).toEqual([{ seal: "ok" }]);
  },
);
