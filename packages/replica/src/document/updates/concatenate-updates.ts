/**
 * Merges updates by concatenating their bytes. This works when each client's structs continue exactly where the
 * previous update ended, as consecutive log rows do. `merge-overlapping.ts` takes the other updates.
 */
import * as encoding from "lib0/encoding";
import { addRanges, encodeDeleteSet } from "../encoding/delete-set.ts";
import { Ranges } from "../encoding/ranges.ts";
import { type ScannedUpdate, scanUpdate } from "../encoding/scan-update.ts";
import { createSizedEncoder, writtenBytes } from "../encoding/sized-encoder.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";

/** The structs of one client, from all parts. */
export interface JoinedSection {
  readonly client: number;
  readonly clock: number;
  end: number;
  structs: number;
  readonly bytes: Uint8Array[];
}

/**
 * Joins validated updates in linear time. The result has the given delete set (encoded as in an update), or else the
 * union of theirs. Returns undefined if a part does not continue where the previous ones end.
 */
export function concatenateUpdates(parts: readonly Uint8Array[], deleteSet?: Uint8Array): Uint8Array | undefined {
  const sections = new Map<number, JoinedSection>();
  const scanned: ScannedUpdate[] = [];
  for (const part of parts) {
    const update = scanUpdate(part, MERGED_LIMITS);
    for (const { client, start, end, structs, byteStart, byteEnd } of update.sections) {
      const bytes = part.subarray(byteStart, byteEnd);
      const known = sections.get(client);
      if (known === undefined) sections.set(client, { client, clock: start, end, structs, bytes: [bytes] });
      else if (known.end !== start) return undefined;
      else {
        known.end = end;
        known.structs += structs;
        known.bytes.push(bytes);
      }
    }
    scanned.push(update);
  }
  return writeSections([...sections.values()], deleteSet ?? deletesOf(scanned));
}

/** The union of their delete sets, encoded as in an update. */
export function deletesOf(updates: readonly ScannedUpdate[]): Uint8Array {
  const deletes = new Map<number, Ranges>();
  for (const update of updates) {
    for (const { client, ranges } of update.deletes) addRanges(deletes, client, Ranges.from(ranges));
  }
  return encodeDeleteSet(deletes);
}

export function writeSections(sections: JoinedSection[], deleteSet: Uint8Array): Uint8Array {
  let size = deleteSet.length;
  for (const { bytes } of sections) for (const piece of bytes) size += piece.length;
  const encoder = createSizedEncoder(size, sections.length);
  encoding.writeVarUint(encoder, sections.length);
  for (const { client, clock, structs, bytes } of sections.sort((left, right) => right.client - left.client)) {
    encoding.writeVarUint(encoder, structs);
    encoding.writeVarUint(encoder, client);
    encoding.writeVarUint(encoder, clock);
    for (const piece of bytes) encoding.writeUint8Array(encoder, piece);
  }
  encoding.writeUint8Array(encoder, deleteSet);
  return writtenBytes(encoder);
}
