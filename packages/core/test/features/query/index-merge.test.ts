/** An erasure in each state of FTS5's merges. These tests fail if a new SQLite breaks the rules of `index-merge.ts`. */
import { cpSync, statSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { expect, it, onTestFinished, vi } from "vitest";
import { congruential } from "@yarrow/testing/random";
import { LONG, seeds } from "@yarrow/testing/rounds";
import { performance } from "../../../src/base/time/performance.ts";
import { FULL_TEXT_TABLES, compactIndexes, purgeIndexes } from "../../../src/features/query/index-merge.ts";
import { shrinkProjection, wipeProjection } from "../../../src/features/query/projection-cleanup.ts";
import { hasProjection } from "../../../src/features/query/projection-table.ts";
import { openProjection } from "../../../src/features/query/query-connection.ts";
import { SCRUB_STEP_MS } from "../../../src/features/query/query-limits.ts";
import { temporaryFolder } from "../../peers.ts";
import { fillerOf, secretOf, secretsIn } from "./secrets.ts";
import { inFile, openTable, put, wipe } from "./tables.ts";

const page = (key, words) => `${secretOf(key)} ${fillerOf(key, words)}`;

function command(folder, values, tables = FULL_TEXT_TABLES) {
  inFile(folder, (database) => {
    for (const table of tables) database.exec(`INSERT INTO ${table} (${table}, rank) VALUES (${values})`);
  });
}

/** The file is sound, and its indexes have exactly these documents' secrets. */
function expectIndexed(folder, keys) {
  expect(hasProjection(folder)).toBe(true);
  inFile(folder, (database) => {
    database.exec("INSERT INTO documents_fts (documents_fts, rank) VALUES ('integrity-check', 1)");
    expect(database.pragma("integrity_check", { simple: true })).toBe("ok");
    for (const table of ["documents_fts", "search_index"]) {
      const count = database.prepare(`SELECT count(*) FROM ${table}(?)`).pluck();
      expect(keys.filter((key) => count.get(`"${secretOf(key)}"`) !== 1)).toEqual([]);
    }
  });
}

/** Leaves empty levels above the only segment, which the next segment of its size pulls down. */
function withEmptyLevels(words) {
  return (folder, table) => {
    for (let round = 0; round < 4; round++) {
      put(table, 2, page("kept", round));
      command(folder, "'optimize', NULL");
    }
    put(table, 3, fillerOf("large", 5_000));
    command(folder, "'optimize', NULL");
    table.transaction(() => table.remove(3));
    command(folder, "'optimize', NULL");
    put(table, 1, page("erased", words));
  };
}

function withUnfinishedMerge(folder, table) {
  // The merge stops after its first pages, so it must meet the secret early.
  put(table, 1, `000${page("erased", 3_000)}`);
  put(table, 2, page("kept", 3_000));
  command(folder, "'merge', -2");
}

it.each([
  ["an unfinished merge has copied the row", withUnfinishedMerge],
  ["the last level is empty, and the index has one page", withEmptyLevels(1)],
  ["the last level is empty, and the index has many pages", withEmptyLevels(5_000)],
])("[ERA1] an erasure removes the words that `optimize` leaves when %s", (_title, prepare) => {
  const [folder, control] = [temporaryFolder(), temporaryFolder()];
  const [table] = [folder, control].map((each) => {
    const opened = openTable(each);
    prepare(each, opened);
    opened.transaction(() => opened.remove(1));
    return opened;
  });
  command(control, "'optimize', NULL");
  const inUse = FULL_TEXT_TABLES.map((each) => `SELECT 1 FROM ${each}_data WHERE instr(block, :word)`).join(" UNION ");
  const word = Buffer.from(secretOf("erased").slice(8));
  expect(inFile(control, (database) => database.prepare(inUse).all({ word }))).toHaveLength(1);

  wipe(folder, table);
  expect(secretsIn(folder, ["erased", "kept"])).toEqual(["kept"]);
  expectIndexed(folder, ["kept"]);
});

it.each(seeds(10))("[ERA1, ERA5] writes, merges, erasures and crashes leave no erased word: seed %i", (seed) => {
  const { below } = congruential(seed);
  let folder = temporaryFolder();
  let table = openTable(folder);
  /** The keys of the secrets that each document has had, the current one last. */
  const keysOf = new Map();
  for (let step = 0; step < 40; step++) {
    const id = 1 + below(5);
    const choice = below(10);
    if (choice < 6) {
      const key = `${seed} ${step}`;
      const body = JSON.stringify({ data: { title: secretOf(key), number: step } });
      put(table, id, page(key, [0, 30, 600, 4_000][below(4)]), { body, attributes: secretOf(key) });
      keysOf.set(id, [...(keysOf.get(id) ?? []), key]);
    } else if (choice < 8) {
      command(folder, `'merge', ${[-1, -8, -1_000, 4][below(4)]}`);
    } else if (keysOf.has(id)) {
      table.transaction(() => table.remove(id));
      if (below(2) === 0) {
        const crashed = table;
        const steps = wipeProjection(folder, crashed, () => crashed.close());
        for (let count = below(6); count > 0; count--) steps.next();
        const copy = temporaryFolder();
        cpSync(folder, copy, { recursive: true, filter: (name) => !name.endsWith("-shm") });
        steps.return();
        folder = copy;
        table = openTable(folder);
      }
      wipe(folder, table);
      expect(secretsIn(folder, keysOf.get(id)), `step ${step}`).toEqual([]);
      keysOf.delete(id);
      expect(hasProjection(folder)).toBe(true);
      table = openTable(folder);
    }
  }
  expectIndexed(
    folder,
    [...keysOf.values()].map((keys) => keys.at(-1)),
  );
});

it.each([
  ["erasures", purgeIndexes],
  ["compactions", compactIndexes],
])("[ERA1] more than 2,000 %s in a row leave the indexes sound, and no erased word", LONG, (_title, clean) => {
  const folder = temporaryFolder();
  const table = openTable(folder);
  const erased = Array.from({ length: 2_050 }, (_, index) => index + 1);
  // An index that fits one page does not climb the levels.
  const kept = Array.from({ length: 200 }, (_, index) => erased.length + index + 1);
  table.transaction(() => {
    for (const id of [...erased, ...kept]) put(table, id, secretOf(id), { body: `{"data":{"number":${id}}}` });
  });
  inFile(folder, (database) => {
    database.pragma("synchronous = OFF");
    for (const id of erased) {
      table.transaction(() => table.remove(id));
      Array.from(clean(database));
    }
  });
  wipe(folder, table);
  expect(secretsIn(folder, [...erased, kept[0]])).toEqual([kept[0]]);
  expectIndexed(folder, kept);
});

it("[QRY37, ERA1] queries between the steps of the scrubbing read a sound file, and bring no word back", () => {
  const folder = temporaryFolder();
  const file = join(folder, "query.db");
  const table = openTable(folder);
  put(table, 1, page("erased", 20_000));
  put(table, 2, page("kept", 20_000));
  const textsIn = (database) => database.prepare("SELECT text FROM documents").pluck().all();
  // Like the connection that finds share, this one has the erased text in its cache.
  const lasting = openProjection(file);
  onTestFinished(() => void lasting.close());
  const [, kept] = textsIn(lasting);
  table.transaction(() => table.remove(1));

  // Every step is as short as possible.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 2 * SCRUB_STEP_MS * clock.mock.calls.length);
  onTestFinished(() => clock.mockRestore());
  const close = vi.fn<() => void>(() => table.close());
  const interludes = [];
  for (const interlude of wipeProjection(folder, table, close)) {
    if (close.mock.calls.length === 0) continue;
    interludes.push(interlude);
    const fresh = openProjection(file);
    expect(fresh.pragma("integrity_check", { simple: true })).toBe("ok");
    expect([fresh, lasting].map(textsIn)).toEqual([[kept], [kept]]);
    fresh.close();
    expect(statSync(`${file}-wal`).size).toBe(0);
  }
  lasting.close();
  expect(interludes.length).toBeGreaterThan(3);
  expect(new Set(interludes)).toEqual(new Set(["hold"]));
  expect(secretsIn(folder, ["erased", "kept"])).toEqual(["kept"]);
  expectIndexed(folder, ["kept"]);
});

it("[QRY37] each step of an erasure writes a small part of a large index", () => {
  const folder = temporaryFolder();
  const table = openTable(folder);
  for (let id = 1; id <= 5; id++) put(table, id, page(id, 80_000));
  table.transaction(() => table.remove(1));
  const logPages = () => inFile(folder, (database) => database.pragma("wal_checkpoint(passive)")[0].log);
  const indexPages = inFile(folder, (database) =>
    database.prepare("SELECT count(*) FROM search_index_data").pluck().get(),
  );
  table.emptyLog();
  const written = [];
  for (const _ of table.purgeIndexes()) {
    written.push(logPages());
    table.emptyLog();
  }
  expect(Math.max(...written)).toBeLessThan(indexPages / 2);
  expect(written.length).toBeGreaterThan(5);
});

it.each([
  ["an erasure", (folder, table) => wipeProjection(folder, table, () => table.close())],
  ["a compaction", (_folder, table) => shrinkProjection(table)],
])("[QRY37] %s returns to the thread while a query reads, and continues afterwards", (_title, begin) => {
  const folder = temporaryFolder();
  const table = openTable(folder);
  put(table, 1, "text");
  const reader = new Database(join(folder, "query.db"), { readonly: true });
  onTestFinished(() => void reader.close());
  reader.exec("BEGIN; SELECT * FROM documents");
  const steps = begin(folder, table);
  // A checkpoint that blocked would use up the time for which the steps wait.
  let step = steps.next();
  for (let count = 0; count < 20 && step.value !== "wait"; count++) step = steps.next();
  expect(step).toEqual({ done: false, value: "wait" });
  reader.close();
  while (!step.done) step = steps.next();
  expect(step.value).toBeUndefined();
});
