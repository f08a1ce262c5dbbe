/** Helpers for tests of code that uses the shared caches. */
import { onTestFinished } from "vitest";
import { limitCacheEntries } from "../src/base/caches/cache-accounts.ts";
import { SpaceCaches } from "../src/base/caches/space-caches.ts";

export function openCaches() {
  const caches = new SpaceCaches();
  onTestFinished(() => caches.close());
  return caches;
}

/** Until the test ends, all spaces together keep this many entries of each kind. */
export function shrinkCaches(entriesMax) {
  limitCacheEntries(entriesMax);
  onTestFinished(() => limitCacheEntries(undefined));
}
