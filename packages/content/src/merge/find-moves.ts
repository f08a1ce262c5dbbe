/**
 * Finds where each character of a write's base is now.
 *
 * Yjs records no moves. An editor splits, joins, wraps and pastes by deleting text and typing it again, and its binding
 * keeps whichever characters happen to fit, such as the full stop of another sentence. So wherever a text has changed,
 * words are matched by their content first, and ids decide the rest.
 */
import * as Y from "yjs";
import { Matching, matchEqual } from "../diff/align-keys.ts";
import { NODE } from "../diff/align-text.ts";
import type { Tokens } from "../diff/align-text.ts";
import { offsetId, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { canonicalJson } from "../model/nodes.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { isLetter, isWord, tokensOf } from "../words/split-words.ts";
import type { FlatText } from "./flat-text.ts";
import { CHANGED_CHARACTERS_MAX, CONTEXT_CHARACTERS, PASSAGE_WORDS, RETYPED_SHARE } from "../thresholds.ts";

/** In place of an offset: the character has been deleted or typed. */
export const NOWHERE = -1;
/** In place of an offset: similar text has been typed elsewhere, but it differs too much to be taken for a move. */
export const DOUBTFUL = -2;

/** Half-open ranges of both texts, and the parts of the old one that have moved from one to the other. */
interface Passage {
  readonly from: number;
  readonly to: number;
  fromEnd: number;
  toEnd: number;
  readonly offsets: number[];
}

export class Moves {
  readonly old: FlatText;
  readonly now: FlatText;
  /** For each old offset, the offset of that text now. */
  readonly targets: Int32Array;
  /** The inverse of `targets`. */
  readonly sources: Int32Array;
  /** For each old offset, the offset that has the same Yjs id now. */
  readonly survivors: Int32Array;

  /** The old offsets in `unmoved` are known not to have moved. */
  constructor(old: FlatText, now: FlatText, unmoved: readonly number[] = []) {
    this.old = old;
    this.now = now;
    this.targets = new Int32Array(old.text.length).fill(NOWHERE);
    this.sources = new Int32Array(now.text.length).fill(NOWHERE);
    this.survivors = this.targets.slice();
    this.#matchUnchanged();
    const left = freeTokens(old, this.targets);
    const right = freeTokens(now, this.sources);
    const add = (from: number, to: number): void => {
      for (let at = 0; at < left.lengths[from]!; at++) this.#add(left.starts[from]! + at, right.starts[to]! + at);
    };
    const matching = new Matching(left.keys, right.keys);
    matching.addPassages();
    for (const [from, to] of matching.targets.entries()) if (to >= 0) add(from, to);
    this.#preferIds(left);
    // Text that repeats itself has no unique words, but is still in order after a split or a change of type.
    const [lost, typed] = [unmatched(left, this.targets), unmatched(right, this.sources)];
    const keysOf = (tokens: Tokens, indexes: number[]): string[] => indexes.map((index) => tokens.keys[index]!);
    for (const [from, to] of matchEqual(keysOf(left, lost), keysOf(right, typed))) add(lost[from]!, typed[to]!);
    this.#extend();
    const moved = this.#passages().filter((passage) => this.#judge(passage));
    for (const from of unmoved) {
      this.#remove(from);
      this.#remove(this.sources[this.survivors[from]!] ?? NOWHERE);
      this.targets[from] = NOWHERE;
    }
    for (let from = 0; from < this.targets.length; from++) this.#add(from, this.survivors[from]!);
    this.#doubtReworded(moved);
  }

  /** Whether an old character is, or may be, another Yjs item now. */
  isMoved(from: number): boolean {
    const to = this.targets[from] ?? NOWHERE;
    return to !== NOWHERE && to !== this.survivors[from];
  }

  /** Whether the item of an old character stands for other text now. */
  isReused(from: number): boolean {
    const source = this.sources[this.survivors[from] ?? NOWHERE] ?? NOWHERE;
    return source !== NOWHERE && source !== from;
  }

  #add(from: number, to: number): void {
    if (this.targets[from] !== NOWHERE || this.sources[to] !== NOWHERE) return;
    this.targets[from] = to;
    this.sources[to] = from;
  }

  #remove(from: number): void {
    const to = this.targets[from] ?? NOWHERE;
    if (to < 0) return;
    this.sources[to] = NOWHERE;
    this.targets[from] = NOWHERE;
  }

  /** Fills `survivors`, and matches unchanged lines and the characters that are far from any change. */
  #matchUnchanged(): void {
    const { old, now, survivors } = this;
    for (const { id, length, start } of old.spans) {
      for (let at = 0; at < length;) {
        const to = now.offsetOf(offsetId(id, at));
        if (to === NOWHERE) at++;
        else {
          const span = now.spanAt(to);
          for (let next = to; at < length && next < span.start + span.length; next++) survivors[start + at++] = next;
        }
      }
    }
    for (const [type, [start, end]] of old.ranges) {
      if (!(type instanceof Y.Text) && type._start !== null) continue;
      for (let first = start, next = start + 1; first < end; first = next++) {
        const to = survivors[first]!;
        if (to === NOWHERE) continue;
        while (next < end && survivors[next] === to + next - first) next++;
        const isEdge = (from: number): boolean =>
          (from === start || from === end || old.text[from - 1] === "\n") && now.startsLine(to + from - first);
        let [low, high] = [first, next];
        while (low < high && !isEdge(low)) low++;
        while (low < high && !isEdge(high)) high--;
        for (let from = first; from < next; from++) {
          const isFar = from >= first + CONTEXT_CHARACTERS && from < next - CONTEXT_CHARACTERS;
          if (isFar || (from >= low && from < high)) this.#add(from, survivors[from]!);
        }
      }
    }
  }

  /** A token whose items survive stays with them, unless both it and they have found other partners. */
  #preferIds({ starts, lengths }: Tokens): void {
    for (const [index, start] of starts.entries()) {
      const offsets = offsetsBetween(start, start + lengths[index]!);
      if (!offsets.every((from) => this.survivors[from] !== NOWHERE)) continue;
      if (this.targets[start] !== NOWHERE && offsets.some((from) => this.isReused(from))) continue;
      for (const from of offsets) {
        this.#remove(from);
        this.#remove(this.sources[this.survivors[from]!]!);
        this.#add(from, this.survivors[from]!);
      }
    }
  }

  /** Matches spaces, and the parts of words that a split or a join has changed, by their neighbours. */
  #extend(): void {
    const { old, now, targets } = this;
    const follow = (from: number, to: number): void => {
      if (targets[from] === NOWHERE && old.text[from] === now.text[to]) this.#add(from, to);
    };
    follow(0, 0);
    for (let from = 0; from < targets.length; from++) if (targets[from]! >= 0) follow(from + 1, targets[from]! + 1);
    follow(targets.length - 1, now.text.length - 1);
    for (let from = targets.length - 1; from > 0; from--) if (targets[from]! >= 0) follow(from - 1, targets[from]! - 1);
    for (let from = 0; from < targets.length; from++) {
      if (!this.isMoved(from) || this.sources[this.survivors[from]!] !== NOWHERE) continue;
      this.#remove(from);
      this.#add(from, this.survivors[from]!);
    }
  }

  #passages(): Passage[] {
    const passages: Passage[] = [];
    for (let from = 0; from < this.targets.length; from++) {
      if (!this.isMoved(from)) continue;
      const [to, last] = [this.targets[from]!, passages.at(-1)];
      const gaps = last === undefined ? [-1] : [from - last.fromEnd, to - last.toEnd];
      if (!gaps.every((gap) => gap >= 0 && gap <= CHANGED_CHARACTERS_MAX))
        passages.push({ from, to, fromEnd: from, toEnd: to, offsets: [] });
      Object.assign(passages.at(-1)!, { fromEnd: from + 1, toEnd: to + 1 }).offsets.push(from);
    }
    return passages;
  }

  /** Forgets a passage that is equal by chance, and marks one that may be. Returns whether whole words have moved. */
  #judge({ from, fromEnd, to, toEnd, offsets }: Passage): boolean {
    const { old, now, targets, sources } = this;
    const text = offsets.map((offset, at) => (offsets[at - 1] === offset - 1 ? "" : " ") + old.text[offset]).join("");
    const words = tokensOf(text).filter((token) => isWord(token.text) || token.text === NODE).length;
    const isMostlyEqual = offsets.length > RETYPED_SHARE * Math.max(fromEnd - from, toEnd - to);
    const isInWord = (offset: number, target: number): boolean =>
      [0, 1].every((at) => isLetter(old.text[offset + at]) && targets[offset + at] === target + at);
    const isPartOfWord = words === 1 && (isInWord(from - 1, to - 1) || isInWord(fromEnd - 1, toEnd - 1));
    if (isPartOfWord || (words >= PASSAGE_WORDS && isMostlyEqual)) return !isPartOfWord;
    const [before, after] = [old.beyond(from, -1), old.beyond(fromEnd - 1, 1)];
    const [left, right] = [now.beyond(to, -1), now.beyond(toEnd - 1, 1)];
    const isEdge = (flat: FlatText, partners: Int32Array, inner: number, outer: number): boolean =>
      !flat.isSameText(inner, outer) || partners[outer]! >= 0;
    const isAllFound = isMostlyEqual && isEdge(old, targets, from, before) && isEdge(old, targets, fromEnd - 1, after);
    const isAllTyped = isEdge(now, sources, to, left) && isEdge(now, sources, toEnd - 1, right);
    const isInPlace = (sources[left] ?? -1) === before || (sources[right] ?? old.text.length) === after;
    if (isAllFound && (isInPlace || (isAllTyped && words > 0))) return words > 0;
    const isDoubtful = words > (isAllFound ? 0 : 1) && isMostlyEqual;
    for (const offset of offsets) {
      this.#remove(offset);
      if (isDoubtful) targets[offset] = DOUBTFUL;
    }
    return false;
  }

  /**
   * Similar text in another place may be about something else, such as the next invoice. So nothing may be lost from the
   * deleted text, or added to it, except for whole words in text that keeps its place, as after a split.
   */
  #doubtReworded(passages: readonly Passage[]): void {
    const { old, now, targets, sources, survivors } = this;
    const stays = (from: number): boolean => targets[from]! >= 0 && !this.isMoved(from);
    const isTyped = (to: number): boolean => sources[to] === NOWHERE && !now.isSpace(to);
    const isLost = (from: number): boolean => targets[from]! < 0 && !old.isSpace(from);
    const doubtful: number[] = [];
    let [start, end, hasLost] = [0, 0, false];
    for (const { from, fromEnd, to, toEnd, offsets } of passages) {
      if (fromEnd > end) {
        [start, end] = widen(from, fromEnd, (at) => at in targets && !stays(at));
        hasLost = offsetsBetween(start, end).some(isLost);
      }
      const isInPlace = (survivors[start - 1] ?? -1) < to && toEnd <= (survivors[end] ?? Infinity);
      const isInLine = (at: number): boolean => sources[at] === NOWHERE && !now.startsLine(at < to ? at + 1 : at);
      const changesWord = (at: number): boolean =>
        isLetter(now.text[at]) &&
        [at - 1, at + 1].some(
          (beside) => sources[beside]! >= 0 && isLetter(now.text[beside]) && now.isSameText(at, beside),
        );
      const typed = offsetsBetween(...widen(to, toEnd, isInLine)).filter(isTyped);
      if (hasLost || typed.some((at) => !isInPlace || changesWord(at))) for (const at of offsets) doubtful.push(at);
    }
    for (const from of doubtful.filter((at) => this.isMoved(at))) {
      this.#remove(from);
      targets[from] = DOUBTFUL;
    }
  }
}

/** Extends a half-open range over the offsets on both sides that `belongs` accepts. */
function widen(from: number, to: number, belongs: (offset: number) => boolean): [number, number] {
  let [start, end] = [from, to];
  while (belongs(start - 1)) start--;
  while (belongs(end)) end++;
  return [start, end];
}

/** The words, other characters and nodes that have no partner yet. */
function freeTokens(flat: FlatText, partners: Int32Array): Tokens {
  const tokens: Tokens = { text: flat.text, keys: [], starts: [], lengths: [] };
  for (let start = partners.indexOf(NOWHERE), end; start >= 0; start = partners.indexOf(NOWHERE, end)) {
    const { item, parent } = flat.spanAt(start);
    const node = typeIn(item);
    const limit = flat.ranges.get(node ?? parent)![1];
    for (end = start + 1; end < limit && partners[end] === NOWHERE;) end++;
    for (const { text: word, start: index } of tokensOf(flat.text.slice(start, end))) {
      tokens.keys.push(node === undefined ? word : describeLeaf(node));
      tokens.starts.push(start + index);
      tokens.lengths.push(word.length);
    }
  }
  return tokens;
}

/** Also reads the attributes of a deleted element. */
export function describeLeaf(type: SharedType): string {
  const attrs = [...type._map].map(([key, { content }]) => [key, content.getContent().at(-1) as unknown]);
  return `<${type instanceof Y.XmlElement ? type.nodeName : ""}${canonicalJson(Object.fromEntries(attrs))}>`;
}

function unmatched({ starts }: Tokens, partners: Int32Array): number[] {
  return [...starts.keys()].filter((index) => partners[starts[index]!] === NOWHERE);
}
