/** An archiver that is ended anywhere, at a place that fails at random, leaves nothing out. */
import { expect, it } from "vitest";
import * as Y from "yjs";
import { seeds } from "@yarrow/testing/rounds";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { Archiver } from "../../src/archive/archiver.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { startPeer, temporaryFolder } from "../peers.ts";
import { turn, write } from "./archived.ts";
import { failing, MemoryStore } from "./memory-store.ts";
import { createRandom } from "./random.ts";

it.each(seeds(4))("[ARC7] seed %i: whatever was committed is there after the next start", async (seed) => {
  const random = createRandom(seed);
  const folder = temporaryFolder();
  const peer = await startPeer({ data: folder, cluster: "test" });
  const storage = new MemoryStore();
  const flaky = failing(storage, random, 0.4);
  const signal = new AbortController().signal;
  const names = Array.from({ length: 8 }, (_, i) => `note ${i}`);
  const open = (to = flaky) => Archiver.open({ folder, storage: to, keepMs: undefined, report: () => undefined })!;
  let archiver: Archiver | undefined;
  for (let step = 0; step < 60; step++) {
    const name = names[Math.floor(random() * names.length)]!;
    if (random() < 0.1) await peer.delete(name);
    else await write(peer, name, `${step} `);
    // A new one each time it was killed: what the last one knew is on the disk, or lost.
    if (random() < 0.3) archiver = undefined;
    try {
      archiver ??= open();
      await turn(archiver, signal);
      await archiver.finish(signal);
    } catch {
      // The place failed, before or after it did what was asked.
    }
  }
  const last = open(storage);
  while (await turn(last, signal));
  await last.finish(signal);
  for (const name of names) {
    const expected = await peer.show(name);
    const found = await readDocument(new ArchiveReader(storage), name, Infinity);
    expect(found?.incarnation).toBe(expected?.incarnation);
    if (expected?.state !== "alive") continue;
    const doc = new Y.Doc();
    Y.applyUpdate(doc, found!.update!);
    expect(doc.getText("body").toString()).toBe(expected.roots["body"]?.value);
  }
});
