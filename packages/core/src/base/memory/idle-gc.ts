/**
 * Idle-time garbage collection, which returns memory to the system after a busy period.
 *
 * V8 collects only when code allocates, so an idle thread would keep the garbage of its busiest hour. V8's own memory
 * reducer solves that after 8 s, but also discards compiled code. `yarrow serve` therefore turns the reducer off, and
 * every long-lived thread runs this collector instead. It requests one full collection in either of two situations:
 *
 * 1. The thread is nearly idle and its heap has grown a lot. This also covers a peer on which one user keeps typing.
 * 2. A peer has stopped committing and losing sessions, and its heap has grown a little or sessions have closed. No
 *    writer notices the pause then: about 60 ms for a heap of 80 MB, and more than twice that for 240 MB.
 */
import { performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";

export interface IdleCollectionOptions {
  /** How often the thread is checked. */
  readonly intervalMs?: number | undefined;
  /** The peer that runs on this thread, if any. */
  readonly peer?: {
    on(event: "fact", listener: (fact: { readonly kind: string }) => void): () => void;
    status(): { readonly sessions: number };
  };
}

const INTERVAL_MS = 10_000;
/** At least half a minute. By then the peer has evicted its cached documents, which it does after 20 s without use. */
const IDLE_INTERVALS = 4;
/** The minimum distance between collections in situation 1, because light work can grow the heap again and again. */
const SPACING_INTERVALS = 60;
/** The highest event loop utilization that counts as nearly idle. One typing user causes 1 to 2 %. */
const IDLE_UTILIZATION_MAX = 0.05;
/** Situation 1: less growth is not worth a pause that a writer may notice. */
const HELD_GROWTH_BYTES_MIN = 32 * 1024 * 1024;
/** Situation 2: less growth is not worth any pause. */
const USED_GROWTH_BYTES_MIN = 4 * 1024 * 1024;

/** Only this kind returns empty pages to the system: 310 MB remained after a plain collection, 95 MB after this. */
export const THOROUGH_COLLECTION = { type: "major", flavor: "last-resort" } as const;

/**
 * Watches this thread until the returned function is called. Does nothing without `collect`, which is the case in an
 * embedding program that has not exposed V8's `gc`.
 */
export function collectWhenIdle(
  collect: NodeJS.GCFunction | undefined,
  { intervalMs = INTERVAL_MS, peer }: IdleCollectionOptions = {},
): () => void {
  if (collect === undefined) return () => {};
  let floor = heapBytes();
  let loopBefore = performance.eventLoopUtilization();
  let idleIntervals = 0;
  let intervalsSinceCollection = SPACING_INTERVALS;
  // Stays true if the heap shrinks by itself, because V8 keeps the freed pages without counting them.
  let hasGrown = false;
  let quietIntervals = 0;
  let sessions = 0;
  // Closed sessions leave garbage without any growth: their memory already counted as used.
  let haveSessionsClosed = false;
  const unsubscribe = peer?.on("fact", ({ kind }) => {
    if (kind === "committed") quietIntervals = 0;
  });
  const timer = setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(loopBefore);
    idleIntervals = utilization <= IDLE_UTILIZATION_MAX ? idleIntervals + 1 : 0;
    intervalsSinceCollection++;
    const sessionsBefore = sessions;
    sessions = peer?.status().sessions ?? 0;
    haveSessionsClosed ||= sessions < sessionsBefore;
    quietIntervals = sessions < sessionsBefore ? 1 : quietIntervals + 1;
    const { held, used } = heapBytes();
    floor.held = Math.min(floor.held, held);
    hasGrown ||= held >= floor.held + HELD_GROWTH_BYTES_MIN;
    const isThreadDue = hasGrown && idleIntervals >= IDLE_INTERVALS && intervalsSinceCollection >= SPACING_INTERVALS;
    const isPeerDue =
      peer !== undefined &&
      quietIntervals === IDLE_INTERVALS &&
      (haveSessionsClosed || used >= floor.used + USED_GROWTH_BYTES_MIN);
    if (isThreadDue || isPeerDue) {
      collect(THOROUGH_COLLECTION);
      intervalsSinceCollection = isPeerDue ? SPACING_INTERVALS : 0;
      hasGrown = false;
      haveSessionsClosed = false;
      floor = heapBytes();
    }
    loopBefore = performance.eventLoopUtilization();
  }, intervalMs).unref();
  return () => {
    clearInterval(timer);
    unsubscribe?.();
  };
}

/** Avoids `process.memoryUsage`, which opens a file and so throws when connections have taken all file descriptors. */
function heapBytes(): { held: number; used: number } {
  const heap = getHeapStatistics();
  return { held: heap.total_physical_size + heap.external_memory, used: heap.used_heap_size + heap.external_memory };
}
