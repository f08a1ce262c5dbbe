/**
 * Diffs a gap: the old and the current items between two unchanged items. The common prefix and suffix are trimmed one
 * character or element at a time, so that a revert replaces only the middle.
 */
import * as Y from "yjs";
import { isLive, unitTexts } from "./content-text.ts";
import type { View } from "./content-text.ts";

/**
 * Shorter matches are ignored unless they cover half of the old content. They are coincidences, and would make two
 * peers restore different parts of the same text, which then would not merge into one.
 */
export const COINCIDENCE_UNITS = 16;

export interface Gap {
  readonly old: readonly Y.Item[];
  readonly fresh: readonly Y.Item[];
}

/** The units of an item in the range [from, to). */
export interface Piece {
  readonly item: Y.Item;
  readonly from: number;
  readonly to: number;
}

export interface Middle {
  readonly old: readonly Piece[];
  readonly fresh: readonly Piece[];
  /** The current units just before and after the middle. Undefined where the middle reaches the edge of the gap. */
  readonly before: Y.ID | undefined;
  readonly after: Y.ID | undefined;
}

/**
 * One side of a gap, with a text for each unit of each item. A string's units are its characters, which cannot equal
 * the text of any other unit.
 */
interface Side {
  readonly items: readonly Y.Item[];
  readonly units: readonly ArrayLike<string>[];
  readonly total: number;
}

/** Trims the common prefix and suffix. `then` is the view for the old items. */
export function matchEnds(gap: Gap, then: View): Middle {
  const old = sideOf(gap.old, then);
  const fresh = sideOf(gap.fresh, isLive);
  const least = Math.min(old.total, fresh.total);
  let prefix = countEqual(forward(old), forward(fresh), least);
  if (isHighSurrogate(unitAt(fresh, prefix - 1))) prefix--;
  let suffix = countEqual(backward(old), backward(fresh), least - prefix);
  if (isLowSurrogate(unitAt(fresh, fresh.total - suffix))) suffix--;
  if (prefix + suffix < Math.min(COINCIDENCE_UNITS, old.total / 2)) prefix = suffix = 0;
  return {
    old: slice(old, prefix, old.total - suffix),
    fresh: slice(fresh, prefix, fresh.total - suffix),
    before: prefix === 0 ? undefined : idAt(fresh, prefix - 1),
    after: suffix === 0 ? undefined : idAt(fresh, fresh.total - suffix),
  };
}

/** A copy of a piece's content, for reinsertion. Shared types are copied empty. */
export function contentOf({ item, from, to }: Piece): Y.Item["content"] {
  const content = item.content.copy();
  if (to < item.length) content.splice(to);
  return from > 0 ? content.splice(from) : content;
}

function sideOf(items: readonly Y.Item[], view: View): Side {
  const units = items.map(({ content }) =>
    content instanceof Y.ContentString ? content.str : unitTexts(content, view),
  );
  return { items, units, total: units.reduce((sum, { length }) => sum + length, 0) };
}

function countEqual(left: Iterator<string>, right: Iterator<string>, max: number): number {
  let count = 0;
  while (count < max && left.next().value === right.next().value) count++;
  return count;
}

function* forward({ units }: Side): Generator<string, void, undefined> {
  for (const list of units) for (let at = 0; at < list.length; at++) yield list[at]!;
}

function* backward({ units }: Side): Generator<string, void, undefined> {
  for (const list of units.toReversed()) for (let at = list.length - 1; at >= 0; at--) yield list[at]!;
}

function slice(side: Side, from: number, to: number): Piece[] {
  const pieces: Piece[] = [];
  let start = 0;
  for (const [index, item] of side.items.entries()) {
    const { length } = side.units[index]!;
    const piece = { item, from: Math.max(0, from - start), to: Math.min(length, to - start) };
    if (piece.from < piece.to) pieces.push(piece);
    start += length;
  }
  return pieces;
}

function unitAt(side: Side, at: number): string {
  const [piece] = slice(side, at, at + 1);
  return piece === undefined ? "" : side.units[side.items.indexOf(piece.item)]![piece.from]!;
}

function idAt(side: Side, at: number): Y.ID | undefined {
  const [piece] = slice(side, at, at + 1);
  return piece === undefined ? undefined : Y.createID(piece.item.id.client, piece.item.id.clock + piece.from);
}

function isHighSurrogate(unit: string): boolean {
  return unit.length === 1 && unit >= "\ud800" && unit <= "\udbff";
}

function isLowSurrogate(unit: string): boolean {
  return unit.length === 1 && unit >= "\udc00" && unit <= "\udfff";
}
