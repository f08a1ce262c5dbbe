/**
 * Tells a page that was only loaded from the application, and read, from one that has edits. A deletion that has not seen
 * such a page discards nobody's work, so there is nothing to keep.
 */
import { MERGED_LIMITS, contributionOf, loadedMark, scanUpdate } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import { fenceOf } from "../companions/records.ts";

/** A load is always a name's first incarnation. */
const LOADED = 1;
/** A load leaves one log row, or a few if several peers load. A longer log counts as edited. */
const ROWS_MAX = 16;

/** The fence that a load stores with its update. */
export function loadedFence(update: Uint8Array): number[] {
  return [loadedMark(contributionOf(scanUpdate(update, MERGED_LIMITS)).clocks)];
}

/** `clocks` is the state vector of this peer's last state of the incarnation. In doubt, the answer is false. */
export function wasOnlyLoaded(
  store: Store,
  row: DocumentRow,
  incarnation: number,
  clocks: ReadonlyMap<number, number>,
): boolean {
  const mark = loadedMark(clocks);
  if (incarnation !== LOADED || !fenceOf(row).has(mark)) return false;
  // The mark is not enough: the application may have stored this peer's edits, and another peer loaded them from there.
  if (store.readSnapshot(row.id, incarnation, "base") !== undefined) return false;
  const rows = store.readLog(row.id, incarnation, 0, ROWS_MAX);
  const first = rows[0]?.segments?.[0];
  if (first === undefined || rows.length === ROWS_MAX || !loadedFence(first.update).includes(mark)) return false;
  return rows.every(({ segments }) => segments?.every(({ source }) => source !== "local"));
}
