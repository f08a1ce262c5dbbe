/** What it takes to find one document among many. */
import { expect, it } from "vitest";
import { encodeObject } from "../../src/archive/archive-object.ts";
import { ArchiveReader } from "../../src/archive/archive-reader.ts";
import { compareRows, createRow } from "../../src/archive/archive-row.ts";
import { KeyMaker } from "../../src/archive/keys.ts";
import { readDocument } from "../../src/archive/read-archive.ts";
import { MemoryStore } from "./memory-store.ts";

const keys = new KeyMaker("aaaaaaaaaaaa", "01");
const rows = Array.from({ length: 12_000 }, (_, i) =>
  createRow({ name: `note ${i}`, incarnation: 2, arrivedMs: i }),
).sort(compareRows);

it("[ARC14] of a set that was brought in the order of its keys, a small part of one object is read", async () => {
  const storage = new MemoryStore();
  const pages = [0, 3_000, 6_000, 9_000].map((from) => rows.slice(from, from + 3_000));
  for (const page of pages) await storage.put(keys.log(page), encodeObject(page));
  const [object] = storage.objects.values();
  for (const { name } of pages.flatMap((page) => [page[0]!, page[1_500]!, page.at(-1)!])) {
    const reader = new ArchiveReader(storage);
    expect(await readDocument(reader, name, Infinity)).toMatchObject({ name, incarnation: 2 });
    expect(reader.requests).toBe(2);
    expect(reader.bytesRead).toBeLessThan(object!.length / 5);
  }
});

it("[ARC14] an object whose name has no key range may hold any key", async () => {
  const storage = new MemoryStore();
  await storage.put(keys.log(rows).replace(/-\w+-\w+$/, ""), encodeObject(rows));
  for (const { name } of [rows[0]!, rows.at(-1)!]) {
    expect(await readDocument(new ArchiveReader(storage), name, Infinity)).toMatchObject({ name });
  }
});
