/**
 * Merges the segments of a full-text index in short steps, to drop the words of removed documents. FTS5 promises only
 * that a merge leaves one segment. That the words are gone rests on the following, which `index-merge.test.ts` checks.
 *
 * 1. An index with `contentless_delete` marks removed rows with tombstones. An unfinished merge may have copied such a row
 *    already. Its output then has the tombstone too, and FTS5 merges a single segment again for as long as it has any.
 * 2. `documents_fts` writes each removed word once more, as a delete key. Only a merge into the last level drops these.
 * 3. A full merge writes to the last level if its segments come from different levels. Otherwise it writes to the next.
 * 4. A new segment begins on the first level, and pulls down the segments that have no more pages than itself.
 * 5. Only a merge of different levels limits their number. A single segment with tombstones climbs one level with each
 *    merge, and FTS5 takes an index with more than 2,000 levels for corrupt.
 */
import type Database from "better-sqlite3";
import { CLEANUP_STEP_PAGES } from "./query-limits.ts";

export const FULL_TEXT_TABLES = ["documents_fts", "search_index", "search_keys"] as const;
type FullTextTable = (typeof FULL_TEXT_TABLES)[number];
const TABLES_WITH_TOMBSTONES: readonly FullTextTable[] = ["search_index", "search_keys"];

/**
 * The row of an index's `_data` table that lists the levels, each empty one as two zero bytes. The segments' pages have
 * higher ids.
 */
const STRUCTURE_ID = 10;
/**
 * The numbers of words in the segments that are added until rule 3 applies. The first fills several pages. If its merge
 * keeps the delete keys, the result is therefore too large for the second to pull down.
 */
const PADDING_WORDS = [4_096, 1] as const;
/** Rule 5: with this many empty levels in a row, a segment is added. FTS5 then reduces the levels to 64. */
const EMPTY_LEVELS_MAX = 100;

/** Merges each index once, which frees most of the space of removed words. Documents may be written between the steps. */
export function* compactIndexes(database: Database.Database): Generator<void, void, void> {
  limitLevels(database);
  for (const table of FULL_TEXT_TABLES)
    for (let hasMerged = merge(database, table, "all"); hasMerged; hasMerged = merge(database, table, "begun")) yield;
}

/**
 * Drops every removed word from the rows of the indexes. No document may be written between the steps. Returns false
 * if delete keys may remain, which takes a SQLite with other rules.
 */
export function* purgeIndexes(database: Database.Database): Generator<void, boolean, void> {
  limitLevels(database);
  for (const table of FULL_TEXT_TABLES) while (merge(database, table, "all")) yield;
  for (const words of PADDING_WORDS) {
    if (!mayHaveDeleteKeys(database)) return true;
    addPadding(database, words);
    while (merge(database, "documents_fts", "all")) yield;
  }
  return !mayHaveDeleteKeys(database);
}

/** Takes one step in merging all segments, or in a merge that has begun. Returns false if there was nothing to do. */
function merge(database: Database.Database, table: FullTextTable, segments: "all" | "begun"): boolean {
  const changes = database.prepare<[], number>("SELECT total_changes()").pluck();
  const before = changes.get()!;
  const pages = segments === "all" ? -CLEANUP_STEP_PAGES : CLEANUP_STEP_PAGES;
  database.exec(`INSERT INTO ${table} (${table}, rank) VALUES ('merge', ${pages})`);
  // The command itself counts as one change.
  return changes.get()! - before > 1;
}

/** Rule 5. Like {@link addPadding}, it indexes and removes a row whose id no document has. */
function limitLevels(database: Database.Database): void {
  for (const table of TABLES_WITH_TOMBSTONES) {
    const select = `SELECT instr(block, zeroblob(${2 * EMPTY_LEVELS_MAX})) FROM ${table}_data WHERE id = ${STRUCTURE_ID}`;
    if (database.prepare(select).pluck().get() === 0) continue;
    const addAndRemove = `INSERT INTO ${table} (rowid, terms) VALUES (0, '0'); DELETE FROM ${table} WHERE rowid = 0`;
    database.transaction(() => database.exec(addAndRemove)).immediate();
  }
}

/** Whether the only segment lies below the last level. */
function mayHaveDeleteKeys(database: Database.Database): boolean {
  const select = `
    SELECT substr(block, -2) = x'0000' AND EXISTS (SELECT 1 FROM documents_fts_data WHERE id > ${STRUCTURE_ID})
    FROM documents_fts_data WHERE id = ${STRUCTURE_ID}`;
  return database.prepare(select).pluck().get() !== 0;
}

/** Adds segments that no query can see, by indexing and removing a row whose id no document has. */
function addPadding(database: Database.Database, words: number): void {
  const text = Array.from({ length: words }, (_, number) => number).join(" ");
  const addAndRemove = (): void => {
    database.prepare("INSERT INTO documents_fts (rowid, text) VALUES (0, ?)").run(text);
    database.prepare("INSERT INTO documents_fts (documents_fts, rowid, text) VALUES ('delete', 0, ?)").run(text);
  };
  database.transaction(addAndRemove).immediate();
}
