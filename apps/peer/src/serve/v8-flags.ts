/**
 * V8 tuning for a long-running server. V8's defaults suit web pages and short commands: they compile little and release
 * memory at every pause.
 *
 * Measured on a warmed-up peer with 100 readers and 200 updates per second, the first flag saves 2 to 5 % of CPU time
 * and the one for Maglev about 2 %. Turning off the memory reducer saves 15 % on bursts of connections or writes
 * that are 10 to 30 s apart. An unsupported flag prints a warning on stderr,
 * which a test checks for.
 */
import { totalmem } from "node:os";
import { constants, PerformanceObserver } from "node:perf_hooks";
import type { PerformanceEntry } from "node:perf_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { InternalPeer } from "@yarrow/core/command";
import { budgetOf } from "@yarrow/core/command";

/**
 * How often a function is called before TurboFan optimizes it. TurboFan compiles many times more slowly than Maglev, and
 * with a low count it takes a third of the CPU time while the first thousand clients connect. Twice this count costs
 * saturated writers about 4 % on the main thread. A build without Maglev has no other optimizer, and
 * there a low count saves about 3 %.
 */
const TURBOFAN_CALLS = Reflect.get(process.config.variables, "v8_enable_maglev") === 1 ? 5_000 : 1_000;

const FLAGS = [
  // Collect type feedback from a function's first call instead of about its eighth. More feedback gives better
  // optimized code.
  "--no-lazy-feedback-allocation",
  // By default a function is called 3,000 times before TurboFan optimizes it, and 400 times before Maglev does.
  `--invocation-count-for-turbofan=${TURBOFAN_CALLS}`,
  "--invocation-count-for-maglev=100",
  // A finished compilation would keep its memory until a compiler thread is free to release it: 30 MiB more at the peak.
  "--no-maglev-destroy-on-background",
  // Each thread collects garbage itself after a longer idle period instead; see `base/memory/idle-gc.ts` in the core.
  "--expose-gc",
];

/**
 * Turns off the memory reducer, which discards compiled code in short pauses. `--no-memory-reducer` has no effect on an
 * existing heap. V8 aborts the process if the count is set below the number of collections that the reducer has already
 * started. It starts the first after 8 s at the earliest, so after a slow start-up the reducer stays on.
 */
const NO_MEMORY_REDUCER = { flag: "--memory-reducer-gc-count=0", uptimeSecondsMax: 7 } as const;

/**
 * How much garbage the heap may gather between full collections. Under live edits that cause frequent collections, a
 * small amount would cost 20 % more CPU with 100 writers. A fixed percentage that is large enough for a small heap
 * would multiply the memory of every session.
 */
const GARBAGE_BYTES = { usual: 24 * 1024 * 1024, saturated: 64 * 1024 * 1024 } as const;
/**
 * Below the minimum, a large heap would be collected too often. A percentage applies to the next collection's heap, which
 * doubles under the first load, so a higher maximum would then allow twice the garbage.
 */
const GROWTH_PERCENT = { min: 50, max: 200 } as const;
/**
 * The size at which the young generation stops growing. By default it grows several times larger, which saves
 * little time unless short-lived data outgrows this size; see {@link needsLargerYoungGeneration}.
 */
const YOUNG_BYTES_MAX = 16 * 1024 * 1024;
/**
 * The least size of each half of a worker thread's young generation. The growth factor that limits the main thread
 * applies to all threads, and would hold them at V8's 1 MiB. Every decoded page would then reach the old generation,
 * which doubles the cost of decoding it.
 */
const THREAD_SEMI_SPACE_MIB = 8;
/** Full collections that are further apart cost too little to be worth a larger heap. */
const FREQUENT_COLLECTION_MS = 5_000;
/** This many writes through an API between two full collections are an import, which promotes as much at any size. */
const IMPORT_WRITES = 100;
/**
 * From this many sessions, the heap gathers as much garbage as a saturated one, and the young generation may double. A
 * reconnection of 900 tabs otherwise needs twice as many collections.
 */
const CROWD_SESSIONS = 100;

/**
 * Under a memory limit up to `limitBytes`, which is that of `isMemorySmall` in the core, memory goes before speed. Each
 * half of the young generation stops growing at `semiSpaceBytes`, and the old one is collected sooner.
 */
const SMALL_MEMORY = {
  limitBytes: 320 * 1024 * 1024,
  semiSpaceBytes: 4 * 1024 * 1024,
  growthPercent: 25,
  /** Each compiler thread keeps the memory of its largest compilation. This saves about 14 MiB in an import. */
  flag: "--no-maglev-inlining",
} as const;

type Load = keyof typeof GARBAGE_BYTES;

let isMemorySmall = false;
let youngGrowthFactor = 2;
let growthPercent: number | undefined;
let openSessions = 0;
/** Since the last full collection. */
let apiWrites = 0;

/** Call this before any engine code runs. */
export function setV8Flags(): void {
  for (const flag of FLAGS) setFlagsFromString(flag);
  isMemorySmall = Math.min(process.constrainedMemory() || Infinity, totalmem() || Infinity) <= SMALL_MEMORY.limitBytes;
  if (isMemorySmall) setFlagsFromString(SMALL_MEMORY.flag);
  else setFlagsFromString(`--min-semi-space-size=${budgetOf(THREAD_SEMI_SPACE_MIB)}`);
  if (process.uptime() < NO_MEMORY_REDUCER.uptimeSecondsMax) setFlagsFromString(NO_MEMORY_REDUCER.flag);
  let oldBytes = oldGenerationBytes();
  let liveBytes = oldBytes;
  let load: Load = "usual";
  let mayGrowYoung = false;
  let collectedAtMs = Number.NEGATIVE_INFINITY;
  setHeapGrowth(liveBytes, load);
  limitYoungGeneration(mayGrowYoung);
  new PerformanceObserver((entries) => {
    const bytesBefore = oldBytes;
    oldBytes = oldGenerationBytes();
    if (entries.getEntries().some(isFullCollection)) {
      liveBytes = oldBytes;
      load = loadOf(performance.now() - collectedAtMs, apiWrites);
      mayGrowYoung = needsLargerYoungGeneration(bytesBefore - liveBytes, liveBytes, load);
      collectedAtMs = performance.now();
      apiWrites = 0;
    }
    setHeapGrowth(liveBytes, load);
    limitYoungGeneration(mayGrowYoung);
  }).observe({ type: "gc" });
}

/** Judges the load at a full collection, from the time and the writes through an API since the last one. */
export function loadOf(sinceLastMs: number, writes: number): Load {
  return sinceLastMs < FREQUENT_COLLECTION_MS && writes < IMPORT_WRITES ? "saturated" : "usual";
}

/** By how many percent a heap with this much live data may grow before the next full collection. */
export function heapGrowthPercent(liveBytes: number, load: Load, sessions: number): number {
  const garbageBytes = GARBAGE_BYTES[sessions >= CROWD_SESSIONS ? "saturated" : load];
  const percent = Math.round((100 * budgetOf(garbageBytes)) / liveBytes);
  return Math.min(GROWTH_PERCENT.max, Math.max(GROWTH_PERCENT.min, percent));
}

/**
 * Whether a full collection shows that the old generation fills quickly with short-lived data. Saturated writers cause
 * this, because one batch is larger than the young generation. Short sessions fill it too, but slowly, and outlive a
 * young generation of any size.
 */
export function needsLargerYoungGeneration(freedBytes: number, liveBytes: number, load: Load): boolean {
  return load === "saturated" && freedBytes > Math.max(liveBytes, YOUNG_BYTES_MAX);
}

/** Counts the peer's sessions, and its writes through an API, by which an import is told from saturated writers. */
export function watchLoad(peer: Pick<InternalPeer, "on">): void {
  peer.on("session-opened", () => void openSessions++);
  peer.on("session-closed", () => void openSessions--);
  peer.on("fact", (fact) => {
    if (fact.kind === "merged" && !fact.isLive) apiWrites++;
  });
}

/** Sizes double, so anything above three quarters of the maximum is the maximum itself, less a page or two. */
export function youngGrowthFactorFor(youngBytes: number, mayGrow: boolean, sessions: number): number {
  const bytesMax = sessions >= CROWD_SESSIONS ? 2 * YOUNG_BYTES_MAX : YOUNG_BYTES_MAX;
  return !mayGrow && youngBytes > 0.75 * bytesMax ? 1 : 2;
}

/** V8's `gc` function for the main thread. The flag adds it only to contexts created after {@link setV8Flags}. */
export function exposedGc(): NodeJS.GCFunction | undefined {
  return runInNewContext("globalThis.gc") as NodeJS.GCFunction | undefined;
}

/** V8 reads the flag at the end of each full collection, so the value that is set after one applies after the next. */
function setHeapGrowth(liveBytes: number, load: Load): void {
  const percent = isMemorySmall ? SMALL_MEMORY.growthPercent : heapGrowthPercent(liveBytes, load, openSessions);
  if (percent !== growthPercent) setFlagsFromString(`--heap-growing-percent=${percent}`);
  growthPercent = percent;
}

function oldGenerationBytes(): number {
  const old = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  return old.reduce((bytes, space) => bytes + space.space_used_size, 0);
}

/** `--max-semi-space-size` has no effect on an existing heap, but V8 reads the growth factor each time it grows. */
function limitYoungGeneration(mayGrow: boolean): void {
  const young = getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
  if (young === undefined) return;
  // `space_size` counts only the pages that are in use, which are few after a collection.
  const semiSpaceBytes = young.space_used_size + young.space_available_size;
  const isFull = isMemorySmall && semiSpaceBytes > 0.75 * SMALL_MEMORY.semiSpaceBytes;
  const factor = isFull ? 1 : youngGrowthFactorFor(2 * semiSpaceBytes, mayGrow, openSessions);
  if (factor !== youngGrowthFactor) setFlagsFromString(`--semi-space-growth-factor=${(youngGrowthFactor = factor)}`);
}

function isFullCollection(entry: PerformanceEntry): boolean {
  return (
    (entry as { readonly detail?: { readonly kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR
  );
}
