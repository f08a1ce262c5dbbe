/**
 * Marks in a fence which say that an incarnation was restored from an earlier, deleted one; see `fence-marks.ts`. A
 * mark names the origin of the restored document, because another site may have created that incarnation too.
 */
import { ERASURE_STEP, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import { restoredMark } from "./fence-marks.ts";
import { originsOf } from "./origins.ts";
import type { Origin } from "./origins.ts";

export interface Restored {
  readonly incarnation: Incarnation;
  readonly origins: readonly Origin[];
}

/** Stands for the origin of a document that has none. */
const NO_ORIGIN = 0;

export function restoredMarks(fence: ReadonlySet<number>, source: Incarnation, restored: Incarnation): number[] {
  const origins = originsOf(fence, restored);
  return (origins.length === 0 ? [NO_ORIGIN] : origins).map((origin) => restoredMark(source, restored, origin));
}

/** The incarnations up to `current` that were restored from `source`. */
export function restoredIn(fence: ReadonlySet<number>, source: Incarnation, current: Incarnation): Restored[] {
  const found: Restored[] = [];
  if (![...fence].some((id) => id % ERASURE_STEP === source % ERASURE_STEP)) return found;
  // Each incarnation leaves at least one id in the fence.
  const last = Math.min(current, lastErasure(source) + ERASURE_STEP, source + 2 * fence.size);
  for (let incarnation = source + 2; incarnation <= last; incarnation += 2) {
    const isMarked = (origin: Origin): boolean => fence.has(restoredMark(source, incarnation, origin));
    const origins = originsOf(fence, incarnation).filter(isMarked);
    if (origins.length > 0 || isMarked(NO_ORIGIN)) found.push({ incarnation, origins });
  }
  return found;
}
