/**
 * The watchdog thread of the query process. SQLite cannot be interrupted from JavaScript, so this thread kills the
 * whole process if a query uses too much memory, or runs too long and the parent is no longer there to kill it.
 */
import { writeSync } from "node:fs";
import { performance } from "node:perf_hooks";
import { workerData } from "node:worker_threads";
import type { ThreadData } from "../base/threads/child-channel.ts";
import { OUT_OF_MEMORY_LINE } from "../features/query/out-of-memory.ts";
import type { QueryWatch } from "./query-process.ts";

const { turn, bytesMax } = (workerData as ThreadData<QueryWatch>).data;
const POLL_INTERVAL_MS = 20;
/** Nothing ends a wait on this, so a burst of short queries wakes the thread only once per interval. */
const pause = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

for (;;) {
  // Sleep between queries, while the counter is even.
  Atomics.wait(turn, 0, even(Atomics.load(turn, 0)));
  watch(Atomics.load(turn, 0));
}

function watch(query: number): void {
  if (query % 2 === 0) return;
  const started = performance.now();
  while (Atomics.load(turn, 0) === query) {
    if (process.memoryUsage.rss() > bytesMax) endForMemory();
    if (performance.now() - started > Atomics.load(turn, 1)) process.kill(process.pid, "SIGKILL");
    Atomics.wait(pause, 0, 0, POLL_INTERVAL_MS);
  }
}

/** Windows has no signal that could tell the parent the reason. */
function endForMemory(): void {
  try {
    writeSync(2, OUT_OF_MEMORY_LINE);
  } finally {
    process.kill(process.pid, "SIGKILL");
  }
}

function even(value: number): number {
  return value - (value % 2);
}
