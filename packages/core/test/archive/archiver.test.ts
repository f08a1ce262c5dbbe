/** What is due goes to the archive, whatever else is waited for, and only to the archive of its own cluster. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import type { ObjectStore } from "../../src/archive/object-store/object-store.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { performance } from "../../src/base/time/performance.ts";
import { unlessAborted } from "../../src/base/concurrency/unless-aborted.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { turn, write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";

const { signal } = new AbortController();

async function start(cluster = "test", options = {}) {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster, ...options });
  await write(peer, "first", "x");
  const open = (storage: ObjectStore) =>
    Archiver.open({ folder, storage, keepMs: undefined, report: () => undefined })!;
  const bringAll = async (storage: ObjectStore) => {
    const archiver = open(storage);
    await archiver.turn("own", signal);
    while (await turn(archiver, signal));
    return archiver;
  };
  return { peer, folder, open, bringAll, loseMark: () => rmSync(join(folder, "archive.json")) };
}

async function holds(storage: ObjectStore, name: string): Promise<boolean> {
  return (await readDocument(new ArchiveReader(storage), name, Infinity)) !== undefined;
}

/** Of all rows, whatever time they are of. */
async function contentOf(storage: ObjectStore): Promise<string> {
  const rows = [];
  for await (const object of storage.list("log/")) rows.push(...(await new ArchiveReader(storage).readAll(object)));
  return Buffer.concat(rows.map(({ update }) => update)).toString();
}

function skipMinutes(minutes: number): void {
  const now = performance.now.bind(performance);
  const later = vi.spyOn(performance, "now").mockImplementation(() => now() + minutes * 60_000);
  onTestFinished(() => later.mockRestore());
}

/** Never answers who asks what its log holds. */
function silent(storage: MemoryStore): ObjectStore {
  return Object.assign(Object.create(storage) as MemoryStore, {
    async *list(prefix: string, after: string, signal: AbortSignal) {
      if (prefix === "log/") await unlessAborted(new Promise(() => undefined), signal);
      yield* storage.list(prefix, after);
    },
  });
}

it("[ARC12] client edits are uploaded while the comparison of the whole set waits for a response", LONG, async () => {
  const { peer, open } = await start();
  const storage = new MemoryStore();
  const stop = new AbortController();
  const running = open(silent(storage)).run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return running;
  });
  await write(peer, "meanwhile", "x");
  await expect.poll(() => holds(storage, "meanwhile")).toBe(true);
  expect(await holds(storage, "first")).toBe(false);
});

it(
  "[ARC12] edits left from the last run are uploaded in the first pass, even if other peers' uploads are unknown",
  LONG,
  async () => {
    const { peer, open, bringAll } = await start();
    const storage = new MemoryStore();
    await bringAll(storage);
    const other = await startPeer({ cluster: "test", peers: [peer.url!] });
    await write(peer, "own", "x");
    await write(other, "of another", "x");
    await until(() => rootsEqual([peer, other]));
    await turn(open(silent(storage)), signal);
    expect([await holds(storage, "own"), await holds(storage, "of another")]).toEqual([true, true]);
  },
);

/** Holds the first upload of a log object with this text until `release` is called. */
function holdUpload(storage: MemoryStore, text: string) {
  const [reached, released] = [Promise.withResolvers(), Promise.withResolvers()];
  const held = Object.assign(Object.create(storage) as MemoryStore, {
    async put(key: string, bytes: Uint8Array, signal: AbortSignal) {
      const one = new MemoryStore();
      await one.put(key, bytes);
      if ((await contentOf(one)).includes(text)) {
        reached.resolve();
        await unlessAborted(released.promise, signal);
      }
      await storage.put(key, bytes);
    },
  });
  return { held, reached: reached.promise, release: released.resolve };
}

function run(folder: string, storage: ObjectStore) {
  const reports = [];
  const delays = { turnMs: 20, ownMs: 0, othersMs: 0, othersYoungestMs: 0 };
  const archiver = Archiver.open({ folder, storage, keepMs: undefined, report: (one) => reports.push(one), delays })!;
  const stop = new AbortController();
  const running = archiver.run(stop.signal);
  onTestFinished(async () => {
    stop.abort();
    await running;
    archiver.close();
  });
  return reports;
}

it("[ARC28] edits of all peers and erasures do not wait for the first copy", async () => {
  const { peer, folder } = await start();
  await write(peer, "large", "the first copy");
  const other = await startPeer({ cluster: "test", peers: [peer.url!] });
  await until(() => rootsEqual([peer, other]));
  const storage = new MemoryStore();
  const { held, reached } = holdUpload(storage, "the first copy");
  run(folder, held);
  await reached;
  await write(peer, "private", "the secret");
  await write(other, "of another", "their edit");
  await expect.poll(() => contentOf(storage)).toMatch(/their edit/);
  await expect.poll(() => contentOf(storage)).toMatch(/the secret/);
  await peer.erase("private");
  await expect.poll(() => contentOf(storage)).not.toMatch(/the secret/);
});

it("[ARC23] an erasure is not finished while this peer is still uploading its content", async () => {
  const { peer, folder } = await start();
  await write(peer, "private", "the secret");
  const storage = new MemoryStore();
  const { held, reached, release } = holdUpload(storage, "the secret");
  const reports = run(folder, held);
  const isErased = () => reports.some(({ kind }) => kind === "erased");
  await reached;
  await peer.erase("private");
  await until(() => [...storage.objects.keys()].some((key) => key.startsWith("erased/")));
  await write(peer, "later", "a later edit");
  await expect.poll(() => contentOf(storage)).toContain("a later edit");
  expect(isErased()).toBe(false);
  release();
  await until(isErased);
  expect(await contentOf(storage)).not.toContain("the secret");
});

it("[ARC13] an emptied archive location is filled again", async () => {
  const { bringAll } = await start();
  const storage = new MemoryStore();
  await bringAll(storage);
  storage.objects.clear();
  await bringAll(storage);
  expect(await holds(storage, "first")).toBe(true);
});

it("[ARC13] an emptied archive location is also filled again by a running peer", async () => {
  const storage = new MemoryStore();
  const archiver = await (await start()).bringAll(storage);
  storage.objects.clear();
  skipMinutes(3);
  while (await turn(archiver, signal));
  expect(await holds(storage, "first")).toBe(true);
});

it("[ARC13] a peer that lost its archive cursor uploads the content of a removed object again", async () => {
  const { bringAll, loseMark } = await start();
  const storage = new MemoryStore();
  await bringAll(storage);
  await storage.remove([...storage.objects.keys()].filter((key) => key.startsWith("log/")));
  loseMark();
  await bringAll(storage);
  expect(await holds(storage, "first")).toBe(true);
});

it.each([false, true])(
  "[ARC11] an erasure reaches the archive, and spares later incarnations (cursor lost: %s)",
  async (isLost) => {
    const { peer, bringAll, loseMark } = await start();
    const storage = new MemoryStore();
    await write(peer, "private", "the secret");
    await bringAll(storage);
    await peer.erase("private");
    await write(peer, "private", "the next life");
    if (isLost) loseMark();
    else await peer.delete("private");
    await bringAll(storage);
    expect(await contentOf(storage)).not.toContain("the secret");
    expect(await contentOf(storage)).toContain("the next life");
  },
);

it("[ARC11] an erasure is applied by a peer that was offline until the name was reused", LONG, async () => {
  const { peer, folder, bringAll } = await start();
  const storage = new MemoryStore();
  await write(peer, "private", "the secret");
  await bringAll(storage);
  const other = await startPeer({ cluster: "test", peers: [peer.url!] });
  await until(() => rootsEqual([peer, other]));
  await peer.close();
  await other.erase("private");
  await write(other, "private", "the next life");
  const back = await startPeer({ data: folder, peers: [other.url!] });
  await until(() => rootsEqual([back, other]));
  await bringAll(storage);
  expect(await contentOf(storage)).not.toContain("the secret");
  expect(await contentOf(storage)).toContain("the next life");
});

it("[ARC8, ARC11] an erasure that is due outlives a gap", async () => {
  const { peer, folder, bringAll } = await start("test", { historyMs: 1, limits: { sweepIntervalMs: 20 } });
  const storage = new MemoryStore();
  await write(peer, "private", "the secret");
  const archiver = await bringAll(storage);
  expect(await contentOf(storage)).toContain("the secret");
  await peer.erase("private");
  archiver.erase(["private"]);
  const before = withSnapshot(folder, (store) => store.lastSequence());
  await write(peer, "first", "y");
  await until(() => withSnapshot(folder, (store) => store.prunedThrough()) > before);
  await archiver.turn("own", signal);
  expect(JSON.parse(readFileSync(join(folder, "archive.json"), "utf8")).erasures).toHaveLength(1);
  while (await turn(archiver, signal));
  expect(await contentOf(storage)).not.toContain("the secret");
});

it("[ARC9] a peer that ends leaves nothing in the archive of another cluster", async () => {
  const storage = new MemoryStore();
  await (await start("first")).bringAll(storage);
  const { peer, open } = await start("second");
  const archiver = open(storage);
  await write(peer, "of the second", "x");
  await archiver.finish(signal);
  expect(await holds(storage, "of the second")).toBe(false);
});

it("[ARC9] a running peer stops writing to an archive location that another cluster has taken over", async () => {
  const storage = new MemoryStore();
  const { peer, bringAll } = await start("first");
  const archiver = await bringAll(storage);
  storage.objects.clear();
  await (await start("second")).bringAll(storage);
  skipMinutes(3);
  await expect(archiver.turn("rest", signal)).rejects.toMatchObject({ code: "YARROW_CLUSTER_MISMATCH" });
  await write(peer, "of the first", "x");
  await archiver.finish(signal);
  expect(await holds(storage, "of the first")).toBe(false);
});
