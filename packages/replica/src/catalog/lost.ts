/** Tells a document whose content is lost from an empty one. */
import { isAlive } from "@yarrow/protocol";
import { isFenceFull, isMarkedLost, isWrittenOver } from "../document/fences/fence-marks.ts";
import { decodeFence } from "../document/fences/fence.ts";
import { beganWith, originsOf } from "../document/fences/origins.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import type { DocumentRow } from "../store.ts";

/** Whether this peer or another has lost all of the document. Any edit ends that, and so does a release. */
export function isLost(row: DocumentRow): boolean {
  return hasNoEdits(row) && (row.quarantined || isMarkedLost(fenceOf(row), row.incarnation));
}

/** Whether the document is lost, or has only what editors have written since. It can be read then, but is reported. */
export function hasOpenLoss(row: DocumentRow): boolean {
  return isLost(row) || isWrittenOver(fenceOf(row), row.incarnation);
}

/** Whether the document is lost, and no other peer has been asked for it yet. */
export function awaitsRefill(row: DocumentRow): boolean {
  return row.quarantined && hasNoEdits(row);
}

/** Whether the document is lost, and its fence can say so but does not yet. */
export function lacksLossMark(row: DocumentRow | undefined): boolean {
  if (row === undefined || !awaitsRefill(row) || isReservedName(row.name)) return false;
  const fence = fenceOf(row);
  return !isMarkedLost(fence, row.incarnation) && !isFenceFull(fence);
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
