/** An erasure stays due until some peer has searched all objects for it, and due names share that search. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import * as Y from "yjs";
import { YarrowError } from "@yarrow/protocol";
import { ERASURES_MAX } from "../../src/archive/archive-erasures.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents, sourcesAt } from "../../src/archive/contents.ts";
import { eraseFrom } from "../../src/archive/erase-archived.ts";
import { ErasureGuard } from "../../src/archive/erasure-guard.ts";
import { Maintenance } from "../../src/archive/maintenance.ts";
import { writeBase } from "../../src/archive/write-base.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { AgingArchive, DAY_MS, HOUR_MS, save, signal } from "./aging-archive.ts";
import { turn, write } from "./archived.ts";

const NAMES = Array.from({ length: 12 }, (_, index) => `private/${index}`);

/** Returns a function that takes the keys of the objects with rows that a method was called for since its last call. */
function watch(storage, method) {
  const spy = vi.spyOn(storage, method);
  return () => spy.mock.calls.splice(0).flatMap(([key]) => (/^(log|piece)\//.test(key) ? key : []));
}

/** The names are deleted and lie only in history that a base covers, where no backfill looks. */
async function archivedLongAgo(names) {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster: "test" });
  const archive = new AgingArchive();
  const { storage } = archive;
  const reports = [];
  const delays = { turnMs: 10 };
  const open = () => {
    const archiver = Archiver.open({ folder, storage, keepMs: undefined, report: (one) => reports.push(one), delays });
    onTestFinished(() => archiver.close());
    return archiver;
  };
  const work = async (archiver = open()) => {
    while (await turn(archiver, signal));
  };
  await write(peer, "kept", "public");
  for (const name of names) await write(peer, name, "secret");
  await work();
  for (const name of names) await peer.delete(name);
  await work();
  const contents = await listContents(storage);
  const sources = await sourcesAt(storage, contents, Infinity);
  await writeBase(new ArchiveReader(storage), archive.keys, contents, sources, signal);
  expect([await archive.holds("secret", ["log/"]), await archive.holds("secret", ["piece/"])]).toEqual([true, false]);
  return { peer, archive, reports, open, work, mark: join(folder, "archive.json") };
}

it("[ARC324] due names share one pass, which rewrites each object once", async () => {
  const { peer, archive, reports, work } = await archivedLongAgo(NAMES);
  const before = new Set(archive.storage.objects.keys());
  const written = watch(archive.storage, "put");
  await Promise.all(NAMES.map((name) => peer.erase(name)));
  await work();
  const rewritten = written().filter((key) => before.has(key));
  expect(rewritten).toEqual([...new Set(rewritten)]);
  expect(await archive.holds("secret")).toBe(false);
  for (const name of NAMES) expect(reports).toContainEqual({ kind: "erased", name, objects: 1 });
});

it.each([
  ["a successor", (mark) => rmSync(mark)],
  [
    "an upgraded peer",
    (mark) => {
      const stored = JSON.parse(readFileSync(mark, "utf8"));
      writeFileSync(mark, JSON.stringify({ ...stored, erasures: [], coversErasures: undefined }));
    },
  ],
])("[ARC323] %s finishes an erasure of which the archive has only the row, and the next does not", async (_, lose) => {
  const { peer, archive, reports, open, work, mark } = await archivedLongAgo(NAMES.slice(0, 2));
  await peer.erase(NAMES[0]);
  await open().turn("own", signal);
  lose(mark);
  await work();
  const erased = () => reports.splice(0).filter(({ kind }) => kind === "erased");
  expect(erased()).toEqual([{ kind: "erased", name: NAMES[0], objects: 1 }]);
  expect(await archive.holds("secret"), "the document that was only deleted").toBe(true);
  lose(mark);
  await work();
  expect(erased()).toEqual([]);
});

it("[ARC323] an erasure that a full queue drops is found again", async () => {
  const { peer, archive, open, work, mark } = await archivedLongAgo(["private"]);
  await peer.erase("private");
  const archiver = open();
  await archiver.turn("own", signal);
  archiver.erase(Array.from({ length: ERASURES_MAX }, (_, index) => `other/${index}`));
  // As if their passes were over.
  writeFileSync(mark, JSON.stringify({ ...JSON.parse(readFileSync(mark, "utf8")), erasures: [] }));
  await work();
  expect(await archive.holds("secret")).toBe(false);
});

it("[ARC323] an erasure that has been due for an hour is reported", async () => {
  const { peer, archive, reports, open } = await archivedLongAgo(["private"]);
  await peer.erase("private");
  const get = vi.spyOn(archive.storage, "get").mockRejectedValue(new YarrowError("YARROW_ARCHIVE_UNREACHABLE", "away"));
  const stop = new AbortController();
  const running = open().run(stop.signal);
  onTestFinished(() => (stop.abort(), running));
  const state = () => reports.findLast(({ kind }) => kind === "state");
  await expect.poll(state).toMatchObject({ isErasing: true, overdueErasures: 0 });
  const now = Date.now;
  vi.spyOn(Date, "now").mockImplementation(() => now() + HOUR_MS + 1_000);
  await expect.poll(state).toMatchObject({ overdueErasures: 1 });
  get.mockRestore();
  await expect.poll(state).toMatchObject({ isErasing: false, overdueErasures: 0 });
});

/** One object with the names' content, and one with their deletions. */
async function withOldObject(names, ageMs) {
  const archive = new AgingArchive();
  const { storage, keys } = archive;
  const now = () => archive.nowMs;
  await archive.upload(...names.map((name) => ({ name, ...save(new Y.Doc(), "secret") })));
  const [[key, bytes]] = storage.objects;
  await archive.upload(...names.map((name) => ({ name, incarnation: 2 })));
  archive.nowMs += ageMs;
  const guard = new ErasureGuard(storage, { now });
  const maintenance = new Maintenance({ storage, keys, written() {}, now, hasChanged: () => true });
  const sweepAfter = (ms) => ((archive.nowMs += ms), maintenance.turn(signal));
  return { archive, storage, guard, sweepAfter, arriveLate: () => storage.put(key, bytes) };
}

it("[ARC323] maintenance finishes an erasure of which the archive has only the note", async () => {
  const { archive, guard, sweepAfter } = await withOldObject(["private"], 30 * DAY_MS);
  await guard.announce([{ name: "private", end: 2, also: [] }]);
  await sweepAfter(0);
  expect(await archive.holds("secret")).toBe(false);
  expect([await archive.list("erased/"), await archive.list("searched/")]).toMatchObject([[{}], [{}]]);
});

it.each([
  { when: "after a sweep", sweepsFirst: true, foundAfterMs: 6 * HOUR_MS },
  { when: "before any sweep", sweepsFirst: false, foundAfterMs: 3 * DAY_MS },
])("[ARC24] a write that timed out and overwrites an old object $when is undone", async (late) => {
  const { archive, storage, guard, sweepAfter, arriveLate } = await withOldObject(["private"], 30 * DAY_MS);
  await eraseFrom(storage, "private", "deletion", guard);
  if (late.sweepsFirst) await sweepAfter(0);
  await arriveLate();
  await sweepAfter(late.foundAfterMs);
  expect(await archive.holds("secret")).toBe(false);
});

it("[ARC24] a note that cannot be removed does not make every round search all objects", async () => {
  const { storage, guard, sweepAfter } = await withOldObject(["private"], 30 * DAY_MS);
  await eraseFrom(storage, "private", "deletion", guard);
  vi.spyOn(storage, "remove").mockRejectedValue(new Error("refused"));
  await expect(sweepAfter(4 * DAY_MS)).rejects.toThrow("refused");
  const read = watch(storage, "get");
  await expect(sweepAfter(HOUR_MS)).rejects.toThrow("refused");
  expect(read()).toEqual([]);
});

it("[ARC24] a sweep does not read an unchanged object again for the same notes", async () => {
  const { storage, guard, sweepAfter } = await withOldObject(NAMES, 0);
  for (const name of NAMES) await eraseFrom(storage, name, "deletion", guard);
  const read = watch(storage, "get");
  await sweepAfter(0);
  expect(read()).not.toEqual([]);
  await sweepAfter(6 * HOUR_MS);
  expect(read()).toEqual([]);
});
