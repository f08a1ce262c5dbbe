/** The callers that wait for deliveries. The documents that they wait for skip the debounce. */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Backlog, Queued } from "./backlog.ts";

export interface Flush {
  /** Changes after this log row are not waited for. */
  readonly through: ArrivalSequence;
  /** The only document that is waited for. The caller has queued it, so other changes need not be read first. */
  readonly name?: string | undefined;
  readonly selects: (queued: Queued) => boolean;
}

export class Flushes {
  readonly #backlog: Backlog;
  /** Each is bounded by its timeout. */
  readonly #waiting = new Map<Flush, (failure?: Error) => void>();
  /** The number of callers that wait for each name. */
  readonly #names = new Map<string, number>();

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
        this.#count(flush, -1);
        if (failure === undefined) resolve();
        else reject(failure);
      };
      const abort = (): void => end(signal?.reason as Error);
      const timer = setTimeout(() => end(late()), timeoutMs);
      signal?.addEventListener("abort", abort);
      this.#waiting.set(flush, end);
      this.#count(flush, 1);
    });
  }

  hasName(name: string): boolean {
    return this.#names.has(name);
  }

  awaits(queued: Queued): boolean {
    for (const flush of this.#waiting.keys()) if (covers(flush, queued)) return true;
    return false;
  }

  /** Resolves the callers whose documents have all left the queue. */
  check(): void {
    for (const [flush, end] of this.#waiting) {
      if (flush.name === undefined && !this.#backlog.hasRead(flush.through)) continue;
      if (![...this.#backlog.queue.values()].some((queued) => covers(flush, queued))) end();
    }
  }

  /** Resolves the callers that are done, and rejects the others. */
  close(reason: Error): void {
    this.check();
    for (const end of this.#waiting.values()) end(reason);
  }

  #count({ name }: Flush, change: 1 | -1): void {
    if (name === undefined) return;
    const callers = (this.#names.get(name) ?? 0) + change;
    if (callers > 0) this.#names.set(name, callers);
    else this.#names.delete(name);
  }
}

function covers({ through, selects }: Flush, queued: Queued): boolean {
  return queued.since <= through && selects(queued);
}
