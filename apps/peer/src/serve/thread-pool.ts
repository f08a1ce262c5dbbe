/** Sizes libuv's thread pool for a daemon with spaces, whose disk syncs would otherwise need worker threads. */

/** Enough for 19 syncs of commits and 4 of an archive, with one thread left. See `store/durability/sync-pool.ts` in the core. */
const THREADS = 24;

/**
 * Call it before any asynchronous file access. If the pool has started already, this has no effect, which the core
 * detects. It can do so only on Linux, and would not use the threads elsewhere.
 */
export function enlargeThreadPool(): void {
  if (process.platform === "linux") process.env["UV_THREADPOOL_SIZE"] ??= String(THREADS);
}
