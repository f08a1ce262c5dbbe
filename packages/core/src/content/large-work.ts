/**
 * Lets large conversions take turns with each other and with the search index. Converting, compacting and indexing a
 * document near the limits take several hundred megabytes each, in three different threads.
 */
import { NameLocks } from "../base/name-locks.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { LARGE_DOCUMENT_BYTES, LARGE_SOURCE_CHARACTERS } from "./limits.ts";

export interface LargeWorkParts {
  readonly store: SqliteStore;
  readonly queries: { whilePaused<T>(work: () => Promise<T>): Promise<T> };
}

export class LargeWork {
  readonly #parts: LargeWorkParts;
  readonly #turns = new NameLocks();

  constructor(parts: LargeWorkParts) {
    this.#parts = parts;
  }

  /**
   * Runs `work` on a document and `length` characters or bytes of content. A write ends its turn by calling `release`
   * when it is committed, because only then can the next conversion wait for its compaction.
   */
  run<T>(name: string, length: number, work: (release: () => void) => Promise<T>): Promise<T> {
    const { store, queries } = this.#parts;
    const row = store.syncs.peek(() => store.readDocument(name));
    const storedBytes = row === undefined ? 0 : row.headBytes + row.tailBytes;
    if (length < LARGE_SOURCE_CHARACTERS && storedBytes < LARGE_DOCUMENT_BYTES) return work(() => {});
    return new Promise((resolve, reject) => {
      const turn = (): Promise<void> =>
        new Promise((release) => void work(release).then(resolve, reject).finally(release));
      this.#turns.hold("", undefined, () => queries.whilePaused(turn)).catch(reject);
    });
  }
}
