/**
 * The memory limits of worker threads, which follow that of the process. They are as high as that allows, because a job
 * should fail only where the alternative is that the system kills the peer.
 */
import { getHeapStatistics } from "node:v8";
import { WORK_YOUNG_HEAP_MIB } from "../limits.ts";
import { isMemorySmall } from "../memory/memory-budget.ts";
import { hardMemoryLimit, privateBytesOf } from "../memory/memory-limit.ts";

/** The part of the container's memory limit that the heap of one worker thread may take. */
const THREAD_HEAP_PERCENT = 75;
/** When the process with its query processes grows beyond this part of the container's memory limit, large jobs are stopped. */
const PROCESS_FULL_PERCENT = 95;
/** A job is large if its thread holds this part of that limit, including buffers. */
const LARGE_JOB_PERCENT = 20;
/** The young generation of a worker thread under a small memory limit, and of one that decodes no documents. */
export const SMALL_YOUNG_HEAP_MIB = 3;

/** A thread's limit also counts garbage, unlike Node's. */
const GARBAGE_FACTOR = 1.3;
const MIB = 2 ** 20;

/** The ids of the running query processes, which share the container. */
export const childProcesses: Set<number> = new Set();

/** In bytes. */
export interface ThreadMemory {
  readonly heap: number;
  readonly buffers: number;
}

/** Lowers a heap limit to what the container allows. The default follows the heap limit of the calling thread. */
export function threadHeapMib(
  wantedMib: number = (GARBAGE_FACTOR * getHeapStatistics().heap_size_limit) / MIB,
): number {
  return Math.floor(Math.min(wantedMib, partOfLimit(THREAD_HEAP_PERCENT) / MIB));
}

export function youngHeapMib(): number {
  return isMemorySmall() ? SMALL_YOUNG_HEAP_MIB : WORK_YOUNG_HEAP_MIB;
}

/** Returns a periodic test of whether the job of a thread with this heap limit must be stopped. */
export function memoryTest(heapMib: number): (used: ThreadMemory) => boolean {
  const [largeBytes, fullBytes] = [partOfLimit(LARGE_JOB_PERCENT), partOfLimit(PROCESS_FULL_PERCENT)];
  const limitBytes = partOfLimit(100);
  let previous = Infinity;
  return ({ heap, buffers }) => {
    const resident = heap + buffers > largeBytes ? residentBytes() : 0;
    // The memory of a stopped job stays resident for a while, and the next job can use it.
    const isGrowing = resident > previous + MIB;
    previous = resident || Infinity;
    return heap > heapMib * MIB || resident > (isGrowing ? fullBytes : limitBytes);
  };
}

function partOfLimit(percent: number): number {
  return (hardMemoryLimit() * percent) / 100;
}

function residentBytes(): number {
  try {
    return [...childProcesses].reduce((bytes, pid) => bytes + privateBytesOf(pid), process.memoryUsage.rss());
  } catch {
    // On Linux this opens a file, which fails at the limit for open files.
    return 0;
  }
}
