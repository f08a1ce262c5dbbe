/**
 * Chooses the full-text indexes that a search reads, and limits them to its prefix.
 *
 * The shared index lists the occurrences of a word in the documents of all prefixes. One letter begins so many words that
 * a small prefix is indexed again, in a temporary table, faster than those lists are read. Both indexes give the same
 * results, because they have the same terms and the scores depend only on the prefix.
 */
import type Database from "better-sqlite3";
import { OWN_INDEX_BYTES_MAX, OWN_INDEX_BYTES_PER_OCCURRENCE, OWN_INDEX_DOCUMENT_BYTES } from "./query-limits.ts";
import { indexedText } from "./words.ts";
import type { SearchTerm } from "./words.ts";

export interface SearchSource {
  /** An FTS5 table whose rowids are those of `documents`. */
  readonly index: string;
  /** Its `fts5vocab` table of instances. */
  readonly occurrences: string;
}

/** The parameters of {@link IN_PREFIX}. */
export interface NameRange {
  readonly prefix: string;
  readonly end: string | Buffer;
}

export const IN_PREFIX = "name >= :prefix AND name < :end";

/** For each shared index, the id and the indexed text of the documents in `searched`. */
const CONTENTS = {
  search_index: `
    SELECT id, concat_ws(' ', text, attributes) AS content, octet_length(text) + coalesce(octet_length(attributes), 0) AS bytes
    FROM searched CROSS JOIN documents USING (id) LEFT JOIN shown_attributes USING (id)`,
  search_keys: `
    SELECT id, concat_ws(' ', name_terms, integers) AS content, octet_length(name_terms) + octet_length(integers) AS bytes
    FROM searched CROSS JOIN search_fields USING (id)`,
} as const;

type SharedIndex = keyof typeof CONTENTS;

const LAST_CHARACTER = String.fromCodePoint(0x10ffff);

/** Puts the ids of the prefix's documents into the temporary table `searched`, and returns their number. */
export function selectPrefix(database: Database.Database, range: NameRange): number {
  database.exec("CREATE TABLE temp.searched (id INTEGER PRIMARY KEY)");
  return database.prepare(`INSERT INTO searched SELECT id FROM documents WHERE ${IN_PREFIX}`).run(range).changes;
}

/** Call {@link selectPrefix} first. */
export function openSource(
  database: Database.Database,
  index: SharedIndex,
  terms: readonly SearchTerm[],
): SearchSource {
  const shared = withOccurrences(database, "main", index);
  if (!isOwnIndexCheaper(database, index, shared, terms)) return shared;
  const own = `own_${index}`;
  database.exec(
    `CREATE VIRTUAL TABLE temp.${own} USING fts5 (terms, content = '', columnsize = 0, tokenize = 'ascii')`,
  );
  const add = database.prepare(`INSERT INTO ${own} (rowid, terms) VALUES (?, ?)`);
  // FTS5 writes a segment whenever a rowid is lower than the one before.
  const documents = database.prepare<[], { id: number; content: string }>(`${CONTENTS[index]} ORDER BY id`);
  for (const { id, content } of documents.all()) add.run(id, index === "search_index" ? indexedText(content) : content);
  return withOccurrences(database, "temp", own);
}

/** How often each document of the prefix has a term, in all sources together. */
export function countOccurrences(
  database: Database.Database,
  sources: readonly SearchSource[],
  term: SearchTerm,
): Map<number, number> {
  const counts = new Map<number, number>();
  for (const { occurrences } of sources) {
    // GROUP BY would sort every occurrence in memory.
    const select = `SELECT doc FROM ${occurrences} WHERE term BETWEEN :term AND :last AND doc IN searched`;
    for (const id of database.prepare<[object], number>(select).pluck().iterate(boundsOf(term)))
      counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return counts;
}

function withOccurrences(database: Database.Database, schema: "main" | "temp", index: string): SearchSource {
  const occurrences = `${index}_occurrences`;
  database.exec(`CREATE VIRTUAL TABLE temp.${occurrences} USING fts5vocab (${schema}, ${index}, instance)`);
  return { index, occurrences };
}

/** The first and the last term of the index that a search term matches. */
function boundsOf({ term, isPrefix }: SearchTerm): { readonly term: string; readonly last: string } {
  return { term, last: isPrefix ? term + LAST_CHARACTER : term };
}

/** It stops counting as soon as it knows, so its own cost is bounded by the size of the prefix too. */
function isOwnIndexCheaper(
  database: Database.Database,
  index: SharedIndex,
  shared: SearchSource,
  terms: readonly SearchTerm[],
): boolean {
  const beginnings = terms.filter(({ isPrefix }) => isPrefix);
  if (beginnings.length === 0) return false;
  const sizes = database.prepare<[], number>(`SELECT bytes FROM (${CONTENTS[index]})`);
  let bytes = 0;
  for (const size of sizes.pluck().iterate()) {
    bytes += size + OWN_INDEX_DOCUMENT_BYTES;
    if (bytes > OWN_INDEX_BYTES_MAX) return false;
  }
  const offset = Math.ceil(bytes / OWN_INDEX_BYTES_PER_OCCURRENCE);
  const beyond = database.prepare(
    `SELECT 1 FROM ${shared.occurrences} WHERE term BETWEEN :term AND :last LIMIT 1 OFFSET ${offset}`,
  );
  return beginnings.some((term) => beyond.get(boundsOf(term)) !== undefined);
}
