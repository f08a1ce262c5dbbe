/**
 * Compaction: rewrites stored updates as one snapshot without deleted content.
 *
 * A Y.Doc deletes more than the updates list, such as the losing value of concurrent map writes. A snapshot that
 * recorded those deletions would amount to a new write. So only items in the given delete set are garbage-collected,
 * and the result is checked against that set. If the check fails, the updates are merged instead.
 *
 * Either way, the listed content that is left is then removed from the bytes, because readers get a snapshot as stored.
 */
import * as decoding from "lib0/decoding";
import * as Y from "yjs";
import { equalBytes } from "@yarrow/protocol";
import { joinTyping } from "./join-typing.ts";
import { loadDoc } from "./load-doc.ts";
import { decodeDeletes, mergeUpdates, mergeWaiting } from "./merge.ts";
import { Ranges } from "./ranges.ts";
import { scanUpdate, type ScannedUpdate } from "./scan-update.ts";
import { replaceDeleteSet } from "./split-update.ts";
import { stripListedDeletes } from "./strip-deleted.ts";
import { MERGED_LIMITS } from "./update-limits.ts";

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
  const merged = (): Uint8Array => replaceDeleteSet(scanUpdate(mergeUpdates(parts), MERGED_LIMITS), deleteSet);
  if (keepDeleted) return merged();
  const deletes = decodeDeletes(deleteSet);
  const snapshot = collected(parts, deleteSet, deletes) ?? merged();
  return deletes.size === 0 ? snapshot : stripListedDeletes(snapshot, deleteSet, deletes);
}

/** Fast path for plain text without deletions, which can be compacted without decoding it. Otherwise undefined. */
export function compactText(parts: readonly Uint8Array[], deleteSet: Uint8Array): Uint8Array | undefined {
  return deleteSet[0] === 0 ? joinTyping(parts) : undefined;
}

/**
 * Returns the only part if compaction could not shrink it, as with an uploaded file: one client, a few large structs,
 * and no deleted content. Decoding it would take several times its size in memory.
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

function collected(
  parts: readonly Uint8Array[],
  deleteSet: Uint8Array,
  deletes: ReadonlyMap<number, Ranges>,
): Uint8Array | undefined {
  const names = ({ id, length }: Y.Item) => deletes.get(id.client)?.contains(id.clock, id.clock + length) === true;
  let scanned: ScannedUpdate;
  let clocks: ReadonlyMap<number, number>;
  try {
    const doc = loadDoc(parts, deleteSet, { gc: true, gcFilter: (item) => namesAll(item, names) });
    if (doc.store.pendingStructs !== null || doc.store.pendingDs !== null) return undefined;
    clocks = clocksOf(parts);
    scanned = scanUpdate(Y.encodeStateAsUpdate(doc), MERGED_LIMITS);
  } catch {
    // Content that Yjs cannot integrate or write can still be merged.
    return undefined;
  }
  if (scanned.sections.length !== clocks.size) return undefined;
  for (const { client, start, end } of scanned.sections) {
    if (start !== 0 || clocks.get(client) !== end) return undefined;
  }
  for (const { client, ranges } of scanned.implied) {
    if (deletes.get(client)?.containsAll(Ranges.from(ranges)) !== true) return undefined;
  }
  return replaceDeleteSet(scanned, deleteSet);
}

/** Garbage-collecting a type also collects its children, so the delete set must list all of them too. */
function namesAll(item: Y.Item, names: (item: Y.Item) => boolean): boolean {
  const waiting = [item];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (!names(next)) return false;
    if (!(next.content instanceof Y.ContentType)) continue;
    const { type } = next.content;
    for (let inner = type._start; inner !== null; inner = inner.right) waiting.push(inner);
    for (const entry of type._map.values()) {
      for (let inner: Y.Item | null = entry; inner !== null; inner = inner.left) waiting.push(inner);
    }
  }
  return true;
}

function clocksOf(parts: readonly Uint8Array[]): Map<number, number> {
  const clocks = new Map<number, number>();
  for (const part of parts) {
    for (const { client, end } of scanUpdate(part, MERGED_LIMITS).sections) {
      if (end > (clocks.get(client) ?? 0)) clocks.set(client, end);
    }
  }
  return clocks;
}
