/**
 * Finds and sorts records in the query projection. The store answers for a document that is too large or damaged.
 */
import { matcherOf } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import type { QueryOptions } from "../../api/query.ts";
import type { Kernel } from "../../documents/kernel.ts";
import type { Order, Queries, SortedFind } from "../query/index.ts";
import { Ranking, keyReaderOf } from "../query/index.ts";
import { RECORDS_PAGE_BYTES } from "./limits.ts";
import { pageText, recordText } from "./page-text.ts";
import type { Page } from "./page-text.ts";
import { formatCursor, readCursor } from "./sort-cursor.ts";
import { readInWorker, shownValue } from "./stored-records.ts";

export interface FindParts extends Pick<Kernel, "show" | "synced"> {
  readonly queries: Queries;
}

interface FindRequest {
  readonly prefix: string;
  readonly conditions: readonly Condition[];
  readonly after: string;
  readonly limit: number;
  readonly options: QueryOptions;
  readonly user: string | undefined;
}

/** Resolves to the JSON of a page in order of name. */
export async function findPage(parts: FindParts, request: FindRequest): Promise<string> {
  const { prefix, conditions, after, limit, options, user } = request;
  const records: string[] = [];
  const unreadable: string[] = [];
  for (let last = after, left = limit, bytesMax = RECORDS_PAGE_BYTES; ;) {
    await parts.synced();
    const find = { prefix, after: last, limit: left, conditions, bytesMax };
    const text = (await parts.queries.find(find, options, user)).toString();
    if (last === after && text.startsWith('{"records"')) return text;
    const found = JSON.parse(text) as Page<unknown> & { readonly unexamined?: string };
    records.push(...found.records.map((record) => JSON.stringify(record)));
    if (found.unexamined === undefined) return pageText(records, found.next, unreadable);
    last = found.unexamined;
    const value = await readInWorker(parts.show, last, unreadable);
    const isMatch = value !== undefined && matcherOf(conditions)(JSON.parse(value));
    if (isMatch) records.push(recordText(last, value));
    left -= found.records.length + 1;
    bytesMax -= text.length + (isMatch ? value.length : 0);
    if (left === 0 || bytesMax <= 0) return pageText(records, last, unreadable);
  }
}

/** Resolves to the JSON of a page in the order of a field. */
export async function findSortedPage(parts: FindParts, request: FindRequest, order: Order): Promise<string> {
  const { prefix, conditions, limit, options, user } = request;
  const query = { prefix, conditions, order };
  const size = { limit, bytesMax: RECORDS_PAGE_BYTES };
  const keyOf = (json: string): Buffer => keyReaderOf(order)(JSON.parse(json));
  const readKey = async (name: string): Promise<Buffer | undefined> => {
    const json = await readInWorker(parts.show, name);
    return json === undefined ? undefined : keyOf(json);
  };
  const after = request.after === "" ? undefined : await readCursor(query, request.after, readKey);
  await parts.synced();
  const sorted = { order, afterKey: after?.key.toString("base64") };
  const find = { prefix, conditions, after: after?.name ?? "", sorted, ...size };
  const found = JSON.parse((await parts.queries.find(find, options, user)).toString()) as SortedFind;
  const ranking = new Ranking(order, size, after);
  for (const [name, key, value] of found.records) ranking.add({ name, key: Buffer.from(key, "base64"), value });
  const unreadable: string[] = [];
  for (const name of found.unexamined) {
    options.signal?.throwIfAborted();
    const json = await readInWorker(parts.show, name, unreadable);
    if (json !== undefined && matcherOf(conditions)(JSON.parse(json)))
      ranking.add({ name, key: keyOf(json), value: shownValue(json) });
  }
  const { page, following } = ranking.finish();
  const records = page.map(({ name, value }) => recordText(name, value));
  if (following === undefined) return pageText(records, null, unreadable);
  // A record that cannot be read has no place in the order, so only the last page names it.
  return pageText(records, formatCursor(query, page.at(-1)!, following), []);
}
