/** Reads one page of the table. Only a search, a filter or an order needs the query index; the rest reads the store. */
import { ApiError, ask, askIndex, INDEX_TIMEOUT_MS } from "./api.ts";
import { isFilter, keysOf, parseFilter, wordsOf } from "./filter.ts";
import type { Where } from "./filter.ts";
import { listFolder, PREFIX_END } from "./folders.ts";
import type { Listed, ListPage } from "./folders.ts";
import type { Listing } from "./location.ts";
import { spaceOfFolder } from "./spaces.ts";
import { InputError, isDecimal, isFields, summarize, valueAt } from "./values.ts";
import type { Fields } from "./values.ts";

export interface Match {
  readonly name: string;
  readonly snippet: string;
  readonly highlights: readonly { readonly start: number; readonly end: number }[];
}

export interface NamedRecord {
  readonly name: string;
  readonly value: Fields;
}

export type Page = { readonly next: string | undefined; readonly total?: number } & (
  | { readonly kind: "names"; readonly rows: readonly (Listed | string)[] }
  | { readonly kind: "records"; readonly rows: readonly NamedRecord[]; readonly unreadable?: readonly string[] }
  | { readonly kind: "matches"; readonly rows: readonly Match[] }
);

interface RecordPage {
  readonly records: readonly NamedRecord[];
  readonly next: string | null;
  readonly unreadable?: readonly string[];
}

const PAGE = 50;
const WORDS_MAX = 10;
/** A search lists a larger record without its fields, because the result of a query is limited. */
const FOUND_CHARACTERS_MAX = 500_000;

export async function readPage(listing: Listing, signal: AbortSignal): Promise<Page> {
  const { folder, search, mode, deleted, sort, after } = listing;
  if (deleted !== "" || (mode === "names" && search !== "")) return listNames(listing, folder + search, signal);
  if (search.trim() !== "") {
    if (mode === "text") return findText(listing, signal);
    return isFilter(search) ? findRecords(listing, parseFilter(search), signal) : findValues(listing, signal);
  }
  if (sort !== "") return findRecords(listing, {}, signal);
  // The folders at the top hold different kinds of records, which would not fit one table.
  if (folder === "") {
    const { folders, documents, next } = await listFolder("", after, PAGE, signal);
    if (folders.length > 0) return { kind: "names", rows: [...folders, ...documents], next };
  }
  try {
    const page = await findRecords(listing, {}, signal);
    if (page.rows.some(({ value }) => Object.keys(value).length > 0)) return page;
  } catch (error) {
    if (!(error instanceof ApiError && error.code === "YARROW_SPACE_REQUIRED")) throw error;
  }
  return listNames(listing, folder, signal);
}

async function listNames({ after, deleted }: Listing, prefix: string, signal: AbortSignal): Promise<Page> {
  // One extra row shows whether another page follows.
  const query = { prefix, after, limit: PAGE + 1, deleted: deleted !== "" };
  const { documents } = await ask<ListPage>("documents", { query, signal });
  const rows = documents.slice(0, PAGE);
  return { kind: "names", rows, next: documents.length > PAGE ? rows.at(-1)?.name : undefined };
}

async function findRecords(
  { folder, sort, fold, after }: Listing,
  where: Where,
  signal: AbortSignal,
): Promise<Page & { kind: "records" }> {
  const find = (conditions: Where, more: object): Promise<RecordPage> => {
    const query = { prefix: folder, where: JSON.stringify(conditions), timeoutMs: INDEX_TIMEOUT_MS, ...more };
    return askIndex("records", { query, signal });
  };
  const order = sort === "" ? {} : { sort, fold: fold !== "" };
  const { records, next, unreadable = [] } = await find(where, { ...order, after, limit: PAGE });
  // A misspelt field, or a comparison of a number with text, must not look like an answer.
  for (const [path, condition] of records.length === 0 && after === "" ? Object.entries(where) : []) {
    const [sample] = (await find({ [path]: { $exists: true } }, { limit: 1 })).records;
    if (sample === undefined) throw new InputError(`No record here has the field “${path}”.`);
    checkBounds(path, condition, valueAt(sample.value, keysOf(path)));
  }
  return { kind: "records", rows: records, next: next ?? undefined, unreadable };
}

function checkBounds(path: string, condition: Where[string], sample: unknown): void {
  for (const [operator, bound] of Object.entries(condition)) {
    if (operator === "$in" || operator === "$ne" || sample === null || typeof bound === typeof sample) continue;
    const [held, given] = [sample, bound].map((value) => summarize(JSON.stringify(value)));
    throw new InputError(`“${path}” has values such as ${held}, which cannot be compared with ${given}.`);
  }
}

/**
 * The full-text index has neither numbers nor names, so this scans the folder. Every word must occur in a record, and
 * one of them in its name or a value. Whole values come first, so that receipt 1042 precedes 10420.
 */
async function findValues({ folder, search, sort, fold, after }: Listing, signal: AbortSignal): Promise<Page> {
  const words = wordsOf(search);
  if (words.length > WORDS_MAX) throw new InputError(`Search for at most ${WORDS_MAX} words.`);
  const params: (string | number)[] = [];
  const bind = (value: string | number): string => `?${params.push(value)}`;
  // JSON has the price 4.50 as 4.5.
  const spell = (word: string): string[] => [
    ...new Set([word, isDecimal(word) && word.includes(".") ? String(Number(word)) : word]),
  ];
  const glob = (column: string, texts: readonly string[], edge = "*"): string =>
    `(${texts.map((text) => `${column} GLOB ${bind(edge + caseless(text) + edge)}`).join(" OR ")})`;
  const inJson = (word: string): string[] => spell(JSON.stringify(word).slice(1, -1));
  const field = ["$.data", ...keysOf(sort.replace(/^-/, "")).map((key) => JSON.stringify(key))].join(".");
  const value = "iif(type IN ('true', 'false'), type, atom)";
  const sortKey = fold === "" ? "field" : "fold(field)";
  const offset = Number(after);
  const sql = `
    WITH found AS MATERIALIZED (
      SELECT name, ${sort === "" ? "NULL" : `json_extract(body, ${bind(field)})`} AS field, ${glob("name", words)} + (
        SELECT coalesce(max(iif(${glob(value, words.flatMap(spell), "")}, 3, ${glob(value, words)})), 0) FROM json_tree(body)
      ) AS score
      FROM documents WHERE name >= ${bind(folder)} AND name < ${bind(folder + PREFIX_END)}
        AND ${words.map((word) => `(${glob("name", [word])} OR ${glob("body", inJson(word))})`).join(" AND ")}
    ), page AS MATERIALIZED (
      SELECT name, row_number() OVER (ORDER BY ${sortKey} ${sort.startsWith("-") ? "DESC" : ""}, score DESC, name) AS place
      FROM found WHERE score > 0 ORDER BY place LIMIT ${PAGE} OFFSET ${bind(offset)}
    )
    SELECT name, iif(length(body) < ${FOUND_CHARACTERS_MAX}, body -> '$.data', NULL), (SELECT count(*) FROM found WHERE score > 0)
    FROM page JOIN documents USING (name) ORDER BY place`;
  const found = await askIndex<{ rows: [string, string | null, number][] }>("query", {
    method: "POST",
    query: { space: spaceOfFolder(folder) },
    body: { sql, params, timeoutMs: INDEX_TIMEOUT_MS },
    signal,
  });
  const rows = found.rows.map(([name, json]) => {
    const data: unknown = JSON.parse(json ?? "{}");
    return { name, value: isFields(data) ? data : {} };
  });
  return { kind: "records", rows, ...counted(offset + rows.length, found.rows[0]?.[2] ?? 0) };
}

/** A GLOB pattern for the text in any case. LIKE would ignore the case of ASCII letters only. */
function caseless(text: string): string {
  return text.replaceAll(/[\p{LC}*?[]/gu, (found) => {
    const cases = [found, found.toLowerCase(), found.toUpperCase()].filter(({ length }) => length === found.length);
    return `[${[...new Set(cases)].join("")}]`;
  });
}

async function findText({ folder, search, after }: Listing, signal: AbortSignal): Promise<Page> {
  const offset = Number(after);
  const query = {
    q: search,
    prefix: folder,
    loose: true,
    typeahead: true,
    limit: PAGE,
    offset,
    timeoutMs: INDEX_TIMEOUT_MS,
  };
  const { results, total } = await askIndex<{ results: readonly Match[]; total: number }>("search", { query, signal });
  return { kind: "matches", rows: results, ...counted(offset + results.length, total) };
}

function counted(end: number, total: number): { next: string | undefined; total: number } {
  return { next: end < total ? String(end) : undefined, total };
}
