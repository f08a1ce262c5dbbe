/**
 * Tells what one side has replaced in a stretch from what it has only added. A user who corrects the last word and keeps
 * typing makes one insertion, so the text has to decide: a word is replaced by one word, and a passage by as many
 * sentences as it had. The rest is an addition, which no choice removes.
 */
import { isNumber, isUnspaced } from "./split-words.ts";
import { BASE } from "./stretches.ts";
import type { MergedText, Reading, Stretch } from "./stretches.ts";

/** Adjacent old words that a side no longer has, and the words that it has in their place, if any. */
export interface Replacement {
  readonly old: readonly Reading[];
  readonly fresh: readonly Reading[];
  /** `fresh`, and the words that the side has added around it. */
  readonly written: readonly Reading[];
  /**
   * The first words of `fresh`, if they are really an addition. Editors compare texts from the left, so they write "big "
   * before "box" as "ig b" after its "b".
   */
  readonly shifted: readonly Reading[];
}

export interface SideEdits {
  readonly replacements: readonly Replacement[];
  readonly addedWords: readonly Reading[];
  /** The offsets of the characters that it has only added, including spaces and punctuation. */
  readonly added: ReadonlySet<number>;
  /** The shifted words of each replacement, with the separators after them. */
  readonly shifted: readonly Reading[];
}

/** The words over which the characters of one old word are spread. */
export interface Spread {
  readonly offsets: readonly number[];
  /** The additions on each side of the word that counts as the replacement, with their separators. */
  readonly before: Reading;
  readonly after: Reading;
}

const SENTENCE_END = /[\n。！？]|[.!?]\S*\s/u;
/** A skin tone, a joiner or a combining mark changes the character before it, and cannot stand alone. */
const EXTENDS_CHARACTER = /^(?:\p{Emoji_Modifier}|\u200D|\p{M})/u;

export function editsOf(text: MergedText, stretch: Stretch, side: number): SideEdits {
  const [base, own] = [stretch.words.get(BASE)!, stretch.words.get(side)!];
  const inBase = new Set(base);
  const kept = new Set(own.filter((word) => inBase.has(word)));
  const [olds, news] = [splitAt(base, kept), splitAt(own, kept)];
  const replacements = olds.flatMap((old, at) => {
    if (old.length === 0) return [];
    const fresh = replacing(text, side, old, news[at]!);
    const isShifted =
      old.length === 1 && fresh.length > 1 && fresh.at(-1)!.text.startsWith(text.read(BASE, fresh[0]!.offsets).text);
    return { old, fresh, written: news[at]!, shifted: isShifted ? fresh.slice(0, -1) : [] };
  });
  const replaced = new Set(replacements.flatMap(({ fresh }) => fresh));
  const inserted = stretch.offsets.filter((offset) => text.shows(side, offset) && !text.shows(BASE, offset));
  const hasDeleted = stretch.offsets.some((offset) => text.shows(BASE, offset) && !text.shows(side, offset));
  const insertion = text.read(side, inserted).text.replaceAll(/\p{P}/gu, "");
  const isWholeAddition = !hasDeleted && isUnspaced(insertion) && !EXTENDS_CHARACTER.test(insertion);
  const parts = new Set(isWholeAddition ? [] : replacements.flatMap((one) => charactersOf(text, stretch, side, one)));
  return {
    replacements,
    addedWords: news.flat().filter((word) => !replaced.has(word)),
    added: new Set(inserted.filter((offset) => !parts.has(offset))),
    shifted: replacements
      .filter(({ shifted }) => shifted.length > 0)
      .map(({ fresh }) => text.read(side, between(startOf(fresh), startOf(fresh.slice(-1))))),
  };
}

/**
 * A minimal diff keeps letters of an old word wherever they happen to fit, such as the "n" of "Monday" in "Friday and
 * Sunday". They then do not show which word replaces it, so that is the first one that is like it, or else the first.
 */
export function spreadOf(text: MergedText, side: number, replacement: Replacement): Spread | undefined {
  const { old, fresh, written, shifted } = replacement;
  if (old.length > 1 || fresh.length < 2 || shifted.length > 0) return undefined;
  const word = written.find(likenessTo(old)) ?? written[0]!;
  // A side that only divides a word, as from "10mg" to "15 mg", has added none.
  const hasNewCharacter = ({ offsets }: Reading): boolean => offsets.some((offset) => !text.shows(BASE, offset));
  if (!fresh.some((other) => other !== word && hasNewCharacter(other))) return undefined;
  const start = Math.min(startOf(fresh), startOf([word]));
  const end = Math.max(endOf(fresh), endOf([word]));
  return {
    offsets: between(start, end),
    before: text.read(side, between(start, startOf([word]))),
    after: text.read(side, between(endOf([word]), end)),
  };
}

/** The offsets from `start` up to `end`, which is left out. */
export function between(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, at) => start + at);
}

export function startOf(words: readonly Reading[]): number {
  return words[0]!.offsets[0]!;
}

export function endOf(words: readonly Reading[]): number {
  return words.at(-1)!.offsets.at(-1)! + 1;
}

function splitAt(words: readonly Reading[], kept: ReadonlySet<Reading>): Reading[][] {
  const parts: Reading[][] = [[]];
  for (const word of words) {
    if (kept.has(word)) parts.push([]);
    else parts.at(-1)!.push(word);
  }
  return parts;
}

/** The part of `fresh` that is most like `old`, or else its beginning. It includes every word with an old character. */
function replacing(text: MergedText, side: number, old: readonly Reading[], fresh: readonly Reading[]): Reading[] {
  const units = old.length === 1 ? fresh.map((word) => [word]) : sentencesOf(text, side, fresh);
  const count = sentencesOf(text, BASE, old).length;
  const isAlike = likenessTo(old);
  const hasOldCharacter = (unit: readonly Reading[]): boolean =>
    unit.some(({ offsets }) => offsets.some((offset) => text.shows(BASE, offset)));
  const scores = units.map((unit) => (hasOldCharacter(unit) ? Infinity : unit.filter(isAlike).length));
  const best = scores.indexOf(scores.reduce((most, score) => Math.max(most, score), 0));
  const start = Math.max(0, Math.min(best, units.length - count));
  return units.slice(start, Math.max(start + count, units.findLastIndex(hasOldCharacter) + 1)).flat();
}

function likenessTo(old: readonly Reading[]): (word: Reading) => boolean {
  const oldTexts = new Set(old.map((word) => word.text));
  const hasNumber = old.some((word) => isNumber(word.text));
  return (word) => oldTexts.has(word.text) || (hasNumber && isNumber(word.text));
}

function sentencesOf(text: MergedText, view: number, words: readonly Reading[]): Reading[][] {
  const sentences: Reading[][] = [];
  for (const word of words) {
    const last = sentences.at(-1);
    if (last === undefined || SENTENCE_END.test(text.read(view, between(endOf(last), startOf([word]))).text))
      sentences.push([word]);
    else last.push(word);
  }
  return sentences;
}

/** The new words, and on each side as many spaces and punctuation marks as were deleted there. */
function charactersOf(text: MergedText, stretch: Stretch, side: number, { old, fresh }: Replacement): number[] {
  if (fresh.length === 0) return [];
  const separators = (view: number, words: readonly Reading[]): [before: number[], after: number[]] => {
    const all = stretch.words.get(view)!;
    const [previous, next] = [all[all.indexOf(words[0]!) - 1], all[all.indexOf(words.at(-1)!) + 1]];
    const start = previous === undefined ? stretch.offsets[0]! : endOf([previous]);
    const end = next === undefined ? stretch.offsets.at(-1)! + 1 : startOf([next]);
    const isChanged = (offset: number): boolean =>
      text.shows(view, offset) && text.shows(BASE, offset) !== text.shows(side, offset);
    return [between(start, startOf(words)).filter(isChanged).reverse(), between(endOf(words), end).filter(isChanged)];
  };
  const deleted = separators(BASE, old);
  const around = separators(side, fresh).flatMap((offsets, at) => offsets.slice(0, deleted[at]!.length));
  return [...between(startOf(fresh), endOf(fresh)), ...around];
}
