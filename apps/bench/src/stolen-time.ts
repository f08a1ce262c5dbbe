/** The time in which a virtual machine wanted to run and its host ran something else. Its load does not show that; its delays do. */
import { readFileSync } from "node:fs";

/** Of the numbers in the first line of `/proc/stat`. Those after it are parts of those before. */
const STEAL = 7;

/** Returns who tells the share of all processors' time, from 0 to 1, that was stolen since. */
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
