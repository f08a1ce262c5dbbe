/** Reads the usage of the caches, which belong to the process and not to one peer. */
import { readCacheUsage } from "../base/caches/cache-accounts.ts";
import type { Instruments } from "./instruments.ts";

export function readCaches(to: Instruments): void {
  for (const { name: cache, unit, size, budget, evictions } of readCacheUsage()) {
    to.set("yarrow_cache_size", size, { cache, unit });
    to.set("yarrow_cache_budget", budget, { cache, unit });
    to.set("yarrow_cache_evictions_total", evictions, { cache });
  }
}
