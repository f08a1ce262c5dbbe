/** The callers that wait for deliveries. The documents that they wait for skip the debounce. */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Backlog, Queued } from "./backlog.ts";

export interface Flush {
  /** Changes after this log row are not waited for. */
  readonly through: ArrivalSequence;
  readonly selects: (queued: Queued) => boolean;
}

export class Flushes {
  readonly #backlog: Backlog;
  /** Each is bounded by its timeout. */
  readonly #waiting = new Map<Flush, (failure?: Error) => void>();

  constructor(backlog: Backlog) {
    this.#backlog = backlog;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Rejects with `late()` after `timeoutMs`, and with the signal's reason. */
  wait(flush: Flush, timeoutMs: number, late: () => Error, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (failure?: Error): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", abort);
        this.#waiting.delete(flush);
        if (failure === undefined) resolve();
        else reject(failure);
      };
      const abort = (): void => end(signal?.reason as Error);
      const timer = setTimeout(() => end(late()), timeoutMs);
      signal?.addEventListener("abort", abort);
      this.#waiting.set(flush, end);
    });
  }

  awaits(queued: Queued): boolean {
    for (const flush of this.#waiting.keys()) if (covers(flush, queued)) return true;
    return false;
  }

  /** Resolves the callers whose documents have all left the queue. */
  check(): void {
    for (const [flush, end] of this.#waiting) {
      if (!this.#backlog.hasRead(flush.through)) continue;
      if (![...this.#backlog.queue.values()].some((queued) => covers(flush, queued))) end();
    }
  }

  /** Resolves the callers that are done, and rejects the others. */
  close(reason: Error): void {
    this.check();
    for (const end of this.#waiting.values()) end(reason);
  }
}

function covers({ through, selects }: Flush, queued: Queued): boolean {
  return queued.since <= through && selects(queued);
}
