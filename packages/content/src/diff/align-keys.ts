/**
 * Matches equal keys between two sequences, such as the blocks or the words of a document before and after a write.
 * Exhaustive searches are limited, so the time stays close to linear.
 */
import { diffArrays } from "diff";
import { countWhile } from "../model/search.ts";
import { EDIT_DISTANCE_MAX, ROUNDS_MAX } from "../thresholds.ts";

/** An index into the old sequence and one into the new sequence. Lists of pairs ascend in both. */
export type Pair = readonly [number, number];

/** Half-open ranges of the old and the new sequence. */
export interface Gap {
  readonly from: number;
  readonly fromEnd: number;
  readonly to: number;
  readonly toEnd: number;
}

/** A one-to-one matching in any order. */
export class Matching {
  /** For each old index, the new index, or -1. */
  readonly targets: Int32Array;
  /** For each new index, the old index, or -1. */
  readonly sources: Int32Array;
  readonly #old: readonly string[];
  readonly #wanted: readonly string[];

  constructor(old: readonly string[], wanted: readonly string[]) {
    this.#old = old;
    this.#wanted = wanted;
    this.targets = new Int32Array(old.length).fill(-1);
    this.sources = new Int32Array(wanted.length).fill(-1);
  }

  /** Does nothing if either index is already matched. */
  add(from: number, to: number): void {
    if (this.targets[from] !== -1 || this.sources[to] !== -1) return;
    this.targets[from] = to;
    this.sources[to] = from;
  }

  /** Matches each sequence of `length` unmatched keys that occurs exactly once on both sides. */
  addUnique(length: number): void {
    const others = sequences(this.#wanted, this.sources, length);
    for (const [key, from] of sequences(this.#old, this.targets, length)) {
      const to = others.get(key) ?? -1;
      if (from >= 0 && to >= 0) this.add(from, to);
    }
  }

  /**
   * Matches repeated keys by their neighbours. Forwards comes first, because a full stop belongs to the word before it,
   * and a paragraph to the heading above it.
   */
  extend(): void {
    const follow = (from: number, step: number): void => {
      const to = this.targets[from] ?? -1;
      if (to >= 0 && this.#old[from + step] === this.#wanted[to + step]) this.add(from + step, to + step);
    };
    for (let from = 0; from < this.#old.length; from++) follow(from, 1);
    for (let from = this.#old.length - 1; from > 0; from--) follow(from, -1);
  }

  /** Matches words that are unique alone, in twos or in threes, and their equal neighbours. */
  addPassages(): void {
    for (const length of [1, 2, 3]) {
      this.addUnique(length);
      this.extend();
    }
  }

  /** The largest set of matches that keep their order. The others have moved. */
  inOrder(): Pair[] {
    const pairs: Pair[] = [];
    for (const [from, to] of this.targets.entries()) if (to >= 0) pairs.push([from, to]);
    return longestAscending(pairs);
  }
}

/** Matches equal keys in order (a patience diff), between the given anchors. */
export function matchEqual(old: readonly string[], wanted: readonly string[], anchors: readonly Pair[] = []): Pair[] {
  const pairs: Pair[] = [];
  fillGaps(wholeOf(old, wanted), anchors, pairs, (gap) => matchIn(old, wanted, gap, pairs, 0));
  return pairs;
}

export function wholeOf(old: ArrayLike<unknown>, wanted: ArrayLike<unknown>): Gap {
  return { from: 0, fromEnd: old.length, to: 0, toEnd: wanted.length };
}

/** Appends the anchors to `pairs`, and calls `fill` in order for each gap that has elements on both sides. */
export function fillGaps(whole: Gap, anchors: readonly Pair[], pairs: Pair[], fill: (gap: Gap) => void): void {
  let { from, to } = whole;
  for (let index = 0; index <= anchors.length; index++) {
    const anchor = anchors[index];
    const [fromEnd, toEnd] = anchor ?? [whole.fromEnd, whole.toEnd];
    if (from < fromEnd && to < toEnd) fill({ from, fromEnd, to, toEnd });
    if (anchor !== undefined) pairs.push(anchor);
    [from, to] = [fromEnd + 1, toEnd + 1];
  }
}

function matchIn(old: readonly string[], wanted: readonly string[], gap: Gap, pairs: Pair[], round: number): void {
  let { from, fromEnd, to, toEnd } = gap;
  while (from < fromEnd && to < toEnd && old[from] === wanted[to]) pairs.push([from++, to++]);
  while (from < fromEnd && to < toEnd && old[fromEnd - 1] === wanted[toEnd - 1])
    [fromEnd, toEnd] = [fromEnd - 1, toEnd - 1];
  if (from < fromEnd && to < toEnd) {
    const middle = { from, fromEnd, to, toEnd };
    const [left, right] = [positions(old, from, fromEnd), positions(wanted, to, toEnd)];
    const unique: Pair[] = [];
    for (const [key, index] of left) {
      const other = right.get(key) ?? -1;
      if (index >= 0 && other >= 0) unique.push([index, other]);
    }
    if (unique.length > 0 && round < ROUNDS_MAX)
      fillGaps(middle, longestAscending(unique), pairs, (inner) => matchIn(old, wanted, inner, pairs, round + 1));
    else {
      const repeated = [shared(old, from, fromEnd, right), shared(wanted, to, toEnd, left)] as const;
      if (repeated[0].keys.length > 0)
        for (const pair of matchInOrder(...repeated, EDIT_DISTANCE_MAX) ?? []) pairs.push(pair);
    }
  }
  while (fromEnd < gap.fromEnd) pairs.push([fromEnd++, toEnd++]);
}

/** The index of each key in a range, or -1 if it occurs more than once. */
function positions(keys: readonly string[], start: number, end: number): Map<string, number> {
  const found = new Map<string, number>();
  for (let index = start; index < end; index++) {
    const key = keys[index] ?? "";
    found.set(key, found.has(key) ? -1 : index);
  }
  return found;
}

export interface Subsequence {
  readonly keys: string[];
  readonly indexes: number[];
}

/** The keys in a range that also occur on the other side. */
function shared(all: readonly string[], start: number, end: number, other: ReadonlyMap<string, number>): Subsequence {
  const found: Subsequence = { keys: [], indexes: [] };
  for (let index = start; index < end; index++) {
    const key = all[index] ?? "";
    if (!other.has(key)) continue;
    found.keys.push(key);
    found.indexes.push(index);
  }
  return found;
}

/** The most pairs of equal keys that keep their order. Undefined if more than `maxEditLength` keys are left over. */
export function matchInOrder(old: Subsequence, wanted: Subsequence, maxEditLength: number): Pair[] | undefined {
  let [from, to] = [0, 0];
  return diffArrays(old.keys, wanted.keys, { maxEditLength })?.flatMap(({ count, added, removed }) => {
    if (added) to += count;
    else if (removed) from += count;
    return Array.from({ length: added || removed ? 0 : count }, (): Pair => [
      old.indexes[from++]!,
      wanted.indexes[to++]!,
    ]);
  });
}

/** The longest subsequence that ascends in the second index. The pairs must already ascend in the first. */
export function longestAscending(pairs: readonly Pair[]): Pair[] {
  interface Chain {
    readonly pair: Pair;
    readonly previous: Chain | undefined;
  }
  const chains: Chain[] = [];
  for (const pair of pairs) {
    const low = countWhile(chains.length, (at) => chains[at]!.pair[1] < pair[1]);
    chains[low] = { pair, previous: chains[low - 1] };
  }
  const longest: Pair[] = [];
  for (let chain = chains.at(-1); chain !== undefined; chain = chain.previous) longest.push(chain.pair);
  return longest.reverse();
}

/** The start of each sequence of unmatched keys, or -1 if it occurs more than once. */
function sequences(keys: readonly string[], partners: Int32Array, length: number): Map<string, number> {
  const found = new Map<string, number>();
  for (let end = 1, free = 0; end <= keys.length; end++) {
    free = partners[end - 1] === -1 ? free + 1 : 0;
    if (free < length) continue;
    const key = length === 1 ? (keys[end - 1] ?? "") : keys.slice(end - length, end).join(" ");
    found.set(key, found.has(key) ? -1 : end - length);
  }
  return found;
}
