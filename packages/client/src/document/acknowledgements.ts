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
import { addRanges, missingFrom, rangeOf, rangesIn, rangesOf } from "./ranges.ts";
import type { Range, RangeSet } from "./ranges.ts";

interface Change {
  readonly doc: Y.Doc;
  readonly ranges: readonly Range[];
  /** The marks that the transaction has deleted. */
  readonly marks: readonly Mark[];
}

export class Acknowledgements {
  /** Everything that is known to be on a peer's disk. The key is the client id for insertions, and `-1 - id` for deletions. */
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
    return missingFrom(this.ranges, [range]).length === 0;
  }

  /** Queues a transaction, or acknowledges it if it only applied an update from a peer. */
  track({ doc, beforeState, afterState, deleteSet }: Y.Transaction, isFromPeer: boolean): void {
    const ranges = deletedRanges(deleteSet);
    for (const [client, end] of afterState) {
      const start = beforeState.get(client) ?? 0;
      if (start < end) ranges.push([client, start, end]);
    }
    if (isFromPeer) return this.#add(ranges);
    const missing = missingFrom(this.ranges, ranges);
    if (missing.length === 0) return;
    const marks = missing.flatMap((range) => (range[0] < 0 ? marksIn(doc, deletionOf(range)) : []));
    const change = { doc, ranges: missing, marks };
    if (this.isSaved && this.#areInvisible([change])) addRanges(this.ranges, missing);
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
      if (struct instanceof Y.Item || struct instanceof Y.GC) ranges.push(rangeOf(struct));
    }
    this.#add(ranges);
  }

  /** Adds the acknowledgements that another tab has received, or that were stored with the offline copy. */
  restore(stored: RangeSet | undefined): void {
    this.#add(rangesIn(stored));
  }

  #add(ranges: readonly Range[]): void {
    addRanges(this.ranges, ranges);
    while (!this.isSaved && missingFrom(this.ranges, this.#queue.get(this.settled)!.ranges).length === 0)
      this.#queue.delete(this.settled++);
    if (!this.#areInvisible(this.#queue.values())) return;
    for (const change of this.#queue.values()) addRanges(this.ranges, change.ranges);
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
      for (const range of missingFrom(this.ranges, change.ranges)) {
        if (range[0] >= 0) return false;
        deletions.push(deletionOf(range));
      }
      for (const mark of change.marks) marks.push(mark);
    }
    return !!doc && areInvisible(doc, deletions, marks);
  }
}

function deletionOf([key, start, end]: Range): Deletion {
  return [-1 - key, start, end];
}

function deletedRanges(deleteSet: Y.Transaction["deleteSet"]): Range[] {
  return rangesOf(deleteSet).map(([client, start, end]) => [-1 - client, start, end]);
}
