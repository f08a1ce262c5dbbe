/**
 * Finds the words that a side may only have added, by their text and order alone. It is the last check before a restore:
 * `side-edits.ts` goes by the old characters that a new word has, but a diff keeps those wherever they happen to fit.
 */
import { offsetsBetween } from "../model/sequences.ts";
import { endOf, likenessTo, sentencesOf, startOf, without } from "./side-edits.ts";
import type { Replacement, SideEdits } from "./side-edits.ts";
import { isNumber, isWord } from "./split-words.ts";
import { BASE } from "./stretches.ts";
import type { MergedText, Reading } from "./stretches.ts";

/** The share of its characters that a corrected word keeps. Unrelated words share less, such as "Monday" and "today". */
const CORRECTION_SHARE_MIN = 0.75;

/** `edits` are those of one side in all stretches of the text. */
export function possibleAdditions(text: MergedText, side: number, edits: readonly SideEdits[]): Reading[] {
  const replacements = edits.flatMap((own) => own.replacements);
  const written = new Set(replacements.flatMap((one) => one.written));
  return [
    ...edits.flatMap(({ addedWords }) => addedWords).filter((word) => !written.has(word)),
    ...groupAdjacent(text, replacements).flatMap((group) => surplusOf(text, side, group)),
  ];
}

function groupAdjacent(text: MergedText, replacements: readonly Replacement[]): Replacement[][] {
  const groups: Replacement[][] = [];
  for (const replacement of replacements) {
    const last = groups.at(-1);
    const gap = last && text.read(BASE, offsetsBetween(endOf(last.at(-1)!.old), startOf(replacement.old)));
    const isApart = gap === undefined || isWord(gap.text) || gap.text.includes("\n");
    if (isApart || [last!.at(-1)!, replacement].some(onlyShiftsWord)) groups.push([replacement]);
    else last!.push(replacement);
  }
  return groups;
}

function onlyShiftsWord({ old, written, shifted }: Replacement): boolean {
  return shifted.length > 0 && without(old, written).length === 0;
}

/** If there are more new words or sentences than lost ones, only a clear likeness shows which of them is the replacement. */
function surplusOf(text: MergedText, side: number, group: readonly Replacement[]): Reading[] {
  const old = group.flatMap((one) => one.old);
  const written = group.flatMap((one) => one.written);
  // A space that splits "10mg" adds no word. Any other word counts, even if a diff has made it from old characters.
  const isSplitOff = (word: Reading): boolean =>
    word.offsets.every((offset) => text.shows(BASE, offset)) && old.some((one) => one.text.endsWith(word.text));
  const lost = without(old, written);
  const gained = without(written, old).filter((word) => !isSplitOff(word));
  if (lost.length > 1 && group.length === 1) {
    const later = new Set(
      sentencesOf(text, side, written)
        .slice(sentencesOf(text, BASE, old).length)
        .flat(),
    );
    const kept = written.filter(likenessTo(old));
    const isFirstAlike = kept.filter((word) => later.has(word)).length < kept.length / 2;
    const added = gained.filter((word) => later.has(word));
    const hasSurplus = gained.length - added.length > lost.length;
    return (later.size === 0 || isFirstAlike) && !hasSurplus ? added : gained;
  }
  if (gained.length <= lost.length) return [];
  // A number replaces a number, also after a word such as "about".
  const number = lost.slice(0, 1).some(isBareNumber) ? gained.slice(0, 2).find(isBareNumber) : undefined;
  const isCorrected = lost.length > 0 && isCorrectionOf(lost[0]!, gained[0]!);
  return gained.filter((word, at) => (number === undefined ? !isCorrected || at > 0 : word !== number));
}

function isCorrectionOf(old: Reading, fresh: Reading): boolean {
  const inOld = new Set(old.offsets);
  const kept = fresh.offsets.filter((offset) => inOld.has(offset)).length;
  return kept >= CORRECTION_SHARE_MIN * Math.max(old.text.length, fresh.text.length) && !fresh.text.includes(old.text);
}

function isBareNumber({ text }: Reading): boolean {
  return isNumber(text) && !/\p{Cased}/u.test(text);
}
