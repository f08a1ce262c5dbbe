/** Finds the records of a collection with `where`. */
import { matcherOf } from "@yarrow/content/where";
import type { Condition } from "@yarrow/content/where";
import { YarrowError, isAlive } from "@yarrow/protocol";
import { listVisible } from "@yarrow/replica";
import type { QueryOptions } from "../../api/query.ts";
import { QUERY_TIMEOUT_MAX_MS } from "../query/query-limits.ts";
import { findPage } from "./find-records.ts";
import { RECORDS_PAGE_MAX, TURN_RECORDS_MAX, TURN_RECORD_BYTES } from "./limits.ts";
import type { ListParts } from "./list-records.ts";
import type { Page } from "./page-text.ts";
import { readInWorker, readSmallValue } from "./stored-records.ts";

interface Selection {
  readonly prefix: string;
  readonly conditions: readonly Condition[];
  readonly user: string | undefined;
  readonly signal: AbortSignal;
}

/** How a selection shares the peer with others. */
export interface Pacing {
  /** Called before each piece of work on the main thread. */
  readonly pause: () => Promise<void>;
  /** Runs a query when the queue of queries has space for it. */
  readonly admit: <T>(query: () => Promise<T>) => Promise<T>;
}

/** A device must get its records even then, so the store answers in place of the query projection. */
const UNAVAILABLE = new Set([
  "YARROW_QUERY_OFF",
  "YARROW_QUERY_NOT_READY",
  "YARROW_QUERY_FAILED",
  "YARROW_QUERY_TIMEOUT",
]);

/** Resolves to the names that match. It stops once there are more than `limit`. */
export async function selectNames(
  parts: ListParts,
  selection: Selection,
  limit: number,
  pacing: Pacing,
): Promise<string[]> {
  const { prefix, conditions, user, signal } = selection;
  const names: string[] = [];
  let after: string | null = "";
  let options: QueryOptions = { signal };
  while (after !== null && names.length <= limit) {
    try {
      const request = { prefix, conditions, after, limit: RECORDS_PAGE_MAX, options, user };
      const text = await pacing.admit(() => findPage(parts, request));
      await pacing.pause();
      const page = JSON.parse(text) as Page<unknown>;
      names.push(...page.records.map(({ name }) => name));
      // A failed read may pass, so it must fail the selection, and not leave a record out of it.
      names.push(...(await filterNames(parts, selection, page.unreadable ?? [], pacing)));
      after = page.next;
    } catch (error) {
      if (!(error instanceof YarrowError) || !UNAVAILABLE.has(error.code)) throw error;
      if (error.code !== "YARROW_QUERY_TIMEOUT" || options.timeoutMs !== undefined) break;
      // Reading the store would take far longer than a slow query, and would take that time from the main thread.
      options = { signal, timeoutMs: QUERY_TIMEOUT_MAX_MS };
    }
  }
  while (after !== null && names.length <= limit) {
    await pacing.pause();
    await parts.synced();
    signal.throwIfAborted();
    // Deleted records count too, or SQLite would pass over any number of them in one turn.
    const rows = listVisible(parts.store, { prefix, after, limit: TURN_RECORDS_MAX, include: "all" });
    const served = rows.filter((row) => isAlive(row.incarnation) && parts.names.has(row.name)).map(({ name }) => name);
    names.push(...(await filterNames(parts, selection, served, pacing)));
    after = rows.at(-1)?.name ?? null;
  }
  return names;
}

/** Resolves to those of the names whose records match. It reads the store, so it never waits for the projection. */
async function filterNames(
  { store, show, synced }: ListParts,
  { conditions, signal }: Pick<Selection, "conditions" | "signal">,
  names: Iterable<string>,
  pacing: Pacing,
): Promise<string[]> {
  const matches = matcherOf(conditions);
  const found: string[] = [];
  let [records, bytes] = [0, 0];
  for (const name of names) {
    if (++records > TURN_RECORDS_MAX || bytes >= TURN_RECORD_BYTES) {
      [records, bytes] = [0, 0];
      await pacing.pause();
    }
    await synced();
    signal.throwIfAborted();
    const row = store.readDocument(name);
    if (row === undefined || !isAlive(row.incarnation)) continue;
    bytes += row.headBytes + row.tailBytes;
    const json = readSmallValue(store, row) ?? (await readInWorker(show, name));
    if (json !== undefined && matches(JSON.parse(json))) found.push(name);
  }
  return found;
}
