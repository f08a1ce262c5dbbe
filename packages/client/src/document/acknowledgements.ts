/**
 * Tracks which of a document's insertions and deletions are on a peer's disk.
 *
 * Invariants
 *
 * 1. A peer sends only what it has committed, so its state vectors and updates are acknowledgements. Nothing else is:
 *    not `synced`, not an update from another tab, and not the presence of an edit in the offline copy.
 * 2. Every transaction is queued until acknowledgements cover all of its clock ranges. A deletion advances no clock, so
 *    deleted ranges are tracked separately from inserted ones.
 */
import * as Y from "yjs";

/** A key and a half-open range of clocks. The key is the client id for insertions, and `-1 - id` for deletions. */
type Range = readonly [key: number, start: number, end: number];

/** For each key, the sorted boundaries of disjoint ranges: start, end, start, end and so on. */
export type RangeSet = Map<number, number[]>;

export class Acknowledgements {
  /** Everything that is known to be on a peer's disk. */
  ranges: RangeSet = new Map();
  /** The number of transactions queued so far, and how many of those are acknowledged. */
  queued = 0;
  settled = 0;
  /** The ranges of unacknowledged transactions, by their position in the queue. */
  readonly #queue = new Map<number, readonly Range[]>();

  get isSaved(): boolean {
    return this.settled === this.queued;
  }

  /** Queues a transaction, or acknowledges it if it only applied an update from a peer. */
  track({ beforeState, afterState, deleteSet }: Y.Transaction, isFromPeer: boolean): void {
    const ranges = deletedRanges(deleteSet);
    for (const [client, end] of afterState) {
      const start = beforeState.get(client) ?? 0;
      if (start < end) ranges.push([client, start, end]);
    }
    if (isFromPeer) this.#add(ranges);
    else if (!this.#covers(ranges)) this.#queue.set(this.queued++, ranges);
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
    this.ranges = new Map([...(stored ?? []), ...this.ranges]);
    this.#add([]);
  }

  #add(ranges: readonly Range[]): void {
    for (const [key, start, end] of ranges) {
      const bounds = this.ranges.get(key) ?? [];
      this.ranges.set(key, bounds);
      // An odd position is inside a range, or touches one. That range then supplies the boundary.
      const from = countBelow(bounds, start);
      const to = countBelow(bounds, end + 1);
      bounds.splice(from, to - from, ...(from % 2 ? [] : [start]), ...(to % 2 ? [] : [end]));
    }
    while (!this.isSaved && this.#covers(this.#queue.get(this.settled)!)) this.#queue.delete(this.settled++);
  }

  #covers(ranges: readonly Range[]): boolean {
    return ranges.every(([key, start, end]) => {
      const bounds = this.ranges.get(key) ?? [];
      const at = countBelow(bounds, start + 1);
      return at % 2 === 1 && bounds[at]! >= end;
    });
  }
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
