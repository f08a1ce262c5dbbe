/**
 * The rule for all text: after a merge, a word that both sides have changed must be the word of one of them. Otherwise it
 * is a join. Two additions that merely touch are none, unless they join two numbers or repeat each other.
 */
import { COMPARED_CHARACTERS_MAX } from "../limits.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { possibleAdditions } from "./possible-additions.ts";
import { editsOf, endOf, startOf, without } from "./side-edits.ts";
import type { Replacement, SideEdits } from "./side-edits.ts";
import { isLetter, isNumber } from "./split-words.ts";
import { BASE, MERGED, MergedText, ONE, OTHER } from "./stretches.ts";
import type { Reading, Run, Stretch } from "./stretches.ts";

/** A word, or a passage that one side has rewritten. Text that a side has only added is no part of `merged`. */
export interface Join {
  readonly base: Reading;
  readonly sides: readonly [one: Reading, other: Reading];
  readonly merged: Reading;
  /** The offsets of all characters that the sides have edited here, and of the words that those belong to. */
  readonly stretch: readonly number[];
  /** The offset at which a side belongs when it replaces `merged`. */
  readonly at: number;
  /** Set if two longer additions meet in this word. Both must stay, so a choice only puts a space before this offset. */
  readonly seam?: number;
  /** How many characters at the start of each side are another user's additions. */
  readonly borrowed?: Both<number>;
  readonly doubts?: readonly Doubt[];
}

/** A character of a word that may only have been added, and is partly in `merged`. A side that lacks it must not be restored. */
export interface Doubt {
  readonly offset: number;
  /** Set if there is no doubt once it is known that the word's writer has deleted these characters. */
  readonly unlessDeleted?: readonly number[];
}

/** One run for each offset, in which both sides have made only one writer's edits. */
export interface LoneWriter {
  readonly runs: readonly Run[];
  /** Whether its update has edits of other users here, whose deletions `runs` then includes. */
  readonly sharesUpdate: "no" | "maybe" | "yes";
}

/** Reads `offsets` for each writer among them. */
export type LoneWriters = (offsets: readonly number[]) => Iterable<LoneWriter>;

interface Additions extends Pick<SideEdits, "added" | "shifted"> {
  readonly possible: readonly Reading[];
}

type Both<T> = readonly [one: T, other: T];

/** The views of what a `LoneWriter` has inserted. */
export const INSERTED: number = ONE | OTHER | MERGED;
const SIDES = [ONE, OTHER] as const;

/**
 * Pass `writers` if a side may be restored, so that no writer's addition becomes a part of `merged`. For `onSkipped`, see
 * `MergedText.passages`.
 */
export function findJoins(text: MergedText, writers?: LoneWriters, onSkipped?: () => void): Join[] {
  return [...text.stretches(COMPARED_CHARACTERS_MAX, onSkipped)].flatMap(
    (stretch) => joinIn(text, stretch, writers) ?? [],
  );
}

function joinIn(text: MergedText, stretch: Stretch, writers?: LoneWriters): Join | undefined {
  const merged = stretch.words.get(MERGED)!;
  const sides = SIDES.map((side) => stretch.words.get(side)!);
  // A sign or a mark that has lost its number is no word, but is left over from one.
  const inMergedWords = new Set(merged.flatMap(({ offsets }) => offsets));
  const isLeftOver = (offset: number): boolean =>
    text.shows(MERGED, offset) && !text.shows(BASE, offset) && !inMergedWords.has(offset);
  const hasLeftovers = sides.flat().some(({ offsets }) => offsets.some(isLeftOver));
  if (!hasLeftovers && sides.some((words) => areEqual(words, merged))) return undefined;
  const edits = [editsOf(text, stretch, ONE), editsOf(text, stretch, OTHER)] as const;
  const written = new Set(sides.flat().map((word) => word.text));
  const unwritten = merged.filter((word) => !written.has(word.text));
  const inAddedWords = new Set(edits.flatMap(({ addedWords }) => addedWords.flatMap(({ offsets }) => offsets)));
  const isAdded = (offset: number): boolean => edits.some(({ added }) => added.has(offset));
  const changesOldWord = ({ offsets }: Reading): boolean =>
    offsets.some((offset) => !inAddedWords.has(offset) && !isAdded(offset));
  if (repeatEachOther(edits) && !edits.some(hasLostWords))
    return joinOf(
      text,
      stretch,
      edits.some(({ replacements }) => replacements.length > 0) ? stretch.offsets : stretch.offsets.filter(isAdded),
    );
  if (unwritten.some(changesOldWord) || haveRivals(edits, merged)) {
    if (writers !== undefined) return restorableJoinOf(text, stretch, writers);
    const disputed = stretch.offsets.filter((offset) => !isAdded(offset));
    return withShifted(
      text,
      joinOf(text, stretch, disputed),
      edits.flatMap(({ shifted }) => shifted),
    );
  }
  const added = [edits[0].addedWords, edits[1].addedWords] as const;
  return unwritten.map((word) => seamIn(text, stretch, word, added)).find((join) => join !== undefined);
}

/** Leaves out what each writer has only added. The edits of other users must not make that a part of a replacement. */
function restorableJoinOf(text: MergedText, stretch: Stretch, writers: LoneWriters): Join {
  const offsets = text.around(stretch);
  const inSideWords = new Set(SIDES.flatMap((side) => stretch.words.get(side)!).flatMap((word) => word.offsets));
  const all = [...writers(offsets)].map((writer) => ({
    ...writer,
    ...additionsIn(writer.runs, offsets, inSideWords),
  }));
  const added = new Set(all.flatMap((one) => [...one.added]));
  // Two additions that have run into one word cannot both stay as they are.
  const isTangled = (word: Reading): boolean =>
    isLetter(word.text[0]) &&
    word.offsets.every((offset) => added.has(offset)) &&
    SIDES.every((side) => word.offsets.some((offset) => !text.shows(side, offset)));
  for (const word of stretch.words.get(MERGED)!.filter(isTangled))
    for (const offset of word.offsets) added.delete(offset);
  const disputed = stretch.offsets.filter((offset) => !added.has(offset));
  const inStretch = new Set(stretch.offsets);
  const isHere = (reading: Reading): boolean => reading.offsets.some((offset) => inStretch.has(offset));
  const shifted = all.flatMap((one) => one.shifted).filter(isHere);
  const join = withShifted(text, joinOf(text, stretch, disputed), shifted);
  const removed = new Set(join.merged.offsets);
  const sides = join.sides.map((side) => new Set(side.offsets));
  const isLacked = (offset: number): boolean => sides.some((side) => !side.has(offset));
  const isAtRisk = (word: readonly number[]): boolean =>
    word.some((offset) => removed.has(offset)) && word.some(isLacked);
  const doubts = all.flatMap(({ runs, sharesUpdate, possible }): Doubt[] => {
    const word = possible.find((one) => isAtRisk(one.offsets))?.offsets;
    if (word !== undefined)
      return [{ offset: word.find((offset) => !text.shows(BASE, offset)) ?? word.find(isLacked)! }];
    const offset = offsets.find((one, at) => runs[at]!.views === INSERTED && isAtRisk([one]));
    if (offset === undefined || sharesUpdate === "no") return [];
    const unlessDeleted = offsets.filter((_, at) => runs[at]!.views === BASE);
    return [sharesUpdate === "yes" ? { offset } : { offset, unlessDeleted }];
  });
  return { ...join, doubts };
}

/**
 * `runs` are those of a `LoneWriter`, and `offsets` their places in the whole text. `inSideWords` has the offsets that
 * belong to a word of either side.
 */
function additionsIn(runs: readonly Run[], offsets: readonly number[], inSideWords: ReadonlySet<number>): Additions {
  const alone = new MergedText(runs);
  const stretches = alone.parts();
  const edits = stretches.map((stretch) => editsOf(alone, stretch, ONE));
  const inText = (own: readonly number[]): number[] => own.map((at) => offsets[at]!);
  const readingInText = (own: Reading): Reading => ({ text: own.text, offsets: inText(own.offsets) });
  // An update does not say who made its deletions. If another user in it has rewritten "2.5", the writer of "-2.5"
  // seems to have left only "-". That sign is no addition, because its side shows it as a part of the new number.
  const amidRemovedWords = new Set(inText(stretches.flatMap(offsetsOfRemovedWords)));
  const isAddition = (offset: number): boolean => !(amidRemovedWords.has(offset) && inSideWords.has(offset));
  return {
    added: new Set(edits.flatMap(({ added }) => inText([...added])).filter(isAddition)),
    shifted: edits.flatMap(({ shifted }) => shifted.map(readingInText)),
    possible: possibleAdditions(alone, ONE, edits).map(readingInText),
  };
}

/** Empty unless a lone writer has left no word in the stretch. It omits what follows the words, such as a full stop. */
function offsetsOfRemovedWords({ offsets, words }: Stretch): number[] {
  const old = words.get(BASE)!;
  if (old.length === 0 || words.get(ONE)!.length > 0) return [];
  return offsets.filter((offset) => offset < endOf(old));
}

function repeatEachOther(edits: Both<SideEdits>): boolean {
  const [ones, others] = edits.map(({ addedWords, replacements }) =>
    [...addedWords, ...replacements.flatMap(({ shifted }) => shifted)].sort(
      (left, right) => startOf([left]) - startOf([right]),
    ),
  );
  return ones!.length > 0 && areEqual(ones!, others!);
}

function hasLostWords({ replacements }: SideEdits): boolean {
  return replacements.some((one) => lostIn(one).length > 0);
}

function lostIn({ old, fresh }: Replacement): string[] {
  return without(old, fresh).map(({ text }) => text);
}

/** Whether both have replaced one old word, or one has replaced it in the middle of a passage that the other has removed. */
function haveRivals([one, other]: Both<SideEdits>, merged: readonly Reading[]): boolean {
  const isInside = (inner: Replacement, outer: Replacement): boolean =>
    inner.fresh.length > 0 && startOf(outer.old) < startOf(inner.old) && endOf(inner.old) < endOf(outer.old);
  // A word that one side has written again stands beside the other side's replacement.
  const shown = new Set(merged);
  const contests = (own: Replacement, rival: Replacement): boolean => {
    const claimed = new Set([
      ...lostIn(rival),
      ...rival.fresh.filter((kept) => shown.has(kept)).map(({ text }) => text),
    ]);
    return lostIn(own).some((word) => claimed.has(word));
  };
  return one.replacements.some((left) =>
    other.replacements.some((right) => {
      if (startOf(left.old) >= endOf(right.old) || startOf(right.old) >= endOf(left.old)) return false;
      const isOneChange =
        left.fresh.length === right.fresh.length && left.fresh.every((word, at) => word === right.fresh[at]);
      const haveBoth = left.fresh.length > 0 && right.fresh.length > 0 && !isOneChange;
      return (
        (haveBoth || isInside(left, right) || isInside(right, left)) && (contests(left, right) || contests(right, left))
      );
    }),
  );
}

/** A shifted addition shares characters with the disputed word, so it cannot stay. The other side includes it instead. */
function withShifted(text: MergedText, join: Join, shifted: readonly Reading[]): Join {
  const inOrder = shifted.toSorted((left, right) => startOf([left]) - startOf([right]));
  const lackedBy = (side: number): Reading =>
    concatenated(inOrder.filter(({ offsets }) => offsets.some((offset) => !text.shows(BASE | side, offset))));
  const one = lackedBy(ONE);
  const other = lackedBy(OTHER);
  return {
    ...join,
    sides: [concatenated([one, join.sides[0]]), concatenated([other, join.sides[1]])],
    borrowed: [one.offsets.length, other.offsets.length],
  };
}

function concatenated(parts: readonly Reading[]): Reading {
  return { text: parts.map(({ text }) => text).join(""), offsets: parts.flatMap(({ offsets }) => offsets) };
}

/** `word` is where the additions of both sides touch. */
function seamIn(text: MergedText, stretch: Stretch, word: Reading, added: Both<readonly Reading[]>): Join | undefined {
  const inWord = new Set(word.offsets);
  const [one, other] = added.map((words) => words.find(({ offsets }) => inWord.has(offsets[0]!)));
  if (one === undefined || other === undefined) return undefined;
  if (one.text !== other.text && !(isNumber(one.text) && isNumber(other.text))) return undefined;
  const join = joinOf(text, stretch, word.offsets);
  return added.every(({ length }) => length === 1)
    ? join
    : { ...join, seam: Math.max(startOf([one]), startOf([other])) };
}

function joinOf(text: MergedText, stretch: Stretch, disputed: readonly number[]): Join {
  // A side includes what it has added between its disputed characters.
  const sideOf = (side: number): Reading => {
    const own = text.read(side, disputed);
    return own.text === "" ? own : text.read(side, offsetsBetween(startOf([own]), endOf([own])));
  };
  const [one, other, merged] = withoutCommonSpaces([sideOf(ONE), sideOf(OTHER), text.read(MERGED, disputed)]) as [
    Reading,
    Reading,
    Reading,
  ];
  // What a side has added before its word must stay before the chosen one.
  const afterAdditions = [one, other].flatMap(({ offsets: [first] }, at) => {
    const isBefore = (offset: number): boolean =>
      offset < first! && text.shows(SIDES[at]!, offset) && !text.shows(BASE, offset);
    return first !== undefined && stretch.offsets.some(isBefore) ? first : [];
  });
  const at = Math.max(merged.offsets[0] ?? disputed[0]!, ...afterAdditions);
  return { base: text.read(BASE, disputed), sides: [one, other], merged, stretch: stretch.offsets, at };
}

function withoutCommonSpaces(readings: readonly Reading[]): Reading[] {
  const common = (pattern: RegExp): number => {
    const [first, ...rest] = readings.map(({ text }) => pattern.exec(text)?.[0] ?? "");
    return rest.every((spaces) => spaces === first) ? first!.length : 0;
  };
  const leading = common(/^\s+(?=\S)/);
  const trailing = common(/(?<=\S)\s+$/);
  return readings.map(({ text, offsets }) => ({
    text: text.slice(leading, text.length - trailing),
    offsets: offsets.slice(leading, text.length - trailing),
  }));
}

function areEqual(ones: readonly Reading[], others: readonly Reading[]): boolean {
  return ones.length === others.length && ones.every(({ text }, at) => text === others[at]!.text);
}
