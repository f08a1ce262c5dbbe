/**
 * A rate limiter for the processor time of indexing that nothing waits for. All spaces of a process share it.
 *
 * Large documents get the time that small ones leave. Small ones are limited only by their own use, so that a record is
 * indexed promptly however many large pages are being edited.
 */
import { BACKGROUND_BURST_MS, BACKGROUND_SHARE, DEFERRAL_MS_MAX } from "./query-limits.ts";

export type DocumentSize = "small" | "large";

/** For each size, the time from which such documents may be indexed again. The projection threads share it. */
export type BudgetMemory = Record<DocumentSize, Float64Array>;

let ofProcess: BudgetMemory | undefined;

/** Call it on the main thread. */
export function sharedBudgetMemory(): BudgetMemory {
  ofProcess ??= { small: sharedTime(), large: sharedTime() };
  return ofProcess;
}

export class IndexBudget {
  readonly #resumesAtMs: BudgetMemory;
  readonly #now: () => number;

  /** The clock must be the same in all threads. */
  constructor(memory: BudgetMemory, now: () => number = () => Number(process.hrtime.bigint()) / 1e6) {
    this.#resumesAtMs = memory;
    this.#now = now;
  }

  allows(size: DocumentSize): boolean {
    return this.#resumesAtMs[size][0]! <= this.#now();
  }

  /** Records processor time that was spent on documents of this size. */
  spend(size: DocumentSize, ms: number): void {
    this.#postpone(this.#resumesAtMs.large, ms);
    if (size === "small") this.#postpone(this.#resumesAtMs.small, ms);
  }

  #postpone(resumesAtMs: Float64Array, spentMs: number): void {
    const nowMs = this.#now();
    const fromMs = Math.max(resumesAtMs[0]!, nowMs - BACKGROUND_BURST_MS / BACKGROUND_SHARE);
    // Overdue documents can exceed the share for hours, and that debt must not outlast the load.
    if (fromMs < nowMs + DEFERRAL_MS_MAX) resumesAtMs[0] = fromMs + spentMs / BACKGROUND_SHARE;
  }
}

function sharedTime(): Float64Array {
  return new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)).fill(-Infinity);
}
