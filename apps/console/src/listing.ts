/** Reads one page of the table. Only a search, a filter or an order needs the query index; the rest reads the store. */
import { keysOf } from "@yarrow/content/where";
import { ApiError, ask, askIndex, describeError, INDEX_TIMEOUT_MS } from "./api.ts";
import { isFilter, parseFilter } from "./filter.ts";
import type { Where } from "./filter.ts";
import { listFolder } from "./folders.ts";
import type { Listed, ListPage } from "./folders.ts";
import type { Listing } from "./location.ts";
import { searchDeleted } from "./search-deleted.ts";
import { searchIndex } from "./search-index.ts";
import { wordsOf } from "./search-words.ts";
import type { Word } from "./search-words.ts";
import { InputError, summarize, valueAt } from "./values.ts";
import type { Fields } from "./values.ts";

export interface NamedRecord {
  readonly name: string;
  readonly value: Fields;
  /** The text in which a search has matched, or a part of it. */
  readonly text?: string;
  readonly isDeleted?: boolean;
}

interface RecordTable {
  readonly kind: "records";
  readonly rows: readonly NamedRecord[];
  readonly unreadable?: readonly string[];
  /** The words of a search. */
  readonly words?: readonly Word[];
}

export type Page = {
  /** The `after` of the next page. A search has "", because its pages are found by `skipped`. */
  readonly next: string | undefined;
  readonly total?: number;
  /** Says what a search has left out. */
  readonly notice?: string | undefined;
} & (RecordTable | { readonly kind: "names"; readonly rows: readonly (Listed | string)[] });

interface RecordPage {
  readonly records: readonly NamedRecord[];
  readonly next: string | null;
  readonly unreadable?: readonly string[];
}

const PAGE = 50;

export async function readPage(listing: Listing, signal: AbortSignal): Promise<Page> {
  const { folder, search, deleted, sort, after } = listing;
  if (isFilter(search)) return filterOrSearch(listing, signal);
  if (search.trim() !== "") return findWords(listing, wordsOf(search), signal);
  if (deleted !== "") return listNames(listing, signal);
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
  return listNames(listing, signal);
}

/** Ordinary text has `=`, `<` and `>` too, for example in a URL. So a filter that finds nothing is searched as text. */
async function filterOrSearch(listing: Listing, signal: AbortSignal): Promise<Page> {
  const { search, after, deleted } = listing;
  let filtered: Page;
  try {
    filtered = await findRecords(listing, parseFilter(search), signal);
  } catch (error) {
    if (!(error instanceof InputError || (error instanceof ApiError && error.status === 400))) throw error;
    const found = await findWords(listing, wordsOf(search), signal);
    if (found.total === 0)
      throw new InputError(`No document has this text, and it is no filter. ${describeError(error)}`);
    return found;
  }
  if (filtered.rows.length > 0 || after !== "")
    return { ...filtered, notice: deleted === "" ? undefined : "A filter skips deleted documents." };
  // Separate words would make `total > 500` find any record with a total, a ">" and a 500.
  return findWords(listing, wordsOf(`"${search.trim().replaceAll('"', "")}"`), signal);
}

/** Deleted documents come first, because the user has asked for them. */
async function findWords(listing: Listing, words: readonly Word[], signal: AbortSignal): Promise<Page> {
  const skipped = Number(listing.skipped) || 0;
  const deleted = listing.deleted === "" ? undefined : await searchDeleted(listing.folder, words, signal);
  const deletedTotal = deleted?.rows.length ?? 0;
  const live = await searchIndex(listing, words, { offset: Math.max(0, skipped - deletedTotal), limit: PAGE }, signal);
  const rows = [...(deleted?.rows.slice(skipped, skipped + PAGE) ?? []), ...live.rows].slice(0, PAGE);
  const total = deletedTotal + live.total;
  const next = skipped + rows.length < total ? "" : undefined;
  return { kind: "records", rows, words, total, next, notice: deleted?.notice };
}

async function listNames({ folder, after, deleted }: Listing, signal: AbortSignal): Promise<Page> {
  // One extra row shows whether another page follows.
  const query = { prefix: folder, after, limit: PAGE + 1, deleted: deleted !== "" };
  const { documents } = await ask<ListPage>("documents", { query, signal });
  const rows = documents.slice(0, PAGE);
  return { kind: "names", rows, next: documents.length > PAGE ? rows.at(-1)?.name : undefined };
}

async function findRecords(
  { folder, sort, fold, after }: Listing,
  where: Where,
  signal: AbortSignal,
): Promise<Page & RecordTable> {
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
