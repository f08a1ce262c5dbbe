/**
 * Rewrites a document with many tombstones so that a Y.Doc needs no object for each. Runs of them become GC structs, and
 * the remaining items get each other as origins.
 *
 * The result has the same content, ids, state vector and deletions, but other origins. It is only for a temporary Y.Doc
 * that is read: it must never be stored, sent or edited, and takes no further updates.
 */
import * as encoding from "lib0/encoding";
import { addRanges } from "../encoding/delete-set.ts";
import { Layout, hasManyTombstones, mayHaveManyTombstones } from "../structs/layout.ts";
import type { Sequence } from "../structs/layout.ts";
import { decodeDeletes, mergeWaiting } from "./merge.ts";
import { NO_PIECE } from "../structs/piece-index.ts";
import type { Ranges } from "../encoding/ranges.ts";
import { forEachStruct, indexSpans, infoOf } from "../structs/stored-structs.ts";
import type { StoredStruct, StructsByClient } from "../structs/stored-structs.ts";
import { ContentCutter, writePieceHeader } from "../structs/struct-pieces.ts";
import { CONTENT_KIND, DELETED, GC, HAS_ORIGIN, HAS_RIGHT_ORIGIN } from "../encoding/update-reader.ts";

/** A piece that stays an item. It covers the clocks from `clock` to `end`. */
interface Kept {
  readonly piece: number;
  origin: Kept | undefined;
  rightOrigin: Kept | undefined;
  struct: StoredStruct | undefined;
  clock: number;
  end: number;
}

/** Readers ask whether a type has had no key, one or several, so this many deleted keys of each remain. */
const DELETED_KEYS_KEPT = 2;

/** Returns the parts themselves if they have few tombstones. The delete set is encoded as in an update, or is empty. */
export function skipTombstones(parts: readonly Uint8Array[], deleteSet?: Uint8Array): readonly Uint8Array[] {
  if (!mayHaveManyTombstones(parts)) return parts;
  const deletes = deleteSet?.length ? decodeDeletes(deleteSet) : new Map<number, Ranges>();
  const spans = indexSpans(parts, (listed) => {
    for (const [client, ranges] of decodeDeletes(listed)) addRanges(deletes, client, ranges);
  });
  if (spans === undefined) return skipTombstones([mergeWaiting(parts)], deleteSet);
  const layout = hasManyTombstones(spans, deletes) ? Layout.of(spans, deletes) : undefined;
  return layout === undefined ? parts : [encodeVisible(spans, layout)];
}

export function encodeVisible(spans: StructsByClient, layout: Layout): Uint8Array {
  const kept = choosePieces(layout);
  const sections = new Map<number, Kept[]>();
  let piece = NO_PIECE;
  let section: Kept[] = [];
  forEachStruct(spans, (struct) => {
    const { client, clock: first, length } = struct;
    if (first === 0) {
      piece = layout.pieces.at(client, 0);
      sections.set(client, (section = []));
    }
    for (let clock = first, end; clock < first + length; clock = end) {
      end = length === 1 ? clock + 1 : layout.pieces.endAt(client, clock);
      const one = kept.get(piece++);
      if (one !== undefined) section.push(Object.assign(one, { struct, clock, end }));
    }
  });
  return encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, sections.size);
    for (const [client, items] of sections) writeSection(encoder, layout, items, spans.get(client)!.at(-1)!);
    // The structs themselves show every deletion.
    encoding.writeVarUint(encoder, 0);
  });
}

function choosePieces(layout: Layout): Map<number, Kept> {
  const { times } = layout;
  const kept = new Map<number, Kept>();
  const deletedKeys = new Map<Sequence["parent"], number>();
  for (const { parent, isKey, isAlive, head } of layout.sequences) {
    if (!isAlive) continue;
    const pieces = neededPieces(layout, head);
    if (isKey && !layout.isVisible(pieces.at(-1)!)) {
      deletedKeys.set(parent, (deletedKeys.get(parent) ?? 0) + 1);
      if (deletedKeys.get(parent)! > DELETED_KEYS_KEPT) continue;
    }
    // The origins are the nearest earlier pieces on both sides, as if one user had inserted them all in that order.
    const earlier: Kept[] = [];
    for (const piece of pieces) {
      const one: Kept = { piece, origin: undefined, rightOrigin: undefined, struct: undefined, clock: 0, end: 0 };
      while (earlier.length > 0 && times[earlier.at(-1)!.piece]! > times[piece]!) earlier.pop()!.rightOrigin = one;
      one.origin = earlier.at(-1);
      earlier.push(one);
      kept.set(piece, one);
    }
  }
  return kept;
}

/** The visible pieces of a sequence, and its earliest one, whose header names the parent. From left to right. */
function neededPieces(layout: Layout, head: number): number[] {
  const { rights, times } = layout;
  const pieces: number[] = [];
  let [earliest, position] = [head, 0];
  for (let piece = head; piece !== NO_PIECE; piece = rights[piece]!) {
    if (times[piece]! < times[earliest]!) [earliest, position] = [piece, pieces.length];
    if (layout.isVisible(piece)) pieces.push(piece);
  }
  if (pieces[position] !== earliest) pieces.splice(position, 0, earliest);
  return pieces;
}

function writeSection(encoder: encoding.Encoder, layout: Layout, items: readonly Kept[], lastSpan: StoredStruct): void {
  const write = (...numbers: number[]): void => numbers.forEach((number) => encoding.writeVarUint(encoder, number));
  const starts = [...items.map(({ clock }) => clock), lastSpan.clock + lastSpan.length];
  const gaps = starts.map((start, at) => start - (items[at - 1]?.end ?? 0));
  write(items.length + gaps.filter((gap) => gap > 0).length, lastSpan.client, 0);
  let content: ContentCutter | undefined;
  for (const [at, gap] of gaps.entries()) {
    if (gap > 0) write(GC, gap);
    if (at === items.length) return;
    const { piece, origin, rightOrigin, clock, end } = items[at]!;
    const struct = items[at]!.struct!;
    const kind = layout.isVisible(piece) ? infoOf(struct) & CONTENT_KIND : DELETED;
    if (origin === undefined && rightOrigin === undefined) writePieceHeader(encoder, struct, 0, kind);
    else encoding.writeUint8(encoder, kind | (origin ? HAS_ORIGIN : 0) | (rightOrigin ? HAS_RIGHT_ORIGIN : 0));
    if (origin) write(origin.struct!.client, origin.end - 1);
    if (rightOrigin) write(rightOrigin.struct!.client, rightOrigin.clock);
    if (struct !== items[at - 1]?.struct) content = undefined;
    if (kind === DELETED) write(end - clock);
    else if (end - clock === struct.length)
      encoding.writeUint8Array(encoder, struct.bytes.subarray(struct.contentStart, struct.end));
    else (content ??= new ContentCutter(struct, kind)).write(encoder, clock - struct.clock, end - struct.clock);
  }
}
