/**
 * Compaction: rewrites stored updates as one snapshot without deleted content.
 *
 * A Y.Doc deletes more than the updates list, such as the losing value of concurrent map writes. A snapshot that
 * recorded those deletions would amount to a new write. So it is built from the bytes, and loses only the content that
 * the given delete set lists.
 */
import * as decoding from "lib0/decoding";
import { equalBytes } from "@yarrow/protocol";
import { joinTyping } from "./join-typing.ts";
import { decodeDeletes, mergeStructs, mergeWaiting } from "./merge.ts";
import { Ranges } from "../encoding/ranges.ts";
import { scanUpdate } from "../encoding/scan-update.ts";
import { replaceDeleteSet } from "./split-update.ts";
import { collectListedDeletes } from "./strip-deleted.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";

/** With structs of this average size, merging them could save at most a thousandth. */
const LARGE_STRUCT_BYTES = 64 * 1024;

/** Returns a snapshot with the same state vector and exactly the given delete set (encoded as in an update). */
export function compactUpdates(
  parts: readonly Uint8Array[],
  deleteSet: Uint8Array,
  { keepDeleted = false }: { readonly keepDeleted?: boolean | undefined } = {},
): Uint8Array {
  const text = compactText(parts, deleteSet);
  if (text !== undefined) return text;
  const merged = mergeStructs(parts);
  if (keepDeleted) return replaceDeleteSet(merged, deleteSet);
  return collectListedDeletes(merged, deleteSet, decodeDeletes(deleteSet));
}

/** Fast path for plain text without deletions, which can be compacted without decoding it. Otherwise undefined. */
export function compactText(parts: readonly Uint8Array[], deleteSet: Uint8Array): Uint8Array | undefined {
  return deleteSet[0] === 0 ? joinTyping(parts) : undefined;
}

/**
 * Returns the only part if compaction could not shrink it, as with an uploaded file: one client, a few large structs,
 * and no deleted content. Rewriting it would take several times its size in memory.
 */
export function alreadyCompact(parts: readonly Uint8Array[], deleteSet: Uint8Array): Uint8Array | undefined {
  const [part] = parts;
  if (part === undefined || parts.length > 1) return undefined;
  const header = decoding.createDecoder(part);
  const isOneClient = decoding.readVarUint(header) === 1;
  if (!isOneClient || decoding.readVarUint(header) * LARGE_STRUCT_BYTES > part.length) return undefined;
  const { implied, deleteSetOffset } = scanUpdate(part, MERGED_LIMITS);
  // A Y.Doc drops deleted content before it encodes itself, so its structs already show every deletion.
  const stripped = new Map(implied.map(({ client, ranges }) => [client, Ranges.from(ranges)]));
  const isStripped = [...decodeDeletes(deleteSet)].every(([client, ranges]) =>
    stripped.get(client)?.containsAll(ranges),
  );
  return isStripped && equalBytes(part.subarray(deleteSetOffset), deleteSet) ? part : undefined;
}

/** Merges updates into one, and drops the content that they themselves delete. */
export function collectUpdates(parts: readonly Uint8Array[]): Uint8Array {
  const { bytes, deletes, deleteSetOffset } = scanUpdate(mergeWaiting(parts), MERGED_LIMITS);
  return deletes.length === 0 ? bytes : compactUpdates([bytes], bytes.subarray(deleteSetOffset));
}
