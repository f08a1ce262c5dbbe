/** The memory budget for the documents that rules and streams load on the main thread, where a full heap ends the peer. */
import { totalmem } from "node:os";
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";
import { resourceLimits } from "node:worker_threads";
import { ViewBudget } from "@yarrow/replica";
import { hardMemoryLimit } from "./memory-limit.ts";

/** The part of the main thread's heap that documents under a rule and streams may take together. */
const LOADED_DOCUMENTS_PERCENT = 66;

/** How full the heap may be before rules unload documents. From 80 % on, V8 may give up collecting and end the process. */
const HEAP_FULL_PERCENT = 75;

const MIB = 2 ** 20;
const heapBytes = oldGenerationLimit();

/** The budget of this thread, which all of its peers and spaces share. The heap gets at most half of a container. */
export const loadedDocuments: ViewBudget = new ViewBudget(
  (Math.min(hardMemoryLimit() / 2, heapBytes) * LOADED_DOCUMENTS_PERCENT) / 100,
);

/** Calls back after a full garbage collection. At any other time, the heap's size includes its garbage. */
let collections: FinalizationRegistry<undefined> | undefined;

/** From now on, fits the budget to the part of the heap that the rest of the thread leaves free. */
export function watchHeap(): void {
  if (collections !== undefined) return;
  collections = new FinalizationRegistry(measureHeap);
  measureHeap();
}

function measureHeap(): void {
  const oldSpaces = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith("new_"));
  const usedBytes = oldSpaces.reduce((sum, space) => sum + space.space_used_size, 0);
  loadedDocuments.fitHeap((heapBytes * HEAP_FULL_PERCENT) / 100 - usedBytes);
  collections?.register({}, undefined);
}

/** The limit that V8 reports adds up to 192 MiB of young objects to a setting. */
function oldGenerationLimit(): number {
  const percent = nodeFlag("max-old-space-size-percentage");
  const mib = nodeFlag("max-old-space-size") ?? resourceLimits.maxOldGenerationSizeMb ?? Infinity;
  const machineBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const givenBytes = percent === undefined ? mib * MIB : (machineBytes * percent) / 100;
  return Math.min(givenBytes, getHeapStatistics().heap_size_limit);
}

function nodeFlag(name: string): number | undefined {
  const flags = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ").replaceAll("_", "-");
  const matches = [...flags.matchAll(new RegExp(`--${name}[= ]([\\d.]+)`, "g"))];
  return Number(matches.at(-1)?.[1]) || undefined;
}
