import { describe, expect, it, onTestFinished, vi } from "vitest";
import { cacheBudgetOf, setCacheBudgets } from "../../src/base/caches/cache-accounts.ts";
import { CACHE_KINDS } from "../../src/base/caches/cache-kinds.ts";
import { Cache } from "../../src/base/caches/cache.ts";
import { performance } from "../../src/base/time/performance.ts";
import { openCaches } from "../caches.ts";

const MIB = 2 ** 20;

describe("a cache", () => {
  it("forgets an entry a fixed time after it was last set, and the oldest one when it is full", () => {
    const clock = vi.spyOn(performance, "now").mockReturnValue(0);
    onTestFinished(() => clock.mockRestore());
    const table = new Cache({ sizeMax: 2, lifetimeMs: 100 });
    const values = () => ["a", "b", "c"].map((key) => table.peek(key));
    for (const key of ["a", "b", "c"]) table.set(key, 1);
    expect(values()).toEqual([undefined, 1, 1]);
    clock.mockReturnValue(99);
    table.set("b", 2);
    expect(values()).toEqual([undefined, 2, 1]);
    clock.mockReturnValue(100);
    expect(values()).toEqual([undefined, 2, undefined]);
    clock.mockReturnValue(199);
    expect(values()).toEqual([undefined, undefined, undefined]);
  });

  it("evicts by size in the order of use, and reports each entry that leaves", () => {
    const removed = [];
    const cache = new Cache({ sizeMax: 9, onRemoved: (key) => removed.push(key) });
    for (const key of ["a", "b", "c"]) cache.set(key, key, 3);
    cache.get("b");
    cache.peek("a");
    expect(cache.set("d", "d", 5)).toBe(true);
    expect({ removed, size: cache.size }).toEqual({ removed: ["a", "c"], size: 8 });
    cache.clear();
    expect({ removed, size: cache.size }).toEqual({ removed: ["a", "c", "b", "d"], size: 0 });
  });

  it("drops only the previous value for an entry that is too large", () => {
    const cache = new Cache({ sizeMax: 9 });
    for (const key of ["a", "b"]) cache.set(key, "old");
    expect(cache.set("b", "new", 10)).toBe(false);
    expect([...cache.entries()]).toEqual([["a", "old"]]);
  });
});

describe("the caches of spaces", () => {
  const KIND = "archive-indexes";
  const FULL = CACHE_KINDS[KIND].sizeMax;
  const countOf = (cache) => [...cache.keys()].length;

  function limitMemory(mib) {
    setCacheBudgets(mib * MIB);
    onTestFinished(() => setCacheBudgets());
  }

  function fill(count, caches = openCaches(), kind = KIND) {
    const cache = caches.of(kind);
    for (let key = 0; key < count; key++) cache.set(key, true);
    return cache;
  }

  it.each([
    [0, 64, 8],
    [1_024, 32, 8],
    [512, 16, 8],
    [256, 8, 4],
    [64, 4, 2],
  ])("[SPC30] have budgets that follow a memory limit of %i MiB", (limit, ...expected) => {
    const budgets = ["late-edits", "known-states"].map((name) => cacheBudgetOf(CACHE_KINDS[name], limit * MIB) / MIB);
    expect(budgets).toEqual(expected);
  });

  it.each([
    [1, FULL],
    [4, FULL],
    [8, FULL / 2],
    [32, FULL / 8],
  ])("[SPC13] leave each of %i busy spaces %i entries without a memory limit", (spaces, count) => {
    limitMemory(0);
    const caches = Array.from({ length: spaces }, () => fill(FULL + 1));
    expect(caches.map(countOf)).toEqual(caches.map(() => count));
  });

  it("[SPC30] take from the space that holds most, although a quiet one has older entries", () => {
    limitMemory(512);
    const caches = [fill(10), fill(2 * FULL), fill(20)];
    expect(caches.map(countOf)).toEqual([10, FULL - 30, 20]);
  });

  it("limit the number of small entries", () => {
    limitMemory(0);
    expect(countOf(fill(2_000, openCaches(), "conflict-listings"))).toBe(1_000);
  });

  it("[SPC30] keep equal keys apart", () => {
    const caches = [fill(0), fill(0), fill(0)];
    caches[0].set("key", "first");
    caches[1].set("key", "second");
    expect(caches.map((cache) => cache.get("key"))).toEqual(["first", "second", undefined]);
  });

  it("[SPC30] return their share when they close, and accept nothing afterwards", () => {
    limitMemory(512);
    const stopped = openCaches();
    fill(FULL, stopped);
    stopped.close();
    const caches = [fill(1, stopped), fill(1, stopped, "own-clients"), fill(FULL)];
    expect(caches.map(countOf)).toEqual([0, 0, FULL]);
  });
});
