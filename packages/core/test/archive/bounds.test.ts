/** What an archive does where it must not, or no longer can, go on as usual. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import * as Y from "yjs";
import { LONG } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import type { ArchiveReport } from "../../src/archive/archive-messages.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { PeerArchive } from "../../src/archive/peer-archive.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { withSnapshot } from "../../src/store/connections/snapshots.ts";
import { startPeer, temporaryFolder, until } from "../peers.ts";
import { archived, turn, write } from "./archived.ts";
import { MemoryStore } from "./memory-store.ts";
import { Scheduler } from "../../src/base/time/scheduler.ts";

it("[ARC8] changes that left the history before they were archived are reported as a gap, and no document is missing", async () => {
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster: "test", historyMs: 1, limits: { sweepIntervalMs: 20 } });
  const storage = new MemoryStore();
  const reports: ArchiveReport["kind"][] = [];
  const parts = { folder, storage, keepMs: undefined, report: (report: ArchiveReport) => reports.push(report.kind) };
  const signal = new AbortController().signal;
  await write(peer, "note", "first ");
  const archiver = Archiver.open(parts)!;
  while (await turn(archiver, signal));
  const before = withSnapshot(folder, (store) => store.lastSequence());
  await write(peer, "note", "second ");
  await write(peer, "other", "x");
  await until(() => withSnapshot(folder, (store) => store.prunedThrough()) > before);
  expect(reports).not.toContain("gap");
  while (await turn(archiver, signal));
  expect(reports).toContain("gap");
  for (const name of ["note", "other"]) {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await readDocument(new ArchiveReader(storage), name, Infinity))!.update!);
    expect(doc.getText("body").toString()).toBe((await peer.show(name))?.roots["body"]?.value);
  }
});

it("[ARC8] unarchived changes stay in the log for exactly one more day", () => {
  const archive = new PeerArchive({ options: { url: "file:///nowhere" }, scheduler: new Scheduler() });
  const day = 24 * 3_600_000;
  // Nothing is known of the archive yet.
  expect(archive.holdBack(10 * day)).toBe(9 * day);
});

it(
  "[ARC9] a cluster does not write to another cluster's archive, and an isolated copy writes to none",
  LONG,
  async () => {
    const above = temporaryFolder();
    const url = pathToFileURL(join(above, "archive")).href;
    const first = await startPeer({ cluster: "first", archive: { url } });
    await write(first, "note", "x");
    await archived(first);
    const second = await startPeer({ cluster: "second", archive: { url } });
    await until(() => second.status().archive?.failure?.includes("the archive of cluster") === true);
    const copy = await startPeer({ cluster: "first", apart: true, archive: { url } });
    await write(copy, "tried out", "x");
    await until(() => copy.status().archive?.failure?.includes("isolated (apart)") === true);
    expect(copy.status().archive).toMatchObject({ written: { objects: 0 } });
    expect(second.status()).toMatchObject({ state: "ready", archive: { written: { objects: 0 } } });
  },
);

it("[ARC9] an invalid archive setting is rejected before anything is opened", async () => {
  const day = 24 * 3_600_000;
  const url = "file:///nowhere";
  for (const options of [
    { archive: { url: "nowhere" } },
    { archive: { url: "file://elsewhere/folder" } },
    { archive: { url, keepMs: day - 1 } },
    { archive: { url }, historyMs: 0 },
  ]) {
    await expect(startPeer(options)).rejects.toMatchObject({ code: "YARROW_CONFIG_INVALID" });
  }
});
