/**
 * Searches the documents of a folder with one SQL statement. It scans them, because the full-text index has no keys, no
 * fractions and no parts of words. The user's words reach the statement only as parameters.
 */
import { keysOf } from "@yarrow/content/where";
import { askIndex, INDEX_TIMEOUT_MS } from "./api.ts";
import { PREFIX_END } from "./folders.ts";
import type { NamedRecord } from "./listing.ts";
import type { Listing } from "./location.ts";
import type { Word } from "./search-words.ts";
import { spaceOfFolder } from "./spaces.ts";
import { isFields } from "./values.ts";

type Row = [name: string, data: string | null, text: string, total: number];

/** A larger record is listed without its fields, because the result of a query is limited. */
const RECORD_CHARACTERS_MAX = 500_000;
/** How much of a document's text is fetched on each side of its first match. */
const CONTEXT_CHARACTERS = 1_000;

/** The strings of a document without the tags of rich text, and its link addresses, captions and mentions. */
const TEXT = "concat_ws(char(10), text, attributes)";
/** The other words that a reader sees, one per line. The names of roots are left out, because most documents share them. */
const KEYS = `(
  SELECT group_concat(concat_ws(char(10),
    iif(typeof(key) = 'text' AND path != '$', key || ':', NULL),
    iif(type IN ('true', 'false'), type, NULL)
  ), char(10)) FROM json_tree(body)
)`;
/**
 * The JSON of the maps and arrays, with each number on its own line. It spells numbers as the page does, whereas SQLite
 * would write 0.00005 as 5.0e-05, and 1/3 with one more digit. Only a {@link NUMERAL} is searched in it.
 */
const NUMBERS = `(
  SELECT group_concat(${[":", ",", "[", "]", "}"].reduce((json, sign) => `replace(${json}, '${sign}', char(10))`, "value")})
  FROM json_each(body) WHERE type IN ('object', 'array')
)`;
const NUMERAL = /^(?=.*\d)[-+.\de]+$/;

/** The part of `whole` around a `position` in its folded form. Folding changes lengths, which three steps correct. */
const CONTEXT = `(
  WITH RECURSIVE guess(at, step) AS (
    SELECT position, 0 UNION ALL
    SELECT at + position - length(fold(substr(whole, 1, at))), step + 1 FROM guess WHERE step < 3
  ) SELECT substr(whole, max(1, at - ${CONTEXT_CHARACTERS}), ${2 * CONTEXT_CHARACTERS}) FROM guess WHERE step = 3
)`;

/** Every word must occur. Whole values come first, so that receipt 1042 precedes 10420, and then matches in the name. */
export async function searchIndex(
  { folder, sort, fold }: Listing,
  words: readonly Word[],
  { offset, limit }: { readonly offset: number; readonly limit: number },
  signal: AbortSignal,
): Promise<{ readonly rows: NamedRecord[]; readonly total: number }> {
  if (words.length === 0) return { rows: [], total: 0 };
  const params: (string | number)[] = [];
  const bind = (value: string | number): string => `?${params.push(value)}`;
  const has = (column: string, word: Word, edge = ""): string =>
    `(${word.map((spelling) => `instr(${column}, ${bind(edge + spelling + edge)}) > 0`).join(" OR ")})`;
  const contentFor = (word: Word): string => (isNumeral(word) ? "concat(content, numbers)" : "content");
  const scores = words.map((word) => `2 * ${has(contentFor(word), word, "\n")} + ${has("folded_name", word)}`);
  const path = ["$.data", ...keysOf(sort.replace(/^-/, "")).map((key) => JSON.stringify(key))].join(".");
  const order = `${fold === "" ? "field" : "fold(field)"} ${sort.startsWith("-") ? "DESC" : ""}, score DESC, name`;
  const positions = words.flat().map((spelling) => `nullif(instr(fold(whole), ${bind(spelling)}), 0)`);
  // OFFSET keeps SQLite from merging a subquery into the outer one, which would fold a document again for each word.
  const sql = `
    WITH scanned AS (
      SELECT id, name, ${folded("name")} AS folded_name,
        concat_ws(char(10), '', ${folded(TEXT)}, ${folded(KEYS)}, '') AS content,
        ${words.some(isNumeral) ? NUMBERS : "NULL"} AS numbers
      FROM documents LEFT JOIN shown_attributes USING (id)
      WHERE name >= ${bind(folder)} AND name < ${bind(folder + PREFIX_END)} LIMIT -1 OFFSET 0
    ), found AS MATERIALIZED (
      SELECT id, name, ${scores.join(" + ")} AS score,
        ${sort === "" ? "NULL" : `(SELECT json_extract(body, ${bind(path)}) FROM documents WHERE id = scanned.id)`} AS field
      FROM scanned WHERE ${words.map((word) => `(${has("folded_name", word)} OR ${has(contentFor(word), word)})`).join(" AND ")}
    ), page AS (
      SELECT id, field, score FROM found ORDER BY ${order} LIMIT ${bind(limit)} OFFSET ${bind(offset)}
    ), texts AS (
      SELECT name, field, score, ${TEXT} AS whole, iif(length(body) < ${RECORD_CHARACTERS_MAX}, body -> '$.data', NULL) AS data
      FROM page CROSS JOIN documents USING (id) LEFT JOIN shown_attributes USING (id) LIMIT -1 OFFSET 0
    ), matched AS (
      SELECT *, coalesce(${positions.join(", ")}, 1) AS position FROM texts LIMIT -1 OFFSET 0
    )
    SELECT name, data, ${CONTEXT}, (SELECT count(*) FROM found) FROM matched ORDER BY ${order}`;
  const found = await askIndex<{ rows: Row[] }>("query", {
    method: "POST",
    query: { space: spaceOfFolder(folder) },
    body: { sql, params, timeoutMs: INDEX_TIMEOUT_MS },
    signal,
  });
  const rows = found.rows.map(([name, json, text]) => {
    const data: unknown = JSON.parse(json ?? "{}");
    return { name, text, value: isFields(data) ? data : {} };
  });
  return { rows, total: found.rows[0]?.[3] ?? 0 };
}

function isNumeral(word: Word): boolean {
  return word.some((spelling) => NUMERAL.test(spelling));
}

/** `lower` does the same for ASCII, and is several times faster. */
function folded(text: string): string {
  return `(SELECT iif(length(part) = octet_length(part), lower(part), fold(part)) FROM (SELECT ${text} AS part LIMIT 1 OFFSET 0))`;
}
