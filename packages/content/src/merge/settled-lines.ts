/**
 * Recognizes lines that a write changes to what they already are, as when a reviewer has accepted that change before.
 * Their words may resemble text elsewhere, which the merge must not take for a move.
 */
import * as Y from "yjs";
import { counterpart } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import { offsetsBetween } from "../model/sequences.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";
import { FlatText } from "./flat-text.ts";

export const SURPLUS = "some of the write's changes have been made already, and the rest cannot be told from them";

/** A root in the base, in the current document, and in the base with the write. */
export type Texts = readonly [old: FlatText, now: FlatText, written: FlatText];

/**
 * The characters of the settled lines of a shared text, in the base and in the current document. Only line feeds that
 * both sides have kept end a line.
 */
export function* settledIn(parent: SharedType, texts: Texts, edits: ConcurrentEdits): Generator<Y.ID> {
  const [old, now, written] = texts;
  const theirs = counterpart(parent, edits.states.current)!;
  const ranges = [old.ranges.get(parent), now.ranges.get(theirs), written.ranges.get(parent)];
  if (!ranges.every((range) => range !== undefined)) return;
  const [first, last] = ranges[0]!;
  const feeds = [...old.text.slice(first, last).matchAll(/\n/g)].map(({ index }) => old.idAt(first + index));
  let starts = ranges.map(([start]) => start);
  for (const feed of [...feeds, undefined]) {
    const ends = texts.map((flat, at) => (feed === undefined ? ranges[at]![1] : flat.offsetOf(feed)));
    if (ends.includes(-1)) continue;
    const [before, current, wanted] = texts.map((flat, at) => flat.text.slice(starts[at], ends[at]));
    const offsets = (at: number): number[] => offsetsBetween(starts[at]!, ends[at]!);
    // If the write only deletes, a user may have moved the same text, and the deletion must follow it.
    const isInserted = (offset: number): boolean => !written.isSpace(offset) && edits.isNew(written.idAt(offset));
    if (current === wanted && current !== before && offsets(2).some(isInserted))
      for (const at of [0, 1]) for (const offset of offsets(at)) yield texts[at]!.idAt(offset);
    starts = ends.map((end) => end + 1);
  }
}

/**
 * If the write has every line that was written since its base, the merge must give no other lines than the write's.
 * Returns that check for the merged root, or undefined if others have written something else.
 */
export function surplusCheck(texts: Texts): ((merged: SharedType) => boolean) | undefined {
  const [old, now, written] = texts.map(linesOf) as [string[], string[], string[]];
  const [known, wanted] = [new Set(old), new Set(written)];
  const added = now.filter((line) => !known.has(line));
  if (added.length === 0 || !added.every((line) => wanted.has(line))) return undefined;
  const common = now.filter((line) => wanted.has(line));
  if (!isSubsequence(common, written)) return undefined;
  return (merged) => isSubsequence(linesOf(new FlatText(merged)), written);
}

/** Ignores spacing, which is no reason to refuse a write. */
function linesOf({ spans, ranges, text }: FlatText): string[] {
  // A root has no type until it is asked for, so a text is recognized by its content.
  const texts = new Set(spans.flatMap(({ item, parent }) => (item.content instanceof Y.ContentString ? parent : [])));
  return [...texts]
    .flatMap((type) => text.slice(...ranges.get(type)!).split("\n"))
    .map((line) => line.replaceAll(/\s+/g, ""))
    .filter((line) => line !== "");
}

function isSubsequence(part: readonly string[], whole: readonly string[]): boolean {
  let next = 0;
  return part.every((line) => (next = whole.indexOf(line, next) + 1) > 0);
}
