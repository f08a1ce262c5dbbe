/**
 * Loads a document's entry from the store: the last lattice checkpoint, plus the log rows after it.
 *
 * A damaged row must neither stop the peer nor spread to others. It is quarantined, and the lattice is rebuilt from the
 * intact rows. Rows that depend on the lost one become pending. The smaller lattice changes the document's fingerprint,
 * so anti-entropy fetches the missing content from other peers.
 */
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import { assert, equalBytes, toHex } from "@yarrow/protocol";
import { absorb } from "../document/lattice/absorb.ts";
import { DeferredLattice } from "../document/lattice/deferred-lattice.ts";
import { decodeFence } from "../document/fences/fence.ts";
import { equalFingerprints, fromBytes } from "../document/lattice/fingerprint.ts";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import { documentKey } from "../document/names/keys.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import type { MadeOn } from "../event.ts";
import type { DocumentRow, LogSegment, SnapshotRow, Store } from "../store.ts";
import { Entry, isFenceDamaged } from "./entry.ts";
import { readRows } from "./stored-updates.ts";

/** Maximum number of rows that `loadAbsent` reads. */
const PRESENT_MAX = 32;

export interface Named {
  readonly name: string;
  /** The name's key, if already known. This saves hashing the name. */
  readonly key?: DocumentKey;
}

export interface Loaded {
  readonly entry: Entry;
  /** A description of the damage, or undefined if there was none. */
  readonly damage: string | undefined;
}

/**
 * Loads a document, or creates an empty entry for a new name. The caller must rebuild a damaged entry. `known` saves
 * reading the log, if it has the document's present content.
 */
export function loadEntry(store: Store, key: FingerprintKey, name: string, known?: MadeOn): Loaded {
  // Look up by key: streamed documents arrive in key order, so consecutive reads hit the same pages. For a known
  // document, the pages of its name have just been read.
  const row = known === undefined ? store.readDocumentByKey(documentKey(name)) : store.readDocument(name);
  if (row?.name !== name) return { entry: emptyEntry(key, name, documentKey(name)), damage: undefined };
  const deferred = known && deferredOf(key, row, known);
  const entry = new Entry({
    name,
    key: row.key,
    row,
    incarnation: row.incarnation,
    fence: row.fence === undefined ? new Set() : decodeFence(row.fence),
    lattice: deferred ?? new Lattice(key),
  });
  loadPending(store, entry);
  if (isFenceDamaged(row)) return { entry, damage: "the list of fenced client ids" };
  if (deferred === undefined) return { entry, damage: foldFromCheckpoint(store, key, entry, row) };
  entry.uncheckedBytes = row.tailBytes;
  return { entry, damage: undefined };
}

/** Undefined unless the record describes exactly the known updates. An outdated one has counted fewer bytes. */
function deferredOf(key: FingerprintKey, row: DocumentRow, known: MadeOn): DeferredLattice | undefined {
  if (known.overwritten === undefined || row.quarantined || row.headBytes > 0) return undefined;
  if (row.incarnation !== known.incarnation || toHex(row.fingerprint) !== known.fingerprint) return undefined;
  const { updates, clients } = known.overwritten;
  const bytes = updates.reduce((sum, { length }) => sum + length, 0);
  return bytes === row.tailBytes ? new DeferredLattice(key, updates, fromBytes(row.fingerprint), clients) : undefined;
}

/**
 * Creates entries for the names that do not exist, using one range read. Streamed names have neighboring keys. Names
 * beyond the range that was read are left out.
 */
export function loadAbsent(store: Store, key: FingerprintKey, named: readonly Named[]): Entry[] {
  const found = named
    .map((one) => ({ name: one.name, key: one.key ?? documentKey(one.name) }))
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const [first] = found;
  if (first === undefined) return [];
  const present = new Set<DocumentKey>();
  if (store.readDocumentByKey(first.key) !== undefined) present.add(first.key);
  const rows = store.listDocumentsByKey(first.key, PRESENT_MAX);
  for (const row of rows) present.add(row.key);
  const told = rows.length < PRESENT_MAX ? undefined : rows[rows.length - 1]!.key;
  const absent = found.filter((one) => (told === undefined || one.key <= told) && !present.has(one.key));
  return absent.map((one) => emptyEntry(key, one.name, one.key));
}

function emptyEntry(key: FingerprintKey, name: string, found: DocumentKey): Entry {
  return new Entry({
    name,
    key: found,
    row: undefined,
    incarnation: 0,
    fence: new Set(),
    lattice: new Lattice(key),
  });
}

function loadPending(store: Store, entry: Entry): void {
  entry.pending = [];
  entry.pendingBytes = 0;
  for (const pending of store.readPending(entry.row!.id)) {
    if (pending.segment === undefined) continue;
    entry.pending.push({ id: pending.id, segment: pending.segment });
    entry.pendingBytes += pending.segment.update.length;
  }
}

/** Returns a description of any damage. */
function foldFromCheckpoint(store: Store, key: FingerprintKey, entry: Entry, row: DocumentRow): string | undefined {
  const checkpoint = store.readCheckpoint(row.id);
  if (checkpoint !== undefined) {
    if (checkpoint.lattice === undefined) return "the lattice checkpoint";
    // If no row follows the checkpoint, the stored fingerprint is valid, unless the store had to reconstruct the
    // record.
    const isRecorded = checkpoint.sequence === row.lastSequence && !row.quarantined;
    entry.lattice = isRecorded
      ? Lattice.restore(checkpoint.lattice, key, fromBytes(row.fingerprint))
      : Lattice.decode(checkpoint.lattice, key);
    entry.checkpointSequence = checkpoint.sequence;
  }
  for (const logRow of readRows(store, row, entry.checkpointSequence)) {
    if (logRow.segments === undefined) return `log row ${logRow.sequence}`;
    foldRow(entry, logRow.segments);
  }
  // The store found the record itself damaged and reconstructed it, but it cannot reconstruct the fingerprint.
  const recorded = equalFingerprints(entry.lattice.fingerprint, fromBytes(row.fingerprint));
  return row.quarantined && !recorded ? "the document's record" : undefined;
}

function foldRow(entry: Entry, segments: readonly LogSegment[]): void {
  for (const segment of segments) {
    absorb(entry.lattice, scanUpdate(segment.update, MERGED_LIMITS));
    entry.uncheckedBytes += segment.update.length;
  }
}

/**
 * The snapshot that precedes an incarnation's oldest retained row: its base, or a head whose rows were not retained.
 */
export function readBeginning(
  store: Pick<Store, "readLog" | "readSnapshot">,
  row: DocumentRow,
  incarnation: Incarnation,
): SnapshotRow | undefined {
  const base = store.readSnapshot(row.id, incarnation, "base");
  if (base !== undefined) return base;
  const head = store.readSnapshot(row.id, incarnation, "head");
  if (head === undefined) return undefined;
  const [oldest] = store.readLog(row.id, incarnation, 0, 1);
  return oldest === undefined || oldest.sequence > head.sequence ? head : undefined;
}

/**
 * Rebuilds an entry in place from its intact rows. `record` must call `setAside` and write the document's record in one
 * transaction. It returns false if the disk is full, and then the entry is rebuilt only in memory.
 */
export function rebuildEntry(
  store: Store,
  key: FingerprintKey,
  entry: Entry,
  record: (entry: Entry, setAside: () => void) => boolean,
): boolean {
  const { row } = entry;
  assert(row !== undefined, "only a stored document can be damaged");
  const writes: (() => void)[] = [];
  entry.lattice = new Lattice(key);
  entry.checkpointSequence = 0;
  entry.uncheckedBytes = 0;
  const salvaged: LogSegment[] = [];
  const head = salvageSnapshot(store, entry, row, writes, salvaged);
  let tailBytes = 0;
  // An outdated record does not know the latest rows.
  let lastSequence = Math.max(row.lastSequence, head.sequence);
  for (const logRow of readRows(store, { id: row.id, incarnation: entry.incarnation }, head.sequence)) {
    lastSequence = Math.max(lastSequence, logRow.sequence);
    if (logRow.segments === undefined) writes.push(() => store.quarantineLog(logRow.sequence));
    for (const segment of logRow.segments ?? []) {
      salvage(entry, segment, salvaged);
      tailBytes += segment.update.length;
    }
  }
  const waiting = stillWaiting(entry, salvaged);
  entry.row = { ...row, isFenceLost: entry.isFenceLost, lastSequence, headBytes: head.bytes, tailBytes };
  const recorded = record(entry, () => {
    for (const write of writes) write();
    for (const segment of waiting) store.addPending(row.id, segment);
    // Loading reads the checkpoint and the rows, not the snapshot. Content that is only in the snapshot must be
    // checkpointed.
    store.writeCheckpoint(row.id, { sequence: lastSequence, lattice: entry.lattice.encode() });
  });
  if (!recorded) return false;
  entry.checkpointSequence = lastSequence;
  entry.uncheckedBytes = 0;
  loadPending(store, entry);
  return true;
}

/** Absorbs the head snapshot. If it is lost, any base replaces it, because all rows after the base are retained. */
function salvageSnapshot(
  store: Store,
  entry: Entry,
  row: DocumentRow,
  writes: (() => void)[],
  waiting: LogSegment[],
): { readonly sequence: number; readonly bytes: number } {
  const { incarnation } = entry;
  const head = store.readSnapshot(row.id, incarnation, "head");
  if (head?.update !== undefined && head.stateVector !== undefined) {
    salvage(entry, { principal: "", source: "repair", update: head.update }, waiting);
    return { sequence: head.sequence, bytes: head.update.length };
  }
  const base = readBeginning(store, row, incarnation);
  // History started at this head. Without a damaged base in its place, the later rows would pass for all of it.
  if (base?.kind === "head") writes.push(() => store.copyHeadToBase(row.id, incarnation));
  if (head !== undefined) writes.push(() => store.quarantineSnapshot(row.id, incarnation, "head"));
  if (base?.update === undefined) return { sequence: 0, bytes: 0 };
  const { update, sequence } = base;
  salvage(entry, { principal: "", source: "repair", update }, waiting);
  const stateVector = entry.lattice.encodeStateVector();
  writes.push(() =>
    store.writeSnapshot({ document: row.id, incarnation, kind: "head", sequence, stateVector, update }),
  );
  return { sequence, bytes: update.length };
}

/** Absorbs an intact segment. Any part whose dependencies were lost is added to `waiting`. */
function salvage(entry: Entry, segment: LogSegment, waiting: LogSegment[]): void {
  const { remainder } = absorb(entry.lattice, scanUpdate(segment.update, MERGED_LIMITS));
  entry.uncheckedBytes += segment.update.length;
  if (remainder !== undefined) waiting.push({ ...segment, update: remainder });
}

/**
 * Retries the waiting segments, because a later row may contain their dependencies from an earlier repair. Whatever is
 * absorbed here is already in the log. Returns what must become pending.
 */
function stillWaiting(entry: Entry, segments: readonly LogSegment[]): LogSegment[] {
  const waiting = absorbAll(entry.lattice, segments);
  return waiting.filter(({ update }) => !entry.pending.some(({ segment }) => equalBytes(segment.update, update)));
}

/** Absorbs updates in whatever order their dependencies allow. Returns the parts that still lack some. */
export function absorbAll<T extends { readonly update: Uint8Array }>(
  lattice: Lattice,
  updates: readonly T[],
): readonly T[] {
  let waiting = updates;
  for (let moved = true; moved;) {
    moved = false;
    waiting = waiting.flatMap((one) => {
      const { accepted, remainder } = absorb(lattice, scanUpdate(one.update, MERGED_LIMITS));
      moved ||= accepted !== undefined;
      return remainder === undefined ? [] : [{ ...one, update: remainder }];
    });
  }
  return waiting;
}
