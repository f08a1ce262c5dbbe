/**
 * The caches that one space, or one peer without spaces, has in this thread.
 *
 * 1. Each space has its own entries, so a key never finds another space's value.
 * 2. The caches of one kind share a budget, so any entry can be gone as soon as it has been set.
 * 3. After `close`, the space holds nothing, and no budget refers to it.
 */
import { CacheBudget } from "./cache-budget.ts";
import { CACHE_KINDS } from "./cache-kinds.ts";
import type { CacheName } from "./cache-kinds.ts";
import { Cache } from "./cache.ts";
import type { CacheOptions } from "./cache.ts";

const budgets: Partial<Record<CacheName, CacheBudget>> = {};
const ofTasks = new Map<string, SpaceCaches>();

export class SpaceCaches {
  readonly #caches = new Map<CacheName, { close(): void }>();
  #isClosed = false;

  /** The first call for a name creates the cache. Only one module may use a name, because it chooses the types. */
  of<Key, Value>(name: CacheName, options?: Omit<CacheOptions<Key, Value>, "sizeMax">): Cache<Key, Value> {
    const known = this.#caches.get(name);
    if (known !== undefined) return known as Cache<Key, Value>;
    budgets[name] ??= new CacheBudget(name);
    const cache = new Cache({ ...options, sizeMax: CACHE_KINDS[name].sizeMax }, budgets[name]);
    if (this.#isClosed) cache.close();
    this.#caches.set(name, cache);
    return cache;
  }

  close(): void {
    this.#isClosed = true;
    for (const cache of this.#caches.values()) cache.close();
  }
}

/** The caches of worker tasks, which know their space only by its data folder and get a new store after each commit. */
export function taskCaches(folder: string): SpaceCaches {
  return ofTasks.getOrInsertComputed(folder, () => new SpaceCaches());
}

export function closeTaskCaches(folder: string): void {
  ofTasks.get(folder)?.close();
  ofTasks.delete(folder);
}
