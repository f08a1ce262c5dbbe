/** Lists records. A request with conditions or an order goes to the query projection, and any other to the store. */
import type { Condition } from "@yarrow/content/where";
import { NAME_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { listVisible } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import type { JsonRecord, RecordsOptions } from "../../api/records.ts";
import type { Show } from "../../documents/document-detail.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { readDocument } from "../../documents/reader.ts";
import { listNames } from "../../scopes/combine.ts";
import { checkSort, checkText, checkWhere } from "../query/index.ts";
import { findPage, findSortedPage } from "./find-records.ts";
import type { FindParts } from "./find-records.ts";
import { RECORDS_PAGE_BYTES, RECORDS_PAGE_MAX, TURN_RECORDS_MAX, TURN_RECORD_BYTES } from "./limits.ts";
import { pageText, recordText } from "./page-text.ts";
import type { Page } from "./page-text.ts";
import { withBases } from "./record-bases.ts";
import { foreignCursor, isCursor } from "./sort-cursor.ts";
import { readInWorker, readSmallValue } from "./stored-records.ts";

export type ListParts = Pick<Kernel, "store" | "names"> & FindParts;

export interface PageRequest extends Omit<RecordsOptions, "where"> {
  readonly where?: unknown;
  readonly after?: string | undefined;
  readonly limit: number;
  /** The application user, who gets a fair share of the query queue. */
  readonly user?: string | undefined;
  /** With `bases`: returns the form of a base that the caller gets. */
  readonly issueBase?: (name: string, base: string) => string;
}

/** See `Peer.records`. */
export async function* listRecords<Value>(
  parts: ListParts,
  { prefix, where, sort, fold, bases, timeoutMs, signal }: RecordsOptions = {},
): AsyncGenerator<JsonRecord<Value>> {
  const unreadable: string[] = [];
  // A page only names its unreadable records, and the caller must be able to tell size from damage.
  let tooLarge: YarrowError | undefined;
  const show: Show = (name, wanted, onRead) =>
    parts.show(name, wanted, onRead).catch((error: unknown) => {
      if (error instanceof YarrowError && error.code === "YARROW_DOCUMENT_TOO_LARGE") tooLarge ??= error;
      throw error;
    });
  for (let after: string | null = ""; after !== null;) {
    const request = { prefix, where, sort, fold, bases, timeoutMs, signal, after, limit: RECORDS_PAGE_MAX };
    const text = await readPage({ ...parts, show }, request);
    const page = JSON.parse(text) as Page<Value>;
    yield* page.records;
    unreadable.push(...(page.unreadable ?? []));
    after = page.next;
  }
  if (unreadable.length === 0) return;
  const message = `these records cannot be read: ${listNames(unreadable)}`;
  if (tooLarge) throw new YarrowError(tooLarge.code, `${tooLarge.message}; ${message}`, { hint: tooLarge.hint });
  throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", message);
}

/** Resolves to the JSON of a {@link Page}. */
export async function readPage(parts: ListParts, request: PageRequest): Promise<string> {
  const selected = await selectPage(parts, request);
  const text = request.bases === true ? await addBases(parts, request, selected) : selected;
  if (parts.store.countQuarantined() === 0) return text;
  await parts.synced();
  const page = JSON.parse(text) as Page<unknown>;
  const records = page.records.map((record) =>
    readDocument(parts.store, record.name).state === "incomplete" ? { ...record, incomplete: true } : record,
  );
  return `${JSON.stringify({ ...page, records })}\n`;
}

/** Errors: YARROW_CONFIG_INVALID, YARROW_SPACE_MISMATCH. */
export function checkSelection(
  { names }: ListParts,
  request: Pick<PageRequest, "prefix" | "where">,
): { readonly prefix: string; readonly conditions: Condition[] } {
  const { where = {} } = request;
  const prefix = checkText(request.prefix ?? "", NAME_BYTES_MAX, "prefix");
  const conditions = checkWhere(where);
  if (names.excludes(prefix)) throw names.refusal(prefix);
  return { prefix, conditions };
}

async function addBases(parts: ListParts, request: PageRequest, text: string): Promise<string> {
  const { issueBase = (_name: string, base: string) => base } = request;
  const page = JSON.parse(text) as Page<unknown>;
  const found = await withBases(parts, page.records, checkSelection(parts, request).conditions);
  const records = found.map((record) => ({ ...record, base: issueBase(record.name, record.base) }));
  return `${JSON.stringify({ ...page, records })}\n`;
}

async function selectPage(parts: ListParts, request: PageRequest): Promise<string> {
  const { sort, fold, after = "", limit, timeoutMs, signal, user } = request;
  const { prefix, conditions } = checkSelection(parts, request);
  const order = checkSort(sort, fold);
  const find = { prefix, conditions, after, limit, options: { timeoutMs, signal }, user };
  if (order !== undefined) return findSortedPage(parts, find, order);
  if (isCursor(after)) throw foreignCursor();
  return conditions.length === 0 ? readStored(parts, find, signal) : findPage(parts, find);
}

async function readStored(
  { store, names, show, synced }: ListParts,
  { prefix, after, limit }: { readonly prefix: string; readonly after: string; readonly limit: number },
  signal: AbortSignal | undefined,
): Promise<string> {
  const records: string[] = [];
  const unreadable: string[] = [];
  for (let last = after, left = limit, bytes = 0; ; await nextTurn()) {
    await synced();
    signal?.throwIfAborted();
    const query = { prefix, after: last, limit: Math.min(left, TURN_RECORDS_MAX), include: "alive" } as const;
    const rows = names.list(query, query.limit, (narrowed) => listVisible(store, narrowed));
    if (rows.length === 0) return pageText(records, null, unreadable);
    const turnEnd = bytes + TURN_RECORD_BYTES;
    for (const row of rows) {
      last = row.name;
      const small = readSmallValue(store, row);
      const value = small ?? (await readInWorker(show, last, unreadable));
      if (value !== undefined) records.push(recordText(last, value));
      bytes += Math.max(row.headBytes + row.tailBytes, value?.length ?? 0);
      if (--left === 0 || bytes >= RECORDS_PAGE_BYTES) return pageText(records, last, unreadable);
      // After a wait, the remaining rows may describe documents that have been deleted.
      if (small === undefined || bytes >= turnEnd) break;
    }
  }
}
