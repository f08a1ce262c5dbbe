/**
 * Lists records from the store, or finds them in the query projection. Both give a value as `peer.show` and SQL do.
 * Pages are JSON text, so that the HTTP route need not parse them.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { RECORD_DIRECT_BYTES_MAX, readRoot } from "@yarrow/client/wire";
import { NAME_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { listVisible, mergeUpdates } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import { jsonValue, readRoots } from "@yarrow/replica/content";
import type { RootContent } from "../../api/documents.ts";
import type { Peer } from "../../api/peer.ts";
import type { JsonRecord, RecordsOptions } from "../../api/records.ts";
import { listNames } from "../../scopes/combine.ts";
import type { ServedNames } from "../../scopes/served-names.ts";
import { checkText } from "../query/check-search.ts";
import { checkWhere } from "../query/check-where.ts";
import type { Queries } from "../query/queries.ts";
import { readUpdates } from "../query/replica-source.ts";
import type { Condition } from "../query/run-find.ts";
import { RECORDS_PAGE_BYTES, RECORDS_PAGE_MAX, TURN_RECORDS_MAX, TURN_RECORD_BYTES } from "./limits.ts";

export interface ListParts {
  readonly store: Store;
  readonly names: ServedNames;
  readonly queries: Queries;
  readonly show: Peer["show"];
  /** After this, a read does not block on a disk sync. Errors: YARROW_PEER_CLOSED. */
  readonly synced: () => Promise<void>;
}

interface PageRequest extends Omit<RecordsOptions, "where"> {
  readonly where?: unknown;
  readonly after?: string | undefined;
  readonly limit: number;
  /** The application user, who gets a fair share of the query queue. */
  readonly user?: string | undefined;
}

interface Page<Value> {
  readonly records: readonly JsonRecord<Value>[];
  readonly next: string | null;
  readonly unreadable?: readonly string[];
}

/** See `Peer.records`. */
export async function* listRecords<Value>(
  parts: ListParts,
  { prefix, where, timeoutMs, signal }: RecordsOptions = {},
): AsyncGenerator<JsonRecord<Value>> {
  const unreadable: string[] = [];
  for (let after: string | null = ""; after !== null;) {
    const text = await readPage(parts, { prefix, where, timeoutMs, signal, after, limit: RECORDS_PAGE_MAX });
    const page = JSON.parse(text) as Page<Value>;
    yield* page.records;
    unreadable.push(...(page.unreadable ?? []));
    after = page.next;
  }
  if (unreadable.length > 0)
    throw new YarrowError("YARROW_DOCUMENT_QUARANTINED", `these records cannot be read: ${listNames(unreadable)}`);
}

/** Resolves to the JSON of a {@link Page}. */
export async function readPage(parts: ListParts, request: PageRequest): Promise<string> {
  const { where = {}, after = "", limit, timeoutMs, signal, user } = request;
  const prefix = checkText(request.prefix ?? "", NAME_BYTES_MAX, "prefix");
  const conditions = checkWhere(where);
  if (parts.names.excludes(prefix)) throw parts.names.refusal(prefix);
  if (conditions.length === 0) return readStored(parts, { prefix, after, limit }, signal);
  const records: string[] = [];
  const unreadable: string[] = [];
  for (let last = after, left = limit, bytesMax = RECORDS_PAGE_BYTES; ;) {
    await parts.synced();
    const find = { prefix, after: last, limit: left, conditions, bytesMax };
    const text = (await parts.queries.find(find, { timeoutMs, signal }, user)).toString();
    if (last === after && text.startsWith('{"records"')) return text;
    const found = JSON.parse(text) as Page<unknown> & { readonly unexamined?: string };
    records.push(...found.records.map((record) => JSON.stringify(record)));
    if (found.unexamined === undefined) return pageText(records, found.next, unreadable);
    // The projection has no body for a document that is too large or damaged, so the store must answer for it.
    last = found.unexamined;
    const value = await readInWorker(parts.show, last, unreadable);
    const isMatch = value !== undefined && matches(JSON.parse(value), conditions);
    if (isMatch) records.push(recordText(last, value));
    left -= found.records.length + 1;
    bytesMax -= text.length + (isMatch ? value.length : 0);
    if (left === 0 || bytesMax <= 0) return pageText(records, last, unreadable);
  }
}

function matches(record: unknown, conditions: readonly Condition[]): boolean {
  const fieldOf = (value: unknown, key: string): unknown =>
    value instanceof Object && !Array.isArray(value) ? Object.getOwnPropertyDescriptor(value, key)?.value : undefined;
  return conditions.every(({ path, json }) => path.split(".").reduce(fieldOf, record) === JSON.parse(json));
}

function recordText(name: string, value: string): string {
  return `{"name":${JSON.stringify(name)},"value":${value}}`;
}

function pageText(records: readonly string[], next: string | null, unreadable: readonly string[]): string {
  const rest = JSON.stringify({ next, ...(unreadable.length > 0 && { unreadable }) });
  return `{"records":[${records.join(",")}],${rest.slice(1)}\n`;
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
      const small = readSmall(store, row);
      const value = small ?? (await readInWorker(show, last, unreadable));
      if (value !== undefined) records.push(recordText(last, value));
      bytes += Math.max(row.headBytes + row.tailBytes, value?.length ?? 0);
      if (--left === 0 || bytes >= RECORDS_PAGE_BYTES) return pageText(records, last, unreadable);
      // After a wait, the remaining rows may describe documents that have been deleted.
      if (small === undefined || bytes >= turnEnd) break;
    }
  }
}

/** Returns undefined if the document is large or damaged. It leaves the replica's cache to documents that are in use. */
function readSmall(store: Store, row: DocumentRow): string | undefined {
  if (row.quarantined || row.headBytes + row.tailBytes > RECORD_DIRECT_BYTES_MAX) return undefined;
  // Most records have no snapshot, and looking for one would take a tenth of the time.
  const updates = readUpdates(store, row, row.headBytes === 0 ? 0 : undefined);
  if (updates === undefined) return undefined;
  try {
    const root = readRoot(mergeUpdates(updates), "data");
    return root === undefined ? valueOf(readRoots(updates, new Uint8Array())) : stringify(root);
  } catch {
    return undefined;
  }
}

/** Resolves to undefined if the document has just been deleted, or has been added to `unreadable`. */
async function readInWorker(show: Peer["show"], name: string, unreadable: string[]): Promise<string | undefined> {
  try {
    const document = await show(name);
    return document?.state === "alive" ? valueOf(document.roots) : undefined;
  } catch (error) {
    if (!(error instanceof YarrowError) || error.code !== "YARROW_DOCUMENT_QUARANTINED") throw error;
    unreadable.push(name);
    return undefined;
  }
}

function valueOf({ data }: Readonly<Record<string, RootContent>>): string {
  return data?.kind === "map" || data?.kind === "array" ? stringify(data.value) : "{}";
}

/** Sorts the keys, because their order in a Y.Map depends on the order in which its edits arrived. */
function stringify(value: unknown): string {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array)
    return JSON.stringify(jsonValue(value));
  if (Array.isArray(value)) return `[${value.map(stringify).join(",")}]`;
  const fields = value instanceof Map ? (value as Map<string, unknown>) : new Map(Object.entries(value));
  const keys = [...fields.keys()].sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${stringify(fields.get(key))}`).join(",")}}`;
}
