/** Several peers write to one archive, and the place fails. */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, vi } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { listContents } from "../../src/archive/contents.ts";
import { restoreArchive } from "../../src/archive/offline.ts";
import { performance } from "../../src/base/time/performance.ts";
import { rootsEqual, settle, startLine, startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, turn, write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";

// Turn by turn: left to themselves on a busy machine, peers rightly bring what another is seconds late with.
it("[ARC4] shared changes are stored once, and other peers upload those that one peer cannot", LONG, async () => {
  const { signal } = new AbortController();
  const storage = new MemoryStore();
  const peers = [];
  const archivers = [];
  for (const folder of [temporaryFolder(), temporaryFolder(), temporaryFolder()]) {
    peers.push(await startPeer({ data: folder, cluster: "test", peers: peers.slice(-1).map(({ url }) => url) }));
    const open = () => Archiver.open({ folder, storage, keepMs: undefined, report: () => undefined });
    archivers.push(await vi.waitUntil(open, 120_000));
    while (await turn(archivers.at(-1), signal));
  }
  for (let i = 0; i < 30; i++) await write(peers[i % 3], `note ${i}`, `text ${i}`);
  await until(() => rootsEqual(peers));
  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
  const rowsAfter = async (seconds) => {
    for (let second = 0; second < seconds; second++) {
      clock.mockReturnValue(performance.now() + 1_000);
      // The third never comes to it.
      for (const archiver of archivers.slice(0, 2)) while (await turn(archiver, signal));
    }
    const reader = new ArchiveReader(storage);
    let rows = 0;
    for (const object of (await listContents(storage)).log) rows += (await reader.readAll(object)).length;
    return rows;
  };
  expect(await rowsAfter(5)).toBe(20);
  expect(await rowsAfter(15)).toBe(30);
  clock.mockRestore();
});

it("[ARC4] running peers fill one archive, also with what one wrote that has none", LONG, async () => {
  const above = temporaryFolder();
  const url = pathToFileURL(join(above, "archive")).href;
  const [first, second, third] = await startLine(3, { archive: { url } });
  await archived(first!, second!, third!);
  for (let i = 0; i < 30; i++) await write([first!, second!, third!][i % 3]!, `note ${i}`, `text ${i}`);

  // This one writes no archive, as one that is killed before it could.
  const mute = await startPeer({ cluster: "test", peers: [first!.url!] });
  await settle(first!, mute);
  await write(mute, "of the mute", "x");
  await until(() => rootsEqual([first!, second!, third!, mute]));
  // Not hurried, so that the usual pauses are tested too.
  await until(() => [first, second, third].every((peer) => peer.status().archive.waitingRows === 0));
  const { documents } = await restoreArchive(url, join(above, "new"));
  expect(documents.alive).toBe(31);
});

it(
  "[ARC5] during an object store outage the peer keeps working, reports it, and catches up afterwards",
  LONG,
  async () => {
    const above = temporaryFolder();
    const folder = join(above, "archive");
    const url = pathToFileURL(folder).href;
    const peer = await startPeer({ cluster: "test", archive: { url } });
    await write(peer, "before", "x");
    await archived(peer);
    renameSync(folder, `${folder} away`);
    writeFileSync(folder, "a file where the folder was");
    await write(peer, "meanwhile", "x");
    await until(() => peer.status().archive?.failure !== undefined);
    expect(peer.status()).toMatchObject({
      state: "ready",
      archive: { waitingRows: 1 },
      problems: [{ part: "archive" }],
    });
    renameSync(folder, `${folder} no more`);
    renameSync(`${folder} away`, folder);
    await archived(peer);
    expect(peer.status()).toMatchObject({ problems: [], archive: { failure: undefined, behindMs: 0 } });
    expect((await restoreArchive(url, join(above, "new"))).documents.alive).toBe(2);
  },
);
