/** Splits the text of a root into runs by author, and optionally compares it with an earlier state. */
import { diffArrays } from "diff";
import * as Y from "yjs";
import type { AuthorRun } from "../../api/authors.ts";
import { authorOf } from "./authorship.ts";
import type { Authorship } from "./authorship.ts";
import { cutBy } from "./spans.ts";
import type { Span } from "./spans.ts";
import { forEachVisible } from "./visible-items.ts";

/** The most differing lines among which equal ones are searched. The time grows with its square. */
const CHANGED_LINES_MAX = 1_000;

/** Visible text with consecutive clocks of one client. Pieces of one shared type have the same `path` object. */
export interface Piece extends Span {
  readonly client: number;
  readonly text: string;
  readonly path: AuthorRun["path"];
  readonly offset: number;
  readonly change?: AuthorRun["change"];
}

/** All text in a root, in document order. */
export function piecesOf(doc: Y.Doc, root: string): Piece[] {
  const pieces: Piece[] = [];
  forEachVisible(doc, root, ({ content, id, length }, path, offset) => {
    if (content instanceof Y.ContentString && typeof offset === "number")
      pieces.push({ client: id.client, from: id.clock, to: id.clock + length, text: content.str, path, offset });
  });
  return pieces;
}

/**
 * Merges two states into one sequence and marks the text that only one of them has. Characters are matched by their Yjs
 * ids. Yjs never reorders them, so this takes one pass and works for any two states, also concurrent ones.
 */
export function comparePieces(older: readonly Piece[], newer: readonly Piece[]): Piece[] {
  const merged: Piece[] = [];
  // Both sides as a stack, with the first piece on top.
  const [old, fresh] = [markMissing(older, newer, "removed").reverse(), markMissing(newer, older, "added").reverse()];
  while (old.length > 0 || fresh.length > 0) {
    for (const piece of matchLines(popChanged(old), popChanged(fresh))) merged.push(piece);
    const [was, is] = [old.pop(), fresh.pop()];
    if (is === undefined) continue;
    const length = Math.min(was?.text.length ?? Number.POSITIVE_INFINITY, is.text.length);
    merged.push(slice(is, is.from, is.from + length));
    if (was !== undefined && length < was.text.length) old.push(slice(was, was.from + length, was.to));
    if (length < is.text.length) fresh.push(slice(is, is.from + length, is.to));
  }
  return merged;
}

/** Cuts pieces where the author changes, and joins neighbours with the same author. */
export function runsOf(pieces: readonly Piece[], authorshipOf: (piece: Piece) => Authorship): AuthorRun[] {
  const runs: AuthorRun[] = [];
  for (const piece of pieces) {
    const { client, path, change } = piece;
    for (const { from, to, span } of cutBy(authorshipOf(piece).get(client), piece)) {
      const { text, offset } = slice(piece, from, to);
      const { by, at } = authorOf(span);
      const end = { item: { client, clock: to - 1 }, assoc: -1 };
      const last = runs.at(-1);
      if (
        last?.path === path &&
        last.offset + last.text.length === offset &&
        last.by === by &&
        last.change === change
      ) {
        const latest = at !== undefined && last.at !== undefined && last.at > at ? last.at : at;
        runs[runs.length - 1] = { ...last, text: last.text + text, at: latest, end };
      } else runs.push({ text, by, at, change, path, offset, start: { item: { client, clock: from }, assoc: 0 }, end });
    }
  }
  return runs;
}

/**
 * Restored or retyped text has new ids, but is no change to a reader. Lines and blocks with equal text are unmarked.
 */
function matchLines(removed: readonly Piece[], added: readonly Piece[]): readonly Piece[] {
  const unmarked = (piece: Piece): Piece => ({ ...piece, change: undefined });
  if (textOf(removed) === textOf(added)) return added.map(unmarked);
  if (removed.length === 0 || added.length === 0) return [...removed, ...added];
  const [old, fresh] = [linesOf(removed), linesOf(added)];
  const changes = diffArrays(old.map(textOf), fresh.map(textOf), { maxEditLength: CHANGED_LINES_MAX });
  if (changes === undefined) return [...removed, ...added];
  let [from, to] = [0, 0];
  return changes.flatMap((change) => {
    const was = change.added ? [] : old.slice(from, (from += change.count)).flat();
    const is = change.removed ? [] : fresh.slice(to, (to += change.count)).flat();
    return change.added || change.removed ? [...was, ...is] : is.map(unmarked);
  });
}

/** A line ends after a line feed, and at the end of a shared type. */
function linesOf(pieces: readonly Piece[]): Piece[][] {
  const lines: Piece[][] = [];
  let last: Piece | undefined;
  for (const piece of pieces) {
    let from = piece.from;
    for (const { length } of piece.text.split(/(?<=\n)/)) {
      if (last?.path !== piece.path || last.text.endsWith("\n")) lines.push([]);
      last = slice(piece, from, (from += length));
      lines.at(-1)!.push(last);
    }
  }
  return lines;
}

function markMissing(pieces: readonly Piece[], others: readonly Piece[], change: Piece["change"]): Piece[] {
  const sorted = others.toSorted((a, b) => a.from - b.from);
  const byClient = Map.groupBy(sorted, ({ client }) => client);
  return pieces.flatMap((piece) =>
    Array.from(cutBy(byClient.get(piece.client), piece), ({ from, to, span }) =>
      span === undefined ? { ...slice(piece, from, to), change } : slice(piece, from, to),
    ),
  );
}

function popChanged(stack: Piece[]): Piece[] {
  const changed: Piece[] = [];
  while (stack.at(-1)?.change !== undefined) changed.push(stack.pop()!);
  return changed;
}

function textOf(pieces: readonly Piece[]): string {
  return pieces.map(({ text }) => text).join("");
}

function slice(piece: Piece, from: number, to: number): Piece {
  const skipped = from - piece.from;
  return { ...piece, from, to, text: piece.text.slice(skipped, to - piece.from), offset: piece.offset + skipped };
}
