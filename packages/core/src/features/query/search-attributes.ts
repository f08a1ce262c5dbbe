/**
 * Counts the terms of a search in the attributes of the documents that it has found. The index has them in one column
 * with the text, so the ranking subtracts these counts from those of the index.
 */
import type Database from "better-sqlite3";
import { indexedText } from "./words.ts";
import type { SearchTerm } from "./words.ts";

/** The characters of a term for FTS5's `ascii` tokenizer, in lower case. None has a meaning in a regular expression. */
const TERM_CHARACTER = String.raw`[a-z0-9\x80-\uffff]`;

/** For each term, how often each document's attributes have it, by id. Documents without it are absent. */
export function countInAttributes(
  database: Database.Database,
  ids: readonly number[],
  terms: readonly SearchTerm[],
): Map<SearchTerm, Map<number, number>> {
  const tallies = terms.map((term) => ({ term, pattern: patternOf(term), counts: new Map<number, number>() }));
  const select = database.prepare<[string], { id: number; attributes: string }>(
    "SELECT id, attributes FROM shown_attributes WHERE id IN (SELECT value FROM json_each(?))",
  );
  for (const { id, attributes } of select.iterate(JSON.stringify(ids))) {
    const indexed = indexedText(attributes).toLowerCase();
    for (const { pattern, counts } of tallies) {
      const count = indexed.match(pattern)?.length;
      if (count !== undefined) counts.set(id, count);
    }
  }
  return new Map(tallies.map(({ term, counts }) => [term, counts]));
}

function patternOf({ term, isPrefix }: SearchTerm): RegExp {
  const end = isPrefix ? "" : `(?!${TERM_CHARACTER})`;
  return new RegExp(`(?<!${TERM_CHARACTER})${term}${end}`, "g");
}
