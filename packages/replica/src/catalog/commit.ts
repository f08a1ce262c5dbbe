/**
 * Group commit: writes all staged changes of a batch in one transaction. If that fails, each document is retried in its
 * own transaction, so that only the documents that fail alone are rejected.
 *
 * The retry works on documents, not on events. A step also changes in-memory state, such as seen message ids and
 * anti-entropy progress, and replaying its events would apply those changes twice. As a result, a client that writes to
 * a document in the same batch as an oversized update must reconnect once too.
 */
import type { TreeItem } from "@yarrow/protocol";
import { assert, lastErasure, YarrowError } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import { encodeFence } from "../document/fences/fence.ts";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import { toBytes } from "../document/lattice/fingerprint.ts";
import { asRefusal } from "./failure.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, LogSegment, Store } from "../store.ts";
import { StoreFailedError, StoreFullError } from "../store.ts";
import type { Catalog } from "./catalog.ts";
import type { Entry } from "./entry.ts";
import type { StagedChange } from "./staged-change.ts";

export type CommitOutcome =
  | { readonly change: StagedChange; readonly committed: true }
  | { readonly change: StagedChange; readonly committed: false; readonly error: YarrowError };

export interface CommitParts {
  readonly store: Store;
  readonly tree: SetTree;
  readonly catalog: Catalog;
  readonly config: ReplicaConfig;
  /** Local clock in ms since 1970. */
  readonly now: number;
}

/** Throws StoreFailedError. Rejections and errors that affect a single document are returned as outcomes. */
export function commitChanges(parts: CommitParts, changes: readonly StagedChange[]): CommitOutcome[] {
  const dirty = changes.filter((change) => change.dirty && change.failure === undefined);
  const failure = dirty.length === 0 ? undefined : attempt(parts, dirty);
  return changes.map((change) => {
    if (change.failure !== undefined) return { change, committed: false, error: change.failure };
    if (failure === undefined || !change.dirty) return { change, committed: true };
    const error = dirty.length === 1 ? failure : attempt(parts, [change]);
    return error === undefined ? { change, committed: true } : { change, committed: false, error };
  });
}

/** A full disk refuses the changes only when the store has nothing left to give up for them. */
function attempt(parts: CommitParts, changes: readonly StagedChange[]): YarrowError | undefined {
  let error = attemptOnce(parts, changes);
  while (error instanceof StoreFullError && parts.store.reclaimSpace?.()) error = attemptOnce(parts, changes);
  return error;
}

function attemptOnce(parts: CommitParts, changes: readonly StagedChange[]): YarrowError | undefined {
  const { store, tree, catalog, now } = parts;
  tree.begin();
  try {
    const rows = store.transaction(() => {
      const written = changes.map((change) => writeChange(parts, change));
      tree.replaceAll(changes.flatMap(({ entry }) => treeItem(entry, catalog.key)));
      return written;
    });
    changes.forEach((change, i) => catalog.published(change.entry, rows[i]!, now));
    return undefined;
  } catch (error) {
    tree.rollback();
    if (error instanceof StoreFailedError) throw error;
    return error instanceof YarrowError ? error : asRefusal(changes[0]!.entry.name, error);
  }
}

function writeChange(parts: CommitParts, change: StagedChange): DocumentRow {
  const { store } = parts;
  // History is ordered by arrival time, so it must never decrease, even if the clock was set back before this start.
  const arrivedMs = Math.max(Math.floor(parts.now), store.lastArrivalMs());
  const { entry, deletedBy } = change;
  const row = entry.row ?? store.createDocument(entry.name, entry.key);
  // A new document has no earlier incarnation to end.
  if (change.moved && entry.row !== undefined) endIncarnation(store, row, change.stranded, arrivedMs);
  let { lastSequence } = row;
  let rowBytes = 0;
  if (change.segments.length > 0 || change.moved) {
    const segments = entry.alive ? change.segments : [];
    for (const segment of segments) rowBytes += segment.update.length;
    lastSequence = store.appendLog({
      document: row.id,
      incarnation: entry.incarnation,
      arrivedMs,
      segments,
      deletedBy,
    });
  }
  writePending(store, change, row);
  checkpointIfDue(parts, entry, row, lastSequence, rowBytes, change.moved);
  // The fence of a reused name can hold many thousands of ids, which a keystroke must not sort and write again.
  const storedFence = change.fenceGrew || parts.catalog.quarantined.has(entry.name) ? undefined : row.fence;
  const written: DocumentRow & { readonly fence: Uint8Array } = {
    ...row,
    incarnation: entry.incarnation,
    fence: storedFence ?? encodeFence(entry.fence),
    fingerprint: toBytes(entry.latticeFingerprint),
    lastSequence,
    lastArrivalMs: arrivedMs,
    tailBytes: (change.moved ? 0 : row.tailBytes) + rowBytes,
    headBytes: change.moved ? 0 : row.headBytes,
    isFenceLost: entry.isFenceLost,
    quarantined: entry.isFenceLost || (!change.moved && row.quarantined),
  };
  store.writeDocument(written, storedFence !== undefined);
  // Erase last, so that the record of the incarnation that just ended is removed with its rows.
  if (isErasure(change)) store.eraseBefore(row.id, lastErasure(entry.incarnation));
  return written;
}

function treeItem(entry: Entry, key: FingerprintKey): TreeItem[] {
  const digest = entry.digest(key);
  return digest === undefined ? [] : [{ key: entry.key, digest }];
}

/** Saves a rebuilt document and quarantines its damaged rows. Returns false if the disk is full. */
export function mendDocument(
  store: Store,
  tree: SetTree,
  key: FingerprintKey,
  entry: Entry,
  setAside: () => void,
): boolean {
  assert(entry.row !== undefined, "only a stored document can be damaged");
  const row = {
    ...entry.row,
    fence: encodeFence(entry.fence),
    fingerprint: toBytes(entry.lattice.fingerprint),
    quarantined: true,
  };
  const digest = entry.digest(key);
  tree.begin();
  try {
    store.transaction(() => {
      setAside();
      if (digest !== undefined) tree.replace(entry.key, digest);
      store.writeDocument(row);
    });
  } catch (error) {
    tree.rollback();
    if (error instanceof StoreFullError) return false;
    throw error;
  }
  entry.row = row;
  return true;
}

/**
 * True if the change passes an erasure, whether that happened here, on another peer, or while this peer was offline.
 */
export function isErasure({ entry, fromIncarnation }: StagedChange): boolean {
  return fromIncarnation > 0 && lastErasure(entry.incarnation) > fromIncarnation;
}

/**
 * The ended incarnation's rows stay for the history window, and its stranded updates become the last of them. That row
 * has the time of the deletion, so no point-in-time read includes it.
 */
function endIncarnation(store: Store, row: DocumentRow, segments: readonly LogSegment[], arrivedMs: number): void {
  if (segments.length > 0) store.appendLog({ document: row.id, incarnation: row.incarnation, arrivedMs, segments });
  store.clearPending(row.id);
  store.deleteCheckpoint(row.id);
}

function writePending(store: Store, change: StagedChange, row: DocumentRow): void {
  if (change.removedPending.length === 0 && change.addedPending.length === 0) return;
  for (const id of change.removedPending) store.deletePending(row.id, id);
  for (const segment of change.addedPending) store.addPending(row.id, segment);
  // Only the store knows the new row ids, so read them back. This path is rare.
  change.entry.pending = store
    .readPending(row.id)
    .flatMap((pending) => (pending.segment === undefined ? [] : [{ id: pending.id, segment: pending.segment }]));
}

/**
 * Writes the lattice only once the rows since the last checkpoint are larger than it, so a keystroke does not rewrite a
 * large one.
 */
function checkpointIfDue(
  { store, config }: CommitParts,
  entry: Entry,
  row: DocumentRow,
  sequence: number,
  rowBytes: number,
  moved: boolean,
): void {
  if (moved) {
    entry.checkpointSequence = 0;
    entry.uncheckedBytes = 0;
  }
  entry.uncheckedBytes += rowBytes;
  if (entry.uncheckedBytes <= config.checkpointBytes || entry.uncheckedBytes <= entry.lattice.byteSize) return;
  store.writeCheckpoint(row.id, { sequence, lattice: entry.lattice.encode() });
  entry.checkpointSequence = sequence;
  entry.uncheckedBytes = 0;
}
