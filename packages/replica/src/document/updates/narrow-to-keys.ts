/**
 * Rewrites a document so that a Y.Doc needs no objects for the other keys of a root map. The keys of a map do not depend on
 * each other, so those that remain keep their items, origins and order, and can be edited as in the whole document.
 *
 * The result is only for a temporary Y.Doc: it must never be stored or sent.
 */
import * as encoding from "lib0/encoding";
import { scanUpdate } from "../encoding/scan-update.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";
import { GC, UpdateReader } from "../encoding/update-reader.ts";
import { Layout } from "../structs/layout.ts";
import type { Sequence } from "../structs/layout.ts";
import { NO_PIECE } from "../structs/piece-index.ts";
import { indexSpans } from "../structs/stored-structs.ts";
import type { StructId } from "../structs/stored-structs.ts";
import { mergeWaiting } from "./merge.ts";

/** A Y.Doc of a smaller document takes less than about 30 MB. */
const NARROWED_BYTES_MIN = 512 * 1024;

/**
 * Returns each of the parts with GC structs in place of all keys that hold none of these ids, at any depth. Other roots
 * stay whole. Undefined if the document is small or has gaps, or if an id is not under a key of a root.
 */
export function narrowToKeys(parts: readonly Uint8Array[], ids: readonly StructId[]): Uint8Array[] | undefined {
  if (parts.reduce((sum, { length }) => sum + length, 0) < NARROWED_BYTES_MIN) return undefined;
  const spans = indexSpans(parts) ?? indexSpans([mergeWaiting(parts)]);
  const layout = spans && Layout.of(spans, new Map());
  if (layout === undefined) return undefined;
  const kept = new Set(ids.map(({ client, clock }) => outermostOf(layout, client, clock)));
  if ([...kept].some((sequence) => sequence?.isKey !== true)) return undefined;
  const roots = new Set([...kept].map((sequence) => sequence!.parent));
  const isDropped = (client: number, clock: number): boolean => {
    const sequence = outermostOf(layout, client, clock);
    return sequence?.isKey === true && roots.has(sequence.parent) && !kept.has(sequence);
  };
  return parts.map((part) => withoutStructs(part, isDropped));
}

/** The sequence of a root that holds an id. Undefined if the document lacks the id, or has collected it. */
function outermostOf(layout: Layout, client: number, clock: number): Sequence | undefined {
  const piece = layout.pieces.at(client, clock);
  let sequence = piece === NO_PIECE ? undefined : layout.sequenceAt(piece);
  while (typeof sequence?.parent === "number") sequence = layout.sequenceAt(sequence.parent);
  return sequence;
}

function withoutStructs(update: Uint8Array, isDropped: (client: number, clock: number) => boolean): Uint8Array {
  const { sections, deleteSetOffset } = scanUpdate(update, MERGED_LIMITS);
  const reader = new UpdateReader(update, "YARROW_UPDATE_INVALID");
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, sections.length);
  for (const { client, start, byteStart, byteEnd } of sections) {
    const body = encoding.createEncoder();
    let structs = 0;
    let droppedClocks = 0;
    const endGap = (): void => {
      if (droppedClocks === 0) return;
      encoding.writeUint8(body, GC);
      encoding.writeVarUint(body, droppedClocks);
      droppedClocks = 0;
      structs++;
    };
    reader.offset = byteStart;
    for (let clock = start; reader.offset < byteEnd;) {
      const from = reader.offset;
      const length = reader.skipStruct(client, clock);
      if (!reader.skipped && isDropped(client, clock)) droppedClocks += length;
      else {
        endGap();
        encoding.writeUint8Array(body, update.subarray(from, reader.offset));
        structs++;
      }
      clock += length;
    }
    endGap();
    for (const number of [structs, client, start]) encoding.writeVarUint(encoder, number);
    encoding.writeBinaryEncoder(encoder, body);
  }
  encoding.writeUint8Array(encoder, update.subarray(deleteSetOffset));
  return encoding.toUint8Array(encoder);
}
