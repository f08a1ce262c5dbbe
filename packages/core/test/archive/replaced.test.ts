/** A peer's archive is unmounted, emptied or replaced while the peer writes to it. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, onTestFinished, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Archiver } from "../../src/archive/archiver.ts";
import { takeInventory } from "../../src/archive/find-missing.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived } from "../../src/archive/offline.ts";
import { QUICK_ARCHIVE } from "../delays.ts";
import { start } from "../deploys/instances.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { AgingArchive, signal } from "./aging-archive.ts";
import { archived, turn, write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";
import { startS3Double } from "./object-store/s3-double.ts";

function share() {
  const above = temporaryFolder();
  const [point, away] = [join(above, "share"), join(above, "away")];
  return {
    url: pathToFileURL(point).href,
    unmount() {
      renameSync(point, away);
      mkdirSync(point);
    },
    mount() {
      renameSync(point, join(temporaryFolder(), "hidden"));
      renameSync(away, point);
    },
  };
}

/** A peer whose archiver takes its turns only in `work`. */
async function driven(storage) {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster: "test" });
  const reports = [];
  let archiver;
  const restart = () => {
    archiver?.close();
    archiver = Archiver.open({ folder, storage, keepMs: undefined, report: (one) => reports.push(one) });
  };
  restart();
  onTestFinished(() => archiver.close());
  const upload = async () => {
    archiver.hurry(false);
    while (await turn(archiver, signal));
  };
  let checks = 0;
  const check = async () => {
    archiver.check(++checks);
    await archiver.turn("audit", signal);
  };
  const work = async () => {
    await upload().catch((error) => expect(error.message).toContain("has disappeared"));
    await upload();
  };
  const changes = () => reports.map(({ kind }) => kind).filter((kind) => kind === "replaced" || kind === "returned");
  await write(peer, "private", "the secret");
  await work();
  const finish = () => archiver.finish(signal);
  return {
    peer,
    folder,
    restart,
    work,
    check,
    finish,
    changes,
    holds: (text) => new AgingArchive(storage).holds(text),
  };
}

it.each([false, true])(
  "[ARC13] [ARC322] a folder that returns gets the changes, history and erasures that it has missed (restart: %s)",
  async (restarts) => {
    const { url, unmount, mount } = share();
    const storage = await openObjectStore(url);
    const { peer, restart, work, check, changes, holds } = await driven(storage);
    unmount();
    await write(peer, "order", "a passing state");
    await work();
    await peer.delete("order");
    await peer.erase("private");
    await work();
    expect(changes()).toEqual(["replaced"]);
    mount();
    if (restarts) restart();
    await write(peer, "later", "the next order");
    await work();
    await check();
    expect(changes()).toEqual(["replaced", "returned"]);
    expect([await holds("the secret"), await holds("a passing state")]).toEqual([false, true]);
    expect(await listArchived(url)).toMatchObject([{ name: "later" }]);
    expect(await takeInventory(storage)).toMatchObject({ missing: [], manifests: { gaps: [] } });
  },
);

it("[ARC322] a folder that returns just before its peer closes gets the changes that it has missed", async () => {
  const { url, unmount, mount } = share();
  const { peer, work, finish } = await driven(await openObjectStore(url));
  unmount();
  await write(peer, "order", "an order");
  await work();
  mount();
  await write(peer, "later", "the next order");
  await finish();
  expect((await listArchived(url)).map(({ name }) => name).sort()).toEqual(["later", "order", "private"]);
});

it("[ARC322] an archive that is copied back into its refilled bucket is erased from again", async () => {
  const storage = new MemoryStore();
  const { peer, work, check, changes, holds } = await driven(storage);
  const copy = new Map(storage.objects);
  storage.objects.clear();
  await peer.erase("private");
  await work();
  for (const [key, bytes] of copy) storage.objects.set(key, bytes);
  await check();
  await work();
  expect(changes()).toEqual(["replaced", "returned"]);
  expect(await holds("the secret")).toBe(false);
});

it("[ARC322] uploads that a bucket loses together with their manifest are made again", async () => {
  const storage = new MemoryStore();
  const { peer, work, check, holds } = await driven(storage);
  await check();
  const before = new Set(storage.objects.keys());
  await write(peer, "order", "an order");
  await work();
  // The next write is the manifest of that upload, which is lost too.
  vi.spyOn(storage, "put").mockResolvedValueOnce();
  await storage.remove([...storage.objects.keys()].filter((key) => !before.has(key)));
  await check();
  await work();
  expect(await holds("an order")).toBe(true);
});

it("[ARC13] an upgraded peer takes its archive for the same one, unless it is empty", async () => {
  const storage = new MemoryStore();
  const { folder, restart, work, changes } = await driven(storage);
  for (const prefix of ["about/id-", ""]) {
    const file = join(folder, "archive.json");
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), known: undefined }));
    await storage.remove([...storage.objects.keys()].filter((key) => key.startsWith(prefix)));
    restart();
    await work();
    expect(changes()).toEqual(prefix === "" ? ["replaced"] : []);
  }
});

async function ephemeral(url, timeoutMs = 300_000) {
  const { peer } = await start([], {
    ...QUICK_ARCHIVE,
    archive: { url, restoreIfEmpty: true },
    ephemeral: { timeoutMs },
  });
  return peer;
}

it("[EPH320] a folder that was found emptied is reported, and takes no hand-over once it is filled", LONG, async () => {
  const { url, unmount } = share();
  const first = await ephemeral(url);
  await write(first, "early", "x");
  await first.close();
  const peer = await ephemeral(url, 500);
  unmount();
  await write(peer, "late", "x");
  await archived(peer);
  expect(await listArchived(url)).toHaveLength(2);
  expect(peer.status().archive.failure).toContain("emptied, unmounted or replaced");
  expect((await peer.erase("early")).archive).toEqual({ url, objects: undefined });
  await expect(peer.close()).rejects.toThrow("emptied or unmounted");
});

it("[EPH320] a hand-over waits for its folder to return", LONG, async () => {
  const { url, unmount, mount } = share();
  const peer = await ephemeral(url);
  await write(peer, "early", "x");
  await archived(peer);
  unmount();
  await write(peer, "late", "x");
  await archived(peer);
  const closed = peer.close();
  mount();
  await closed;
  expect(await listArchived(url)).toHaveLength(2);
});

it.each(["", "log/"])("[EPH320] a hand-over first refills a bucket that has lost '%s*'", LONG, async (prefix) => {
  const double = await startS3Double();
  vi.stubEnv("AWS_ACCESS_KEY_ID", "fake");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "fake");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const url = `s3://bucket/live?endpoint=${double.endpoint}`;
  const peer = await ephemeral(url);
  await write(peer, "early", "x");
  await archived(peer);
  for (const key of double.objects.keys()) if (key.startsWith(`live/${prefix}`)) double.objects.delete(key);
  await peer.close();
  expect(await listArchived(url)).toMatchObject([{ name: "early" }]);
});
