/** Unfinished uploads on a disk that fills up. The file system's figures are replaced, and SQLite's page limit fills it. */
import fs from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Peer } from "../../../src/api/peer.ts";
import { Problems } from "../../../src/base/monitoring/problems.ts";
import { FILE_BYTES_MAX, FILE_MEMORY_BYTES, RESUMABLE_STALLED_MS } from "../../../src/features/files/limits.ts";
import { DISK_SPACE_POLL_MS, DiskSpace } from "../../../src/store/disk-space/disk-space.ts";
import { expendables } from "../../../src/store/disk-space/expendable-files.ts";
import { SqliteStore } from "../../../src/store/sqlite-store.ts";
import { startPeer, temporaryFolder, until } from "../../peers.ts";
import { anyUser, put, textOf } from "../../spaces/hosts.ts";
import { contentOf, idsOf, read } from "./helpers.ts";
import { TUS } from "./tus.ts";

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

/** Returns figures that the test can change. */
function disk(totalBytes: number, freeBytes: number): { freeBytes: number } {
  const size = { freeBytes };
  // As on virtiofs, the transfer size is not the unit of the counts.
  const stats = () => ({ bsize: 256, frsize: 1, blocks: totalBytes, bavail: size.freeBytes }) as fs.StatsFs;
  vi.spyOn(fs, "statfsSync").mockImplementation(stats);
  vi.spyOn(fs.promises, "statfs").mockImplementation(async () => stats());
  onTestFinished(() => void vi.restoreAllMocks());
  return size;
}

function call(peer: Peer, method: string, path: string, headers = {}, body?: Uint8Array): Promise<Response> {
  const all = { ...TUS, authorization: "Bearer ann", ...headers };
  return fetch(new URL(path, peer.url!.replace("ws:", "http:")), { method, headers: all, body });
}

const create = (peer: Peer, name: string, bytes: number) =>
  call(peer, "POST", `/uploads/${name}`, { "upload-length": bytes });
const patch = (peer: Peer, path: string, offset: number, part: Uint8Array) =>
  call(peer, "PATCH", path, { "upload-offset": offset }, part);

/** Returns the path of an upload that has its first bytes. */
async function begin(peer: Peer, name: string, bytes: number, first: Uint8Array): Promise<string> {
  const path = `/uploads/${name}${(await create(peer, name, bytes)).headers.get("location")}`;
  expect((await patch(peer, path, 0, first)).status).toBe(204);
  return path;
}

/** Commits fail for lack of space until `evictions` files have been removed. */
function fillStore(store: SqliteStore, evictions: number): void {
  store.limitPages(1);
  const reclaim = store.reclaimSpace.bind(store);
  let left = evictions;
  store.reclaimSpace = () => {
    if (--left === 0) store.limitPages(0);
    return reclaim();
  };
}

/** Starts a peer, and returns the store that was opened last. */
async function start(options = {}) {
  const boot = vi.spyOn(SqliteStore.prototype, "recordBoot");
  onTestFinished(() => boot.mockRestore());
  const peer = await startPeer({ query: false, authorize: anyUser, ...options });
  return { peer, store: boot.mock.contexts.at(-1) as SqliteStore };
}

test.each([
  ["a tenth of a small disk", 200 * MIB, 20 * MIB],
  ["256 MiB of a large disk", 100 * GIB, 256 * MIB],
])("[DSK1] uploads leave %s to edits, and continue when there is space", async (_what, totalBytes, reserve) => {
  const size = disk(totalBytes, reserve + 1_000);
  const { peer } = await start();
  await put(peer, "a", "text");
  const photo = contentOf("photo", 2_000);
  const path = await begin(peer, "a", photo.length, photo.subarray(0, 1_000));
  size.freeBytes = reserve;
  expect((await patch(peer, path, 1_000, photo.subarray(1_000))).status).toBe(507);
  expect((await create(peer, "a", 1)).status).toBe(507);
  const large = peer.addFile("a", contentOf("video", FILE_MEMORY_BYTES + 1));
  await expect(large).rejects.toMatchObject({ code: "YARROW_STORE_FULL" });
  await put(peer, "b", "an edit");
  expect(peer.status().store).toMatchObject({ uploadBytes: 1_000, freeBytes: expect.any(Number), totalBytes });

  size.freeBytes = 2 * reserve;
  const last = await patch(peer, path, 1_000, photo.subarray(1_000));
  expect(await read(peer, "a", last.headers.get("yarrow-file"))).toEqual(photo);
  expect(peer.status().store.uploadBytes).toBe(0);
});

test("[DSK1] a complete upload is not copied into a store that it would fill", async () => {
  const { peer } = await start();
  disk(10 * MIB, 1.5 * MIB);
  await put(peer, "a", "text");
  const added = peer.addFile("a", contentOf("video", 2 * MIB));
  await expect(added).rejects.toMatchObject({ code: "YARROW_STORE_FULL" });
  expect(await idsOf(peer, "a")).toEqual([]);
});

test("[DSK1] an edit takes the space of the oldest uploads, of any space and from before a restart", async () => {
  const options = { data: temporaryFolder(), spaces: { media: {} } };
  const before = await start(options);
  await put(before.peer, "media/a", "text");
  const paths: string[] = [];
  const clock = vi.spyOn(Date, "now");
  onTestFinished(() => clock.mockRestore());
  for (const minutes of [1, 3, 2]) {
    clock.mockReturnValue(new Date().getTime() - minutes * 60_000);
    paths.push(await begin(before.peer, "media/a", MIB, contentOf("video", 1_000)));
  }
  clock.mockRestore();
  await before.peer.close();
  const { peer } = await start(options);
  const boot = vi.mocked(SqliteStore.prototype.recordBoot);
  await peer.setSpaces({ media: {}, till: {} });
  expect(peer.status().store.uploadBytes).toBe(3_000);

  fillStore(boot.mock.contexts.at(-1) as SqliteStore, 2);
  const sale = "sold ".repeat(20_000);
  await put(peer, "till/1", sale);
  expect(await textOf(peer, "till/1")).toBe(sale);
  expect(peer.status()).toMatchObject({ state: "ready", store: { uploadBytes: 1_000 }, problems: [] });
  const answers = await Promise.all(paths.map((path) => call(peer, "HEAD", path)));
  expect(answers.map(({ status }) => status)).toEqual([200, 404, 404]);
  await until(() => fs.readdirSync(join(options.data, "spaces/media/resumable-uploads")).length === 2);
});

test("[DSK1] an edit takes the space of an upload that arrives in one request", async () => {
  const { peer, store } = await start();
  await put(peer, "a", "text");
  const body = new PassThrough();
  const outcome = peer.addFile("a", body).catch((error: unknown) => error);
  body.write(contentOf("video", 2 * FILE_MEMORY_BYTES));
  await until(() => peer.status().store.uploadBytes === FILE_MEMORY_BYTES);
  fillStore(store, 1);
  await put(peer, "b", "sold ".repeat(20_000));
  expect(await outcome).toMatchObject({ code: "YARROW_STORE_FULL" });
  expect([await idsOf(peer, "a"), peer.status().store.uploadBytes]).toEqual([[], 0]);
});

test("[DSK2] a stalled upload gives up its share of the quota, and needs it again to continue", async () => {
  const { peer } = await start();
  await put(peer, "a", "text");
  const part = contentOf("video", 10);
  const stalled = await begin(peer, "a", FILE_BYTES_MAX, part);
  const { now } = Date;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => now() + RESUMABLE_STALLED_MS / 2);
  onTestFinished(() => clock.mockRestore());
  for (let others = 0; others < 9; others++) await create(peer, "a", FILE_BYTES_MAX);
  expect((await create(peer, "a", FILE_BYTES_MAX)).status).toBe(409);
  clock.mockImplementation(() => now() + RESUMABLE_STALLED_MS);
  const newer = await begin(peer, "a", FILE_BYTES_MAX, part);
  expect((await patch(peer, stalled, part.length, part)).status).toBe(409);
  await call(peer, "DELETE", newer);
  expect((await patch(peer, stalled, part.length, part)).status).toBe(204);
});

test.each([
  ["5 % of a small disk", 2 * GIB, 0.1 * GIB],
  ["1 GiB of a large disk", 1_000 * GIB, GIB],
])("[DSK3] the problem begins below %s, and uploads go only when almost nothing is free", async (_what, total, low) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const size = disk(total, low + 1);
  const problems = new Problems(() => undefined);
  const upload = { folder: temporaryFolder(), bytes: 1, progressAtMs: 0, evict: vi.fn<() => void>() };
  expendables.add(upload);
  onTestFinished(() => void expendables.delete(upload));
  onTestFinished(new DiskSpace().start(upload.folder, problems));
  const partsAt = async (freeBytes: number): Promise<string[]> => {
    size.freeBytes = freeBytes;
    await vi.advanceTimersByTimeAsync(DISK_SPACE_POLL_MS);
    return problems.all.map(({ part }) => part);
  };
  expect([await partsAt(low + 1), await partsAt(low - 1), await partsAt(low + 1)]).toEqual([
    [],
    ["disk-space"],
    ["disk-space"],
  ]);
  expect(upload.evict).not.toHaveBeenCalled();
  await partsAt(MIB);
  expect(upload.evict).toHaveBeenCalledOnce();
  expect(await partsAt(2 * low)).toEqual([]);
});
