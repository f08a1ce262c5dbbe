/** Sets of Yjs clock ranges. */
import type * as Y from "yjs";

/** A key, such as a client id, and a half-open range of clocks. */
export type Range = readonly [key: number, start: number, end: number];

/** For each key, the sorted boundaries of disjoint ranges: start, end, start, end and so on. */
export type RangeSet = Map<number, number[]>;

export function rangeOf({ id, length }: Y.AbstractStruct): Range {
  return [id.client, id.clock, id.clock + length];
}

export function rangesOf({ clients }: Y.Transaction["deleteSet"]): Range[] {
  return [...clients].flatMap(([client, items]) => items.map(({ clock, len }): Range => [client, clock, clock + len]));
}

export function setOf(ranges: readonly Range[]): RangeSet {
  return addRanges(new Map(), ranges);
}

export function rangesIn(set: RangeSet | undefined): Range[] {
  const ranges: Range[] = [];
  for (const [key, bounds] of set ?? []) {
    for (let at = 0; at < bounds.length; at += 2) ranges.push([key, bounds[at]!, bounds[at + 1]!]);
  }
  return ranges;
}

/** Adds the ranges to the set, and returns it. */
export function addRanges(set: RangeSet, ranges: readonly Range[]): RangeSet {
  for (const [key, start, end] of ranges) {
    const bounds = set.get(key) ?? [];
    set.set(key, bounds);
    // An odd position is inside a range, or touches one. That range then supplies the boundary.
    const from = countBelow(bounds, start);
    const to = countBelow(bounds, end + 1);
    bounds.splice(from, to - from, ...(from % 2 ? [] : [start]), ...(to % 2 ? [] : [end]));
  }
  return set;
}

/** The parts of the ranges that the set lacks. */
export function missingFrom(set: RangeSet, ranges: readonly Range[]): Range[] {
  const missing: Range[] = [];
  for (const [key, start, end] of ranges) {
    const bounds = set.get(key) ?? [];
    let from = start;
    for (let at = countBelow(bounds, start + 1); from < end; at++) {
      const to = Math.min(bounds[at] ?? end, end);
      if (at % 2 === 0) missing.push([key, from, to]);
      from = to;
    }
  }
  return missing;
}

/** Binary search: the number of elements that are less than `limit`. */
function countBelow(sorted: readonly number[], limit: number): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
