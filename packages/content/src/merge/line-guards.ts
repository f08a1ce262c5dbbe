/** Reasons to refuse a merge that would put an edit into the wrong line. Yjs keeps no line together, and moves none. */
import type { DisputedWord } from "@yarrow/protocol";
import type * as Y from "yjs";
import { hasWords } from "../diff/align-lines.ts";
import type { FlatText } from "./flat-text.ts";
import type { Texts } from "./settled-lines.ts";

export const JOINED_LINES = "new text would run into another line, because its own has been changed since";
export const MOVED_LINE = "someone has changed a line that the write moves";

/** Whether new lines stay out of others. One side may have deleted the line end that a new line of the other relies on. */
export function keepsNewLines([old, now, written]: Texts, merged: FlatText, final: (id: Y.ID) => Y.ID): boolean {
  const staysApart = (side: FlatText, start: number): boolean => {
    const offset = placeOf(side, start, merged, final);
    return offset === undefined || !sharesText(merged, offset, [old]);
  };
  return [now, written].every((side) => newLinesIn(side, old).every((start) => staysApart(side, start)));
}

/**
 * The lines that one side has deleted and the other has added to. The addition would be left alone, or in another line.
 * It is in its place if the first side has written a new line there.
 */
export function tornLines([old, now, written]: Texts, merged: FlatText, final: (id: Y.ID) => Y.ID): DisputedWord[] {
  const isTorn = (side: FlatText, start: number): boolean => {
    if (!sharesText(side, start, [old]) || sharesText(side, start, [old, merged])) return false;
    const offset = placeOf(side, start, merged, final);
    if (offset === undefined) return false;
    const own = [...visibleIn(side, start)].filter((at) => merged.offsetOf(final(side.idAt(at))) >= 0);
    return sharesText(merged, offset, [old]) || [...visibleIn(merged, offset)].length === own.length;
  };
  return [now, written].flatMap((side) =>
    [...linesWithNewText(side, old)]
      .filter((start) => isTorn(side, start))
      .map((start) => {
        const offsets = [...visibleIn(side, start)].map((at) => old.offsetOf(side.idAt(at)));
        const base = lineAt(
          old,
          offsets.find((offset) => offset >= 0)!,
        );
        const line = lineAt(side, start);
        return side === now
          ? { base, current: line, written: "", line: "", column: 0 }
          : { base, current: "", written: line, line, column: 0 };
      }),
  );
}

/**
 * Whether the write deletes a line and inserts it elsewhere, after a user has changed a part of it. The copy would lack
 * that change. A line that the user has deleted does not count, because an equal new line may be a different one.
 */
export function movesChangedLine([old, now, written]: Texts): boolean {
  const copies = new Set(newLinesIn(written, old).map((start) => lineAt(written, start)));
  if (copies.size === 0) return false;
  return [...old.text.matchAll(/\S[^\n]*/g)].some(({ 0: line, index }) => {
    if (!copies.has(line.trimEnd()) || !hasWords(line) || !sharesText(old, index, [now])) return false;
    const isKeptIn = (side: FlatText): boolean => {
      const offset = side.offsetOf(old.idAt(index));
      return offset >= 0 && lineAt(side, offset) === line.trimEnd();
    };
    return !isKeptIn(written) && !isKeptIn(now);
  });
}

/** Where the merged text has a line of one side. Undefined if it has nothing of it. */
function placeOf(side: FlatText, start: number, merged: FlatText, final: (id: Y.ID) => Y.ID): number | undefined {
  for (const at of visibleIn(side, start)) {
    const offset = merged.offsetOf(final(side.idAt(at)));
    if (offset >= 0) return offset;
  }
  return undefined;
}

/** The offset of the first visible character of each line that has no old text. */
function newLinesIn(side: FlatText, old: FlatText): number[] {
  return [...linesWithNewText(side, old)].filter((start) => !sharesText(side, start, [old]));
}

/** The line around an offset, without the spaces at its ends. */
function lineAt({ withLineFeeds: text }: FlatText, offset: number): string {
  const end = text.indexOf("\n", offset);
  return text.slice(text.lastIndexOf("\n", offset) + 1, end < 0 ? undefined : end).trim();
}

/** The offset of the first visible character of each line that may have been written since `old`. */
function* linesWithNewText(side: FlatText, old: FlatText): Generator<number> {
  const line = /\S[^\n]*/g;
  for (const { start, length } of side.spans) {
    if (old.offsetOf(side.idAt(start + length - 1)) >= 0) continue;
    if (line.lastIndex < start) line.lastIndex = side.withLineFeeds.lastIndexOf("\n", start) + 1;
    while (line.lastIndex < start + length) {
      const match = line.exec(side.withLineFeeds);
      if (match === null) return;
      yield match.index;
    }
  }
}

/** Whether the line around an offset has a visible character that all the other texts have too. */
function sharesText(flat: FlatText, offset: number, others: readonly FlatText[]): boolean {
  for (const at of visibleIn(flat, offset))
    if (others.every((other) => other.offsetOf(flat.idAt(at)) >= 0)) return true;
  return false;
}

/** The offsets of the visible characters of the line around an offset. */
function* visibleIn(flat: FlatText, offset: number): Generator<number> {
  const end = flat.withLineFeeds.indexOf("\n", offset);
  for (let at = flat.withLineFeeds.lastIndexOf("\n", offset) + 1; at < (end < 0 ? flat.text.length : end); at++)
    if (!flat.isSpace(at)) yield at;
}
