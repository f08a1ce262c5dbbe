/** Compares updates that wait for missing dependencies. They have gaps, so a state vector cannot describe them. */
import { MERGED_LIMITS, Ranges, contributionOf, readSeen, scanUpdate, splitAtGaps } from "@yarrow/replica";
import type { Incarnation } from "@yarrow/protocol";
import type { Contribution } from "@yarrow/replica";

/** The clocks that some updates insert and delete. The keys are `+CLIENT` and `-CLIENT`. */
type Extent = Map<string, Ranges>;

/** Whether the content of a document and the updates that wait in it include all of `update`. */
export function includes(
  update: Uint8Array,
  waiting: readonly Uint8Array[],
  content?: Pick<Contribution, "clocks" | "deletes">,
): boolean {
  const held = extentOf(waiting);
  for (const [client, clock] of content?.clocks ?? []) rangesAt(held, `+${client}`).add(0, clock);
  for (const [client, ranges] of content?.deletes ?? []) rangesAt(held, `-${client}`).addAll(ranges);
  return [...extentOf([update])].every(([key, ranges]) => rangesAt(held, key).containsAll(ranges));
}

/** A description that does not depend on how the update is encoded. */
export function describeWaiting(update: Uint8Array): string {
  const lines = [...extentOf([update])].map(([key, ranges]) => `${key}:${ranges.view().join()}`);
  return lines.sort().join(" ");
}

/** Returns the update, unless the deleting peer or a kept version had everything that it inserts. */
export function unlessSeen(
  update: Uint8Array | undefined,
  fence: ReadonlySet<number>,
  incarnation: Incarnation,
): Uint8Array | undefined {
  if (update === undefined) return undefined;
  const seenClock = readSeen(fence, incarnation);
  return scanUpdate(update, MERGED_LIMITS).sections.some(({ client, end }) => end > seenClock(client))
    ? update
    : undefined;
}

function extentOf(updates: readonly Uint8Array[]): Extent {
  const extent: Extent = new Map();
  for (const update of updates) {
    const scanned = scanUpdate(update, MERGED_LIMITS);
    for (const { client, start, end } of scanned.sections.flatMap(splitAtGaps))
      rangesAt(extent, `+${client}`).add(start, end);
    for (const [client, ranges] of contributionOf(scanned).deletes) rangesAt(extent, `-${client}`).addAll(ranges);
  }
  return extent;
}

function rangesAt(extent: Extent, key: string): Ranges {
  return extent.getOrInsertComputed(key, () => Ranges.empty());
}
