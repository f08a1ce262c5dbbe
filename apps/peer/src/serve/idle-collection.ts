/**
 * Gives memory back after a busy time. V8 collects garbage when something allocates, so a peer that falls quiet would hold
 * the garbage of its busiest hour until the next one. Once nothing was committed and nobody has left for some intervals, one thorough
 * collection is asked for. It costs 60 ms for a heap of 80 MB and more than twice as much for three times that, when nobody is writing.
 * A peer that is never that quiet gives memory back when it is calm and holds much more than before.
 */
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Peer } from "@yarrow/core";
import { collectWhenCalm, THOROUGH_COLLECTION } from "@yarrow/core/command";

const INTERVAL_MS = 10_000;
/** Half a minute at least: by then the documents that were in memory have been let go, after 20 s without use. */
const QUIET_INTERVALS = 4;
/** Less than this is not worth a pause. What sessions leave behind is: it was counted as used while they were there. */
const GROWTH_BYTES_MIN = 4 * 1024 * 1024;

/** Watches a peer until the returned function is called. */
export function collectWhenIdle(peer: Pick<Peer, "on" | "status">, intervalMs = INTERVAL_MS): () => void {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as NodeJS.GCFunction;
  let stopWatchingCalm = collectWhenCalm(collect, intervalMs);
  let quietIntervals = 0;
  let sessions = 0;
  let haveLeft = false;
  let floorBytes = usedBytes();
  const forget = peer.on("fact", (fact) => {
    if (fact.kind === "committed") quietIntervals = 0;
  });
  const timer = setInterval(() => {
    const before = sessions;
    ({ sessions } = peer.status());
    if (sessions < before) {
      haveLeft = true;
      quietIntervals = 0;
    }
    quietIntervals++;
    if (quietIntervals !== QUIET_INTERVALS || (!haveLeft && usedBytes() < floorBytes + GROWTH_BYTES_MIN)) return;
    haveLeft = false;
    collect(THOROUGH_COLLECTION);
    floorBytes = usedBytes();
    // What it has seen grow is given back.
    stopWatchingCalm();
    stopWatchingCalm = collectWhenCalm(collect, intervalMs);
  }, intervalMs);
  timer.unref();
  return () => {
    clearInterval(timer);
    stopWatchingCalm();
    forget();
  };
}

/** Not by `process.memoryUsage`, which opens a file, and so throws when connections have taken all descriptors. */
function usedBytes(): number {
  const heap = getHeapStatistics();
  return heap.used_heap_size + heap.external_memory;
}
