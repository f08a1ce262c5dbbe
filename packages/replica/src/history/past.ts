/**
 * Point-in-time reads: reconstructs a document from a snapshot and the log rows that arrived up to a given time.
 *
 * 1. Every row that arrived at or before that time is included, with all rows of that millisecond. Each row is one
 *    batch.
 * 2. History is available from the store's `prunedThroughMs` on. Earlier times are refused for every document, because
 *    some rows are gone.
 * 3. Replay may start from a snapshot only if no retained row lies between the requested time and the snapshot's end.
 *    Only then had all of the snapshot's content arrived.
 */
import type { Incarnation } from "@yarrow/protocol";
import { isAlive, lastErasure } from "@yarrow/protocol";
import { readBeginning } from "../catalog/entry-loader.ts";
import { MISSING_ROWS, lacksRows, readStored, readUpdates } from "../catalog/stored-updates.ts";
import { listVisible } from "../document/names/reserved-names.ts";
import { isLost } from "../catalog/lost.ts";
import type { ArrivalSequence, DocumentRow, DocumentsQuery, SnapshotRow, Store } from "../store.ts";

/** The read-only part of a store, which may belong to a running replica or to a copy. */
export type PastStore = Pick<
  Store,
  | "readDocument"
  | "listDocuments"
  | "readLog"
  | "readLogBefore"
  | "readSnapshot"
  | "incarnationBefore"
  | "lastSequenceBefore"
  | "prunedThroughMs"
>;

export type PastDocument =
  /** The rows for that time are pruned or damaged. This document's history is available from `oldestMs` on. */
  | { readonly state: "gone"; readonly oldestMs: number }
  /** The document did not exist yet. `firstMs` is when it was created, if ever. */
  | { readonly state: "absent"; readonly firstMs: number | undefined }
  /** The document has since been erased, together with its history. */
  | { readonly state: "erased" }
  | PastContent;

export interface PastContent {
  readonly state: "alive" | "deleted";
  readonly row: DocumentRow;
  readonly incarnation: Incarnation;
  /** Yjs V1 updates, oldest first, that list all their deletions. Empty if the document was deleted. */
  readonly parts: readonly Uint8Array[];
  /** The last included row of this incarnation, or 0 if that row is only in a snapshot. */
  readonly through: ArrivalSequence;
  /** When that row arrived. Undefined if it has been pruned. */
  readonly changedMs: number | undefined;
  /** True if rows of that time are unreadable, or may be missing. */
  readonly damaged: boolean;
}

export interface PastListing {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: Incarnation;
  readonly changedMs: number | undefined;
}

export interface PastQuery extends Pick<DocumentsQuery, "prefix" | "after" | "limit"> {
  readonly deleted: boolean;
}

/** Reads one document as it was at `timeMs`. */
export function readPast(store: PastStore, name: string, timeMs: number): PastDocument {
  const oldestMs = store.prunedThroughMs();
  if (timeMs < oldestMs) return { state: "gone", oldestMs };
  const row = store.readDocument(name);
  if (row === undefined) return { state: "absent", firstMs: undefined };
  const found = incarnationAt(store, row, timeMs);
  if ((isLost(row) || lacksRows(row, 0, 0)) && timeMs >= row.lastArrivalMs && found?.incarnation !== row.incarnation) {
    const { incarnation, lastArrivalMs: changedMs } = row;
    return { state: "alive", row, incarnation, parts: [], through: 0, changedMs, damaged: true };
  }
  if (found === undefined && lastErasure(row.incarnation) > 0) return { state: "erased" };
  if (found === undefined) return { state: "absent", firstMs: firstArrival(store, row) };
  const { incarnation, through } = found;
  const changedMs = arrivalOf(store, row, incarnation, through);
  const shared = { row, incarnation, through, changedMs };
  if (!isAlive(incarnation)) return { ...shared, state: "deleted", parts: [], damaged: false };
  const start = findStart(store, row, incarnation, through);
  if (typeof start === "number") return { state: "gone", oldestMs: start };
  const { parts, damage } = readUpdates(store, { id: row.id, incarnation }, start ?? 0, through);
  const damaged = damage !== undefined || (incarnation === row.incarnation && mayLackRows(store, row, start));
  return { ...shared, state: "alive", parts, damaged };
}

/** A row that is missing or set aside has no time, so it may belong to any state that is not older than the head. */
function mayLackRows(store: PastStore, row: DocumentRow, start: SnapshotRow | undefined): boolean {
  if (!row.quarantined && readStored(store, row).damage !== MISSING_ROWS) return false;
  return start?.kind === "head" || store.readSnapshot(row.id, row.incarnation, "head")?.update === undefined;
}

/** The updates of an incarnation that has ended, as far as they can be read. Empty once its history has expired. */
export function readEnded(store: PastStore, row: DocumentRow, incarnation: Incarnation): Uint8Array[] {
  const head = store.readSnapshot(row.id, incarnation, "head");
  const start = head?.update === undefined ? store.readSnapshot(row.id, incarnation, "base") : head;
  return readUpdates(store, { id: row.id, incarnation }, start?.update === undefined ? 0 : start).parts;
}

/** The arrival time of the document's last change or deletion up to `timeMs`, or 0 if none is known. */
export function lastArrivalOf(store: PastStore, name: string, timeMs: number): number {
  const row = store.readDocument(name);
  const found = row && incarnationAt(store, row, timeMs);
  return row === undefined || found === undefined ? 0 : (arrivalOf(store, row, found.incarnation, found.through) ?? 0);
}

/** Lists a page of the documents that existed at `timeMs`, by name. Undefined if that time has been pruned. */
export function listPast(store: PastStore, timeMs: number, query: PastQuery): PastListing[] | undefined {
  if (timeMs < store.prunedThroughMs()) return undefined;
  const listed: PastListing[] = [];
  const { limit, deleted, ...place } = query;
  for (let after = query.after; ;) {
    const from = after === undefined ? place : { ...place, after };
    const rows = listVisible(store, { ...from, limit: Math.max(limit, 64), include: "all" });
    for (const row of rows) {
      const found = incarnationAt(store, row, timeMs);
      if (found === undefined || (!deleted && !isAlive(found.incarnation))) continue;
      const { incarnation, through } = found;
      const changedMs = arrivalOf(store, row, incarnation, through);
      listed.push({ name: row.name, state: isAlive(incarnation) ? "alive" : "deleted", incarnation, changedMs });
      if (listed.length >= limit) return listed;
    }
    after = rows.at(-1)?.name;
    if (after === undefined) return listed;
  }
}

interface Found {
  readonly incarnation: Incarnation;
  readonly through: ArrivalSequence;
}

/** The incarnation of the last row up to `timeMs`, or else the one that began before all retained rows. */
function incarnationAt(store: PastStore, row: DocumentRow, timeMs: number): Found | undefined {
  let incarnation = store.incarnationBefore(row.id, row.incarnation + 1);
  for (; incarnation > 0; incarnation = store.incarnationBefore(row.id, incarnation)) {
    const through = store.lastSequenceBefore(row.id, incarnation, timeMs + 1);
    if (through > 0 || beganBefore(store, row, incarnation)) return { incarnation, through };
  }
  return undefined;
}

/**
 * True if the incarnation has content older than its oldest retained row. Avoids reading large snapshots where
 * possible.
 */
function beganBefore(store: PastStore, row: DocumentRow, incarnation: Incarnation): boolean {
  const [oldest] = store.readLog(row.id, incarnation, 0, 1);
  return oldest === undefined || readBeginning(store, row, incarnation) !== undefined;
}

/**
 * The snapshot to start the replay from. Undefined means start from the first row. A number means that history is only
 * available from that time on.
 */
function findStart(
  store: PastStore,
  row: DocumentRow,
  incarnation: Incarnation,
  through: ArrivalSequence,
): SnapshotRow | number | undefined {
  const [next] = store.readLog(row.id, incarnation, through, 1);
  const holdsOnlyThat = (snapshot: SnapshotRow): boolean => next === undefined || next.sequence > snapshot.sequence;
  const head = store.readSnapshot(row.id, incarnation, "head");
  if (head?.update !== undefined && holdsOnlyThat(head)) return head;
  const first = readBeginning(store, row, incarnation);
  if (first === undefined || (first.update !== undefined && holdsOnlyThat(first))) return first;
  // The base is damaged, or replaced a damaged one. States before the end of the intact snapshot cannot be
  // reconstructed.
  const sound = first.update === undefined ? head : first;
  return sound === undefined ? Number.POSITIVE_INFINITY : lastArrivalThrough(store, row, incarnation, sound.sequence);
}

function lastArrivalThrough(
  store: PastStore,
  row: DocumentRow,
  incarnation: Incarnation,
  through: ArrivalSequence,
): number {
  const last = store.readLogBefore(row.id, through + 1, 1).find((logRow) => logRow.incarnation === incarnation);
  return last?.arrivedMs ?? store.prunedThroughMs();
}

function arrivalOf(
  store: PastStore,
  row: DocumentRow,
  incarnation: Incarnation,
  sequence: ArrivalSequence,
): number | undefined {
  return sequence === 0 ? undefined : store.readLog(row.id, incarnation, sequence - 1, 1)[0]?.arrivedMs;
}

function firstArrival(store: PastStore, row: DocumentRow): number | undefined {
  let first: number | undefined;
  let incarnation = store.incarnationBefore(row.id, row.incarnation + 1);
  for (; incarnation > 0; incarnation = store.incarnationBefore(row.id, incarnation)) {
    first = store.readLog(row.id, incarnation, 0, 1)[0]?.arrivedMs ?? first;
  }
  return first;
}
