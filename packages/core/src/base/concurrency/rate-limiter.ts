/**
 * A token-bucket rate limiter per key. Only recently active keys are stored. When there are too many, the least
 * recently used key is evicted and gets its full budget back.
 */
import { Cache } from "../caches/cache.ts";
import { performance } from "../time/performance.ts";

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
  readonly #used = new Cache<string, Used>({ sizeMax: REMEMBERED_MAX });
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
    this.#used.set(key, used);
    if (used.atMs < this.#sweepAtMs) return;
    this.#sweepAtMs = used.atMs + SWEEP_MS;
    this.#used.deleteWhile((_key, oldest) => this.#unpaid(oldest) === 0);
  }

  #usedBy(key: string): number {
    const used = this.#used.peek(key);
    return used === undefined ? 0 : this.#unpaid(used);
  }

  #unpaid({ amount, atMs }: Used): number {
    return Math.max(0, amount - ((this.#clock() - atMs) / this.#windowMs) * this.limit);
  }
}
