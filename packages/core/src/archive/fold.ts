/**
 * Folds a document's rows into its state at a point in time. The order of the rows and any duplicates do not matter.
 */
import type { Incarnation } from "@yarrow/protocol";
import { isAlive } from "@yarrow/protocol";
import { MERGED_LIMITS, decodeFence, mergeUpdates, scanUpdate } from "@yarrow/replica";
import type { WholeDocument } from "@yarrow/replica";
import type { ArchiveRow } from "./archive-row.ts";
import type { ArchivedDocument } from "./union.ts";

export interface FoldedDocument extends WholeDocument {
  readonly fence: ReadonlySet<number>;
  /** The arrival time of the last row included. */
  readonly changedMs: number;
}

/** A document whose updates have not been merged. */
export interface DocumentOutline extends Omit<FoldedDocument, "update"> {
  /** The rows with content of its last incarnation. */
  readonly updates: readonly ArchiveRow[];
}

/**
 * Returns a document's incarnation and last change at a point in time. Incarnation 0 means that it did not exist yet.
 */
export function lastOf(
  rows: readonly ArchiveRow[],
  timeMs: number,
): { readonly incarnation: Incarnation; readonly changedMs: number } {
  let incarnation: Incarnation = 0;
  let changedMs = 0;
  for (const row of rows) {
    if (row.arrivedMs > timeMs) continue;
    incarnation = Math.max(incarnation, row.incarnation);
    changedMs = Math.max(changedMs, row.arrivedMs);
  }
  return { incarnation, changedMs };
}

/** Returns undefined if the document did not exist yet. */
export function fold(document: ArchivedDocument, timeMs: number): FoldedDocument | undefined {
  const found = outline(document, timeMs);
  if (found === undefined) return undefined;
  const { name, key, incarnation, fence, updates, changedMs } = found;
  const update = isAlive(incarnation) ? mergeUpdates(updates.map((row) => row.update)) : undefined;
  return { name, key, incarnation, fence, update, changedMs };
}

/** Returns undefined if the document did not exist yet. */
export function outline({ name, key, rows }: ArchivedDocument, timeMs: number): DocumentOutline | undefined {
  const { incarnation, changedMs } = lastOf(rows, timeMs);
  if (incarnation === 0) return undefined;
  const fence = new Set<number>();
  const updates: ArchiveRow[] = [];
  for (const row of rows) {
    if (row.arrivedMs > timeMs) continue;
    for (const client of decodeFence(row.fence)) fence.add(client);
    if (row.update.length === 0) continue;
    if (row.incarnation === incarnation) updates.push(row);
    // Fence the writers of earlier incarnations, so that they cannot bring deleted content back.
    else for (const { client } of scanUpdate(row.update, MERGED_LIMITS).sections) fence.add(client);
  }
  return { name, key, incarnation, fence, updates, changedMs };
}
