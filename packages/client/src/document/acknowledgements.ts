/**
 * Tracks which of a document's insertions and deletions are on a peer's disk.
 *
 * Invariants
 *
 * 1. A peer sends only what it has committed, so its state vectors and updates are acknowledgements. Nothing else is:
 *    not `synced`, not an update from another tab, and not the presence of an edit in the offline copy.
 * 2. Every transaction is queued until acknowledgements cover all of its clock ranges. A deletion advances no clock, so
 *    deleted ranges are tracked separately from inserted ones.
 * 3. Invisible deletions need no acknowledgement once nothing else is unsaved. Until then, they may be invisible only
 *    because of an unsaved edit.
 */
import * as Y from "yjs";
import { areInvisible, marksIn } from "./invisible-deletions.ts";
import type { Deletion, Mark } from "./invisible-deletions.ts";

/** A key and a half-open range of clocks. The key is the client id for insertions, and `-1 - id` for deletions. */
type Range = readonly [key: number, start: number, end: number];

/** For each key, the sorted boundaries of disjoint ranges: start, end, start, end and so on. */
export type RangeSet = Map<number, number[]>;

interface Change {
  readonly doc: Y.Doc;
  readonly ranges: readonly Range[];
  /** The marks that the transaction has deleted. */
  readonly marks: readonly Mark[];
}

export class Acknowledgements {
  /** Everything that is known to be on a peer's disk. */
  ranges: RangeSet = new Map();
  /** The number of transactions queued so far, and how many of those are acknowledged. */
  queued = 0;
  settled = 0;
  /** The unacknowledged transactions, by their position in the queue. */
  readonly #queue = new Map<number, Change>();

  get isSaved(): boolean {
    return this.settled === this.queued;
  }

  covers(range: Range): boolean {
    return this.#missing([range]).length === 0;
  }

  /** Queues a transaction, or acknowledges it if it only applied an update from a peer. */
  track({ doc, beforeState, afterState, deleteSet }: Y.Transaction, isFromPeer: boolean): void {
    const ranges = deletedRanges(deleteSet);
    for (const [client, end] of afterState) {
      const start = beforeState.get(client) ?? 0;
      if (start < end) ranges.push([client, start, end]);
    }
    if (isFromPeer) return this.#add(ranges);
    const missing = this.#missing(ranges);
    if (missing.length === 0) return;
    const marks = missing.flatMap((range) => (range[0] < 0 ? marksIn(doc, deletionOf(range)) : []));
    const change = { doc, ranges: missing, marks };
    if (this.isSaved && this.#areInvisible([change])) this.#join(missing);
    else this.#queue.set(this.queued++, change);
  }

  addStateVector(stateVector: Uint8Array): void {
    this.#add([...Y.decodeStateVector(stateVector)].map(([client, end]) => [client, 0, end]));
  }

  addUpdate(update: Uint8Array): void {
    const { structs, ds } = Y.decodeUpdate(update);
    const ranges = deletedRanges(ds);
    for (const struct of structs) {
      // Anything else is a placeholder for a gap in the update.
      if (struct instanceof Y.Item || struct instanceof Y.GC)
        ranges.push([struct.id.client, struct.id.clock, struct.id.clock + struct.length]);
    }
    this.#add(ranges);
  }

  /** Adds the acknowledgements that another tab has received, or that were stored with the offline copy. */
  restore(stored: RangeSet | undefined): void {
    const ranges: Range[] = [];
    for (const [key, bounds] of stored ?? []) {
      for (let at = 0; at < bounds.length; at += 2) ranges.push([key, bounds[at]!, bounds[at + 1]!]);
    }
    this.#add(ranges);
  }

  #add(ranges: readonly Range[]): void {
    this.#join(ranges);
    while (!this.isSaved && this.#missing(this.#queue.get(this.settled)!.ranges).length === 0)
      this.#queue.delete(this.settled++);
    if (!this.#areInvisible(this.#queue.values())) return;
    for (const change of this.#queue.values()) this.#join(change.ranges);
    this.#queue.clear();
    this.settled = this.queued;
  }

  /** Invariant 3. */
  #areInvisible(changes: Iterable<Change>): boolean {
    const deletions: Deletion[] = [];
    const marks: Mark[] = [];
    let doc: Y.Doc | undefined;
    for (const change of changes) {
      doc = change.doc;
      for (const range of this.#missing(change.ranges)) {
        if (range[0] >= 0) return false;
        deletions.push(deletionOf(range));
      }
      for (const mark of change.marks) marks.push(mark);
    }
    return !!doc && areInvisible(doc, deletions, marks);
  }

  #join(ranges: readonly Range[]): void {
    for (const [key, start, end] of ranges) {
      const bounds = this.ranges.get(key) ?? [];
      this.ranges.set(key, bounds);
      // An odd position is inside a range, or touches one. That range then supplies the boundary.
      const from = countBelow(bounds, start);
      const to = countBelow(bounds, end + 1);
      bounds.splice(from, to - from, ...(from % 2 ? [] : [start]), ...(to % 2 ? [] : [end]));
    }
  }

  /** The parts of the ranges that are not acknowledged. */
  #missing(ranges: readonly Range[]): Range[] {
    const missing: Range[] = [];
    for (const [key, start, end] of ranges) {
      const bounds = this.ranges.get(key) ?? [];
      let from = start;
      for (let at = countBelow(bounds, start + 1); from < end; at++) {
        const to = Math.min(bounds[at] ?? end, end);
        if (at % 2 === 0) missing.push([key, from, to]);
        from = to;
      }
    }
    return missing;
  }
}

function deletionOf([key, start, end]: Range): Deletion {
  return [-1 - key, start, end];
}

function deletedRanges({ clients }: Y.Transaction["deleteSet"]): Range[] {
  return [...clients].flatMap(([client, items]) =>
    items.map(({ clock, len }): Range => [-1 - client, clock, clock + len]),
  );
}

/** Binary search: the number of elements that are less than `limit`. */
function countBelow(sorted: readonly number[], limit: number): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
