/** Merges stored updates, and computes their difference from a state vector. */
import * as Y from "yjs";
import { addRanges, encodeDeleteSet } from "../encoding/delete-set.ts";
import { joinTyping } from "./join-typing.ts";
import { concatenateUpdates } from "./concatenate-updates.ts";
import { mergeOverlapping } from "./merge-overlapping.ts";
import { Ranges } from "../encoding/ranges.ts";
import { replaceDeleteSet } from "./split-update.ts";
import { type ScannedUpdate, scanUpdate } from "../encoding/scan-update.ts";
import { cutFromClocks } from "./cut-from-clocks.ts";
import { decodeStateVector } from "../encoding/state-vector.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";

/** The empty update: no structs and no deletions. */
export const EMPTY_UPDATE: Uint8Array = Uint8Array.of(0, 0);
const NO_DELETES = Uint8Array.of(0);

/** Wraps an encoded delete set in an update without structs. */
export function updateOfDeletes(deleteSet: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(1 + deleteSet.length);
  bytes.set(deleteSet, 1);
  return bytes;
}

/** Decodes a delete set that is encoded as at the end of an update. */
export function decodeDeletes(deleteSet: Uint8Array): Map<number, Ranges> {
  const { deletes } = scanUpdate(updateOfDeletes(deleteSet), MERGED_LIMITS);
  return new Map(deletes.map(({ client, ranges }) => [client, Ranges.from(ranges)]));
}

/** Like {@link mergeUpdates}, for a caller that supplies the delete set. The one in the result may be incomplete. */
export function mergeStructs(parts: readonly Uint8Array[]): ScannedUpdate {
  return scanUpdate(merge(parts, NO_DELETES), MERGED_LIMITS);
}

/** Merges validated updates, including their deletions. A single part is returned unchanged. */
export function mergeUpdates(parts: readonly Uint8Array[]): Uint8Array {
  return merge(parts);
}

/**
 * Like {@link mergeUpdates}, for the few parts of an edit that this peer has computed. Its bytes are equal in all
 * releases, so parts that cannot be concatenated are encoded again by Yjs.
 */
export function mergeEditParts(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length <= 1) return merge(parts);
  return joinTyping(parts) ?? concatenateUpdates(parts) ?? Y.mergeUpdates([...parts]);
}

function merge(parts: readonly Uint8Array[], deleteSet?: Uint8Array): Uint8Array {
  if (parts.length <= 1) return parts[0] ?? EMPTY_UPDATE;
  return joinTyping(parts) ?? concatenateUpdates(parts, deleteSet) ?? mergeOverlapping(parts, deleteSet);
}

/**
 * Merges pending updates. Deletions that their structs only imply are added to the delete set, because the merge keeps
 * just one form of a struct that appears both with and without its content.
 */
export function mergeWaiting(parts: readonly Uint8Array[]): Uint8Array {
  const deletes = new Map<number, Ranges>();
  for (const part of parts) {
    const { deletes: explicit, implied } = scanUpdate(part, MERGED_LIMITS);
    for (const { client, ranges } of [...explicit, ...implied]) addRanges(deletes, client, Ranges.from(ranges));
  }
  return replaceDeleteSet(mergeStructs(parts), encodeDeleteSet(deletes));
}

/**
 * The structs of the parts that a state vector lacks, followed by the given delete set (encoded as in an update).
 * Throws YARROW_FRAME_INVALID when the state vector is malformed, YARROW_UPDATE_INVALID when a part is damaged.
 */
export function encodeDifference(
  parts: readonly Uint8Array[],
  encodedStateVector: Uint8Array,
  encodedDeleteSet: Uint8Array,
): Uint8Array {
  const clocks = decodeStateVector(encodedStateVector);
  const merged = mergeStructs(parts);
  return clocks.size === 0
    ? replaceDeleteSet(merged, encodedDeleteSet)
    : cutFromClocks(merged, clocks, encodedDeleteSet);
}
