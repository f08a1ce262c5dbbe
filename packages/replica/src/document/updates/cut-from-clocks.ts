/**
 * Computes the difference between an update and a state vector. Whole sections and their tails are copied byte for
 * byte. A struct that the state vector splits gets a new header.
 */
import {
  RUN_CLOCK,
  RUN_FIELDS,
  RUN_INDEX,
  RUN_OFFSET,
  type ScannedSection,
  type ScannedUpdate,
} from "../encoding/scan-update.ts";
import { encodePieces, type Piece } from "./split-update.ts";
import { encodeTail } from "../structs/struct-pieces.ts";
import { UpdateReader } from "../encoding/update-reader.ts";

/** The update's structs at or after each client's clock, followed by the given encoded delete set. */
export function cutFromClocks(
  update: ScannedUpdate,
  clocks: ReadonlyMap<number, number>,
  deleteSet: Uint8Array,
): Uint8Array {
  const reader = new UpdateReader(update.bytes, "YARROW_UPDATE_INVALID");
  const pieces = update.sections.map((section) => tailOf(reader, section, clocks.get(section.client) ?? 0));
  return encodePieces(update.bytes, pieces, deleteSet);
}

/** The structs of a section from `clock` on. `reader` has the bytes of its update. */
export function tailOf(reader: UpdateReader, section: ScannedSection, clock: number): Piece | undefined {
  const { client, runs } = section;
  if (section.end <= clock) return undefined;
  let at = 0;
  while (at + RUN_FIELDS < runs.length && (runs[at + RUN_FIELDS + RUN_CLOCK] as number) <= clock) at += RUN_FIELDS;
  let index = runs[at + RUN_INDEX] as number;
  let start = runs[at + RUN_CLOCK] as number;
  reader.offset = runs[at + RUN_OFFSET] as number;
  while (index < section.structs) {
    const byteStart = reader.offset;
    const end = start + reader.skipStruct(client, start);
    const structs = section.structs - index;
    // A section of the result must not start with a Skip, or with a struct that the receiver already has.
    if (end > clock && !reader.skipped) {
      const { byteEnd } = section;
      if (start >= clock) return { client, clock: start, structs, byteStart, byteEnd };
      const { bytes, contentStart, offset } = reader;
      const struct = { bytes, start: byteStart, contentStart, end: offset, client, clock: start, length: end - start };
      const head = encodeTail(struct, clock - start);
      return { client, clock, structs, head, byteStart: offset, byteEnd };
    }
    start = end;
    index++;
  }
  return undefined;
}
