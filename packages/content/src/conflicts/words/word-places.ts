/**
 * Finds a joined word in the present document. It is open while its characters stand as the merge left them.
 *
 * Editors move a paragraph by deleting it and writing it again. The word is then the one place with the same text whose
 * neighbouring words fit better than those of any other place did when the join was found.
 */
import * as Y from "yjs";
import { offsetId } from "../../model/items.ts";
import { offsetsBetween } from "../../model/sequences.ts";
import { splitWords } from "../../words/split-words.ts";
import { Lines } from "./line.ts";
import type { Line } from "./line.ts";
import type { StoredJoin, WordClue } from "./stored-join.ts";

/** Offsets count the visible characters of the line. */
export interface WordPlace {
  readonly line: Line;
  readonly start: number;
  readonly end: number;
  /** The disputed characters. */
  readonly offsets: readonly number[];
  /** Where a side belongs. */
  readonly at: number;
}

interface Occurrence {
  readonly line: Line;
  readonly start: number;
  readonly context: readonly number[];
}

/** The words on each side that a clue has. */
const CONTEXT_WORDS = 4;
/** A longer run without spaces counts as several words. */
const CONTEXT_WORD = /\S{1,8}/g;
/** The characters on each side that are read for a clue. */
const CONTEXT_CHARACTERS = 48;
/** A text that a document has more often is not followed after a move. */
const OCCURRENCES_MAX = 2_000;
/** The positions beside other text at which a word could have vanished. */
const BETWEEN_WORDS = /(?<![\p{L}\p{N}])(?![\p{L}\p{N}])(?:(?<=.)|(?=.))/gu;

/** It is valid until the document changes. */
export class WordPlaces {
  readonly lines: Lines;
  readonly #occurrences = new Map<string, readonly Occurrence[]>();

  constructor(doc: Y.Doc) {
    this.lines = new Lines(doc);
  }

  clueFor(line: Line, start: number, end: number): WordClue {
    const context = contextOf(line.text, start, end);
    const others = this.#occurrencesOf(line.text.slice(start, end)).filter(
      (one) => one.line !== line || one.start !== start,
    );
    const best = Math.max(0, ...others.map((other) => matchesOf(context, other.context)));
    const matchesMin = Math.max(best + 1, halfOf(context));
    return { edges: edgesOf(line.text, start, end), hasWholeNumbers: true, context, matchesMin };
  }

  /** Undefined if a user has edited or removed the word. */
  find(join: StoredJoin): WordPlace | undefined {
    return this.#inPlace(join) ?? this.#moved(join);
  }

  #inPlace(join: StoredJoin): WordPlace | undefined {
    const first = this.lines.find(Y.createID(...join.start));
    if (first === undefined) return undefined;
    const { line, offset: start } = first;
    const offsets: number[] = [];
    let { at } = join;
    const stored = offsetsOf(join);
    const ids = join.parts.flatMap(([id, , length]) =>
      offsetsBetween(0, length).map((offset) => offsetId(Y.createID(...id), offset)),
    );
    for (const [index, id] of ids.entries()) {
      const found = this.lines.find(id);
      if (found?.line !== line || found.isDeleted) return undefined;
      const wasAdjacent = stored[index]! - 1 === stored[index - 1];
      if (wasAdjacent && found.offset - 1 !== offsets.at(-1)) return undefined;
      if (stored[index] === join.at) at = found.offset - start;
      offsets.push(found.offset);
    }
    const end = (offsets.at(-1) ?? start - 1) + 1;
    // A word that has vanished has no characters by which its line could be seen to be gone.
    const isGone =
      ids.length === 0 && matchesOf(join.clue.context, contextOf(line.text, start, end)) < halfOf(join.clue.context);
    return isGone ? undefined : unlessExtended(join, { line, start, end, offsets, at: Math.min(start + at, end) });
  }

  #moved(join: StoredJoin): WordPlace | undefined {
    const { merged, clue, parts } = join;
    const hasArrived = parts.every(
      ([[client, clock], , length]) => clock + length <= Y.getState(this.lines.doc.store, client),
    );
    const fitting = (hasArrived ? this.#occurrencesOf(merged) : [])
      .map((one) => ({ ...one, matches: matchesOf(clue.context, one.context) }))
      .filter(({ matches }) => matches >= clue.matchesMin)
      .sort((left, right) => right.matches - left.matches);
    const [best, second] = fitting;
    if (best === undefined || best.matches === second?.matches) return undefined;
    const { line, start } = best;
    const offsets = offsetsOf(join).map((offset) => start + offset);
    return unlessExtended(join, { line, start, end: start + merged.length, offsets, at: start + join.at });
  }

  #occurrencesOf(wanted: string): readonly Occurrence[] {
    return this.#occurrences.getOrInsertComputed(wanted, () => {
      const all = this.lines.all().flatMap((line) => startsOf(wanted, line.text).map((start) => ({ line, start })));
      return (all.length > OCCURRENCES_MAX ? [] : all).map(({ line, start }) => ({
        line,
        start,
        context: contextOf(line.text, start, start + wanted.length),
      }));
    });
  }
}

function unlessExtended({ clue }: StoredJoin, place: WordPlace): WordPlace | undefined {
  const fits = (text: string): boolean =>
    edgesOf(text, place.start, place.end).every((length, side) => length === clue.edges[side]);
  const { text } = place.line;
  return fits(text) || (!clue.hasWholeNumbers && fits(text.replaceAll(/[ ,，\p{Sc}]/gu, ";"))) ? place : undefined;
}

function offsetsOf({ parts }: StoredJoin): number[] {
  return parts.flatMap(([, offset, length]) => offsetsBetween(offset, offset + length));
}

function startsOf(wanted: string, text: string): number[] {
  if (wanted === "") return [...text.matchAll(BETWEEN_WORDS)].map(({ index }) => index);
  const starts: number[] = [];
  for (let at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) starts.push(at);
  return starts;
}

function edgesOf(text: string, start: number, end: number): [number, number] {
  const from = Math.max(0, start - CONTEXT_CHARACTERS);
  const words = splitWords(text.slice(from, end + CONTEXT_CHARACTERS));
  const touches = (length: number): boolean => start === end || length > 0;
  const before = words.find(
    (word) => word.start < start - from && word.end >= start - from && touches(word.end - (start - from)),
  );
  const after = words.find(
    (word) => word.start <= end - from && word.end > end - from && touches(end - from - word.start),
  );
  return [before === undefined ? 0 : start - from - before.start, after === undefined ? 0 : after.end - (end - from)];
}

/** From the word outwards, first before it and then after it. The line's end counts as a word, and 0 fills the rest. */
function contextOf(text: string, start: number, end: number): number[] {
  const before = text
    .slice(Math.max(0, start - CONTEXT_CHARACTERS), start)
    .split("")
    .reverse()
    .join("");
  return [before, text.slice(end, end + CONTEXT_CHARACTERS)].flatMap((side) => {
    const hashes = [...(side.split("\n")[0]!.match(CONTEXT_WORD) ?? []), "\n"].map(hashOf);
    return Array.from({ length: CONTEXT_WORDS }, (_, at) => hashes[at] ?? 0);
  });
}

/** FNV-1a. */
export function hashOf(word: string): number {
  return word.split("").reduce((hash, unit) => Math.imul(hash ^ unit.charCodeAt(0), 16_777_619), 2_166_136_261);
}

function matchesOf(context: readonly number[], other: readonly number[]): number {
  return context.filter((hash, at) => hash !== 0 && hash === other[at]).length;
}

function halfOf(context: readonly number[]): number {
  return Math.ceil(matchesOf(context, context) / 2);
}
