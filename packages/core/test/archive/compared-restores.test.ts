/** Two archives get the same log. The bases of one keep all deleted content, and those of the other drop it. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { Audit } from "../../src/archive/audit.ts";
import { listContents } from "../../src/archive/contents.ts";
import { clusterKey } from "../../src/archive/keys.ts";
import { writeManifest } from "../../src/archive/manifest.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { restoreArchive } from "../../src/archive/offline.ts";
import { filesWith } from "../features/versions/helpers.ts";
import { settle, startPeer, temporaryFolder } from "../peers.ts";
import { AgingArchive, DAY_MS, HOUR_MS, editAtRandom, save, signal, updateOf } from "./aging-archive.ts";
import { turn } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";
import { createRandom } from "./random.ts";

const NAMES = ["page", "site", "customer"];
const STEPS = 30;
const SEEDS = process.env["TEST_SEEDS"]?.match(/\d+/g)?.map(Number) ?? seeds(3);

/** A real peer, whose new rows the test takes out after each step to give them an earlier time. */
async function startOffice() {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster: "test", durability: "normal" });
  const storage = new MemoryStore();
  const archiver = Archiver.open({ folder, storage, keepMs: undefined, report() {} });
  const takeRows = async () => {
    await settle(peer);
    archiver.hurry(false);
    while (await turn(archiver, signal));
    archiver.close();
    const { log } = await listContents(storage);
    const objects = await Promise.all(log.map((object) => new ArchiveReader(storage).readAll(object)));
    await storage.remove(log.map(({ key }) => key));
    return objects.flat();
  };
  await takeRows();
  return { peer, takeRows, clusterId: (await listContents(storage)).clusterId };
}

async function createArchive(clusterId, periods) {
  const url = pathToFileURL(temporaryFolder()).href;
  const archive = new AgingArchive(await openObjectStore(url));
  await writeManifest(archive.storage, archive.keys, { clusterId }, signal);
  for (const key of [clusterKey(clusterId), archive.keys.since(archive.nowMs)])
    await archive.storage.put(key, Buffer.from("\n"));
  const maintenance = archive.maintenance(periods);
  const audit = new Audit({ storage: archive.storage, keys: archive.keys, clusterId, now: () => archive.nowMs });
  const maintain = () => maintenance.turn(signal).then(() => audit.run(new Set(), signal));
  return { url, archive, maintain };
}

async function documentsOf(peer) {
  const read = async (name) => {
    const { roots, fingerprint } = await peer.show(name);
    const versions = await peer.versions(name);
    const opened = await Promise.all(versions.map(async ({ id }) => [id, (await peer.openVersion(name, id)).roots]));
    return { name, roots, fingerprint, versions: opened };
  };
  return Promise.all(NAMES.map(read));
}

async function conflictsOf(peer) {
  const conflicts = await peer.conflicts();
  return conflicts
    .map(({ name, id, kind, path, value }) => ({ name, id, kind, path, value }))
    .sort((a, b) => `${a.name} ${a.id}`.localeCompare(`${b.name} ${b.id}`));
}

/** Restores an archive, and lets first the recent devices return, and then the others. */
async function restoreAndReturn(url, at, recent, others) {
  const data = join(temporaryFolder(), "restored");
  await restoreArchive(url, data, { at, cluster: "test" });
  const hasOldValue = filesWith(data, "overwritten long ago").length > 0;
  const peer = await startPeer({ data, durability: "normal" });
  const bringBack = async (devices) => {
    for (const { name, update, user } of devices) {
      await peer.importUpdate(name, update, { principal: user });
      // The path of a removed block depends on which devices have returned when the search finds its conflict.
      await settle(peer);
    }
  };
  const restored = { root: peer.status().root, documents: await documentsOf(peer) };
  await bringBack(recent);
  const withRecent = { documents: await documentsOf(peer), conflicts: await conflictsOf(peer) };
  await bringBack(others);
  const withAll = await documentsOf(peer);
  await peer.close();
  return { hasOldValue, states: { restored, withRecent, withAll } };
}

it.each(SEEDS)("[ARC16] seed %i: restores agree, also when offline devices return", LONG, async (seed) => {
  const random = createRandom(seed);
  const periods = seed % 2 ? { keepMs: 3 * DAY_MS, historyMs: DAY_MS } : { keepMs: DAY_MS, historyMs: 7 * DAY_MS };
  const windowMs = Math.min(periods.keepMs, periods.historyMs);
  const { peer, takeRows, clusterId } = await startOffice();
  const keeping = await createArchive(clusterId, { keepMs: periods.keepMs });
  const dropping = await createArchive(clusterId, periods);
  const docs = new Map(NAMES.map((name, index) => [name, Object.assign(new Y.Doc(), { clientID: 500 + index })]));
  const customer = docs.get("customer");
  for (const value of ["overwritten long ago", "current"])
    await peer.importUpdate("customer", save(customer, value).update);

  const devices = [];
  for (let step = 0; step < STEPS; step++) {
    const nowMs = keeping.archive.nowMs + Math.floor((2 + random() * 4) * HOUR_MS);
    for (const [name, doc] of docs) {
      // A device leaves just before this step's edits. Its id decides which of two concurrent values wins.
      const device = Object.assign(new Y.Doc(), { clientID: (random() < 0.5 ? 1 : 1_000) + step });
      Y.applyUpdate(device, Y.encodeStateAsUpdate(doc));
      const offline = updateOf(device, () => editAtRandom(device, random, `device${step}`));
      for (const word of ["a", "b"]) {
        const update = updateOf(doc, () => editAtRandom(doc, random, `${word}${step}`));
        await peer.importUpdate(name, update, { principal: "office" });
      }
      if (random() < 0.1) await peer.saveVersion(name, { label: `step ${step}` });
      if (random() < 0.9) devices.push({ name, update: offline, user: `user${step}`, leftMs: nowMs });
      else {
        await peer.importUpdate(name, offline, { principal: `user${step}` });
        Y.applyUpdate(doc, offline);
      }
    }
    const rows = (await takeRows()).map((row) => ({ ...row, arrivedMs: nowMs }));
    for (const { archive, maintain } of [keeping, dropping]) {
      archive.nowMs = nowMs;
      await archive.upload(...rows);
      expect(await maintain()).toEqual([]);
    }
  }

  const { nowMs } = keeping.archive;
  for (const at of [nowMs, nowMs - Math.floor(random() * periods.keepMs)]) {
    const gone = devices.filter(({ leftMs }) => leftMs <= at);
    const recent = gone.filter(({ leftMs }) => leftMs >= at - windowMs);
    const others = gone.filter(({ leftMs }) => leftMs < at - windowMs && random() < 0.2);
    const expected = await restoreAndReturn(keeping.url, at, recent, others);
    const actual = await restoreAndReturn(dropping.url, at, recent, others);
    expect(actual.states).toEqual(expected.states);
    expect(expected.states.withRecent.conflicts).not.toEqual([]);
    expect([expected.hasOldValue, actual.hasOldValue]).toEqual([true, false]);
  }
});
