/** What is due goes to the archive, whatever else is waited for, and only to the archive of its own cluster. */
import { expect, it, onTestFinished } from "vitest";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import type { Place } from "../../src/archive/place/place.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { unlessAborted } from "../../src/engine/unless-aborted.ts";
import { rootsEqual, startPeer, temporaryFolder, until } from "../peers.ts";
import { turn, write } from "./archived.ts";
import { MemoryPlace } from "./memory-place.ts";

const { signal } = new AbortController();

async function start(cluster = "test") {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster });
  await write(peer, "first", "x");
  const open = (place: Place) => Archiver.open({ folder, place, keepMs: undefined, report: () => undefined })!;
  const bringAll = async (place: Place) => {
    for (const archiver = open(place); await turn(archiver, signal););
  };
  return { peer, open, bringAll };
}

async function holds(place: Place, name: string): Promise<boolean> {
  return (await readDocument(new ArchiveReader(place), name, Infinity)) !== undefined;
}

/** Never answers who asks what its log holds. */
function silent(place: MemoryPlace): Place {
  return Object.assign(Object.create(place) as MemoryPlace, {
    async *list(prefix: string, after: string, signal: AbortSignal) {
      if (prefix === "log/") await unlessAborted(new Promise(() => undefined), signal);
      yield* place.list(prefix, after);
    },
  });
}

it("[ARC12] what clients write goes while the comparison of the whole set waits for an answer", async () => {
  const { peer, open } = await start();
  const place = new MemoryPlace();
  const stop = new AbortController();
  const running = open(silent(place)).run(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return running;
  });
  await write(peer, "meanwhile", "x");
  await expect.poll(() => holds(place, "meanwhile")).toBe(true);
  expect(await holds(place, "first")).toBe(false);
});

it("[ARC12] what the last start left goes in the first turn, also where nobody says whether others have brought it", async () => {
  const { peer, open, bringAll } = await start();
  const place = new MemoryPlace();
  await bringAll(place);
  const other = await startPeer({ cluster: "test", peers: [peer.url!] });
  await write(peer, "own", "x");
  await write(other, "of another", "x");
  await until(() => rootsEqual([peer, other]));
  await turn(open(silent(place)), signal);
  expect([await holds(place, "own"), await holds(place, "of another")]).toEqual([true, true]);
});

it("[ARC13] a place that was emptied is filled again", async () => {
  const { bringAll } = await start();
  const place = new MemoryPlace();
  await bringAll(place);
  place.objects.clear();
  await bringAll(place);
  expect(await holds(place, "first")).toBe(true);
});

it("[ARC9] a peer that ends leaves nothing in the archive of another cluster", async () => {
  const place = new MemoryPlace();
  await (await start("first")).bringAll(place);
  const { peer, open } = await start("second");
  const archiver = open(place);
  await write(peer, "of the second", "x");
  await archiver.finish(signal);
  expect(await holds(place, "of the second")).toBe(false);
});
