/**
 * The memory budget for documents that the main thread reads and passes to a worker thread. Without it, every request in
 * the worker's queue would hold its own copy. Tasks that read the store in the worker need no such budget.
 */
import { budgetOf } from "./memory-budget.ts";

/** The stored size of the documents that wait for a worker thread. It shrinks with the container's memory limit. */
const READS_BYTES_MAX = 64 * 1024 * 1024;
/** A document up to this size takes no more than its request does, so it is not counted and never waits. */
const SMALL_BYTES = 64 * 1024;

export class ReadBudget {
  readonly #waiting: (() => void)[] = [];
  #bytesLeft: number;

  constructor(bytesMax: number) {
    this.#bytesLeft = bytesMax;
  }

  /** Runs `work` as soon as any memory is left, in order of arrival. It must not wait for another read. */
  async hold<T>(bytes: number, work: () => Promise<T>): Promise<T> {
    if (bytes <= SMALL_BYTES) return work();
    await new Promise<void>((resolve) => {
      this.#waiting.push(() => {
        this.#bytesLeft -= bytes;
        resolve();
      });
      this.#admit();
    });
    try {
      return await work();
    } finally {
      this.#bytesLeft += bytes;
      this.#admit();
    }
  }

  #admit(): void {
    while (this.#bytesLeft > 0 && this.#waiting.length > 0) this.#waiting.shift()!();
  }
}

/** The budget of this thread, which all of its peers and spaces share. */
export const reads: ReadBudget = new ReadBudget(budgetOf(READS_BYTES_MAX));
