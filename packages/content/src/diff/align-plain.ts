/**
 * Finds the changes between two plain texts that differ too much for a minimal diff, as after a formatter has run.
 * The texts are divided at the lines that they share, those pieces at words, and those at punctuation.
 */
import type { Change } from "diff";
import { Matching, matchEqual, wholeOf } from "./align-keys.ts";
import type { Gap, Pair } from "./align-keys.ts";
import { wordPattern } from "./align-text.ts";
import { CHANGES_MAX, COMPARED_TOKENS_MAX } from "../thresholds.ts";

interface Level {
  readonly pattern: (text: string) => RegExp;
  readonly match: (old: readonly string[], wanted: readonly string[]) => readonly Pair[];
}

const LINE = /\S(?:[^\n]*\S)?/g;
const WORD = /[\p{L}\p{N}\p{M}_]+/gu;
const LINE_END = /\n/g;

const LEVELS: readonly Level[] = [
  // A repeated line, such as a closing brace, says less about its place than the words around it do.
  { pattern: () => LINE, match: matchUnique },
  { pattern: () => WORD, match: matchEqual },
  { pattern: () => LINE_END, match: (old, wanted) => (old.length === wanted.length ? matchEqual(old, wanted) : []) },
  { pattern: wordPattern, match: matchEqual },
];

/** Returns the ranges of `before` that are replaced by ranges of `after`, in order. */
export function findChanges(before: string, after: string, within: readonly Gap[] = [wholeOf(before, after)]): Gap[] {
  const changes: Gap[] = [];
  const divide = (gap: Gap, depth: number): void => {
    const [old, wanted] = [before.slice(gap.from, gap.fromEnd), after.slice(gap.to, gap.toEnd)];
    if (old === wanted) return;
    const level = LEVELS[depth];
    if (level === undefined || old === "" || wanted === "") return void changes.push(trimmed(gap, old, wanted));
    const [left, right] = [tokensOf(old, level), tokensOf(wanted, level)];
    let { from, to } = gap;
    for (const [one, other] of level.match(left.keys, right.keys)) {
      const [fromEnd, toEnd] = [gap.from + left.starts[one]!, gap.to + right.starts[other]!];
      divide({ from, fromEnd, to, toEnd }, depth + 1);
      [from, to] = [fromEnd + left.keys[one]!.length, toEnd + left.keys[one]!.length];
    }
    divide({ ...gap, from, to }, depth + 1);
  };
  for (const gap of within) divide(gap, 0);
  const size = Math.ceil(changes.length / CHANGES_MAX);
  if (size <= 1) return changes;
  return Array.from({ length: Math.ceil(changes.length / size) }, (_, group) => {
    const { fromEnd, toEnd } = changes[Math.min((group + 1) * size, changes.length) - 1]!;
    return { ...changes[group * size]!, fromEnd, toEnd };
  });
}

/** The lengths of the equal start and the equal end. They never divide a surrogate pair, which Yjs could not store. */
export function sharedEnds(a: string, b: string): readonly [number, number] {
  const most = Math.min(a.length, b.length);
  let [start, end] = [0, 0];
  while (start < most && a.charCodeAt(start) === b.charCodeAt(start)) start++;
  if (start > 0 && (a.charCodeAt(start - 1) & 0xfc00) === 0xd800) start--;
  while (end < most - start && a.charCodeAt(a.length - 1 - end) === b.charCodeAt(b.length - 1 - end)) end++;
  if (end > 0 && (a.charCodeAt(a.length - end) & 0xfc00) === 0xdc00) end--;
  return [start, end];
}

/** The changes in a result of the `diff` library, as ranges of the texts that `compared` is a part of. */
export function gapsOf(parts: readonly Change[], compared: Gap): Gap[] {
  let { from, to } = compared;
  return parts.flatMap(({ value: { length }, added, removed }) => {
    const gap = { from, fromEnd: added ? from : from + length, to, toEnd: removed ? to : to + length };
    [from, to] = [gap.fromEnd, gap.toEnd];
    return added || removed ? gap : [];
  });
}

/** `old` and `wanted` are the texts in the gap. */
export function trimmed({ from, fromEnd, to, toEnd }: Gap, old: string, wanted: string): Gap {
  const [start, end] = sharedEnds(old, wanted);
  return { from: from + start, fromEnd: fromEnd - end, to: to + start, toEnd: toEnd - end };
}

function tokensOf(text: string, { pattern }: Level): { readonly keys: string[]; readonly starts: number[] } {
  const [keys, starts]: [string[], number[]] = [[], []];
  const search = pattern(text);
  for (let match; keys.length < COMPARED_TOKENS_MAX && (match = search.exec(text)) !== null;) {
    keys.push(match[0]);
    starts.push(match.index);
  }
  search.lastIndex = 0;
  return { keys, starts };
}

function matchUnique(old: readonly string[], wanted: readonly string[]): Pair[] {
  const matching = new Matching(old, wanted);
  matching.addUnique(1);
  return matching.inOrder();
}
