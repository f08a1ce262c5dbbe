/**
 * Lets large conversions take turns with each other and with the search index. Converting, compacting and indexing a
 * document near the limits take several hundred megabytes each, in three different threads.
 */
import { NameLocks } from "../../base/concurrency/name-locks.ts";
import type { Kernel } from "../../documents/kernel.ts";
import { storedBytesOf } from "../../documents/reader.ts";
import { LARGE_DOCUMENT_BYTES, LARGE_SOURCE_CHARACTERS } from "./limits.ts";

export interface LargeWorkParts extends Pick<Kernel, "store" | "committed" | "pool"> {
  readonly queries: { whilePaused<T>(work: () => Promise<T>): Promise<T> };
}

export class LargeWork {
  readonly #parts: LargeWorkParts;
  readonly #turns = new NameLocks();

  constructor(parts: LargeWorkParts) {
    this.#parts = parts;
  }

  /**
   * Runs `work` on a document and `length` characters or bytes of content. A write calls `release` when it is
   * committed. Its turn then lasts until the document is compacted.
   */
  run<T>(name: string, length: number, work: (release: () => void) => Promise<T>): Promise<T> {
    const { store, committed, pool, queries } = this.#parts;
    const storedBytes = storedBytesOf(store, name);
    if (length < LARGE_SOURCE_CHARACTERS && storedBytes < LARGE_DOCUMENT_BYTES) return work(() => {});
    return new Promise((resolve, reject) => {
      const turn = async (): Promise<void> => {
        await new Promise<void>((release) => void work(release).then(resolve, reject).finally(release));
        await committed();
        await pool.largeCompactionsEnded();
      };
      this.#turns.hold("", undefined, () => queries.whilePaused(turn)).catch(reject);
    });
  }
}
