/**
 * Replaces the content of a Y.Text by applying a diff. Unchanged text is left untouched, so concurrent edits to it
 * merge correctly. The diff is minimal as long as it can be found quickly.
 */
import { diffChars } from "diff";
import type * as Y from "yjs";
import { writesAs } from "../model/edit-form.ts";
import type { Gap } from "./align-keys.ts";
import { compareLines } from "./align-lines.ts";
import type { Piece } from "./align-lines.ts";
import { findChanges, sharedEnds } from "./align-plain.ts";
import { CHARACTER_EDITS_MAX, COMPARED_CHARACTERS_MAX } from "../thresholds.ts";

export function editText(text: Y.Text, wanted: string): void {
  const { plain, embeds } = readPlain(text);
  const [start, end] = sharedEnds(plain, wanted);
  const [before, after] = [plain.slice(start, plain.length - end), wanted.slice(start, wanted.length - end)];
  const pieces = compare(before, after, text.doc?._transaction);
  if (pieces === undefined) return editInOrder(text, start, findChanges(before, after), after, embeds);
  // Apply the pieces from the end, so that earlier offsets stay valid.
  let at = plain.length - end;
  for (const { value, added = false, removed = false } of pieces.toReversed()) {
    if (added) text.insert(indexOf(at, embeds), value);
    else at -= value.length;
    if (removed) removeBetween(text, at, at + value.length, embeds);
  }
}

/** Yjs keeps a client's items in an array, so splitting many of them from the end would move that array each time. */
function editInOrder(
  text: Y.Text,
  start: number,
  changes: readonly Gap[],
  after: string,
  embeds: readonly number[],
): void {
  for (const { from, fromEnd, to, toEnd } of changes) {
    const moved = embeds.map((embed) => embed + to - from);
    const end = start + to + fromEnd - from;
    if (to < toEnd) text.insert(indexOf(end, moved), after.slice(to, toEnd));
    removeBetween(text, start + to, end, moved);
  }
}

/** Returns undefined if the texts must be compared by word. */
function compare(before: string, after: string, transaction?: Y.Transaction | null): readonly Piece[] | undefined {
  const fits =
    Math.abs(before.length - after.length) <= CHARACTER_EDITS_MAX &&
    before.length + after.length <= COMPARED_CHARACTERS_MAX;
  const isShort = fits && before !== "" && after !== "" && fewestEdits(before, after) <= CHARACTER_EDITS_MAX;
  const byCharacter = isShort ? diffChars(before, after, { maxEditLength: CHARACTER_EDITS_MAX }) : undefined;
  if (byCharacter !== undefined) return byCharacter;
  return before !== "" && after !== "" && writesAs(transaction, 5) ? compareLines(before, after) : undefined;
}

/** A lower bound on the edit distance, from how often each ASCII character occurs. It saves a search that would fail. */
function fewestEdits(before: string, after: string): number {
  const surplus = new Int32Array(128);
  for (let at = 0; at < before.length; at++) if (before.charCodeAt(at) < 128) surplus[before.charCodeAt(at)]!++;
  for (let at = 0; at < after.length; at++) if (after.charCodeAt(at) < 128) surplus[after.charCodeAt(at)]!--;
  return surplus.reduce((sum, count) => sum + Math.abs(count), 0);
}

/** Returns the plain text, and the offsets in it at which embeds such as images sit. */
function readPlain(text: Y.Text): { readonly plain: string; readonly embeds: readonly number[] } {
  const parts: string[] = [];
  const embeds: number[] = [];
  let length = 0;
  for (const { insert } of text.toDelta() as readonly { readonly insert: unknown }[]) {
    if (typeof insert === "string") {
      parts.push(insert);
      length += insert.length;
    } else embeds.push(length);
  }
  return { plain: parts.join(""), embeds };
}

/**
 * Converts a plain-text offset to a Y.Text index, which also counts embeds. At an embed, it returns the index after it.
 */
function indexOf(at: number, embeds: readonly number[]): number {
  return at + embeds.filter((embed) => embed <= at).length;
}

/** Deletes a range of characters but keeps the embeds inside it. */
function removeBetween(text: Y.Text, from: number, to: number, embeds: readonly number[]): void {
  const cuts = [from, ...embeds.filter((embed) => embed > from && embed < to), to];
  for (let last = cuts.length - 1; last > 0; last--) {
    const start = cuts[last - 1] ?? from;
    const length = (cuts[last] ?? to) - start;
    if (length > 0) text.delete(indexOf(start, embeds), length);
  }
}
