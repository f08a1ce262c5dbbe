/** Estimates how much the plan for a name will read, so that only small plans are made on the event loop. */
import { isAlive } from "@yarrow/protocol";
import type { DocumentRow, Store } from "@yarrow/replica";
import { familyOf } from "../../companions/names.ts";
import { LINEAGE_PREFIX, readLineage } from "../../companions/records.ts";

/** About a millisecond of reading and decoding. */
const BYTES_MAX = 64 * 1024;
/** What a row counts besides its content. */
const ROW_BYTES = 256;
/** Any log row may be large, so few are read at once. */
const ROWS_PER_READ = 8;

/** The estimate itself stops at the limit. */
export function isSmallPlan(store: Store, name: string): boolean {
  let bytes = 0;
  for (const size of sizesOf(store, name)) {
    bytes += ROW_BYTES + size;
    if (bytes > BYTES_MAX) return false;
  }
  return true;
}

/**
 * The name and all that it was renamed to, each with its records and companions. Only the first has its history read.
 */
function* sizesOf(store: Store, start: string): Generator<number> {
  const names = new Set([start]);
  for (const name of names) {
    const row = store.readDocument(name);
    if (row === undefined) continue;
    const list = (prefix: string): DocumentRow[] =>
      store.listDocuments({ prefix, limit: BYTES_MAX / ROW_BYTES, include: "all" });
    const companions = list(familyOf(name));
    for (const one of [row, ...companions, ...list(`${LINEAGE_PREFIX}${row.key}/`)])
      yield one.headBytes + one.tailBytes + (one.fence?.length ?? 0);
    for (const one of name === start ? [row, ...companions] : []) yield* endedSizes(store, one);
    for (const { segment } of store.readPending(row.id)) yield segment?.update.length ?? 0;
    for (const { begun, to } of readLineage(store, name).values())
      for (const target of [...begun, ...to]) names.add(target.name);
  }
}

function* endedSizes(store: Store, { id, incarnation: current }: DocumentRow): Generator<number> {
  for (let ended = store.incarnationBefore(id, current); ended > 0; ended = store.incarnationBefore(id, ended)) {
    const snapshot = isAlive(ended)
      ? (store.readSnapshot(id, ended, "head") ?? store.readSnapshot(id, ended, "base"))
      : undefined;
    yield snapshot?.update?.length ?? 0;
    for (
      let after = snapshot?.sequence ?? 0, rows;
      (rows = store.readLog(id, ended, after, ROWS_PER_READ)).length > 0;
    ) {
      for (const { segments = [] } of rows) yield segments.reduce((sum, { update }) => sum + update.length, 0);
      after = rows.at(-1)!.sequence;
    }
  }
}
