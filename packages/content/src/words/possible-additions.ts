/**
 * Finds the words that a side may only have added, by their text and order alone. It is the last check before a restore:
 * `side-edits.ts` goes by the old characters that a new word has, but a diff keeps those wherever they happen to fit.
 */
import { endOf, likenessTo, sentencesOf, startOf, without } from "./side-edits.ts";
import type { Replacement, SideEdits } from "./side-edits.ts";
import { isNumber } from "./split-words.ts";
import { BASE, between } from "./stretches.ts";
import type { MergedText, Reading } from "./stretches.ts";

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
    const gap = last && text.read(BASE, between(endOf(last.at(-1)!.old), startOf(replacement.old)));
    if (gap === undefined || /[\p{L}\p{N}\n]/u.test(gap.text)) groups.push([replacement]);
    else last!.push(replacement);
  }
  return groups;
}

/** If there are more new words or sentences than lost ones, only a clear likeness shows which of them is the replacement. */
function surplusOf(text: MergedText, side: number, group: readonly Replacement[]): Reading[] {
  const old = group.flatMap((one) => one.old);
  const written = group.flatMap((one) => one.written);
  const newLength = ({ offsets }: Reading): number => offsets.filter((offset) => !text.shows(BASE, offset)).length;
  const lost = without(old, written);
  const gained = without(written, old).filter((word) => newLength(word) > 0);
  if (lost.length > 1 && group.length === 1) {
    const later = new Set(
      sentencesOf(text, side, written)
        .slice(sentencesOf(text, BASE, old).length)
        .flat(),
    );
    const kept = written.filter(likenessTo(old));
    const isFirstAlike = kept.filter((word) => later.has(word)).length < kept.length / 2;
    return later.size === 0 || isFirstAlike ? gained.filter((word) => later.has(word)) : gained;
  }
  if (gained.length <= lost.length) return [];
  // A number replaces a number, also after a word such as "about".
  const number = lost.slice(0, 1).some(isBareNumber) ? gained.slice(0, 2).find(isBareNumber) : undefined;
  const first = gained[0]!;
  const isCorrected = newLength(first) <= first.text.length / 2 && !first.text.includes(lost[0]?.text ?? "");
  return gained.filter((word, at) => (number === undefined ? !isCorrected || at > 0 : word !== number));
}

function isBareNumber({ text }: Reading): boolean {
  return isNumber(text) && !/\p{Cased}/u.test(text);
}
