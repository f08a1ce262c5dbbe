/**
 * Measures CPU steal time, when a virtual machine's host runs something else. It adds latency without raising the load.
 */
import { readFileSync } from "node:fs";

/** The steal column in the first line of `/proc/stat`. Later columns are already included in earlier ones. */
const STEAL = 7;

/** Returns a function that gives the share of CPU time (0 to 1) stolen since this call. */
export function watchStolenTime(path = "/proc/stat"): () => number {
  const before = readTicks(path);
  return () => {
    const { stolen, all } = readTicks(path);
    return (stolen - before.stolen) / Math.max(1, all - before.all);
  };
}

function readTicks(path: string): { readonly stolen: number; readonly all: number } {
  const [, ...numbers] = readFileSync(path, "utf8").split(/\s+/);
  const ticks = numbers.slice(0, STEAL + 1).map(Number);
  return { stolen: ticks[STEAL] ?? 0, all: ticks.reduce((sum, some) => sum + some, 0) };
}
