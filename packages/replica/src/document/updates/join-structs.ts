/**
 * Shrinks an update in the two ways in which a Y.Doc would, but on its bytes. A Y.Doc takes several hundred bytes of
 * memory for each struct, including every value that was ever overwritten.
 *
 * 1. A deleted item in a deleted container becomes a GC struct, which has no header.
 * 2. An item joins the preceding one of its client if that is its origin, and both have the same right origin and kind
 *    of content. Yjs splits such an item again wherever another one was inserted into it.
 */
import * as encoding from "lib0/encoding";
import type { DeleteSet } from "../encoding/delete-set.ts";
import type { ScannedUpdate } from "../encoding/scan-update.ts";
import { IN_LIST, ORPHANED, placeStructs, type PlacedStructs } from "../structs/struct-places.ts";
import {
  ANY,
  CONTENT_KIND,
  DELETED,
  GC,
  HAS_ORIGIN,
  HAS_RIGHT_ORIGIN,
  JSON_VALUES,
  STRING,
  UpdateReader,
} from "../encoding/update-reader.ts";

/** The structs of one client from `first` up to `end`, as `PlacedStructs` numbers them. */
interface Stretch {
  readonly client: number;
  readonly first: number;
  readonly end: number;
}

/** The content that `deletes` lists must have been removed already. The update keeps its delete set. */
export function joinStructs(update: ScannedUpdate, deletes: DeleteSet): Uint8Array {
  const reader = new UpdateReader(update.bytes, "YARROW_UPDATE_INVALID");
  const placed = placeStructs(update, deletes);
  const { sections } = update;
  const joins = new Uint8Array(placed.places.length);
  const runs = sections.map(({ client, structs }, section) => {
    const first = placed.firsts[section]!;
    return markJoins(reader, placed, { client, first, end: first + structs }, joins);
  });
  if (!joins.includes(1) && !placed.places.includes(ORPHANED)) return update.bytes;
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, sections.length);
  for (const [section, { client, start }] of sections.entries()) {
    for (const number of [runs[section]!, client, start]) encoding.writeVarUint(encoder, number);
    for (let run = 0, first = placed.firsts[section]!; run < runs[section]!; run++) {
      const end = joins.indexOf(0, first + 1);
      writeRun(encoder, reader, placed, { client, first, end });
      first = end;
    }
  }
  encoding.writeUint8Array(encoder, update.bytes.subarray(update.deleteSetOffset));
  return encoding.toUint8Array(encoder);
}

/** The kind of content with which a struct is written. */
function kindOf({ bytes }: UpdateReader, { offsets, places }: PlacedStructs, index: number): number {
  const kind = bytes[offsets[index]!]! & CONTENT_KIND;
  return kind === DELETED && places[index] === ORPHANED ? GC : kind;
}

/** Sets `joins` to 1 for each struct of a section that joins the preceding one. Returns the number of the others. */
function markJoins(
  reader: UpdateReader,
  placed: PlacedStructs,
  { client, first, end }: Stretch,
  joins: Uint8Array,
): number {
  const { clocks, offsets, places } = placed;
  let runs = 0;
  let [lastKind, lastRightClient, lastRightClock] = [-1, -1, -1];
  for (let index = first; index < end; index++) {
    const kind = kindOf(reader, placed, index);
    reader.offset = offsets[index]!;
    const info = reader.readByte();
    const originClient = (info & HAS_ORIGIN) === 0 ? -1 : reader.readVarUint();
    const originClock = (info & HAS_ORIGIN) === 0 ? -1 : reader.readVarUint();
    const rightClient = (info & HAS_RIGHT_ORIGIN) === 0 ? -1 : reader.readVarUint();
    const rightClock = (info & HAS_RIGHT_ORIGIN) === 0 ? -1 : reader.readVarUint();
    const follows = originClient === client && originClock === clocks[index]! - 1;
    const isAdjacent = follows && rightClient === lastRightClient && rightClock === lastRightClock;
    const isDivisible = kind === STRING || kind === ANY || kind === JSON_VALUES;
    const mayJoin = kind === GC || (isAdjacent && (kind === DELETED || (isDivisible && places[index] === IN_LIST)));
    if (kind === lastKind && mayJoin) joins[index] = 1;
    else runs++;
    lastKind = kind;
    lastRightClient = rightClient;
    lastRightClock = rightClock;
  }
  return runs;
}

/** Writes the structs as one. */
function writeRun(
  encoder: encoding.Encoder,
  reader: UpdateReader,
  placed: PlacedStructs,
  { client, first, end }: Stretch,
): void {
  const { clocks, offsets } = placed;
  const kind = kindOf(reader, placed, first);
  const length = clocks[end]! - clocks[first]!;
  const copy = (from: number, to: number): void => encoding.writeUint8Array(encoder, reader.bytes.subarray(from, to));
  if (kind === GC) {
    encoding.writeUint8(encoder, GC);
    return encoding.writeVarUint(encoder, length);
  }
  if (end === first + 1) return copy(offsets[first]!, offsets[end]!);
  // Every kind of content that can be joined begins with a count: of bytes for a string, and of clocks otherwise.
  const readCount = (index: number): number => {
    reader.offset = offsets[index]!;
    reader.skipStruct(client, clocks[index]!);
    reader.offset = reader.contentStart;
    return reader.readVarUint();
  };
  let count = readCount(first);
  copy(offsets[first]!, reader.contentStart);
  for (let index = first + 1; index < end; index++) count += readCount(index);
  encoding.writeVarUint(encoder, count);
  if (kind === DELETED) return;
  for (let index = first; index < end; index++) {
    readCount(index);
    copy(reader.offset, offsets[index + 1]!);
  }
}
