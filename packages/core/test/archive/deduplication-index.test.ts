/** What other peers have archived is looked through bit by bit. */
import { expect, it } from "vitest";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { createRow } from "../../src/archive/archive-row.ts";
import { DeduplicationIndex } from "../../src/archive/deduplication-index.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { MemoryStore } from "./memory-store.ts";

it("[ARC7] a scan reads part of the archive, and the next one resumes after a failure", async () => {
  const storage = new MemoryStore();
  const keys = new KeyMaker("bbbbbbbbbbbb", "01");
  const arrivedMs = Date.now();
  const rows = Array.from({ length: 200 }, (_, i) => createRow({ name: `note ${i}`, incarnation: 2, arrivedMs }));
  for (const row of rows) await storage.put(keys.log([row]), encodeObject([row]));
  let requests = 0;
  const flaky = Object.assign(Object.create(storage) as MemoryStore, {
    get: async (...request: Parameters<MemoryStore["get"]>) => {
      if (++requests % 20 === 0) throw new Error("away");
      return storage.get(...request);
    },
  });
  const deduplication = new DeduplicationIndex(new ArchiveReader(flaky), "aaaaaaaaaaaa");
  const signal = new AbortController().signal;
  let isAll = false;
  for (let looks = 0; looks < 30 && !isAll; looks++) {
    const before = requests;
    isAll = await deduplication.look(arrivedMs, signal).catch(() => false);
    expect(requests - before).toBeLessThan(rows.length / 4);
  }
  expect(isAll).toBe(true);
  expect(rows.filter((row) => !deduplication.has(row))).toEqual([]);
  expect(requests).toBeLessThan(rows.length * 1.5);
});

it("[ARC4] an object that is still being read is not requested again", async () => {
  const storage = new MemoryStore();
  const row = createRow({ name: "note", incarnation: 2, arrivedMs: Date.now() });
  await storage.put(new KeyMaker("bbbbbbbbbbbb", "01").log([row]), encodeObject([row]));
  const reader = new ArchiveReader(storage);
  const deduplication = new DeduplicationIndex(reader, "aaaaaaaaaaaa");
  await Promise.all([1, 2].map(() => deduplication.look(row.arrivedMs, new AbortController().signal)));
  expect(reader.requests).toBe(1);
});
