/** However long maintenance takes, it brings no erased content back, loses no pieces, and waits for no peer that has gone. */
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { YarrowError } from "@yarrow/protocol";
import { LONG } from "@yarrow/testing/rounds";
import { unlessAborted } from "../../src/base/concurrency/unless-aborted.ts";
import { afterDoing } from "../../src/archive/archive-erasures.ts";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Audit } from "../../src/archive/audit.ts";
import { listContents, sourcesAt } from "../../src/archive/contents.ts";
import { eraseFrom } from "../../src/archive/erase-archived.ts";
import { ErasureGuard } from "../../src/archive/erasure-guard.ts";
import { takeInventory } from "../../src/archive/find-missing.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { Maintenance } from "../../src/archive/maintenance.ts";
import { readManifests, writeManifest } from "../../src/archive/manifest.ts";
import { removeUnusedPieces } from "../../src/archive/pieces.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { writeBase } from "../../src/archive/write-base.ts";
import { AgingArchive, DAY_MS, HOUR_MS, save, signal } from "./aging-archive.ts";
import { createRandom } from "./random.ts";

const MINUTE_MS = 60_000;

/** A view of a store that runs `meanwhile` once, before the first call of a method whose key has the prefix. */
function pausing(storage, method, prefix, meanwhile) {
  let isDue = true;
  return Object.assign(Object.create(storage), {
    async [method](key, ...rest) {
      if (isDue && key.startsWith(prefix)) {
        isDue = false;
        await meanwhile(key, ...rest);
      }
      return storage[method](key, ...rest);
    },
  });
}

function maintenanceOf(archive, { storage = archive.storage, peer = archive.keys.peer, ...parts } = {}) {
  const now = () => archive.nowMs;
  const keys = new KeyMaker(peer, "02", now);
  return new Maintenance({ storage, keys, keepMs: undefined, written() {}, now, hasChanged: () => true, ...parts });
}

/** Sixteen objects, which is enough for a merge, from a day ago. */
async function archiveWithSecret() {
  const archive = new AgingArchive();
  const [secret, kept] = [new Y.Doc(), new Y.Doc()];
  for (let count = 0; count < 16; count++) {
    archive.nowMs += 1_000;
    await archive.upload({ name: "private", ...save(secret, "secret") }, { name: "kept", ...save(kept, "public") });
  }
  archive.nowMs += DAY_MS;
  return archive;
}

/** As another peer would. */
async function erase(archive, storage = archive.storage, name = "private") {
  await archive.upload({ name, incarnation: 2 });
  const guard = new ErasureGuard(storage, { now: () => archive.nowMs });
  return eraseFrom(storage, name, "deletion", guard);
}

/** Both passes of an erasure, and the time after them. */
async function eraseTwice(archive) {
  await erase(archive);
  archive.nowMs += 10 * MINUTE_MS;
  await erase(archive);
  archive.nowMs += 20 * MINUTE_MS;
}

async function missingFrom({ storage }) {
  const { missing } = await takeInventory(storage, { allBases: true });
  return missing.map(({ key }) => key).filter((key) => key !== "manifest/");
}

/** Starts the archive's manifests, and returns a peer's audit. `losses` has the missing objects and the gaps. */
async function auditOf(archive, peer = "dddddddddddd") {
  const { storage } = archive;
  const now = () => archive.nowMs;
  const keys = new KeyMaker(peer, "01", now);
  await writeManifest(storage, keys, { clusterId: "cluster" }, signal);
  const audit = new Audit({ storage, keys, clusterId: "cluster", now });
  const run = () => audit.run(new Set(), signal);
  const losses = async () => {
    await run();
    const { missing, manifests } = await takeInventory(storage, { allBases: true });
    return [...missing, ...manifests.gaps];
  };
  await run();
  return { run, losses, written: (key) => audit.written(key), record: () => audit.record(signal) };
}

/** Runs an audit with two manifests to replace. `meanwhile` runs once, before the first listing of the prefix. */
async function auditPausing(archive, prefix, meanwhile) {
  let paused;
  const storage = Object.assign(Object.create(archive.storage), {
    async *list(listed, ...rest) {
      if (listed === prefix) await (paused ??= meanwhile());
      yield* archive.storage.list(listed, ...rest);
    },
  });
  const now = () => archive.nowMs;
  const keys = new KeyMaker("eeeeeeeeeeee", "01", now);
  await writeManifest(storage, keys, {}, signal);
  return new Audit({ storage, keys, clusterId: "cluster", now }).run(new Set(), signal);
}

/** Another peer merges the log and removes the merged objects, and an audit drops them from the manifest. */
async function mergeAndForget(archive, audit) {
  const other = maintenanceOf(archive, { peer: "bbbbbbbbbbbb" });
  for (let turn = 0; turn < 3; turn++) {
    await other.turn(signal);
    await audit.run();
    archive.nowMs += 10 * MINUTE_MS;
  }
  expect((await readManifests(archive.storage)).retired).toEqual([]);
}

const WORK = [
  { work: "a merge", keepMs: undefined, prefix: "log/" },
  { work: "a base", keepMs: DAY_MS, prefix: "piece/" },
];

it.each(WORK)("[ARC23] $work that outlasts an erasure takes its content out again", async ({ keepMs, prefix }) => {
  const archive = await archiveWithSecret();
  const slow = pausing(archive.storage, "put", prefix, () => eraseTwice(archive));
  let isBack;
  const storage = pausing(slow, "put", "manifest/", async () => (isBack = await archive.holds("secret")));
  await maintenanceOf(archive, { storage, keepMs }).turn(signal);
  expect(isBack).toBe(false);
  expect(await archive.holds("public", [prefix])).toBe(true);
});

it("[ARC23] slow work does not upload content that was erased after it had been read", async () => {
  const archive = await archiveWithSecret();
  const job = new ErasureGuard(archive.storage, { now: () => archive.nowMs }).begin(
    pausing(archive.storage, "put", "piece/", (key, bytes) => archive.storage.put(`${key}0`, bytes)),
  );
  const rows = await new ArchiveReader(archive.storage).readAll((await archive.list("log/"))[0]);
  await eraseTwice(archive);
  await job.put(archive.keys.piece(), rows);
  expect(await archive.list("piece/")).toHaveLength(2);
  expect(await archive.holds("secret")).toBe(false);
});

it("[ARC23] two slow erasures in one object do not undo each other", async () => {
  const archive = await archiveWithSecret();
  await erase(
    archive,
    pausing(archive.storage, "put", "log/", () => eraseTwice(archive)),
    "kept",
  );
  expect([await archive.holds("secret"), await archive.holds("public")]).toEqual([false, false]);
});

it.each(WORK)("[ARC24] what $work brought back before its peer died is erased by the next peer", async (row) => {
  const archive = await archiveWithSecret();
  const storage = pausing(archive.storage, "put", row.prefix, async (key, bytes) => {
    await eraseTwice(archive);
    await archive.storage.put(key, bytes);
    throw new Error("killed");
  });
  await expect(maintenanceOf(archive, { storage, keepMs: row.keepMs }).turn(signal)).rejects.toThrow("killed");
  expect(await archive.holds("secret")).toBe(true);
  archive.nowMs += 30 * DAY_MS;
  await maintenanceOf(archive, { peer: "bbbbbbbbbbbb" }).turn(signal);
  expect(await archive.holds("secret")).toBe(false);
  expect(await archive.list("erased/")).toEqual([]);
});

it("[ARC24] a merge that has stalled for longer than notes are kept is discarded", async () => {
  const archive = await archiveWithSecret();
  const storage = pausing(archive.storage, "put", "log/", async () => {
    await eraseTwice(archive);
    archive.nowMs += 4 * DAY_MS;
    await maintenanceOf(archive, { peer: "bbbbbbbbbbbb" }).turn(signal);
  });
  await maintenanceOf(archive, { storage }).turn(signal);
  expect([await archive.holds("secret"), await archive.holds("public")]).toEqual([false, true]);
});

it("[ARC24] a note spares the next incarnation of its name", async () => {
  const archive = await archiveWithSecret();
  await erase(archive);
  await archive.upload({ name: "private", incarnation: 3, ...save(new Y.Doc(), "the next life") });
  archive.nowMs += HOUR_MS;
  await maintenanceOf(archive).turn(signal);
  expect(await archive.holds("the next life")).toBe(true);
});

it("[ARC11] an erasure is repeated until a later pass finds nothing", () => {
  const last = { name: "private", dueMs: 0, isLast: true };
  expect(afterDoing([last], new Set([last]), new Map([["private", 1]]), 600)).toEqual([{ ...last, dueMs: 600 }]);
  expect(afterDoing([last], new Set([last]), new Map(), 600)).toEqual([]);
});

it.each([1, 3, 8])(
  "[ARC25] a read continues with its next row when an erasure comes after %i blocks",
  async (blocks) => {
    const archive = new AgingArchive();
    const random = createRandom(blocks);
    const noise = () => Array.from({ length: 100 }, () => random().toString(36)).join("");
    const names = ["one", "private", "two", "three"];
    const rows = names.flatMap((name) => Array.from({ length: 15 }, () => ({ name, ...save(new Y.Doc(), noise()) })));
    await archive.upload(...rows.map((row, arrivedMs) => ({ ...row, arrivedMs })));
    const { log } = await listContents(archive.storage);
    const times = [];
    let read = 0;
    for await (const block of new ArchiveReader(archive.storage).read(log, { after: "", through: "f".repeat(16) }, 1)) {
      times.push(...block.map(({ arrivedMs }) => arrivedMs));
      if (++read === blocks) expect(await erase(archive)).toBe(1);
    }
    expect(times.toSorted((a, b) => a - b)).toEqual([...rows.keys()]);
  },
);

it("[ARC25] an erasure follows its content into a merge, and searches no object twice", async () => {
  const archive = await archiveWithSecret();
  const reads = [];
  const [moved] = await archive.list("log/");
  const bytes = await archive.storage.get(moved.key);
  const storage = Object.assign(Object.create(archive.storage), {
    async get(key, range) {
      reads.push(key);
      if (key !== moved.key) return archive.storage.get(key, range);
      await archive.storage.put(
        archive.keys.log([
          { key: "0", arrivedMs: 0 },
          { key: "f", arrivedMs: 0 },
        ]),
        bytes,
      );
      await archive.storage.remove([key]);
    },
  });
  expect(await erase(archive, storage)).toBe(16);
  expect(await archive.holds("secret")).toBe(false);
  expect(reads).toEqual([...new Set(reads)]);
});

it("[ARC22] a base waits for the store, says so, and uploads no piece twice", LONG, async () => {
  const archive = await archiveWithSecret();
  const storage = pausing(archive.storage, "put", "base/", () => {
    throw new YarrowError("YARROW_ARCHIVE_UNREACHABLE", "away");
  });
  const told = [];
  const stop = new AbortController();
  const running = maintenanceOf(archive, { storage, keepMs: DAY_MS, turnMs: 1 }).run(stop.signal, (error) =>
    told.push(error?.message),
  );
  await expect.poll(() => archive.list("base/")).toHaveLength(1);
  stop.abort();
  await running;
  expect(told[0]).toBe("away");
  expect(await archive.list("piece/")).toHaveLength(1);
});

it("at most 16 slow rounds of maintenance are in progress at once", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const stop = new AbortController();
  const counts = { due: 0, begun: 0 };
  const running = Array.from({ length: 20 }, () => {
    const archive = new AgingArchive();
    const storage = Object.assign(Object.create(archive.storage), {
      async *list() {
        counts.begun++;
        yield await unlessAborted(new Promise(() => undefined), stop.signal);
      },
    });
    return maintenanceOf(archive, { storage, turnMs: 1, hasChanged: () => ++counts.due > 0 }).run(
      stop.signal,
      () => {},
    );
  });
  await vi.waitUntil(() => counts.due === 20, { timeout: 120_000 });
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  expect(counts.begun).toBe(16);
  stop.abort();
  await Promise.all(running);
});

it("[ARC26] unnamed pieces stay while their writer adds more, and go a day after its last", async () => {
  const archive = new AgingArchive();
  const clean = () =>
    removeUnusedPieces(archive.storage, { nowMs: archive.nowMs, writtenSinceMs: 0, expired: new Set() }, signal);
  for (let piece = 0; piece < 10; piece++) {
    await archive.storage.put(archive.keys.piece(), encodeObject([]));
    archive.nowMs += 20 * HOUR_MS;
    expect(await clean()).toBe(0);
  }
  archive.nowMs += 5 * HOUR_MS;
  expect(await clean()).toBe(10);
});

it.each([
  { prefix: "piece/", overtakenMs: HOUR_MS },
  { prefix: "base/", overtakenMs: 3 * DAY_MS },
])("[ARC26] a base that another peer overtakes at $prefix is given up", async ({ prefix, overtakenMs }) => {
  const archive = await archiveWithSecret();
  const storage = pausing(archive.storage, "put", prefix, async () => {
    archive.nowMs += overtakenMs;
    const other = maintenanceOf(archive, { peer: "bbbbbbbbbbbb", keepMs: DAY_MS });
    for (let turn = 0; turn < 2; turn++) await other.turn(signal);
  });
  await maintenanceOf(archive, { storage, keepMs: DAY_MS }).turn(signal);
  expect(await missingFrom(archive)).toEqual([]);
  for (const folder of ["base/", "piece/"]) {
    expect(await archive.list(folder)).toMatchObject([{ key: expect.stringContaining("bbbbbbbbbbbb") }]);
  }
  expect(await readDocument(new ArchiveReader(archive.storage), "kept", Infinity)).toBeDefined();
});

it("[ARC70] retention that another peer overtakes does not move the earliest time back", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  await maintenanceOf(archive, { keepMs: 2 * DAY_MS }).turn(signal);
  await archive.upload(save(new Y.Doc(), "more"));
  const lastMs = archive.nowMs;
  archive.nowMs += 2 * DAY_MS;
  // The slow peer writes a second base, and then expires what the first includes. The other one sees both.
  const storage = pausing(archive.storage, "put", "about/since-", () =>
    maintenanceOf(archive, { peer: "bbbbbbbbbbbb", keepMs: DAY_MS }).turn(signal),
  );
  await maintenanceOf(archive, { storage, keepMs: DAY_MS }).turn(signal);
  expect(await audit.losses()).toEqual([]);
  expect(await listContents(archive.storage)).toMatchObject({ sinceMs: lastMs, log: [] });
});

it("the earliest time is that of the first full copy among several", async () => {
  const { storage, keys } = new AgingArchive();
  for (const ms of [1_000, 2_000]) await storage.put(keys.since(ms), Buffer.from("\n"));
  expect(await listContents(storage)).toMatchObject({ sinceMs: 1_000 });
});

it("[ARC70] a discarded merge is no loss, although an audit has seen its object", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const storage = pausing(archive.storage, "put", "log/", async (key, bytes) => {
    await archive.storage.put(key, bytes);
    archive.nowMs += 4 * DAY_MS;
    await audit.run();
  });
  await maintenanceOf(archive, { storage }).turn(signal);
  expect(await archive.list("log/")).toHaveLength(16);
  expect(await audit.losses()).toEqual([]);
});

it("[ARC70] objects that another peer merges during a slow base are no loss", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const storage = pausing(archive.storage, "put", "piece/", () => mergeAndForget(archive, audit));
  await maintenanceOf(archive, { storage, keepMs: 2 * DAY_MS }).turn(signal);
  expect(await listContents(archive.storage)).toMatchObject({ log: { length: 1 }, bases: { length: 1 } });
  expect(await audit.losses()).toEqual([]);
});

it("[ARC70] merged objects that another peer deletes during a quick base are no loss", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const other = maintenanceOf(archive, { peer: "bbbbbbbbbbbb" });
  await other.turn(signal);
  await audit.run();
  archive.nowMs += 20 * MINUTE_MS;
  const storage = pausing(archive.storage, "put", "base/", async () => {
    await other.turn(signal);
    await audit.run();
    await audit.run();
  });
  await maintenanceOf(archive, { storage, keepMs: 2 * DAY_MS }).turn(signal);
  expect(await listContents(archive.storage)).toMatchObject({ log: { length: 1 }, bases: { length: 1 } });
  expect(await audit.losses()).toEqual([]);
});

it("[ARC70] an expired object is no loss, although the only remaining base that lists it is recent", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const maintenance = maintenanceOf(archive, { keepMs: DAY_MS });
  const listAll = async () => {
    const contents = await listContents(archive.storage);
    return { contents, sources: await sourcesAt(archive.storage, contents, Infinity) };
  };
  const addBase = ({ contents, sources }) =>
    writeBase(new ArchiveReader(archive.storage), archive.keys, contents, sources, signal);
  // This listing of the log ends before an upload, and its listing of the bases finds a base with that upload.
  const { log } = await listContents(archive.storage);
  await archive.upload(save(new Y.Doc(), "expires"));
  await addBase(await listAll());
  const early = { ...(await listContents(archive.storage)), log };
  archive.nowMs += 2 * DAY_MS;
  await archive.upload(save(new Y.Doc(), "stays"));
  await addBase(await listAll());
  await maintenance.turn(signal);
  await addBase({ contents: early, sources: await sourcesAt(archive.storage, early, Infinity) });
  await maintenance.turn(signal);
  expect(await listContents(archive.storage)).toMatchObject({ log: { length: 1 }, bases: { length: 2 } });
  expect(await audit.losses()).toEqual([]);
});

it("[ARC70] objects that another peer merges during a slow audit are no loss", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  await auditPausing(archive, "about/", () => mergeAndForget(archive, audit));
  expect(await audit.losses()).toEqual([]);
});

it("[ARC70] a slow audit records a loss, although another audit has overtaken it", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const [lost] = (await listContents(archive.storage)).log;
  const missing = await auditPausing(archive, "log/", async () => {
    archive.nowMs += HOUR_MS;
    await audit.run();
    await archive.storage.remove([lost.key]);
  });
  expect(missing).toMatchObject([{ key: lost.key }]);
  expect((await readManifests(archive.storage)).lost).toMatchObject([{ key: lost.key }]);
});

it("[ARC70] an object that is deleted during a slow base is a loss", async () => {
  const archive = await archiveWithSecret();
  const audit = await auditOf(archive);
  const [lost] = (await listContents(archive.storage)).log;
  const storage = pausing(archive.storage, "put", "piece/", async () => {
    await archive.storage.remove([lost.key]);
    archive.nowMs += HOUR_MS;
  });
  await maintenanceOf(archive, { storage, keepMs: 2 * DAY_MS }).turn(signal);
  expect(await audit.losses()).toMatchObject([{ fromMs: lost.oldestMs }]);
});

it.each([{ isRecorded: true }, { isRecorded: false }])(
  "[ARC70] an object that is merged while its writer is suspended is no loss (recorded: $isRecorded)",
  async ({ isRecorded }) => {
    const archive = await archiveWithSecret();
    const clock = vi.spyOn(Date, "now").mockImplementation(() => archive.nowMs);
    onTestFinished(() => clock.mockRestore());
    const suspended = await auditOf(archive, archive.keys.peer);
    const audit = await auditOf(archive);
    const [{ key }] = await archive.list("log/");
    suspended.written(key);
    if (isRecorded) await suspended.record();
    await mergeAndForget(archive, audit);
    expect(await suspended.losses()).toEqual([]);
  },
);

it("[ARC26] a base that has stalled for a day is given up, although its pieces are removed only afterwards", async () => {
  const archive = await archiveWithSecret();
  const unused = [];
  const storage = pausing(archive.storage, "put", "piece/", async (key, bytes) => {
    await archive.storage.put(key, bytes);
    archive.nowMs += DAY_MS + HOUR_MS;
    const delayed = Object.assign(Object.create(archive.storage), { remove: (keys) => unused.push(...keys) });
    await removeUnusedPieces(delayed, { nowMs: archive.nowMs, writtenSinceMs: 0, expired: new Set() }, signal);
  });
  await maintenanceOf(archive, { storage, keepMs: 2 * DAY_MS }).turn(signal);
  expect(unused).toHaveLength(1);
  await archive.storage.remove(unused);
  expect(await missingFrom(archive)).toEqual([]);
});

it("[ARC26] the pieces of an interrupted base are removed without a retention period too", async () => {
  const archive = await archiveWithSecret();
  await maintenanceOf(archive, { keepMs: 2 * DAY_MS }).turn(signal);
  const named = await archive.list("piece/");
  await archive.storage.put(archive.keys.piece(), encodeObject([]));
  archive.nowMs += 2 * DAY_MS;
  await maintenanceOf(archive).turn(signal);
  expect(await archive.list("piece/")).toEqual(named);
});

it("[ARC27] any peer of its cluster maintains a quiet archive", async () => {
  const archive = await archiveWithSecret();
  await maintenanceOf(archive, { peer: "cccccccccccc", keepMs: DAY_MS, clusterId: "another" }).turn(signal);
  expect(await archive.list("base/")).toHaveLength(0);
  await maintenanceOf(archive, { peer: "bbbbbbbbbbbb", keepMs: DAY_MS }).turn(signal);
  expect(await archive.list("base/")).toHaveLength(1);
});

it("[ARC27] a peer leaves the work to one that writes, but for six hours at most", async () => {
  const archive = await archiveWithSecret();
  const maintenance = maintenanceOf(archive, { peer: "bbbbbbbbbbbb", keepMs: DAY_MS });
  const bases = [];
  for (let turn = 0; turn < 3; turn++) {
    await archive.upload(save(new Y.Doc(), "more"));
    await maintenance.turn(signal);
    bases.push((await archive.list("base/")).length);
    archive.nowMs += 3 * HOUR_MS;
  }
  expect(bases).toEqual([0, 0, 1]);
});
