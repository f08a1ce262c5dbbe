/** Which deleted content a base drops, and when. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { mergeUpdates, separateWaiting } from "@yarrow/replica";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents, sourcesAt } from "../../src/archive/contents.ts";
import { mergeByAge } from "../../src/archive/deleted-content.ts";
import { KEEP_DELETED_KEY, clusterKey } from "../../src/archive/keys.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { PART_BYTES } from "../../src/archive/union.ts";
import { writeBase } from "../../src/archive/write-base.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { AgingArchive, DAY_MS, HOUR_MS, editAtRandom, save, signal, updateOf } from "./aging-archive.ts";
import { write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";
import { createRandom } from "./random.ts";

const DAILY = { keepMs: DAY_MS, historyMs: DAY_MS };

async function latest(archive: AgingArchive): Promise<Buffer> {
  return Buffer.from((await readDocument(new ArchiveReader(archive.storage), "note", Infinity)).update);
}

function valueOf(update: Uint8Array): unknown {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, update);
  return doc.getMap("data").get("value");
}

async function withOverwrittenSecret(storage?) {
  const archive = new AgingArchive(storage);
  const doc = new Y.Doc();
  await archive.upload(save(doc, "secret"), save(doc, "public"));
  return { archive, doc };
}

it.each([
  { keepMs: DAY_MS, historyMs: HOUR_MS, isBusy: false },
  { keepMs: DAY_MS, historyMs: 7 * HOUR_MS, isBusy: false },
  { keepMs: DAY_MS, historyMs: 30 * DAY_MS, isBusy: false },
  { keepMs: 8 * DAY_MS, historyMs: 2 * DAY_MS, isBusy: false },
  { keepMs: 8 * DAY_MS, historyMs: 2 * DAY_MS, isBusy: true },
])("[ARC16] [ARC17] an overwritten value outlasts the window, and then leaves the archive: %o", async (setting) => {
  const { keepMs, historyMs, isBusy } = setting;
  const { archive, doc } = await withOverwrittenSecret();
  const maintenance = archive.maintenance({ keepMs, historyMs });
  const windowMs = Math.min(keepMs, historyMs);
  const startMs = archive.nowMs;
  const idleTurnMs = 6 * HOUR_MS;
  while (archive.nowMs + idleTurnMs <= startMs + ((keepMs + windowMs) * 9) / 8 + 2 * idleTurnMs) {
    archive.nowMs += idleTurnMs;
    if (isBusy) await archive.upload(save(doc, `at ${archive.nowMs}`));
    await maintenance.turn(signal);
    if (archive.nowMs <= startMs + windowMs) expect((await latest(archive)).includes("secret")).toBe(true);
  }
  expect(await archive.holds("secret")).toBe(false);
  expect(valueOf(await latest(archive))).toBe(doc.getMap("data").get("value"));
});

it("[ARC17] an idle archive rewrites untrimmed pieces once", async () => {
  const { archive } = await withOverwrittenSecret();
  const runFor = async (days, maintenance) => {
    for (let day = 0; day < days; day++) {
      archive.nowMs += DAY_MS;
      await maintenance.turn(signal);
    }
    return archive.list("");
  };
  await runFor(3, archive.maintenance({ keepMs: DAY_MS }));
  expect(await archive.list("log/")).toEqual([]);
  expect(await archive.holds("secret")).toBe(true);
  const objects = await runFor(2, archive.maintenance(DAILY));
  expect(await archive.holds("secret")).toBe(false);
  expect(await runFor(3, archive.maintenance(DAILY))).toEqual(objects);
});

it("[ARC17] a peer of another cluster leaves an idle archive alone", async () => {
  const { archive } = await withOverwrittenSecret();
  const clusterId = "a".repeat(32);
  await archive.storage.put(clusterKey(clusterId), Buffer.from("\n"));
  const runTwice = async (setting) => {
    for (let turn = 0; turn < 2; turn++) {
      archive.nowMs += 2 * DAY_MS;
      await archive.maintenance(setting).turn(signal);
    }
    return archive.list("");
  };
  const objects = await runTwice({ keepMs: DAY_MS, clusterId });
  expect(await archive.list("log/")).toEqual([]);
  expect(await runTwice({ ...DAILY, clusterId: "b".repeat(32) })).toEqual(objects);
  await runTwice({ ...DAILY, clusterId });
  expect(await archive.holds("secret")).toBe(false);
});

it("[ARC16] a base keeps the value that a merge has hidden", async () => {
  const archive = new AgingArchive();
  const [ann, bob] = [new Y.Doc(), new Y.Doc()];
  await archive.upload(save(ann, "draft"), save(ann, "of Ann"), save(bob, "of Bob"));
  archive.nowMs += 2 * DAY_MS;
  await archive.maintenance(DAILY).turn(signal);
  const held = await Promise.all(["draft", "of Ann", "of Bob"].map((text) => archive.holds(text, ["piece/"])));
  expect(held).toEqual([false, true, true]);
});

it("[ARC16] dropping changes neither content nor fingerprint, before or after missing rows arrive", () => {
  const describe = (updates) => {
    const merged = mergeUpdates(updates);
    const doc = new Y.Doc();
    Y.applyUpdate(doc, merged);
    const { fingerprint, waiting } = separateWaiting([merged], "0".repeat(32));
    const content = [doc.getXmlFragment("default").toJSON(), doc.getMap("data").toJSON()];
    return { content, fingerprint, isWaiting: waiting !== undefined };
  };
  let withGaps = 0;
  for (const seed of seeds(400)) {
    const random = createRandom(seed);
    const docs = [1, 2, 3].map((clientID) => Object.assign(new Y.Doc(), { clientID }));
    const pick = () => docs[Math.floor(random() * docs.length)];
    const all = Array.from({ length: 30 }, (_, step) => {
      const doc = pick();
      if (random() < 0.4) Y.applyUpdate(doc, Y.encodeStateAsUpdate(pick()));
      const update = updateOf(doc, () => editAtRandom(doc, random, `w${step}`));
      // The clocks of peers differ, and a backfill uploads a whole state.
      return { arrivedMs: step + random() * 5, update: random() < 0.03 ? Y.encodeStateAsUpdate(doc) : update };
    });
    const present = all.filter(() => random() > 0.07);
    const late = all.filter((row) => !present.includes(row));
    const updatesOf = (rows) => rows.map(({ update }) => update);
    const first = mergeByAge(present, { sinceMs: 20, lengthMs: 16 });
    const second = mergeByAge([...first, ...late], { sinceMs: 30, lengthMs: 16 });
    const expected = describe(updatesOf(present));
    expect(describe(updatesOf(first)), `seed ${seed}`).toEqual(expected);
    expect(describe(updatesOf(second)), `seed ${seed}`).toEqual(describe(updatesOf(all)));
    if (expected.isWaiting) withGaps++;
  }
  expect(withGaps).toBeGreaterThan(seeds(400).length / 4);
});

it.each(["has", "had"])(
  "[ARC18] a peer that %s keepDeleted marks the archive before its first upload",
  async (tense) => {
    const folder = temporaryFolder();
    let peer = await startPeer({ data: folder, cluster: "test", keepDeleted: true });
    if (tense === "had") {
      await peer.close();
      peer = await startPeer({ data: folder, cluster: "test" });
    }
    const storage = new MemoryStore();
    const archiver = Archiver.open({ folder, storage, ...DAILY, report() {} });
    await write(peer, "note", "text");
    await archiver.finish(signal);
    archiver.close();
    const written = [...storage.objects.keys()].filter((key) => key === KEEP_DELETED_KEY || key.startsWith("log/"));
    expect(written).toEqual([KEEP_DELETED_KEY, expect.stringMatching(/^log/)]);
  },
);

it("[ARC18] no base drops anything from a marked archive, even if the mark appears during the listing", async () => {
  class LateMark extends MemoryStore {
    override async *list(prefix, after) {
      yield* super.list(prefix, after);
      if (prefix === "about/") await this.put(KEEP_DELETED_KEY, Buffer.from("\n"));
    }
  }
  const { archive } = await withOverwrittenSecret(new LateMark());
  for (let turn = 0; turn < 3; turn++) {
    archive.nowMs += 30 * DAY_MS;
    await archive.maintenance(DAILY).turn(signal);
  }
  expect(await archive.list("log/")).toEqual([]);
  expect(await archive.list("base/")).toHaveLength(1);
  expect((await latest(archive)).includes("secret")).toBe(true);
});

it("[ARC19] a base holds only a part of a long log in memory", LONG, async () => {
  const archive = new AgingArchive();
  const doc = new Y.Doc();
  // The times of each pair of objects overlap, as those of two peers do.
  for (let pair = 0; pair < 6; pair++) {
    const rows = Array.from({ length: 16 }, (_, index) => ({
      ...save(doc, `save ${pair * 16 + index};`.padEnd(PART_BYTES / 16)),
      arrivedMs: ++archive.nowMs,
    }));
    for (const peer of [0, 1]) await archive.upload(...rows.filter((_, index) => index % 2 === peer));
  }
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const blocks: WeakRef<ArrayBuffer>[] = [];
  let heldMax = 0;
  class WatchedReader extends ArchiveReader {
    override async *read(...request) {
      for await (const rows of super.read(...request)) {
        if (blocks.push(new WeakRef(rows[0].update.buffer)) % 30 === 0) {
          await nextTurn();
          collect();
          heldMax = Math.max(heldMax, blocks.filter((block) => block.deref() !== undefined).length);
        }
        yield rows;
      }
    }
  }
  const contents = await listContents(archive.storage);
  const sources = await sourcesAt(archive.storage, contents, Infinity);
  // The window has the last two saves.
  const rules = { endedSinceMs: 0, deletions: { sinceMs: archive.nowMs - 1, lengthMs: DAY_MS } };
  await writeBase(new WatchedReader(archive.storage), archive.keys, contents, sources, signal, rules);
  expect(blocks).toHaveLength(96);
  // Two parts of 16 rows, and one row of each object.
  expect(heldMax).toBeLessThanOrEqual(2 * 16 + 12);
  const update = await latest(archive);
  expect(update.toString("latin1").match(/save \d+/g)).toEqual(["save 93", "save 94", "save 95"]);
  expect(valueOf(update)).toBe(doc.getMap("data").get("value"));
});
