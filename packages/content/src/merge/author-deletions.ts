/**
 * Collects what a peer's own clients delete in blocks that a write has removed. The log cannot have that, because such a
 * deletion changes nothing.
 */
import type { SentEdit } from "@yarrow/replica";
import * as Y from "yjs";
import { KEPT_RANGES_MAX } from "../limits.ts";
import { idSetOf, intersection, overlaps, rangesOf, union } from "../model/id-sets.ts";
import type { IdSet } from "../model/id-sets.ts";
import type { IdRange } from "../model/items.ts";

export interface KnownDeletions {
  readonly deleted: IdSet;
  /** What clients have sent after they had received the write. They list all of its blocks, which hides their deletions. */
  readonly lacking: IdSet;
}

/** One edit is shown to every write of its document, and returning tabs share one delete set. */
const decoded = new WeakMap<SentEdit["deletes"], IdSet>();
const NONE = idSetOf([]);

export class AuthorDeletions {
  /** Undefined once there have been too many. */
  known: KnownDeletions | undefined = { deleted: NONE, lacking: NONE };
  /** The number of ranges in `known`. */
  size = 0;
  readonly shown: IdSet;
  readonly #blocks: readonly IdRange[];

  /** `shown` is the content that the blocks had when they were removed. */
  constructor(blocks: IdSet, shown: IdSet) {
    this.#blocks = rangesOf(blocks);
    this.shown = shown;
  }

  note({ inserted, deletes }: SentEdit): void {
    if (deletes.length === 0 || this.known === undefined) return;
    const deleted = decode(deletes);
    if (this.isAware(deleted)) {
      if (inserted.length > 0) this.#add(this.known, "lacking", idSetOf(inserted));
    } else if (overlaps(this.shown, deleted)) this.#add(this.known, "deleted", intersection(this.shown, deleted));
  }

  /** Whether the sender of these deletions has received the write. */
  isAware(deleted: IdSet): boolean {
    return this.#blocks.some(({ id }) => Y.isDeleted(deleted, id));
  }

  #add(known: KnownDeletions, key: keyof KnownDeletions, ids: IdSet): void {
    const grown = union(known[key], ids);
    const size = this.size + rangesOf(grown).length - rangesOf(known[key]).length;
    this.known = size > KEPT_RANGES_MAX ? undefined : { ...known, [key]: grown };
    this.size = this.known === undefined ? 0 : size;
  }
}

function decode(deletes: SentEdit["deletes"]): IdSet {
  return decoded.getOrInsertComputed(deletes, () => {
    const all: IdRange[] = [];
    for (const { client, ranges } of deletes)
      for (let at = 0; at < ranges.length; at += 2)
        all.push({ id: Y.createID(client, ranges[at]!), length: ranges[at + 1]! - ranges[at]! });
    return idSetOf(all);
  });
}
