/** Cuts a merged text into the stretches that both sides have edited, and reads the words of each in four ways. */
import { offsetsBetween } from "../model/sequences.ts";
import { SENTENCE_END, kindOf, splitWords } from "./split-words.ts";

/** The readings of a text, as bits: before both edits, after each of them, and after the merge. */
export const BASE = 1;
export const ONE = 2;
export const OTHER = 4;
export const MERGED = 8;
export const ALL = BASE | ONE | OTHER | MERGED;

/** Adjacent characters that the same readings show. */
export interface Run {
  readonly text: string;
  readonly views: number;
}

/** Some characters of a text. Offsets count the UTF-16 units of all runs, including the deleted ones. */
export interface Reading {
  readonly text: string;
  readonly offsets: readonly number[];
}

/** The characters between two separators or words that neither side has touched. */
export interface Stretch {
  readonly offsets: readonly number[];
  /** The words of each reading. A word that several readings have unchanged is the same object in each. */
  readonly words: ReadonlyMap<number, readonly Reading[]>;
}

export type Unit = "lines" | "words";

/** The characters on each side of a stretch in which a diff may have confused its words with others. */
const CONTEXT_CHARACTERS_MAX = 200;
/** The characters on each side of a space that show whether it is inside a number. */
const NUMBER_CONTEXT = 5;
const NUMERIC = /[-−+\p{N}\p{Sc}\uFFFD]/u;
const VIEWS = [BASE, ONE, OTHER, MERGED];
const SPACE = /[^\S\u00A0\u2009\u202F]/;

export class MergedText {
  readonly #text: string;
  readonly #views: Uint8Array;

  /** `runs` is a whole text in order, including what is deleted. Pass anything else that takes a position as "\n". */
  constructor(runs: readonly Run[]) {
    this.#text = runs.map(({ text }) => text).join("");
    this.#views = new Uint8Array(this.#text.length);
    let start = 0;
    for (const { text, views } of runs) {
      this.#views.fill(views, start, start + text.length);
      start += text.length;
    }
    this.#rejoinPassages();
  }

  shows(view: number, offset: number): boolean {
    return (this.#views[offset]! & view) !== 0;
  }

  /** All offsets from the untouched word before a stretch to the one after it, including those that no reading shows. */
  around({ offsets }: Stretch): number[] {
    const edge = (from: number, step: number): number => {
      let spaces = 0;
      let offset = from;
      while (
        spaces < 2 &&
        this.#text[offset + step] !== undefined &&
        Math.abs(offset - from) < CONTEXT_CHARACTERS_MAX
      ) {
        offset += step;
        if (this.#views[offset] === ALL) spaces += Number(SPACE.test(this.#text[offset]!));
        else if (this.#views[offset] !== 0) spaces = 0;
      }
      return offset;
    };
    return offsetsBetween(edge(offsets[0]!, -1), edge(offsets.at(-1)!, 1) + 1);
  }

  /** The characters among `offsets` that a reading shows. */
  read(view: number, offsets: readonly number[]): Reading {
    const shown = offsets.filter((offset) => this.shows(view, offset));
    return { text: shown.map((offset) => this.#text[offset]).join(""), offsets: shown };
  }

  /** The smallest stretches. Only passages with edits of both sides are cut into words, so a long text costs little. */
  parts(charactersMax: number = Infinity, onSkipped?: () => void): Stretch[] {
    return [...this.passages("words", charactersMax, onSkipped)].flatMap((offsets) => this.#partsOf(offsets));
  }

  /** A run of words that both sides have changed is one stretch. */
  stretches(charactersMax: number, onSkipped?: () => void): Stretch[] {
    const parts = this.parts(charactersMax, onSkipped);
    const runs: Stretch[][] = [];
    for (const [at, part] of parts.entries()) {
      if (at > 0 && this.#areAdjacent(parts[at - 1]!, part)) runs.at(-1)!.push(part);
      else runs.push([part]);
    }
    return runs.map((run) => ({
      offsets: offsetsBetween(run[0]!.offsets[0]!, run.at(-1)!.offsets.at(-1)! + 1).filter((at) => this.shows(ALL, at)),
      words: new Map(VIEWS.map((view) => [view, run.flatMap(({ words }) => words.get(view)!)])),
    }));
  }

  /**
   * The passages that both sides have edited, each up to a line end or a space that neither has touched. A passage is
   * skipped if it would bring their total beyond `charactersMax`, and `onSkipped` is called.
   */
  *passages(unit: Unit, charactersMax: number, onSkipped?: () => void): Generator<number[]> {
    let remaining = charactersMax;
    const isEnd = (offset: number): boolean =>
      this.#views[offset] === ALL &&
      (unit === "lines" ? this.#text[offset] === "\n" : SPACE.test(this.#text[offset]!) && !this.#isInNumber(offset));
    for (let next = 0; next < this.#text.length; next++) {
      if (!this.#isChangedBy(ONE, next)) continue;
      let start = next;
      while (start > 0 && !isEnd(start - 1)) start--;
      const offsets: number[] = [];
      let isChangedByBoth = false;
      for (next = start; next < this.#text.length && !isEnd(next); next++) {
        isChangedByBoth ||= this.#isChangedBy(OTHER, next);
        if (this.#views[next] !== 0 && offsets.length <= remaining) offsets.push(next);
      }
      const length = offsets.at(-1)! + 1 - offsets[0]!;
      if (isChangedByBoth && length > remaining) onSkipped?.();
      if (!isChangedByBoth || length > remaining) continue;
      remaining -= length;
      yield offsets;
    }
  }

  /**
   * Editors compare texts from the left. If a user types over a word or a passage, they take the first typed space for
   * the old one after it. The rest then follows that space, and ends with a new one. Where both sides have edited before
   * such an old space, this swaps the roles of the two spaces, which changes no reading.
   */
  #rejoinPassages(): void {
    const views = this.#views;
    let editors = 0;
    for (let offset = 0; offset < views.length; offset++) {
      editors |= this.shows(BASE, offset) ? ~views[offset]! : views[offset]!;
      if (views[offset] !== ALL || this.#text[offset] !== " ") continue;
      const last = (editors & ONE) !== 0 && (editors & OTHER) !== 0 ? this.#endOfInsertionAfter(offset) : offset;
      if (this.#text[last] === " ") {
        views[offset] = views[last]!;
        views[last] = ALL;
        offset = last;
      }
      editors = 0;
    }
  }

  /** The last of the characters that one side has inserted directly after this one, or else this one. */
  #endOfInsertionAfter(offset: number): number {
    let last = offset;
    for (let next = offset + 1; next < this.#views.length && !this.shows(BASE, next); next++) {
      if (this.#views[next] === 0) continue;
      if (last > offset && this.#views[next] !== this.#views[last]) return offset;
      last = next;
    }
    return last;
  }

  /** Whether only spaces and punctuation of one sentence, which neither side has touched, lie between the two. */
  #areAdjacent({ offsets: left }: Stretch, { offsets: right }: Stretch): boolean {
    let gap = "";
    for (let offset = left.at(-1)! + 1; offset < right[0]!; offset++) {
      if (this.#views[offset] === 0) continue;
      if (this.#views[offset] !== ALL || kindOf(this.#text[offset]!) === "letter") return false;
      gap += this.#text[offset];
    }
    return !SENTENCE_END.test(gap);
  }

  /** Whether a space is inside a number, as in "1 000", and neither side has put another word beside it. */
  #isInNumber(offset: number): boolean {
    const beside = (view: number, step: number): string[] => {
      const characters: string[] = [];
      for (let at = offset + step; characters.length < NUMBER_CONTEXT && at in this.#views; at += step)
        if (this.shows(view, at)) characters.push(this.#text[at]!);
      return characters;
    };
    const isNumeric = (view: number): boolean => [-1, 1].every((step) => NUMERIC.test(beside(view, step)[0] ?? ""));
    const isInWord = (view: number): boolean => {
      const before = beside(view, -1).reverse().join("");
      const words = splitWords(before + this.#text[offset] + beside(view, 1).join(""));
      return words.some(({ start, end }) => start < before.length && before.length < end);
    };
    return isNumeric(ONE) && isNumeric(OTHER) && VIEWS.some(isInWord);
  }

  #partsOf(offsets: readonly number[]): Stretch[] {
    const readings = this.#wordsIn(offsets);
    const counts = Map.groupBy([...readings.values()].flat(), (word) => word);
    const inChangedWords = new Set(
      [...counts].flatMap(([word, { length }]) => (length < readings.size ? word.offsets : [])),
    );
    const parts: number[][] = [[]];
    const partAt = new Map<number, number[]>();
    for (const offset of offsets) {
      if (this.#views[offset] === ALL && !inChangedWords.has(offset)) parts.push([]);
      else {
        parts.at(-1)!.push(offset);
        partAt.set(offset, parts.at(-1)!);
      }
    }
    const byPart = [...readings].map(([view, words]) => ({
      view,
      words: Map.groupBy(words, (word) => partAt.get(word.offsets[0]!)),
    }));
    return parts
      .filter((part) => this.#isChangedByBoth(part))
      .map((part) => ({
        offsets: part,
        words: new Map(byPart.map(({ view, words }) => [view, words.get(part) ?? []])),
      }));
  }

  /** A list stays a list, even if an edit makes it look like one number, as from "7,120,30" to "7,120,300". */
  #wordsIn(offsets: readonly number[]): Map<number, Reading[]> {
    const base = this.read(BASE, offsets);
    const spans = splitWords(base.text);
    const listCommas = new Set(
      spans.flatMap(({ end }, at) =>
        /[,，]/.test(base.text.charAt(end)) && spans[at + 1]?.start === end + 1 ? base.offsets[end]! : [],
      ),
    );
    const known = new Map<string, Reading>();
    const wordsOf = (view: number): Reading[] => {
      const shown = this.read(view, offsets);
      const text = shown.text.replaceAll(/[,，]/g, (comma, at: number) =>
        listCommas.has(shown.offsets[at]!) ? " " : comma,
      );
      return splitWords(text, (at) => this.#views[shown.offsets[at]!] !== ALL).map(({ start, end }) => {
        const word = { text: text.slice(start, end), offsets: shown.offsets.slice(start, end) };
        const key = word.offsets.join();
        return known.getOrInsert(key, word);
      });
    };
    return new Map(VIEWS.map((view) => [view, wordsOf(view)]));
  }

  #isChangedByBoth(offsets: readonly number[]): boolean {
    return [ONE, OTHER].every((side) => offsets.some((offset) => this.#isChangedBy(side, offset)));
  }

  #isChangedBy(side: number, offset: number): boolean {
    return this.shows(side, offset) !== this.shows(BASE, offset);
  }
}
