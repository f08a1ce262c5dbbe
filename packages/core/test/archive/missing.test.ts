/** Objects deleted from an archive are noticed by verify and restore, and a running peer makes up for them. */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents, sourcesAt } from "../../src/archive/contents.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { mergeLog } from "../../src/archive/merge-log.ts";
import { openObjectStore } from "../../src/archive/object-store/open-object-store.ts";
import { listArchived, restoreArchive, verifyArchive } from "../../src/archive/offline.ts";
import { showArchived } from "../../src/archive/show-archived.ts";
import { writeBase } from "../../src/archive/write-base.ts";
import { performance } from "../../src/base/time/performance.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, turn, write } from "./archived.ts";
import { QUICK_ARCHIVE } from "../delays.ts";

const { signal } = new AbortController();
const DAMAGED = { code: "YARROW_ARCHIVE_DAMAGED" };

/** An archive of the documents a, b and c, one log object each, driven turn by turn on a clock that the test moves. */
async function setUp() {
  const [folder, root] = [temporaryFolder(), temporaryFolder()];
  const url = pathToFileURL(root).href;
  const storage = await openObjectStore(url);
  const peer = await startPeer({ data: folder, cluster: "test" });
  const reports = [];
  const archiver = Archiver.open({ folder, storage, keepMs: undefined, report: (one) => reports.push(one) });
  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  const skip = (minutes) => clock.mockReturnValue(performance.now() + minutes * 60_000);
  const audit = () => archiver.turn("audit", signal);
  const work = async () => {
    while (await turn(archiver, signal));
    await audit();
  };
  const add = async (name) => {
    await write(peer, name, `text of ${name}`);
    await archiver.finish(signal);
  };
  await work();
  for (const name of ["a", "b", "c"]) await add(name);
  const keysOf = (kind) =>
    readdirSync(join(root, kind))
      .sort()
      .map((name) => `${kind}/${name}`);
  const addBase = async () => {
    const contents = await listContents(storage);
    const sources = await sourcesAt(storage, contents, Infinity);
    await writeBase(new ArchiveReader(storage), new KeyMaker("other", "01"), contents, sources, signal);
    skip(20);
    await audit();
  };
  const bad = async () => (await verifyArchive(url)).bad.map(({ key }) => key);
  const restore = (options) => restoreArchive(url, join(temporaryFolder(), "new"), options);
  return { root, url, folder, storage, peer, reports, skip, audit, work, addBase, keysOf, bad, restore };
}

it.each(
  sweep([
    ["the oldest log object", false, (keysOf) => [keysOf("log")[0]], 2],
    ["a log object in the middle", false, (keysOf) => [keysOf("log")[1]], 2],
    ["the newest log object", false, (keysOf) => [keysOf("log")[2]], 2],
    ["a piece of the base", true, (keysOf) => keysOf("piece"), 0],
    ["the base and its log", true, (keysOf) => [...keysOf("base"), ...keysOf("log")], 0],
  ]),
)("[ARC70] a loss is reported until a running peer has made up for it: %s", LONG, async (_, hasBase, choose, left) => {
  const { storage, reports, skip, audit, work, addBase, keysOf, bad, restore } = await setUp();
  if (hasBase) await addBase();
  expect(await bad()).toEqual([]);
  const removed = choose(keysOf);
  await storage.remove(removed);
  expect(await bad()).toEqual([removed[0]]);
  await expect(restore()).rejects.toMatchObject({ ...DAMAGED, message: expect.stringContaining(removed[0]) });
  expect(await restore({ acceptDamage: true })).toMatchObject({
    documents: { alive: left },
    missing: [expect.any(String)],
  });

  skip(20);
  await audit();
  expect(reports).toContainEqual({ kind: "missing", objects: 1, example: expect.stringContaining(removed[0]) });
  expect(await bad()).toEqual([removed[0]]);
  await work();
  expect(await bad()).toEqual([]);
  expect(await restore()).toMatchObject({ documents: { alive: 3 }, missing: [] });
  skip(20);
  await audit();
  expect(reports.filter(({ kind }) => kind === "missing")).toHaveLength(1);
  expect(keysOf("manifest")).toHaveLength(1);
});

it(
  "[ARC71] a loss that a base covers affects only the times before that base, before and after the audit",
  LONG,
  async () => {
    const { url, storage, skip, audit, addBase, keysOf, bad, restore } = await setUp();
    await addBase();
    const [lost] = (await listContents(storage)).log;
    await storage.remove([lost.key]);
    expect(await bad()).toEqual([lost.key]);
    for (const isAudited of [false, true]) {
      if (isAudited) await (skip(20), audit());
      expect((await restore()).documents.alive).toBe(3);
      await expect(restore({ at: lost.oldestMs })).rejects.toMatchObject(DAMAGED);
    }
    expect(await verifyArchive(url)).toMatchObject({ bad: [], gaps: [{ fromMs: lost.oldestMs }] });
    expect(keysOf("log")).toHaveLength(2);
  },
);

it("[ARC70] reading or listing an archive fails if a missing object may change the result", LONG, async () => {
  const { url, storage, skip, work } = await setUp();
  const [, lost] = (await listContents(storage)).log;
  await storage.remove([lost.key]);
  const named = { ...DAMAGED, message: expect.stringContaining(lost.key) };
  await expect(showArchived(url, "b")).rejects.toMatchObject(named);
  await expect(listArchived(url)).rejects.toMatchObject(named);
  expect((await showArchived(url, "c")).roots).toMatchObject({ body: { value: "text of c" } });
  expect(await listArchived(url, { at: lost.oldestMs - 1 })).toMatchObject([{ name: "a" }]);

  skip(20);
  await work();
  await work();
  expect((await showArchived(url, "b")).roots).toMatchObject({ body: { value: "text of b" } });
  expect(await listArchived(url)).toHaveLength(3);
  await expect(showArchived(url, "b", { at: lost.newestMs })).rejects.toMatchObject(DAMAGED);
});

it("lost markers and manifests are damage, not an archive that does not exist yet", LONG, async () => {
  const { storage, skip, work, keysOf, bad, restore } = await setUp();
  await storage.remove(keysOf("about"));
  expect(await bad()).toEqual(["about/cluster", "about/since"]);
  expect(await restore()).toMatchObject({ documents: { alive: 3 }, isSameCluster: true, sinceMs: undefined });
  await storage.remove(keysOf("manifest"));
  await expect(restore()).rejects.toMatchObject(DAMAGED);
  expect((await restore({ cluster: "test", acceptDamage: true })).documents.alive).toBe(3);
  skip(20);
  await work();
  expect(await bad()).toEqual([]);

  await storage.remove([...keysOf("manifest"), keysOf("log")[0]]);
  expect(await bad()).toEqual(["manifest/"]);
  skip(20);
  await work();
  await work();
  expect(await bad()).toEqual([]);
  expect((await restore()).documents.alive).toBe(3);
});

it("[ARC93] a merge by a release without manifests is not a loss", LONG, async () => {
  const { storage, keysOf, bad, restore } = await setUp();
  const { log } = await listContents(storage);
  const keys = new KeyMaker("older", "01", () => Date.now() + 3 * 60_000);
  const olderKeys = { log: (rows) => keys.log(rows).replace("_m-", "-") };
  await mergeLog(new ArchiveReader(storage), olderKeys, log, () => undefined, signal);
  await storage.remove(log.map(({ key }) => key));
  expect(await bad()).toEqual([]);
  expect((await restore()).documents.alive).toBe(3);
  expect(keysOf("log")).toHaveLength(1);
});

it(
  "[ARC93] an archive without manifests opens whole, and the first peer to use it adds what it had lost",
  LONG,
  async () => {
    const { root, url, folder, peer, keysOf, bad, restore } = await setUp();
    await peer.close();
    vi.restoreAllMocks();
    rmSync(join(root, "manifest"), { recursive: true });
    for (const key of keysOf("log")) renameSync(join(root, key), join(root, key.replace("_m-", "-")));
    expect(await bad()).toEqual([]);
    expect((await restore()).documents.alive).toBe(3);
    rmSync(join(root, keysOf("log")[0]));
    const { hasManifest: _, ...mark } = JSON.parse(readFileSync(join(folder, "archive.json"), "utf8"));
    writeFileSync(join(folder, "archive.json"), JSON.stringify(mark));
    await archived(await startPeer({ data: folder, archive: { url } }));
    expect((await restore()).documents.alive).toBe(3);
  },
);

it("a peer that starts after a loss logs it, and reports a problem until it is repaired", LONG, async () => {
  const { url, folder, storage, peer, keysOf, restore } = await setUp();
  await peer.close();
  vi.restoreAllMocks();
  await storage.remove([keysOf("log")[1]]);
  const lines = [];
  const again = await startPeer({ data: folder, ...QUICK_ARCHIVE, archive: { url }, log: (line) => lines.push(line) });
  await until(() => lines.some(({ message }) => message.startsWith("uploaded the documents")));
  expect(lines.filter(({ level }) => level === "error").slice(0, 2)).toMatchObject([
    { message: "objects are missing from the archive" },
    { fields: { detail: expect.stringContaining("is missing") } },
  ]);
  await until(() => again.status().problems.length === 0);
  expect((await restore()).documents.alive).toBe(3);
});
