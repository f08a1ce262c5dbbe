/** An archive disappears while it is read, as when its disk is unmounted or its bucket emptied. */
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import timers from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { beforeEach, expect, it, vi } from "vitest";
import * as Y from "yjs";
import { clusterKey } from "../../src/archive/keys.ts";
import { writeManifest } from "../../src/archive/manifest.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived } from "../../src/archive/offline.ts";
import { archivedReplicas, openArchive } from "../../src/archive/open-archive.ts";
import { restoreArchive } from "../../src/archive/restore-archive.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { verifyArchive } from "../../src/archive/verify-archive.ts";
import { temporaryFolder } from "../peers.ts";
import { AgingArchive, DAY_MS, HOUR_MS, save, signal } from "./aging-archive.ts";
import { MemoryStore } from "./memory-store.ts";
import { startS3Double } from "./object-store/s3-double.ts";
import { unheardReport } from "./unheard-report.ts";

// Skips the pause between two attempts.
beforeEach(() => {
  const pause = vi.spyOn(timers, "setTimeout").mockResolvedValue(undefined);
  syncBuiltinESMExports();
  return () => {
    pause.mockRestore();
    syncBuiltinESMExports();
  };
});

const CLUSTER_ID = "c".repeat(32);
const NAMES = ["a", "b", "c"];
const GONE = { code: "YARROW_ARCHIVE_UNREACHABLE", message: expect.stringContaining("has disappeared") };

/** Without `id`, it is an archive of a release before 0.15.0. */
async function archiveOf(names, id) {
  const archive = new AgingArchive();
  const { storage, keys } = archive;
  await writeManifest(storage, keys, { clusterId: CLUSTER_ID }, signal);
  const markers = [clusterKey(CLUSTER_ID), keys.since(archive.nowMs), ...(id ? [`about/id-${id}`] : [])];
  for (const key of markers) await storage.put(key, Buffer.from("\n"));
  for (const name of names) await archive.upload({ name, ...save(new Y.Doc(), name) });
  return storage;
}

async function bucketUrl() {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "fake");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "fake");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  return `s3://bucket/live?endpoint=${(await startS3Double()).endpoint}`;
}

/** Returns the URL of a folder or bucket whose requests go to the store that `choose` returns for each. */
async function redirect(kind, choose) {
  const url = kind === "folder" ? pathToFileURL(temporaryFolder()).href : await bucketUrl();
  const prototype = Object.getPrototypeOf(await openObjectStore(url));
  for (const method of ["get", "list"])
    vi.spyOn(prototype, method).mockImplementation((...request) => choose(...request)[method](...request));
  return url;
}

const reportTo = (waiting) => Object.assign(unheardReport(), { waiting });

const READERS = {
  restore: async (url, waiting) =>
    (await restoreArchive({ url, folder: join(temporaryFolder(), "new") }, reportTo(waiting))).documents.alive,
  listing: async (url, waiting) =>
    (await listArchived(url, { space: "_unlisted", onProgress: (_done, _total, why) => why && waiting(why) })).length,
  verification: async (url, waiting) => {
    const { rows, bad } = await verifyArchive({ url }, reportTo(waiting));
    return bad.length === 0 ? rows : bad;
  },
};
const PLACES = [
  { kind: "folder", left: "nothing", id: "one", other: async () => new MemoryStore() },
  { kind: "folder", left: "a new archive", id: "one", other: () => archiveOf([], "two") },
  { kind: "bucket", left: "only its markers", id: "one", other: async (store) => withOnly("about/", store) },
  { kind: "bucket", left: "nothing", id: undefined, other: async () => new MemoryStore() },
];

function withOnly(prefix, { objects }) {
  const store = new MemoryStore();
  for (const [key, bytes] of objects) if (key.startsWith(prefix)) store.objects.set(key, bytes);
  return store;
}

it.each(PLACES.flatMap((place) => Object.keys(READERS).map((reader) => ({ ...place, reader }))))(
  "[ARC320] a $reader waits while its $kind has $left, and then ends whole",
  async ({ kind, id, other, reader }) => {
    const real = await archiveOf(NAMES, id);
    const meanwhile = await other(real);
    const reasons = [];
    let hasBegun = false;
    const url = await redirect(kind, (key) => {
      hasBegun ||= /^log\/./.test(key);
      return hasBegun && reasons.length === 0 ? meanwhile : real;
    });
    expect(await READERS[reader](url, (reason) => reasons.push(reason))).toBe(NAMES.length);
    expect(reasons[0]).toEqual(GONE.message);
  },
);

it("[ARC320] a listing is whole at whichever request its folder is unmounted", async () => {
  const real = await archiveOf(NAMES, "one");
  const opening = 3;
  let [served, goneAfter, isBack] = [0, Infinity, false];
  const url = await redirect("folder", () => (++served > goneAfter && !isBack ? new MemoryStore() : real));
  await READERS.listing(url, () => {});
  for (const after of Array.from({ length: served - opening }, (_, index) => opening + index)) {
    [served, goneAfter, isBack] = [0, after, false];
    expect(await READERS.listing(url, () => (isBack = true)), `after ${after} requests`).toBe(NAMES.length);
  }
});

it("[ARC70] a verification finds the marker of the earliest time, although retention replaces it meanwhile", async () => {
  const real = await archiveOf(NAMES, "one");
  const archive = new AgingArchive(real);
  const maintenance = archive.maintenance({ keepMs: DAY_MS, clusterId: CLUSTER_ID });
  archive.nowMs += HOUR_MS;
  await archive.upload(save(new Y.Doc(), "later"));
  archive.nowMs += 4 * HOUR_MS;
  await maintenance.turn(signal);
  archive.nowMs += 2 * DAY_MS;
  let retention;
  // As a folder does, the store reads the names first, and leaves out those that are gone when it comes to them.
  const store = Object.assign(Object.create(real), {
    async *list(...request) {
      for await (const entry of real.list(...request)) {
        if (entry.key.startsWith("about/")) await (retention ??= maintenance.turn(signal));
        yield entry;
      }
    },
  });
  const url = await redirect("folder", () => store);
  expect(await verifyArchive({ url }, unheardReport())).toMatchObject({ bad: [], gaps: [] });
  expect(await archive.list("log/")).toEqual([]);
});

it("[ARC70] a verification fails if a listed manifest is never there, because it cannot tell what is missing", async () => {
  const real = await archiveOf(NAMES, "one");
  const store = Object.assign(Object.create(real), {
    get: async (key, ...rest) => (key.startsWith("manifest/") ? undefined : real.get(key, ...rest)),
  });
  const url = await redirect("folder", () => store);
  await expect(verifyArchive({ url }, unheardReport())).rejects.toMatchObject({
    code: "YARROW_ARCHIVE_DAMAGED",
    message: expect.stringMatching(/manifest\/.* is missing/),
  });
});

it("[ARC320] a restore fails if the archive does not return, and a read of one document does not wait", async () => {
  const real = await archiveOf(NAMES, "one");
  let isGone = false;
  const url = await redirect("folder", (key) => {
    isGone ||= /^log\/./.test(key);
    return isGone ? new MemoryStore() : real;
  });
  await expect(showArchived(url, "a")).rejects.toMatchObject(GONE);
  isGone = false;
  let nowMs = performance.now();
  vi.spyOn(performance, "now").mockImplementation(() => (nowMs += 60_000));
  await expect(READERS.restore(url, () => {})).rejects.toMatchObject(GONE);
});

it("[ARC320] the archive of a listed space is awaited, and a list of spaces does not end early", async () => {
  const real = await archiveOf(NAMES, "one");
  let store = new MemoryStore();
  const url = await redirect("folder", (_prefix, after) =>
    after?.startsWith("spaces/") ? (store = new MemoryStore()) : store,
  );
  const { contents } = await openArchive(url, { waiting: () => (store = real) }, true);
  expect(contents.log).toHaveLength(NAMES.length);
  for (const space of ["first", "second"]) await real.put(`spaces/${space}/about/id-1`, Buffer.from("\n"));
  await expect(archivedReplicas(url)).rejects.toMatchObject(GONE);
});
