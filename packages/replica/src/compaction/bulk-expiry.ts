/**
 * Expires the whole history of many small documents in one transaction. Most records are written once, and a commit for
 * each would write hundreds of times their size. The result is that of a compaction followed by a retirement: a head
 * snapshot and a checkpoint, without log rows or a base.
 */
import type { Entry } from "../catalog/entry.ts";
import { readStored } from "../catalog/stored-updates.ts";
import { encodeFence } from "../document/fences/fence.ts";
import type { DocumentRow } from "../store.ts";
import { tryTransaction } from "../store.ts";
import { doWork } from "../work/do-work.ts";
import type { CompactorParts } from "./compactor.ts";

/** The largest document that is compacted here, on the event loop. */
const SMALL_BYTES_MAX = 16 * 1024;
/** A batch is full when its documents have this size. Higher: longer pauses for clients. */
const BATCH_BYTES_MAX = 256 * 1024;
/** A small head may cover any number of rows. A document with more than this is retired in portions. */
const COVERED_ROWS_MAX = 64;

export type BulkExpiryParts = Pick<CompactorParts, "config" | "store" | "catalog" | "emit">;

interface Expired {
  readonly entry: Entry;
  readonly row: DocumentRow;
  /** Undefined if the stored head covers all rows. */
  readonly snapshot: Uint8Array | undefined;
}

/** One batch. Fill and commit it in one step, while nothing is staged. */
export class BulkExpiry {
  readonly #parts: BulkExpiryParts;
  readonly #arrivedBeforeMs: number;
  readonly #expired: Expired[] = [];
  #bytes = 0;

  constructor(parts: BulkExpiryParts, arrivedBeforeMs: number) {
    this.#parts = parts;
    this.#arrivedBeforeMs = arrivedBeforeMs;
  }

  get isFull(): boolean {
    return this.#bytes >= BATCH_BYTES_MAX;
  }

  /** Returns false if the document is large or damaged, or if some of its history must stay. */
  add(entry: Entry): boolean {
    const { store, config } = this.#parts;
    const { row } = entry;
    if (row === undefined || !entry.alive || entry.compacting || !this.#qualifies(row)) return false;
    const { parts, damage } = readStored(store, row);
    if (damage !== undefined || parts.length === 0) return false;
    let snapshot: Uint8Array | undefined;
    if (row.tailBytes > 0 || parts.length > 1) {
      const deleteSet = entry.lattice.encodeDeleteSet();
      const result = doWork({ kind: "compact", parts, deleteSet, keepDeleted: config.keepDeleted > 0 });
      if (result.kind !== "compact") return false;
      snapshot = result.snapshot;
    } else if (store.readSnapshotHeader(row.id, row.incarnation, "head")?.sequence !== row.lastSequence) return false;
    this.#expired.push({ entry, row, snapshot });
    this.#bytes += row.headBytes + row.tailBytes;
    return true;
  }

  /** Returns false if the disk is full. Nothing has changed then. */
  commit(): boolean {
    const { store, emit } = this.#parts;
    if (this.#expired.length === 0) return true;
    if (!tryTransaction(store, () => this.#expired.forEach((expired) => this.#write(expired)))) return false;
    for (const { entry, row, snapshot } of this.#expired) {
      entry.checkpointSequence = row.lastSequence;
      entry.uncheckedBytes = 0;
      if (snapshot === undefined) continue;
      entry.row = compacted(row, snapshot);
      const bytesBefore = row.headBytes + row.tailBytes;
      emit({ type: "observe", fact: { kind: "compacted", name: row.name, bytesBefore, bytesAfter: snapshot.length } });
    }
    return true;
  }

  #qualifies({ id, name, incarnation, lastSequence, headBytes, tailBytes }: DocumentRow): boolean {
    const { store, config, catalog } = this.#parts;
    return (
      headBytes + tailBytes <= Math.min(SMALL_BYTES_MAX, config.inlineWorkBytes) &&
      !catalog.quarantined.has(name) &&
      store.heldAfter(name) >= lastSequence &&
      store.lastSequenceBefore(id, incarnation, this.#arrivedBeforeMs) === lastSequence &&
      (headBytes === 0 || store.readLog(id, incarnation, 0, COVERED_ROWS_MAX + 1).length <= COVERED_ROWS_MAX)
    );
  }

  #write({ entry: { lattice, fence }, row, snapshot }: Expired): void {
    const { store } = this.#parts;
    const { id, incarnation, lastSequence: sequence } = row;
    store.deleteLog(id, incarnation, sequence);
    store.deleteSnapshot(id, incarnation, "base");
    store.writeCheckpoint(id, { sequence, lattice: lattice.encode() });
    if (snapshot === undefined) return;
    const stateVector = lattice.encodeStateVector();
    store.writeSnapshot({ document: id, incarnation, kind: "head", sequence, stateVector, update: snapshot });
    store.writeDocument({ ...compacted(row, snapshot), fence: encodeFence(fence) });
  }
}

function compacted(row: DocumentRow, snapshot: Uint8Array): DocumentRow {
  return { ...row, headBytes: snapshot.length, tailBytes: 0 };
}
