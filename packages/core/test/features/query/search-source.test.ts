/** The choice between the shared full-text index and a temporary one. */
import Database from "better-sqlite3";
import { expect, it, onTestFinished } from "vitest";
import { OWN_INDEX_BYTES_MAX } from "../../../src/features/query/query-limits.ts";
import { openSource, selectPrefix } from "../../../src/features/query/search-source.ts";
import { phrasesOf } from "../../../src/features/query/words.ts";

it.each([
  ["a beginning that other prefixes have often", "t", true, "tea", "own_search_index"],
  ["a rare beginning", "tea", true, "tea", "search_index"],
  ["a whole word", "toast", false, "tea", "search_index"],
  ["a prefix that costs more to index than the beginning to read", "t", true, "pie ".repeat(10_000), "search_index"],
  ["a prefix above the limit", "t", true, " ".repeat(OWN_INDEX_BYTES_MAX), "search_index"],
])("[TEN20] chooses the index for %s", (_title, search, typeahead, own, index) => {
  const database = new Database(":memory:");
  onTestFinished(() => void database.close());
  database.exec(`
    CREATE TABLE documents (id INTEGER PRIMARY KEY, name TEXT UNIQUE, text TEXT);
    CREATE TABLE shown_attributes (id INTEGER PRIMARY KEY, attributes TEXT);
    CREATE VIRTUAL TABLE search_index USING fts5 (terms, content = '', tokenize = 'ascii')`);
  const others = "toast ".repeat(own.length < OWN_INDEX_BYTES_MAX ? 5_000 : OWN_INDEX_BYTES_MAX / 2);
  database.prepare("INSERT INTO documents VALUES (1, 'a/1', ?), (2, 'b/1', ?)").run(own, others);
  database.exec("INSERT INTO search_index (rowid, terms) SELECT id, text FROM documents");
  selectPrefix(database, { prefix: "a/", end: "a0" });
  expect(openSource(database, "search_index", phrasesOf(search, typeahead).flat()).index).toBe(index);
});
