/** The budget that a thread's caches of one kind share. */
import { cacheAccounts } from "./cache-accounts.ts";
import { CACHE_NAMES } from "./cache-kinds.ts";
import type { CacheName } from "./cache-kinds.ts";

interface Holder {
  readonly size: number;
  evictOldest(): void;
}

export class CacheBudget {
  readonly #accounts = cacheAccounts();
  readonly #index: number;
  /** The caches that are not empty. */
  readonly #holders = new Set<Holder>();
  #total = 0;

  constructor(name: CacheName) {
    this.#index = CACHE_NAMES.indexOf(name);
  }

  get totalMax(): number {
    return this.#accounts.budgets[this.#index]!;
  }

  get entrySizeMin(): number {
    return this.#accounts.entrySizesMin[this.#index]!;
  }

  /** Call it after the holder's size has changed. */
  resized(holder: Holder, change: number): void {
    this.#total += change;
    this.#accounts.sizes[this.#index] = this.#total;
    if (holder.size === 0) this.#holders.delete(holder);
    else if (holder.size === change) this.#holders.add(holder);
  }

  countEviction(): void {
    this.#accounts.evictions[this.#index]!++;
  }

  /** The largest cache gives way, so that a busy space cannot push a quiet one below an equal share. */
  trim(): void {
    while (this.#total > this.totalMax) {
      let largest: Holder | undefined;
      for (const holder of this.#holders) if (holder.size > (largest?.size ?? 0)) largest = holder;
      largest!.evictOldest();
    }
  }
}
