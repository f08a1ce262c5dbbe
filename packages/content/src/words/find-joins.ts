/**
 * The rule for all text: after a merge, a word that both sides have changed must be the word of one of them. Otherwise it
 * is a join. Two additions that merely touch are none, unless they join two numbers or repeat each other.
 */
import { between, editsOf, endOf, spreadOf, startOf } from "./side-edits.ts";
import type { Replacement, SideEdits, Spread } from "./side-edits.ts";
import { isNumber } from "./split-words.ts";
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
  /** How many characters at the start and at the end of each side are another user's additions. */
  readonly borrowed?: Both<readonly [start: number, end: number]>;
}

/** For each writer, one run for each of these offsets, in which both sides have made only that writer's edits. */
export type LoneWriters = (offsets: readonly number[]) => Iterable<readonly Run[]>;

interface Additions extends Pick<SideEdits, "added" | "shifted"> {
  /** Like `shifted`, but they follow the disputed word. */
  readonly trailing: readonly Reading[];
}

type Both<T> = readonly [one: T, other: T];

const SIDES = [ONE, OTHER] as const;

/**
 * `runs` is a whole text in order, including what is deleted. Pass anything else that takes a position as "\n". Pass
 * `writers` if a side may be restored, so that no writer's addition becomes a part of `merged`. For `charactersMax`, see
 * `MergedText.stretches`.
 */
export function findJoins(runs: readonly Run[], writers?: LoneWriters, charactersMax?: number): Join[] {
  const text = new MergedText(runs);
  return [...text.stretches(charactersMax)].flatMap((stretch) => joinIn(text, stretch, writers) ?? []);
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
    const additions = writers === undefined ? additionsOf(edits) : loneAdditionsOf(stretch, writers);
    const disputed = stretch.offsets.filter((offset) => !additions.added.has(offset));
    return withShifted(text, joinOf(text, stretch, disputed), additions);
  }
  const [ones, others] = [edits[0].addedWords, edits[1].addedWords];
  return unwritten.map((word) => seamIn(text, stretch, word, [ones, others])).find((join) => join !== undefined);
}

/** What each writer has only added. The edits of other users must not make that a part of a replacement. */
function loneAdditionsOf(whole: Stretch, writers: LoneWriters): Additions {
  // A writer may have seen characters that no reading shows.
  const offsets = between(whole.offsets[0]!, whole.offsets.at(-1)! + 1);
  const all = [...writers(offsets)].map((runs) => {
    const alone = new MergedText(runs);
    const edits = [...alone.stretches()].map((stretch) => editsOf(alone, stretch, ONE));
    const spreads = edits.flatMap(({ replacements }) => replacements.flatMap((one) => spreadOf(alone, ONE, one) ?? []));
    return withSpreads(additionsOf(edits), spreads);
  });
  const inText = (own: Iterable<number>): number[] => [...own].map((at) => offsets[at]!);
  const readingInText = (own: Reading): Reading => ({ text: own.text, offsets: inText(own.offsets) });
  return {
    added: new Set(all.flatMap(({ added }) => inText(added))),
    shifted: all.flatMap(({ shifted }) => shifted.map(readingInText)),
    trailing: all.flatMap(({ trailing }) => trailing.map(readingInText)),
  };
}

function additionsOf(edits: readonly SideEdits[]): Additions {
  return {
    added: new Set(edits.flatMap(({ added }) => [...added])),
    shifted: edits.flatMap(({ shifted }) => shifted),
    trailing: [],
  };
}

function withSpreads({ added, shifted }: Additions, spreads: readonly Spread[]): Additions {
  const inSpreads = new Set(spreads.flatMap(({ offsets }) => offsets));
  return {
    added: new Set([...added].filter((offset) => !inSpreads.has(offset))),
    shifted: [...shifted, ...spreads.map(({ before }) => before)],
    trailing: spreads.map(({ after }) => after),
  };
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

/** By text, because an editor may rewrite characters of a word that its user has left alone. */
function lostIn({ old, fresh }: Replacement): string[] {
  const left = Map.groupBy(fresh, ({ text }) => text);
  const lost: string[] = [];
  for (const { text } of old) if (left.get(text)?.pop() === undefined) lost.push(text);
  return lost;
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
function withShifted(text: MergedText, join: Join, { shifted, trailing }: Additions): Join {
  const sideOf = (at: 0 | 1): { reading: Reading; borrowed: readonly [number, number] } => {
    const isLacked = (offset: number): boolean => !text.shows(BASE, offset) && !text.shows(SIDES[at], offset);
    const lackedOf = (additions: readonly Reading[]): Reading =>
      concatenated(
        additions
          .filter(({ offsets }) => offsets.some(isLacked))
          .toSorted((left, right) => startOf([left]) - startOf([right])),
      );
    const [before, after] = [lackedOf(shifted), lackedOf(trailing)];
    return {
      reading: concatenated([before, join.sides[at], after]),
      borrowed: [before.offsets.length, after.offsets.length],
    };
  };
  const [one, other] = [sideOf(0), sideOf(1)];
  return { ...join, sides: [one.reading, other.reading], borrowed: [one.borrowed, other.borrowed] };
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
    return own.text === "" ? own : text.read(side, between(startOf([own]), endOf([own])));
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
  const [leading, trailing] = [common(/^\s+(?=\S)/), common(/(?<=\S)\s+$/)];
  return readings.map(({ text, offsets }) => ({
    text: text.slice(leading, text.length - trailing),
    offsets: offsets.slice(leading, text.length - trailing),
  }));
}

function areEqual(ones: readonly Reading[], others: readonly Reading[]): boolean {
  return ones.length === others.length && ones.every(({ text }, at) => text === others[at]!.text);
}
