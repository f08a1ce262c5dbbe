/** Retention removes a time from the archive while that time is being read. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import * as Y from "yjs";
import { listContents } from "../../src/archive/contents.ts";
import { clusterKey } from "../../src/archive/keys.ts";
import { writeManifest } from "../../src/archive/manifest.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived } from "../../src/archive/offline.ts";
import { restoreArchive } from "../../src/archive/restore-archive.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { temporaryFolder } from "../peers.ts";
import { AgingArchive, DAY_MS, HOUR_MS, save, signal } from "./aging-archive.ts";
import { MemoryStore } from "./memory-store.ts";
import { unheardReport } from "./unheard-report.ts";

const CLUSTER_ID = "c".repeat(32);
const NAMES = ["a", "b", "c"];

/** The objects before and after retention has removed the time `at`, which needs a base and a log object. */
async function recordExpiry() {
  const archive = new AgingArchive();
  const { storage, keys } = archive;
  await writeManifest(storage, keys, { clusterId: CLUSTER_ID }, signal);
  for (const key of [clusterKey(CLUSTER_ID), keys.since(archive.nowMs)]) await storage.put(key, Buffer.from("\n"));
  const maintenance = archive.maintenance({ keepMs: DAY_MS, clusterId: CLUSTER_ID });
  const maintainAfter = async (ms) => {
    archive.nowMs += ms;
    await maintenance.turn(signal);
  };
  const upload = (...names) => archive.upload(...names.map((name) => ({ name, ...save(new Y.Doc(), name) })));
  await upload("a", "b");
  await maintainAfter(4 * HOUR_MS);
  await upload("c");
  const at = archive.nowMs;
  archive.nowMs += HOUR_MS;
  await upload("a", "later");
  await maintainAfter(4 * HOUR_MS);
  const before = new MemoryStore();
  for (const [key, bytes] of storage.objects) await before.put(key, bytes);
  await maintainAfter(2 * DAY_MS);
  return { before, after: storage, at };
}

/** Returns the URL of an archive whose requests go to the store that `choose` returns for each. */
async function redirect(choose) {
  const url = pathToFileURL(temporaryFolder()).href;
  const prototype = Object.getPrototypeOf(await openObjectStore(url));
  for (const method of ["get", "list"])
    vi.spyOn(prototype, method).mockImplementation((...request) => choose(...request)[method](...request));
  return url;
}

async function countRestored(url, timeMs, acceptDamage = false, parent = temporaryFolder()) {
  const folder = join(parent, "restored");
  try {
    return (await restoreArchive({ url, folder, timeMs, acceptDamage }, unheardReport())).documents.alive;
  } catch (error) {
    expect(existsSync(folder)).toBe(false);
    throw error;
  }
}

const READERS = [
  ["a restore", countRestored, NAMES.length],
  ["a listing", async (url, at) => (await listArchived(url, { at })).map(({ name }) => name), NAMES],
  ["a read of one document", async (url, at) => (await showArchived(url, "b", { at })).state, "alive"],
];

/** Lets retention run before the first request, then before the second, and so on. Returns the distinct outcomes. */
async function outcomesOf({ before, after }, read) {
  const outcomes = new Map();
  let requestsLeft;
  const url = await redirect(() => (requestsLeft-- > 0 ? before : after));
  for (let requests = 0; requests === 0 || requestsLeft < 0; requests++) {
    requestsLeft = requests;
    const outcome = await read(url).catch((error) => error.code ?? error);
    outcomes.set(JSON.stringify(outcome), outcome);
  }
  return [...outcomes.values()];
}

it.each(READERS)("[ARC42] %s gets all of an earlier time or fails, whenever it expires", async (_, read, whole) => {
  const expiry = await recordExpiry();
  expect(await outcomesOf(expiry, (url) => read(url, expiry.at))).toEqual(["YARROW_HISTORY_GONE", whole]);
});

it("[ARC42] accepting damage does not accept an expired time", async () => {
  const expiry = await recordExpiry();
  const lost = { key: "manifest/lost", fromMs: 0 };
  for (const storage of [expiry.before, expiry.after])
    await writeManifest(storage, new AgingArchive().keys, { clusterId: CLUSTER_ID, lost: [lost] }, signal);
  const outcomes = await outcomesOf(expiry, (url) => countRestored(url, expiry.at, true));
  expect(outcomes).toEqual(["YARROW_HISTORY_GONE", NAMES.length]);
});

it.each(READERS)(
  "[ARC42] %s fails if its first listing has the old earliest time, and no old object",
  async (_, read) => {
    const { before, after, at } = await recordExpiry();
    let isFirst = true;
    const url = await redirect((prefix) => {
      if (prefix !== "about/" || !isFirst) return after;
      isFirst = false;
      return before;
    });
    await expect(read(url, at)).rejects.toMatchObject({ code: "YARROW_HISTORY_GONE" });
  },
);

it("[ARC42] a listing that lacks expired objects has the new earliest time", async () => {
  const expiry = await recordExpiry();
  const keysOf = ({ log, bases }) => [...log, ...bases].map(({ key }) => key);
  const earlier = keysOf(await listContents(expiry.before));
  const outcomes = await outcomesOf(expiry, async (url) => {
    const contents = await listContents(await openObjectStore(url));
    if (contents.sinceMs > expiry.at) return "expired";
    return earlier.every((key) => keysOf(contents).includes(key)) ? "whole" : "partial";
  });
  expect(outcomes).toEqual(["expired", "whole"]);
});

it("[ARC42] a restore that accepts damage checks the earliest time again after it has read", async () => {
  const { before, after, at } = await recordExpiry();
  const lost = { key: "manifest/lost", fromMs: 0 };
  await writeManifest(after, new AgingArchive().keys, { clusterId: CLUSTER_ID, lost: [lost] }, signal);
  const parent = temporaryFolder();
  const hasBegun = () => readdirSync(parent).length > 0;
  const url = await redirect((prefix) => (prefix === "about/" && !hasBegun() ? before : after));
  await expect(countRestored(url, at, true, parent)).rejects.toMatchObject({ code: "YARROW_HISTORY_GONE" });
});

it("[ARC42] a restore of the latest state is whole, whenever retention runs", async () => {
  const outcomes = await outcomesOf(await recordExpiry(), (url) => countRestored(url, undefined));
  expect(outcomes).toEqual([NAMES.length + 1]);
});
