/**
 * Idempotent initial content (seeding). Several peers may seed the same document at once without coordination, and the
 * content appears only once.
 *
 * 1. A seed is the first edit of one incarnation of a document. Its client id is derived from the content, the name and
 *    the incarnation. Peers that seed the same content write identical structs, which merge into one.
 * 2. The id is a hash of every byte written under it, so different content gets a different id.
 * 3. The bytes depend only on the visible content, not on its authors, the order of edits, or earlier deletions.
 * 4. After a deletion the incarnation changes, and so does the id. The fence therefore does not reject the new seed.
 * 5. The id has 32 bits, like those of Yjs, because Yrs cuts off any more. Nothing in such an id shows that it is derived,
 *    so a seed also writes one deleted position under a second id, its marker, at a fixed distance from the first.
 */
import type { Incarnation } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import * as encoding from "lib0/encoding";
import { digest as sha256 } from "lib0/hash/sha256";
import { revertUpdate } from "../revert/revert.ts";
import { withoutContainers } from "../names/container-ids.ts";
import { loadDoc } from "../values/load-doc.ts";
import { findClients, scanUpdate } from "../encoding/scan-update.ts";
import { MERGED_LIMITS, UPDATE_LIMITS, type UpdateLimits } from "../encoding/update-limits.ts";

/** The placeholder id of a prepared seed. Stored documents may have a seed with a larger id, which has no marker. */
const FIRST_WIDE_ID = 2 ** 52;
/** How far a marker lies below its seed's id. */
const MARKER_DISTANCE = 104_729;

/** The client id for the first edit of an incarnation, from a hash of that edit. */
export function seedId(digest: Uint8Array): number {
  return MARKER_DISTANCE + (viewOf(digest).getUint32(0) % (2 ** 32 - MARKER_DISTANCE));
}

export function seedMarker(client: number): number {
  return client - MARKER_DISTANCE;
}

/** Adds the marker to an update whose only client has an id from {@link seedId}. */
export function markSeed(update: Uint8Array): Uint8Array {
  const { sections, deletes, deleteSetOffset } = scanUpdate(update, MERGED_LIMITS);
  const client = sections[0]?.client;
  if (client === undefined) return update;
  const marker = seedMarker(client);
  return encoding.encode((encoder) => {
    const write = (...numbers: number[]): void => {
      for (const number of numbers) encoding.writeVarUint(encoder, number);
    };
    // Both counts of clients take one byte.
    write(2);
    encoding.writeUint8Array(encoder, update.subarray(1, deleteSetOffset));
    // One struct at clock 0, which is garbage of length 1.
    write(1, marker, 0, 0, 1);
    write(deletes.length + 1);
    encoding.writeUint8Array(encoder, update.subarray(deleteSetOffset + 1));
    write(marker, 1, 0, 1);
  });
}

/** Whether any of the client ids that two documents share is not derived, as those of seeds and containers are. */
export function showCommonHistory(shared: readonly number[]): boolean {
  const clients = withoutContainers(shared);
  return clients.length > 0 && !areOneSeed(clients);
}

function areOneSeed(clients: readonly number[]): boolean {
  const [first = 0, second = 0] = clients;
  return clients.length === 2
    ? Math.abs(first - second) === MARKER_DISTANCE
    : clients.length === 1 && first >= FIRST_WIDE_ID;
}

/** Throws YARROW_UPDATE_INVALID unless a V1 update is a whole document, or Yjs's own error for unreadable content. */
export function checkWhole(update: Uint8Array, limits: UpdateLimits = UPDATE_LIMITS): void {
  scanUpdate(update, limits);
  if (loadDoc([update], new Uint8Array(), { gc: true }).store.pendingStructs !== null) {
    throw new YarrowError("YARROW_UPDATE_INVALID", "the update is not a whole document: it depends on other updates");
  }
}

/** Normalizes an update into a template for {@link seedUpdate}. Undefined if it has no content. Throws as above. */
export function prepareSeed(update: Uint8Array, limits: UpdateLimits = UPDATE_LIMITS): Uint8Array | undefined {
  checkWhole(update, limits);
  return revertUpdate({ past: [update], present: { incarnation: "other", parts: [] }, clientId: FIRST_WIDE_ID }).update;
}

/** Turns the result of `prepareSeed` into the first edit of an incarnation, in linear time. */
export function seedUpdate(prepared: Uint8Array, name: string, incarnation: Incarnation): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarString(encoder, "yarrow seed 1");
  encoding.writeVarString(encoder, name);
  encoding.writeVarUint(encoder, incarnation);
  encoding.writeVarUint8Array(encoder, sha256(prepared));
  const digest = sha256(encoding.toUint8Array(encoder));
  return markSeed(replaceClient(prepared, FIRST_WIDE_ID, seedId(digest)));
}

/** Rewrites every mention of a client. The update must have no other client with structs, because they are sorted. */
export function replaceClient(update: Uint8Array, from: number, to: number): Uint8Array {
  const [old, id] = [encodeId(from), encodeId(to)];
  return encoding.encode((encoder) => {
    let start = 0;
    for (const offset of findClients(update)) {
      if (!old.every((byte, index) => update[offset + index] === byte)) continue;
      encoding.writeUint8Array(encoder, update.subarray(start, offset));
      encoding.writeUint8Array(encoder, id);
      start = offset + old.length;
    }
    encoding.writeUint8Array(encoder, update.subarray(start));
  });
}

function encodeId(id: number): Uint8Array {
  return encoding.encode((encoder) => encoding.writeVarUint(encoder, id));
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
