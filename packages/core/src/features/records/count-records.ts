/** Counts the records that all pages of a list would have. As for a list, only conditions need the query projection. */
import { matcherOf } from "@yarrow/content/where";
import { isAlive } from "@yarrow/protocol";
import { listVisible } from "@yarrow/replica";
import { nextTurn } from "../../base/time/background.ts";
import type { CountedFind } from "../query/index.ts";
import { RECORDS_PAGE_BYTES, RECORDS_PAGE_MAX, TURN_NAMES_MAX } from "./limits.ts";
import { checkSelection } from "./list-records.ts";
import type { ListParts, PageRequest } from "./list-records.ts";
import { readInWorker } from "./stored-records.ts";

interface Count {
  readonly total: number;
  /** The records that may match, but cannot be read. They are not part of the total. */
  readonly unreadable?: readonly string[];
}

export async function countRecords(
  parts: ListParts,
  request: Pick<PageRequest, "prefix" | "where" | "timeoutMs" | "signal" | "user">,
): Promise<Count> {
  const { timeoutMs, signal, user } = request;
  const { prefix, conditions } = checkSelection(parts, request);
  if (conditions.length === 0) return { total: await countStored(parts, prefix, signal) };
  await parts.synced();
  const size = { limit: RECORDS_PAGE_MAX, bytesMax: RECORDS_PAGE_BYTES };
  const find = { prefix, conditions, after: "", ...size, isCount: true } as const;
  const found = JSON.parse((await parts.queries.find(find, { timeoutMs, signal }, user)).toString()) as CountedFind;
  const matches = matcherOf(conditions);
  const unreadable: string[] = [];
  let { total } = found;
  for (const name of found.unexamined) {
    signal?.throwIfAborted();
    const json = await readInWorker(parts.show, name, unreadable);
    if (json !== undefined && matches(JSON.parse(json))) total++;
  }
  return { total, ...(unreadable.length > 0 && { unreadable }) };
}

async function countStored(
  { store, names, synced }: ListParts,
  prefix: string,
  signal: AbortSignal | undefined,
): Promise<number> {
  let total = 0;
  for (let after = ""; ; await nextTurn()) {
    await synced();
    signal?.throwIfAborted();
    // Deleted records are listed too, or SQLite would pass over any number of them in one turn.
    const query = { prefix, after, limit: TURN_NAMES_MAX, include: "all" } as const;
    const rows = names.list(query, query.limit, (narrowed) => listVisible(store, narrowed));
    total += rows.filter((row) => isAlive(row.incarnation)).length;
    if (rows.length < query.limit) return total;
    after = rows.at(-1)!.name;
  }
}
