/** Executes one full-text search in the query subprocess. FTS5 finds the documents, and `search-score.ts` ranks them. */
import type Database from "better-sqlite3";
import type { SearchResults } from "../../api/search.ts";
import { NO_END } from "./projection-schema.ts";
import { SEARCH_RESULTS_MAX } from "./query-limits.ts";
import { countInAttributes } from "./search-attributes.ts";
import { endOfName } from "./search-fields.ts";
import { scoreCandidates } from "./search-score.ts";
import type { Candidate, Statistics } from "./search-score.ts";
import { IN_PREFIX, countOccurrences, openSource, selectPrefix } from "./search-source.ts";
import type { SearchSource } from "./search-source.ts";
import { snippetOf } from "./snippet.ts";
import { phrasesOf, withAnyEnding } from "./words.ts";
import type { SearchTerm } from "./words.ts";

export interface Search {
  readonly text: string;
  readonly typeahead: boolean;
  readonly loose: boolean;
  readonly prefix: string;
  /** The first name after those with the prefix, if there is one. */
  readonly end: string | undefined;
  readonly limit: number;
  readonly offset: number;
}

interface FoundDocument {
  readonly name: string;
  readonly text: string;
  readonly attributes: string | null;
  readonly integers: string;
}

/** The connection must be able to create temporary tables, and serves only this search. */
export function runSearch(database: Database.Database, search: Search): SearchResults {
  const { text, typeahead, loose, prefix, end, limit, offset } = search;
  const phrases = phrasesOf(text, typeahead).map((phrase) => (loose ? phrase.map(withAnyEnding) : phrase));
  if (phrases.length === 0) return { results: [], total: 0 };
  const terms = phrases.flat();
  const range = { prefix, end: end ?? NO_END };
  const documents = selectPrefix(database, range);
  const sources = [openSource(database, "search_index", terms)];
  if (loose) sources.push(openSource(database, "search_keys", terms));
  const candidates = findCandidates(database, sources, phrases.map(matchOf).join(loose ? " OR " : " "));
  if (candidates.length > 0) {
    // A Chinese or Japanese word can have several phrases, which only a loose search matches separately.
    const isOneWord = phrases.length === 1 || (!loose && !/\s/.test(text.trim()));
    const countsOf = termCounter(database, sources, candidates, terms);
    scoreCandidates(candidates, { terms, isOneWord }, { documents, countsOf });
  }
  const read = database.prepare<[number], FoundDocument>(
    `SELECT name, text, attributes, integers
     FROM documents JOIN search_fields USING (id) LEFT JOIN shown_attributes USING (id) WHERE id = ?`,
  );
  const results = candidates
    .sort((one, other) => other.score - one.score)
    .slice(offset, offset + limit)
    .map(({ id, score }) => {
      const document = read.get(id)!;
      const before = loose ? endOfName(document.name) : "";
      const after = `${document.attributes ?? ""}\n${loose ? document.integers : ""}`;
      return { name: document.name, score, ...snippetOf(document.text, terms, { before, after }) };
    });
  const unreadable = database
    .prepare<[object], string>(
      `SELECT name FROM documents INDEXED BY without_body WHERE ${IN_PREFIX} AND error = 'damaged'
       ORDER BY name LIMIT ${SEARCH_RESULTS_MAX}`,
    )
    .pluck()
    .all(range);
  return { results, total: candidates.length, ...(unreadable.length > 0 && { unreadable }) };
}

function termCounter(
  database: Database.Database,
  sources: readonly SearchSource[],
  candidates: readonly Candidate[],
  terms: readonly SearchTerm[],
): Statistics["countsOf"] {
  const ids = candidates.map(({ id }) => id);
  const inAttributes = countInAttributes(database, ids, [...terms, ...terms.flatMap(({ typed }) => typed ?? [])]);
  return (term) => ({ everywhere: countOccurrences(database, sources, term), inAttributes: inAttributes.get(term)! });
}

/** Terms contain no ASCII punctuation, and the quotes keep them from being read as operators. */
function matchOf(phrase: readonly SearchTerm[]): string {
  return phrase.map(({ term, isPrefix }) => `"${term}"${isPrefix ? "*" : ""}`).join(" + ");
}

/** The documents of the prefix that match in any of the sources, ordered by name. */
function findCandidates(database: Database.Database, sources: readonly SearchSource[], match: string): Candidate[] {
  // The unary plus keeps SQLite from running the full-text query once per document of the prefix.
  const matching = sources.map(
    ({ index }) => `SELECT rowid AS id FROM ${index} WHERE ${index} MATCH :match AND +rowid IN searched`,
  );
  const select = `
    SELECT id, octet_length(text) AS bytes, name_terms AS nameTerms, title_terms AS titleTerms, 0 AS score
    FROM (${matching.join(" UNION ")}) CROSS JOIN documents USING (id) CROSS JOIN search_fields USING (id) ORDER BY name`;
  return database.prepare<[object], Candidate>(select).all({ match });
}
