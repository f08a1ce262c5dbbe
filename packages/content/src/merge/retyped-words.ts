/** Tells a word that has been changed in its place from one that has moved. "100" in place of "10" is no move of "10". */
import { counterpart } from "../model/items.ts";
import { offsetsBetween } from "../model/sequences.ts";
import { wordsOf } from "../words/split-words.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import { NOWHERE } from "./find-moves.ts";
import type { Moves } from "./find-moves.ts";
import type { FlatText } from "./flat-text.ts";

/** The old offsets of the words that seem to have moved, although both sides have only changed them. */
export function retypedWords(moves: Moves, written: FlatText, edits: ConcurrentEdits): number[] {
  const { old } = moves;
  const offsets: number[][] = [];
  for (let from = 0; from < old.text.length; from++) {
    if (!moves.isMoved(from) || old.isSpace(from)) continue;
    const isInWord = (offset: number): boolean => old.isSameText(from, offset) && !old.isSpace(offset);
    let start = from;
    while (isInWord(start - 1)) start--;
    let end = from + 1;
    while (isInWord(end)) end++;
    const now = textInPlaceOf(moves, start, end, edits);
    const isRetyped =
      now !== undefined && !/\s/.test(now) && String(wordsOf(now)) !== String(wordsOf(old.text.slice(start, end)));
    if (isRetyped && isChangedByWrite(old, start, end, written)) offsets.push(offsetsBetween(start, end));
    from = end - 1;
  }
  return offsets.flat();
}

/** What is now between the neighbours of some old characters. Undefined if one of those is deleted. */
function textInPlaceOf(moves: Moves, start: number, end: number, edits: ConcurrentEdits): string | undefined {
  const { old, now, survivors } = moves;
  const range = now.ranges.get(counterpart(old.spanAt(start).parent, edits.states.current)!);
  const [left, right] = [start - 1, end].map((beside) =>
    old.isSameText(start, beside) ? survivors[beside] : undefined,
  );
  if (range === undefined || left === NOWHERE || right === NOWHERE) return undefined;
  return now.text.slice(left === undefined ? range[0] : left + 1, right ?? range[1]);
}

function isChangedByWrite(old: FlatText, start: number, end: number, written: FlatText): boolean {
  const at = written.offsetOf(old.idAt(start));
  if (at === NOWHERE) return true;
  const isContinued = (beside: number): boolean => written.isSameText(at, beside) && !written.isSpace(beside);
  return !written.text.startsWith(old.text.slice(start, end), at) || [at - 1, at + end - start].some(isContinued);
}
