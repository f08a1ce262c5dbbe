/**
 * The budgets and the usage of the caches in all threads. They are kept in shared memory, so that the metrics need no
 * answer from a busy thread. Each number is written by only one thread.
 */
import { workerData } from "node:worker_threads";
import { CACHE_KINDS, CACHE_NAMES } from "./cache-kinds.ts";
import type { CacheKind, CacheName } from "./cache-kinds.ts";
import { WHOLE_SHARES, budgetOf } from "../memory/memory-budget.ts";
import { lowestMemoryLimit } from "../memory/memory-limit.ts";

/** One thread's numbers, each in the order of `CACHE_NAMES`. All threads share the first two arrays. */
export interface CacheAccounts {
  readonly budgets: Int32Array;
  readonly entrySizesMin: Int32Array;
  readonly sizes: Int32Array;
  readonly evictions: Float64Array;
}

export interface CacheUsage {
  readonly name: CacheName;
  readonly unit: CacheKind["unit"];
  /** For each thread that has this kind of cache. */
  readonly budget: number;
  readonly size: number;
  readonly evictions: number;
}

const threads = new Set<CacheAccounts>();
let own = (workerData as { readonly cacheAccounts?: CacheAccounts } | null | undefined)?.cacheAccounts;
let forcedEntriesMax: number | undefined;

/** Those of this thread. */
export function cacheAccounts(): CacheAccounts {
  if (own === undefined) {
    own = { budgets: sharedIntegers(), entrySizesMin: sharedIntegers(), ...emptyUsage() };
    setCacheBudgets();
  }
  return own;
}

/** What all spaces together may hold. A limit of 0 means that there is none. */
export function cacheBudgetOf({ sizeMax, isSingle }: CacheKind, limitBytes: number): number {
  const budget = budgetOf(WHOLE_SHARES * sizeMax, limitBytes);
  return isSingle ? Math.min(sizeMax, budget) : budget;
}

/** Derives the budgets of all threads from the memory limit. A lower budget applies when its next entry is added. */
export function setCacheBudgets(limitBytes: number = lowestMemoryLimit()): void {
  const { budgets, entrySizesMin } = cacheAccounts();
  for (const [index, name] of CACHE_NAMES.entries()) {
    const kind: CacheKind = CACHE_KINDS[name];
    budgets[index] = forcedEntriesMax === undefined ? cacheBudgetOf(kind, limitBytes) : kind.sizeMax;
    entrySizesMin[index] = Math.floor(kind.sizeMax / (forcedEntriesMax ?? kind.entriesMax ?? kind.sizeMax));
  }
}

/** Test hook: leaves all spaces together this many entries of each kind. Undefined restores the usual budgets. */
export function limitCacheEntries(entriesMax: number | undefined): void {
  forcedEntriesMax = entriesMax;
  setCacheBudgets();
}

/** Creates the accounts that a new thread gets in its `workerData`. */
export function createThreadAccounts(): CacheAccounts {
  return { ...cacheAccounts(), ...emptyUsage() };
}

/** Includes a thread in the usage. Call the result when the thread has ended. */
export function followThreadAccounts(accounts: CacheAccounts): () => void {
  threads.add(accounts);
  return () => {
    threads.delete(accounts);
    for (const [index, count] of accounts.evictions.entries()) cacheAccounts().evictions[index]! += count;
  };
}

/** Returns the usage of each kind of cache, summed over this thread and those that it has started. */
export function readCacheUsage(): CacheUsage[] {
  const all = [cacheAccounts(), ...threads];
  return CACHE_NAMES.map((name, index) => ({
    name,
    unit: CACHE_KINDS[name].unit,
    budget: cacheAccounts().budgets[index]!,
    size: all.reduce((sum, { sizes }) => sum + sizes[index]!, 0),
    evictions: all.reduce((sum, { evictions }) => sum + evictions[index]!, 0),
  }));
}

function emptyUsage(): Pick<CacheAccounts, "sizes" | "evictions"> {
  const evictions = new Float64Array(new SharedArrayBuffer(CACHE_NAMES.length * Float64Array.BYTES_PER_ELEMENT));
  return { sizes: sharedIntegers(), evictions };
}

function sharedIntegers(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(CACHE_NAMES.length * Int32Array.BYTES_PER_ELEMENT));
}
