/**
 * Matches the words of all blocks that a write changes. Words that stay in their block keep their Yjs identity. A
 * passage that goes elsewhere, because the write splits, joins or reorders, is reported so that its comments and
 * concurrent typing can follow it.
 */
import { Matching, longestAscending, matchEqual } from "./align-keys.ts";
import type { Pair } from "./align-keys.ts";
import { isText } from "../model/nodes.ts";
import type { View } from "../formats/views.ts";
import {
  CHANGED_TOKENS_MAX,
  KEPT_SHARE,
  PASSAGE_WORDS,
  REWRITTEN_WORDS,
  SHORT_WORD_MAX,
  SPLIT_SHARE,
  SPLIT_WORDS,
  WORD_LETTERS_MAX,
} from "../thresholds.ts";

/** The inline content of a block. Spaces are not tokens, because matching them would tie unrelated text together. */
export interface Tokens {
  readonly text: string;
  /** Matching replaces the key of a token that moves by {@link MOVED_OUT} or {@link MOVED_IN}. */
  readonly keys: string[];
  readonly starts: number[];
  readonly lengths: number[];
}

export interface TextBlock {
  readonly tokens: Tokens;
  /** Equal text in two table cells is a coincidence rather than a move. */
  readonly isInCell: boolean;
}

/** Equal text at a character offset in an old and in a new block. */
export interface Passage<Block> {
  readonly source: Block;
  readonly from: number;
  readonly target: Block;
  readonly to: number;
  readonly length: number;
  /** The passage before it, if only a few changed words lie between the two. */
  readonly previous?: Passage<Block> | undefined;
}

export interface TextAlignment<Block> {
  /** For each block that is edited in place, the tokens that stay. */
  readonly kept: readonly (readonly Pair[])[];
  readonly passages: readonly Passage<Block>[];
}

/** Stands for an inline node in the text of a block. */
export const NODE = "\uFFFC";
/** No token contains a space, so these match nothing. */
export const MOVED_OUT = " out";
export const MOVED_IN = " in";

const UNSPACED = String.raw`\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}`;
const LETTER = String.raw`(?![${UNSPACED}])[\p{L}\p{N}\p{M}_]`;
/** A word, or any other visible character. In scripts without spaces, each character is a word. */
const WORD = new RegExp(String.raw`(?:${LETTER}){1,${WORD_LETTERS_MAX}}|\S`, "gu");
/** The same for ASCII text, and several times faster. */
const ASCII_WORD = new RegExp(String.raw`\w{1,${WORD_LETTERS_MAX}}|\S`, "g");
const SPACED_LETTER = new RegExp(`^${LETTER}`, "u");

/** The pattern that finds the tokens of a text. */
export function wordPattern(text: string): RegExp {
  return /[\u0080-\uffff]/.test(text) ? WORD : ASCII_WORD;
}

/** False for punctuation and inline nodes. */
export function isWord(token: string | undefined): boolean {
  return token !== undefined && /^[\p{L}\p{N}]/u.test(token);
}

/** Whether a character forms one word with its neighbours. */
export function isLetter(character: string | undefined): boolean {
  return character !== undefined && SPACED_LETTER.test(character);
}

export function tokenize(views: readonly View[]): Tokens {
  const nodes = new Map<number, string>();
  let text = "";
  for (const view of views) {
    if (!isText(view)) nodes.set(text.length, view.key);
    text += isText(view) ? view.text : NODE;
  }
  const tokens: Tokens = { text, keys: [], starts: [], lengths: [] };
  for (const { 0: word, index } of text.matchAll(wordPattern(text))) {
    tokens.keys.push((word === NODE ? nodes.get(index) : undefined) ?? word);
    tokens.starts.push(index);
    tokens.lengths.push(word.length);
  }
  return tokens;
}

/**
 * The first blocks of both lists are pairs, and `known` has for each the tokens that are matched already. The other old
 * blocks are removed, and the other new ones added.
 */
export function alignText<Block extends TextBlock>(
  old: readonly Block[],
  wanted: readonly Block[],
  known: readonly (readonly Pair[])[],
): TextAlignment<Block> {
  const edited = known.length;
  const runs = findRuns(old, wanted, known);
  const anchors: Pair[][] = Array.from({ length: edited }, () => []);
  const isInPlace = ({ source, target }: Run): boolean => source === target && source < edited;
  for (const run of runs) {
    if (isInPlace(run)) for (let at = 0; at < run.count; at++) anchors[run.source]?.push([run.from + at, run.to + at]);
  }
  const inOrder = anchors.map(longestAscending);
  const staying = inOrder.map((pairs) => new Set(pairs.map(([from]) => from)));
  const elsewhere = runs.filter((run) => !isInPlace(run) || staying[run.source]?.has(run.from) !== true);
  const passages: Passage<Block>[] = [];
  for (const chain of selectMoves(chainsOf(elsewhere), old, wanted, edited)) {
    const first = passages.length;
    for (const run of chain) {
      const [source, target] = [old[run.source]!, wanted[run.target]!];
      source.tokens.keys.fill(MOVED_OUT, run.from, run.from + run.count);
      target.tokens.keys.fill(MOVED_IN, run.to, run.to + run.count);
      for (const passage of passagesOf(run, source, target))
        passages.push({ ...passage, previous: passages.length > first ? passages.at(-1) : undefined });
    }
  }
  return { kept: inOrder.map((pairs, at) => keptTokens(old[at]!.tokens, wanted[at]!.tokens, pairs)), passages };
}

/** Consecutive equal tokens. `source` and `target` are indexes of blocks, and `from` and `to` of tokens in them. */
interface Run {
  readonly source: number;
  readonly from: number;
  readonly target: number;
  readonly to: number;
  count: number;
}

/** The keys of all blocks in one list, with a separator after each block. */
class Joined {
  readonly keys: string[] = [];
  readonly blocks: number[] = [];
  readonly starts: number[] = [];

  constructor(blocks: readonly TextBlock[], separator: string) {
    for (const [index, { tokens }] of blocks.entries()) {
      this.starts.push(this.keys.length);
      for (const key of tokens.keys) this.keys.push(key);
      this.keys.push(separator);
      while (this.blocks.length < this.keys.length) this.blocks.push(index);
    }
  }
}

function findRuns(old: readonly TextBlock[], wanted: readonly TextBlock[], known: readonly (readonly Pair[])[]): Run[] {
  const [left, right] = [new Joined(old, MOVED_OUT), new Joined(wanted, MOVED_IN)];
  const matching = new Matching(left.keys, right.keys);
  for (const [block, pairs] of known.entries())
    for (const [from, to] of pairs) matching.add(left.starts[block]! + from, right.starts[block]! + to);
  matching.addPassages();
  const runs: Run[] = [];
  for (const [from, to] of matching.targets.entries()) {
    if (to < 0) continue;
    const [source, target] = [left.blocks[from]!, right.blocks[to]!];
    if (to > 0 && matching.targets[from - 1] === to - 1) runs.at(-1)!.count++;
    else runs.push({ source, from: from - left.starts[source]!, target, to: to - right.starts[target]!, count: 1 });
  }
  return runs;
}

/** Groups the runs that follow each other closely on both sides. */
function chainsOf(runs: readonly Run[]): Run[][] {
  const chains: Run[][] = [];
  const latest = new Map<string, Run[]>();
  for (const run of runs) {
    const chain = latest.get(routeOf(run));
    const last = chain?.at(-1);
    const gaps = last === undefined ? [-1] : [run.from - last.from - last.count, run.to - last.to - last.count];
    if (gaps.every((gap) => gap >= 0 && gap <= CHANGED_TOKENS_MAX)) chain?.push(run);
    else latest.set(routeOf(run), chains[chains.push([run]) - 1]!);
  }
  return chains;
}

function routeOf({ source, target }: Run): string {
  return `${source} ${target}`;
}

/** Drops the chains that may be equal by chance. */
function selectMoves(
  chains: Run[][],
  old: readonly TextBlock[],
  wanted: readonly TextBlock[],
  edited: number,
): Run[][] {
  const count = (keys: readonly string[]): number => keys.filter(isWord).length;
  const [oldWords, wantedWords] = [old, wanted].map((blocks) => blocks.map(({ tokens }) => count(tokens.keys)));
  const wordsOf = (run: Run): number => count(old[run.source]!.tokens.keys.slice(run.from, run.from + run.count));
  const totals = new Map<string, number>();
  for (const run of chains.flat()) totals.set(routeOf(run), (totals.get(routeOf(run)) ?? 0) + wordsOf(run));
  return chains.filter((chain) => {
    const [first, last] = [chain[0]!, chain.at(-1)!];
    const [source, target] = [old[first.source]!, wanted[first.target]!];
    const words = chain.reduce((sum, run) => sum + wordsOf(run), 0);
    const isSameBlock = first.source === first.target && first.source < edited;
    if (words === 0 || (source.isInCell && target.isInCell && !isSameBlock)) return false;
    const bounds =
      boundsOf(source.tokens, first.from, last.from + last.count) +
      boundsOf(target.tokens, first.to, last.to + last.count);
    if (words >= PASSAGE_WORDS || bounds === 4) return true;
    // A removed or added block: it was split off or joined on if its edges fit, or if enough of its words do.
    const whole = Math.min(
      first.source < edited ? Infinity : oldWords![first.source]!,
      first.target < edited ? Infinity : wantedWords![first.target]!,
    );
    const total = totals.get(routeOf(first)) ?? 0;
    return (words === whole && bounds === 3) || (total >= SPLIT_WORDS && total >= SPLIT_SHARE * whole);
  });
}

/** How many of a range's two ends are at punctuation or at the edge of the block. */
function boundsOf({ keys }: Tokens, start: number, end: number): number {
  const isBound = (at: number): boolean => !isWord(keys[at - 1]) || !isWord(keys[at]);
  return Number(isBound(start)) + Number(isBound(end));
}

/** Divides a run where the spaces between its tokens differ. */
function passagesOf<Block extends TextBlock>(run: Run, source: Block, target: Block): Passage<Block>[] {
  const end = ({ starts, lengths }: Tokens, at: number): number => starts[at]! + lengths[at]!;
  const spaceAfter = (tokens: Tokens, at: number): string => tokens.text.slice(end(tokens, at), tokens.starts[at + 1]);
  const passages: Passage<Block>[] = [];
  for (let first = 0, last = 0; last < run.count; last++) {
    const isLast = last === run.count - 1;
    if (!isLast && spaceAfter(source.tokens, run.from + last) === spaceAfter(target.tokens, run.to + last)) continue;
    const [from, to] = [source.tokens.starts[run.from + first]!, target.tokens.starts[run.to + first]!];
    passages.push({ source, from, target, to, length: end(source.tokens, run.from + last) - from });
    first = last + 1;
  }
  return passages;
}

function keptTokens(old: Tokens, wanted: Tokens, anchors: readonly Pair[]): Pair[] {
  const pairs = matchEqual(old.keys, wanted.keys, anchors);
  const isLong = (key: string | undefined): boolean => isWord(key) && key!.length > SHORT_WORD_MAX;
  const isProse = ({ keys }: Tokens): boolean => keys.filter(isLong).length >= REWRITTEN_WORDS;
  if (!pairs.some(([from]) => isLong(old.keys[from])) && isProse(old) && isProse(wanted)) return [];
  const kept = pairs.reduce((sum, [from]) => sum + (old.lengths[from] ?? 0), 0);
  const rest = ({ keys, lengths }: Tokens): number =>
    lengths.reduce((sum, length, at) => (keys[at] === MOVED_OUT || keys[at] === MOVED_IN ? sum : sum + length), 0);
  return kept >= Math.min(rest(old), rest(wanted)) * KEPT_SHARE ? pairs : [];
}
