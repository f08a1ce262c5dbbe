/**
 * Idempotent initial content (seeding). Several peers may seed the same document at once without coordination, and the
 * content appears only once.
 *
 * 1. A seed is the first edit of one incarnation of a document. Its client id is derived from the content, the name and
 *    the incarnation. Peers that seed the same content write identical structs, which merge into one.
 * 2. The id is a hash of every byte written under it, so different content gets a different id.
 * 3. The bytes depend only on the visible content, not on its authors, the order of edits, or earlier deletions.
 * 4. After a deletion the incarnation changes, and so does the id. The fence therefore does not reject the new seed.
 */
import type { Incarnation } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import * as encoding from "lib0/encoding";
import { digest as sha256 } from "lib0/hash/sha256";
import { revertUpdate } from "../history/revert.ts";
import { loadDoc } from "./load-doc.ts";
import { findClients, scanUpdate } from "./scan-update.ts";

/** Seed ids lie between this value and 2^53, so they all encode to the same number of bytes. */
const FIRST_ID = 2 ** 52;

/** Whether a client id is in the range of seed ids, where equal ids do not imply a common history. */
export function isSeedId(client: number): boolean {
  return client >= FIRST_ID;
}

/**
 * Normalizes a V1 update into a template for {@link seedUpdate}. Returns undefined if it has no content. Throws
 * YARROW_UPDATE_INVALID if it is not a whole document, or Yjs's own error for unreadable content.
 */
export function prepareSeed(update: Uint8Array): Uint8Array | undefined {
  scanUpdate(update);
  if (loadDoc([update], new Uint8Array(), { gc: true }).store.pendingStructs !== null) {
    throw new YarrowError("YARROW_UPDATE_INVALID", "the update is not a whole document: it depends on other updates");
  }
  return revertUpdate({ past: [update], present: { incarnation: "other", parts: [] }, clientId: FIRST_ID }).update;
}

/** Turns the result of `prepareSeed` into the first edit of an incarnation, in linear time. */
export function seedUpdate(prepared: Uint8Array, name: string, incarnation: Incarnation): Uint8Array {
  const encoder = encoding.createEncoder();
  encoding.writeVarString(encoder, "yarrow seed 1");
  encoding.writeVarString(encoder, name);
  encoding.writeVarUint(encoder, incarnation);
  encoding.writeVarUint8Array(encoder, sha256(prepared));
  const hash = new DataView(sha256(encoding.toUint8Array(encoder)).buffer);
  const id = FIRST_ID + (hash.getUint32(0) % 2 ** 20) * 2 ** 32 + hash.getUint32(4);
  const encodedId = encoding.encode((target) => encoding.writeVarUint(target, id));
  const update = prepared.slice();
  for (const offset of findClients(prepared)) update.set(encodedId, offset);
  return update;
}
