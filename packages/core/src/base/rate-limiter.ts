/**
 * A token-bucket rate limiter per key. Only recently active keys are stored. When there are too many, the least
 * recently used key is evicted and gets its full budget back.
 */
import { performance } from "./performance.ts";

/**
 * The number of keys that a rate limiter tracks. Higher: more memory, about 200 bytes per key. Lower: a client with
 * many addresses is forgotten sooner.
 */
const REMEMBERED_MAX = 10_000;
/** How often the oldest keys are removed if they have their full budget again. */
const SWEEP_MS = 1_000;

interface Used {
  amount: number;
  atMs: number;
}

export class RateLimiter {
  readonly limit: number;
  readonly #windowMs: number;
  readonly #clock: () => number;
  readonly #used = new Map<string, Used>();
  #sweepAtMs = 0;

  /** Allows `limit` per `windowMs`. With a limit of Infinity, nothing is tracked. */
  constructor(limit: number, windowMs: number, clock: () => number = () => performance.now()) {
    this.limit = limit;
    this.#windowMs = windowMs;
    this.#clock = clock;
  }

  /** Whether at least one unit is left. */
  has(key: string): boolean {
    return this.limit - this.#usedBy(key) >= 1;
  }

  /** Consumes `amount`, even if that overdraws the budget. The debt is repaid over time. */
  take(key: string, amount = 1): void {
    if (this.limit === Infinity) return;
    const used = { amount: this.#usedBy(key) + amount, atMs: this.#clock() };
    this.#used.delete(key);
    this.#used.set(key, used);
    if (this.#used.size <= REMEMBERED_MAX && used.atMs < this.#sweepAtMs) return;
    this.#sweepAtMs = used.atMs + SWEEP_MS;
    for (const oldest of this.#used.keys()) {
      if (this.#used.size <= REMEMBERED_MAX && this.#usedBy(oldest) > 0) break;
      this.#used.delete(oldest);
    }
  }

  #usedBy(key: string): number {
    const used = this.#used.get(key);
    if (used === undefined) return 0;
    const left = used.amount - ((this.#clock() - used.atMs) / this.#windowMs) * this.limit;
    if (left > 0) return left;
    this.#used.delete(key);
    return 0;
  }
}
