/**
 * Splits updates on struct boundaries and reassembles the pieces byte for byte.
 *
 * The alternative is to apply the update to a scratch Y.Doc to see what is ready. Cutting the bytes avoids loading the
 * document, cannot be hung by hostile input, and is exact: the accepted part and the remainder add up to the original.
 */
import * as encoding from "lib0/encoding";
import { encodeDeleteSet, type DeleteSet } from "../encoding/delete-set.ts";
import type { Resolution } from "./resolve-sections.ts";
import {
  RUN_CLOCK,
  RUN_FIELDS,
  RUN_INDEX,
  RUN_KIND,
  RUN_OFFSET,
  RUN_SKIP,
  type ScannedSection,
  type ScannedUpdate,
} from "../encoding/scan-update.ts";

/** The update's structs, followed by a different delete set. */
export function replaceDeleteSet(update: ScannedUpdate, deleteSet: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(update.deleteSetOffset + deleteSet.length);
  bytes.set(update.bytes.subarray(0, update.deleteSetOffset));
  bytes.set(deleteSet, update.deleteSetOffset);
  return bytes;
}

/** The accepted runs, and `deletes`. */
export function encodeAccepted(update: ScannedUpdate, resolution: Resolution, deletes: DeleteSet): Uint8Array {
  const pieces = update.sections.map((section, index) => {
    const from = resolution.firsts[index] as number;
    const to = resolution.ends[index] as number;
    return from < 0 || from >= to ? undefined : cut(section, from, to);
  });
  return encodePieces(update.bytes, pieces, encodeDeleteSet(deletes));
}

/** The runs that have to wait, and `deletes`. */
export function encodeRemainder(update: ScannedUpdate, resolution: Resolution, deletes: DeleteSet): Uint8Array {
  const pieces = update.sections.map((section, index) => {
    let from = resolution.ends[index] as number;
    while (from < section.runs.length && section.runs[from + RUN_KIND] === RUN_SKIP) from += RUN_FIELDS;
    return from >= section.runs.length ? undefined : cut(section, from, section.runs.length);
  });
  return encodePieces(update.bytes, pieces, encodeDeleteSet(deletes));
}

/** A contiguous range of one client's structs in an update's bytes. */
export interface Piece {
  readonly client: number;
  /** Clock of the first struct. */
  readonly clock: number;
  readonly structs: number;
  /** A re-encoded first struct, written before the byte range. */
  readonly head?: Uint8Array;
  readonly byteStart: number;
  readonly byteEnd: number;
}

/** An update of these pieces, which must come by descending client, and an encoded delete set. */
export function encodePieces(
  bytes: Uint8Array,
  pieces: readonly (Piece | undefined)[],
  deleteSet: Uint8Array,
): Uint8Array {
  const kept = pieces.filter((piece) => piece !== undefined);
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, kept.length);
  for (const piece of kept) {
    encoding.writeVarUint(encoder, piece.structs);
    encoding.writeVarUint(encoder, piece.client);
    encoding.writeVarUint(encoder, piece.clock);
    if (piece.head !== undefined) encoding.writeUint8Array(encoder, piece.head);
    encoding.writeUint8Array(encoder, bytes.subarray(piece.byteStart, piece.byteEnd));
  }
  encoding.writeUint8Array(encoder, deleteSet);
  return encoding.toUint8Array(encoder);
}

function cut(section: ScannedSection, from: number, to: number): Piece {
  const { runs } = section;
  const whole = to >= runs.length;
  return {
    client: section.client,
    clock: runs[from + RUN_CLOCK] as number,
    structs: (whole ? section.structs : (runs[to + RUN_INDEX] as number)) - (runs[from + RUN_INDEX] as number),
    byteStart: runs[from + RUN_OFFSET] as number,
    byteEnd: whole ? section.byteEnd : (runs[to + RUN_OFFSET] as number),
  };
}
