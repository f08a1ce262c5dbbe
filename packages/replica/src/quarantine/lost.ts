/** Tells a document whose content is lost from an empty one. */
import { isAlive } from "@yarrow/protocol";
import { lostMark } from "../document/fence-marks.ts";
import { decodeFence } from "../document/fence.ts";
import { beganWith, originsOf } from "../document/origins.ts";
import type { DocumentRow } from "../store.ts";

/** Whether this peer or another has lost all of the document. Any edit ends that. */
export function isLost(row: DocumentRow): boolean {
  return hasNoEdits(row) && (row.quarantined || fenceOf(row).has(lostMark(row.incarnation)));
}

/** Whether the document is lost, and no other peer has been asked for it yet. */
export function awaitsRefill(row: DocumentRow): boolean {
  return row.quarantined && hasNoEdits(row);
}

/** Whether the document's first edit is lost or has not arrived. An import of an empty update never had one. */
export function lacksFirstEdit(row: DocumentRow): boolean {
  if (!hasNoEdits(row)) return false;
  const origins = originsOf(fenceOf(row), row.incarnation);
  return isLost(row) || origins.length === 0 || !origins.every((origin) => beganWith(origin, 0));
}

function hasNoEdits({ incarnation, fingerprint }: DocumentRow): boolean {
  return isAlive(incarnation) && fingerprint.every((byte) => byte === 0);
}

function fenceOf({ fence = new Uint8Array() }: DocumentRow): ReadonlySet<number> {
  return decodeFence(fence);
}
