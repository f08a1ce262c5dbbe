/**
 * Holds the requests that arrive between binding the port and serving it. A proxy passes a 503 on to its caller, and
 * many cannot poll `/readyz`, so a rolling restart would otherwise fail requests.
 */
import { EARLY_REQUESTS_MAX } from "../base/limits.ts";

export class EarlyRequests {
  readonly #held = new Map<() => void, NodeJS.Timeout>();
  readonly #waitMs: number;
  #isStarting = true;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** Calls `handle` once: when the start has ended, or when the request cannot wait any longer. */
  hold(handle: () => void): void {
    if (!this.#isStarting || this.#held.size >= EARLY_REQUESTS_MAX) return handle();
    const timer = setTimeout(() => this.#release(handle), this.#waitMs);
    this.#held.set(handle, timer);
  }

  /** The start has succeeded or failed. */
  end(): void {
    this.#isStarting = false;
    for (const handle of this.#held.keys()) this.#release(handle);
  }

  #release(handle: () => void): void {
    clearTimeout(this.#held.get(handle));
    this.#held.delete(handle);
    handle();
  }
}
