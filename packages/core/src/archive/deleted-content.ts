/**
 * Drops deleted content from the rows of a base, as compaction does on a running peer.
 *
 * Invariants
 * 1. Only content that a row lists as deleted is dropped. Values that a merge has hidden stay, for their conflicts.
 * 2. That row is older than the window. A restored peer needs newer deleted content to place the edits of offline devices.
 * 3. Edits that lack a dependency stay as they are, because compacting them could change the fingerprint.
 * 4. Newer rows are never merged into older ones, or a busy document would never have an old row.
 */
import type { ClusterId } from "@yarrow/protocol";
import { MERGED_LIMITS, compactUpdates, mergeUpdates, scanUpdate, separateWaiting } from "@yarrow/replica";
import type { ArchiveRow } from "./archive-row.ts";

/** The period up to now whose deleted content a base keeps. */
export interface DeletionWindow {
  readonly sinceMs: number;
  readonly lengthMs: number;
}

/** Some updates as one, with the arrival time of the last. */
export type TimedUpdate = Pick<ArchiveRow, "arrivedMs" | "update">;

/** The rows within the window are merged into this many. Lower: deleted content outlives the window by more. */
const WINDOW_PARTS = 8;
/** Only fingerprints depend on the cluster, and none is used here. */
const ANY_CLUSTER = "0".repeat(32) as ClusterId;

/** Returns the updates of one incarnation, oldest first: one for those before the window, and a few for the rest. */
export function mergeByAge(updates: readonly TimedUpdate[], { sinceMs, lengthMs }: DeletionWindow): TimedUpdate[] {
  const partOf = ({ arrivedMs }: TimedUpdate): number =>
    arrivedMs < sinceMs ? -1 : Math.floor((arrivedMs * WINDOW_PARTS) / lengthMs);
  const parts = [...Map.groupBy(updates, partOf)].sort(([a], [b]) => a - b);
  return parts.map(([part, together]) => (part < 0 ? mergeWithoutDeleted(together) : mergeTimed(together)));
}

/** Merges updates of one incarnation that are older than the window. */
export function mergeWithoutDeleted(updates: readonly TimedUpdate[]): TimedUpdate {
  const merged = mergeTimed(updates);
  if (!hasDeletions(merged)) return merged;
  const { parts, deleteSet, waiting } = separateWaiting([merged.update], ANY_CLUSTER);
  if (parts.length === 0) return merged;
  const compacted = compactUpdates(parts, deleteSet);
  return { ...merged, update: waiting === undefined ? compacted : mergeUpdates([compacted, waiting]) };
}

export function mergeTimed(updates: readonly TimedUpdate[]): TimedUpdate {
  const arrivedMs = updates.reduce((last, timed) => Math.max(last, timed.arrivedMs), 0);
  return { arrivedMs, update: mergeUpdates(updates.map(({ update }) => update)) };
}

export function hasDeletions({ update }: TimedUpdate): boolean {
  return scanUpdate(update, MERGED_LIMITS).deletes.length > 0;
}
