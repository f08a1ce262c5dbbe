/**
 * Replaces the content of a Y.Text by applying a diff. Unchanged text is left untouched, so concurrent edits to it
 * merge correctly. Whole lines are matched first. Within them, the diff is minimal as long as it can be found quickly.
 */
import { diffChars } from "diff";
import type * as Y from "yjs";
import { CHARACTER_EDITS_MAX, COMPARED_CHARACTERS_MAX } from "../thresholds.ts";
import { wholeOf } from "./align-keys.ts";
import type { Gap } from "./align-keys.ts";
import { changedLines } from "./align-lines.ts";
import { findChanges, gapsOf, trimmed } from "./align-plain.ts";

export function editText(text: Y.Text, wanted: string): void {
  const { plain, embeds } = readPlain(text);
  const textsIn: TextsIn = (gap) => [plain.slice(gap.from, gap.fromEnd), wanted.slice(gap.to, gap.toEnd)];
  const middle = trimmed(wholeOf(plain, wanted), plain, wanted);
  const spansLines = plain !== "" && textsIn(middle).some((part) => part.includes("\n"));
  const lines = spansLines ? changedLines(plain, wanted) : undefined;
  const gaps = lines?.map((gap) => trimmed(gap, ...textsIn(gap))) ?? [middle];
  const changes = byCharacter(gaps, textsIn);
  if (changes === undefined) return editInOrder(text, findChanges(plain, wanted, gaps), wanted, embeds);
  // Apply the changes from the end, so that earlier offsets stay valid.
  for (const { from, fromEnd, to, toEnd } of changes.reverse()) {
    if (to < toEnd) text.insert(indexOf(fromEnd, embeds), wanted.slice(to, toEnd));
    removeBetween(text, from, fromEnd, embeds);
  }
}

type TextsIn = (gap: Gap) => readonly [before: string, after: string];

/** Yjs keeps a client's items in an array, so splitting many of them from the end would move that array each time. */
function editInOrder(text: Y.Text, changes: readonly Gap[], wanted: string, embeds: readonly number[]): void {
  for (const { from, fromEnd, to, toEnd } of changes) {
    const moved = embeds.map((embed) => embed + to - from);
    const end = to + fromEnd - from;
    if (to < toEnd) text.insert(indexOf(end, moved), wanted.slice(to, toEnd));
    removeBetween(text, to, end, moved);
  }
}

/** Returns undefined if the texts differ too much for a minimal diff. */
function byCharacter(gaps: readonly Gap[], textsIn: TextsIn): Gap[] | undefined {
  const changes: Gap[] = [];
  let left = CHARACTER_EDITS_MAX;
  for (const gap of gaps) {
    const [before, after] = textsIn(gap);
    if (before === "" || after === "") {
      changes.push(gap);
      continue;
    }
    const fits =
      Math.abs(before.length - after.length) <= left && before.length + after.length <= COMPARED_CHARACTERS_MAX;
    const parts = fits && fewestEdits(before, after) <= left && diffChars(before, after, { maxEditLength: left });
    if (!parts) return undefined;
    for (const { count, added, removed } of parts) if (added || removed) left -= count;
    changes.push(...gapsOf(parts, gap));
  }
  return changes;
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
