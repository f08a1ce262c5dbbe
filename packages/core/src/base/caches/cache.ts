/**
 * A map that evicts its least recently used entries.
 *
 * What may be forgotten at any time belongs in a cache from `space-caches.ts`, which also gives way to other spaces. One
 * that is constructed directly has only its own limits. That suits small tables, those that exist once per process, and
 * those whose loss users would notice.
 */
import type { CacheBudget } from "./cache-budget.ts";
import { clearTimeout, setTimeout } from "../time/background.ts";
import { performance } from "../time/performance.ts";

export interface CacheOptions<Key, Value> {
  /** The limit for the sum of the entries' sizes. An entry has the size 1 unless `set` is given another. */
  readonly sizeMax: number;
  /** An entry expires this long after its last `set` or `get`. It is removed at the cache's next use, without a timer. */
  readonly lifetimeMs?: number;
  /** A timer also removes the expired entries of a cache that is not used any more, at most one lifetime late. */
  readonly hasTimer?: boolean;
  /** Called when an entry has left for any reason, including its replacement. It must not use the cache. */
  readonly onRemoved?: (key: Key, value: Value) => void;
}

/** Entries are linked, because finding the first key of a `Map` takes time for every key deleted before it. */
interface Entry<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly size: number;
  expiresAtMs: number;
  older: Entry<Key, Value> | undefined;
  newer: Entry<Key, Value> | undefined;
}

export class Cache<Key, Value> {
  readonly #sizeMax: number;
  readonly #lifetimeMs: number | undefined;
  readonly #hasTimer: boolean;
  #timer: NodeJS.Timeout | undefined;
  readonly #onRemoved: CacheOptions<Key, Value>["onRemoved"];
  readonly #budget: CacheBudget | undefined;
  readonly #entries = new Map<Key, Entry<Key, Value>>();
  #oldest: Entry<Key, Value> | undefined;
  #newest: Entry<Key, Value> | undefined;
  #size = 0;
  #isClosed = false;

  constructor({ sizeMax, lifetimeMs, hasTimer = false, onRemoved }: CacheOptions<Key, Value>, budget?: CacheBudget) {
    this.#sizeMax = sizeMax;
    this.#lifetimeMs = lifetimeMs;
    this.#hasTimer = hasTimer;
    this.#onRemoved = onRemoved;
    this.#budget = budget;
  }

  /** The sum of the entries' sizes. */
  get size(): number {
    return this.#size;
  }

  /** The most that it can hold, which it gets while no other space needs the budget. */
  get sizeMax(): number {
    return Math.min(this.#sizeMax, this.#budget?.totalMax ?? Infinity);
  }

  /** Makes the entry the most recently used one. */
  get(key: Key): Value | undefined {
    this.#expire();
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#unlink(entry);
    this.#append(entry);
    return entry.value;
  }

  /** Changes neither the entry's position nor its lifetime. */
  peek(key: Key): Value | undefined {
    this.#expire();
    return this.#entries.get(key)?.value;
  }

  /** Returns whether the entry was kept. One that could never fit removes only the key's previous value. */
  set(key: Key, value: Value, givenSize = 1): boolean {
    this.#expire();
    this.delete(key);
    const size = Math.max(givenSize, this.#budget?.entrySizeMin ?? 1);
    if (this.#isClosed || size > this.sizeMax) return false;
    const entry = { key, value, size, expiresAtMs: 0, older: undefined, newer: undefined };
    this.#entries.set(key, entry);
    this.#append(entry);
    this.#resize(size);
    while (this.#size > this.#sizeMax) this.evictOldest();
    this.#budget?.trim();
    if (this.#hasTimer && this.#timer === undefined) this.#planExpiry();
    return this.#newest === entry;
  }

  delete(key: Key): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#unlink(entry);
    this.#resize(-entry.size);
    this.#onRemoved?.(key, entry.value);
  }

  /** Deletes entries from the least recently used one on, up to the first that is not obsolete. */
  deleteWhile(isObsolete: (key: Key, value: Value) => boolean): void {
    while (this.#oldest !== undefined && isObsolete(this.#oldest.key, this.#oldest.value))
      this.delete(this.#oldest.key);
  }

  evictOldest(): void {
    if (this.#oldest === undefined) return;
    this.delete(this.#oldest.key);
    this.#budget?.countEviction();
  }

  clear(): void {
    this.deleteWhile(() => true);
  }

  /** Empties the cache permanently, because work that is still under way may try to add to it. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.clear();
  }

  /** In the order in which they were set. The caller may delete entries meanwhile. */
  *entries(): Generator<[Key, Value]> {
    this.#expire();
    for (const { key, value } of this.#entries.values()) yield [key, value];
  }

  /** In the same order. */
  keys(): Iterable<Key> {
    this.#expire();
    return this.#entries.keys();
  }

  #expire(): void {
    if (this.#lifetimeMs === undefined || this.#oldest === undefined) return;
    const nowMs = performance.now();
    while (this.#oldest !== undefined && this.#oldest.expiresAtMs <= nowMs) this.delete(this.#oldest.key);
  }

  #planExpiry(): void {
    const expire = (): void => {
      this.#timer = undefined;
      this.#expire();
      if (this.#oldest !== undefined) this.#planExpiry();
    };
    this.#timer = setTimeout(expire, this.#lifetimeMs ?? 0).unref();
  }

  #append(entry: Entry<Key, Value>): void {
    // V8 stores a whole number without allocating.
    if (this.#lifetimeMs !== undefined) entry.expiresAtMs = Math.ceil(performance.now() + this.#lifetimeMs);
    entry.older = this.#newest;
    entry.newer = undefined;
    if (this.#newest === undefined) this.#oldest = entry;
    else this.#newest.newer = entry;
    this.#newest = entry;
  }

  #unlink({ older, newer }: Entry<Key, Value>): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
  }

  #resize(change: number): void {
    this.#size += change;
    this.#budget?.resized(this, change);
  }
}
