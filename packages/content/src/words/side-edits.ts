/**
 * Tells what one side has replaced in a stretch from what it has only added. A user who corrects the last word and keeps
 * typing makes one insertion, so the text has to decide: a word is replaced by one word, and a passage by as many
 * sentences as it had. The rest is an addition, which no choice removes.
 */
import { countWhile } from "../model/search.ts";
import { offsetsBetween, splitRuns } from "../model/sequences.ts";
import { SENTENCE_END, isNumber, isUnspaced } from "./split-words.ts";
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

/** A skin tone, a joiner or a combining mark changes the character before it, and cannot stand alone. */
const EXTENDS_CHARACTER = /^(?:\p{Emoji_Modifier}|\u200D|\p{M})/u;

export function editsOf(text: MergedText, stretch: Stretch, side: number): SideEdits {
  const base = stretch.words.get(BASE)!;
  const own = stretch.words.get(side)!;
  const inBase = new Set(base);
  const kept = new Set(own.filter((word) => inBase.has(word)));
  const isKept = (word: Reading): boolean => kept.has(word);
  const news = splitRuns(own, isKept);
  const replacements = splitRuns(base, isKept).flatMap((old, at) => {
    if (old.length === 0) return [];
    const written = withoutEarlierWords(text, old, news[at]!);
    const fresh = replacing(text, side, old, written);
    const isShifted =
      old.length === 1 && fresh.length > 1 && fresh.at(-1)!.text.startsWith(text.read(BASE, fresh[0]!.offsets).text);
    return { old, fresh, written, shifted: isShifted ? fresh.slice(0, -1) : [] };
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
      .map(({ fresh }) => text.read(side, offsetsBetween(startOf(fresh), startOf(fresh.slice(-1))))),
  };
}

/** Compares by text, because an editor may rewrite characters of a word that its user has left alone. */
export function without(words: readonly Reading[], others: readonly Reading[]): Reading[] {
  const left = Map.groupBy(others, ({ text }) => text);
  return words.filter(({ text }) => left.get(text)?.pop() === undefined);
}

export function startOf(words: readonly Reading[]): number {
  return words[0]!.offsets[0]!;
}

export function endOf(words: readonly Reading[]): number {
  return words.at(-1)!.offsets.at(-1)! + 1;
}

/** Editors insert a replacement after the old words, so words before those are additions. A diff can put them anywhere. */
function withoutEarlierWords(text: MergedText, old: readonly Reading[], written: Reading[]): Reading[] {
  const later = written.filter((word) => endOf([word]) > startOf(old));
  return later.length === 0 || later.some((word) => hasOldCharacter(text, word)) ? written : later;
}

function hasOldCharacter(text: MergedText, { offsets }: Reading): boolean {
  return offsets.some((offset) => text.shows(BASE, offset));
}

/** The part of `fresh` that is most like `old`, or else its beginning. It includes every word with an old character. */
function replacing(text: MergedText, side: number, old: readonly Reading[], fresh: readonly Reading[]): Reading[] {
  const units = old.length === 1 ? fresh.map((word) => [word]) : sentencesOf(text, side, fresh);
  const count = sentencesOf(text, BASE, old).length;
  const isAlike = likenessTo(old);
  const isOld = (unit: readonly Reading[]): boolean => unit.some((word) => hasOldCharacter(text, word));
  const scores = units.map((unit) => (isOld(unit) ? Infinity : unit.filter(isAlike).length));
  const best = scores.indexOf(scores.reduce((most, score) => Math.max(most, score), 0));
  const start = Math.max(0, Math.min(best, units.length - count));
  return units.slice(start, Math.max(start + count, units.findLastIndex(isOld) + 1)).flat();
}

export function likenessTo(old: readonly Reading[]): (word: Reading) => boolean {
  const oldTexts = new Set(old.map((word) => word.text));
  const hasNumber = old.some((word) => isNumber(word.text));
  return (word) => oldTexts.has(word.text) || (hasNumber && isNumber(word.text));
}

export function sentencesOf(text: MergedText, view: number, words: readonly Reading[]): Reading[][] {
  const sentences: Reading[][] = [];
  for (const word of words) {
    const last = sentences.at(-1);
    if (last === undefined || SENTENCE_END.test(text.read(view, offsetsBetween(endOf(last), startOf([word]))).text))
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
    const previous = all[countWhile(all.length, (at) => startOf([all[at]!]) < startOf(words)) - 1];
    const next = all[countWhile(all.length, (at) => startOf([all[at]!]) < endOf(words))];
    const start = previous === undefined ? stretch.offsets[0]! : endOf([previous]);
    const end = next === undefined ? stretch.offsets.at(-1)! + 1 : startOf([next]);
    const isChanged = (offset: number): boolean =>
      text.shows(view, offset) && text.shows(BASE, offset) !== text.shows(side, offset);
    return [
      offsetsBetween(start, startOf(words)).filter(isChanged).reverse(),
      offsetsBetween(endOf(words), end).filter(isChanged),
    ];
  };
  const deleted = separators(BASE, old);
  const around = separators(side, fresh).flatMap((offsets, at) => offsets.slice(0, deleted[at]!.length));
  return [...offsetsBetween(startOf(fresh), endOf(fresh)), ...around];
}
