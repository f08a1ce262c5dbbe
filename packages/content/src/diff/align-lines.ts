/**
 * Pairs the lines of two plain texts, so that no change reaches from one line into the next. A minimal diff would insert
 * a line by dividing a similar one, and a concurrent edit of that line would then garble both.
 */
import { countOf } from "../model/nodes.ts";
import { COMPARED_TOKENS_MAX, LINE_EDITS_MAX } from "../thresholds.ts";
import { align } from "./align.ts";
import type { Features } from "./align.ts";
import { fillGaps, matchInOrder, wholeOf } from "./align-keys.ts";
import type { Gap, Pair, Subsequence } from "./align-keys.ts";
import { wordPattern } from "./align-text.ts";

/**
 * The ranges of characters that differ. Each is a changed line, whole lines that are added or removed, or a passage whose
 * line ends have moved. Undefined if too many lines differ.
 */
export function changedLines(before: string, after: string): Gap[] | undefined {
  if ([before, after].some((text) => countOf(text, "\n") > COMPARED_TOKENS_MAX)) return undefined;
  const [old, wanted] = [before.split("\n"), after.split("\n")];
  // A blank line or a closing brace says less about its place than similar lines around it do.
  const anchors = matchInOrder(withWords(old), withWords(wanted), LINE_EDITS_MAX);
  if (anchors === undefined) return undefined;
  const pairs: Pair[] = [];
  fillGaps(wholeOf(old, wanted), anchors, pairs, (gap) => {
    for (const [from, to] of pairChanged(old.slice(gap.from, gap.fromEnd), wanted.slice(gap.to, gap.toEnd)))
      pairs.push([gap.from + from, gap.to + to]);
  });
  const gaps: Gap[] = [];
  let [line, other, from, to] = [0, 0, 0, 0];
  const pass = (lineEnd: number, otherEnd: number): void => {
    const start = { from, to };
    while (line < lineEnd) from += old[line++]!.length + 1;
    while (other < otherEnd) to += wanted[other++]!.length + 1;
    // Lines that are added or removed take their line ends along. The last line has none, and takes the one before it.
    const isReplaced = start.from < from && start.to < to;
    const head = !isReplaced && from > before.length ? 1 : 0;
    const tail = isReplaced ? 1 : head;
    const gap = { from: start.from - head, fromEnd: from - tail, to: start.to - head, toEnd: to - tail };
    if (before.slice(gap.from, gap.fromEnd) !== after.slice(gap.to, gap.toEnd)) gaps.push(gap);
  };
  for (const [left, right] of pairs) for (const step of [0, 1]) pass(left + step, right + step);
  pass(old.length, wanted.length);
  return gaps;
}

function withWords(lines: readonly string[]): Subsequence {
  const indexes = [...lines.keys()].filter((at) => /[\p{L}\p{N}]/u.test(lines[at]!));
  return { indexes, keys: indexes.map((at) => lines[at]!.trim()) };
}

/** Pairs similar lines, and the rest by position. Lines that are split or joined stay unpaired, to keep their words. */
function pairChanged(old: readonly string[], wanted: readonly string[]): Pair[] {
  if (old.length === 1 && wanted.length === 1) return [[0, 0]];
  if ([...old, ...wanted].reduce((sum, { length }) => sum + length + 1, 0) > COMPARED_TOKENS_MAX) return [];
  if (isJoinedIn(old, wanted) || isJoinedIn(wanted, old)) return [];
  const pairs: Pair[] = [];
  const { inOrder } = align(old, wanted, (line) => line, featuresOf);
  fillGaps(wholeOf(old, wanted), inOrder, pairs, (gap) => {
    for (let { from, to } = gap; from < gap.fromEnd && to < gap.toEnd;) pairs.push([from++, to++]);
  });
  return pairs;
}

/** Whether the tokens on both sides of a line end follow each other in one of the other lines. */
function isJoinedIn(lines: readonly string[], others: readonly string[]): boolean {
  const filled = lines.map(tokensOf).filter(({ length }) => length > 0);
  const seams = new Set(filled.slice(1).map((tokens, at) => filled[at]!.at(-1)! + tokens[0]!));
  return others.some((line) =>
    tokensOf(line).some((token, at, tokens) => seams.has(token) || seams.has(token + (tokens[at + 1] ?? ""))),
  );
}

function featuresOf(line: string): Features {
  return { kind: "line", words: new Map(tokensOf(line).map((token) => [token, 1])), isRecord: false };
}

function tokensOf(line: string): string[] {
  return line.match(wordPattern(line)) ?? [];
}
