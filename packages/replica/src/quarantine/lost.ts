/** Tells a document whose content is lost from an empty one, which always has at least one edit. */
import { isAlive } from "@yarrow/protocol";
import type { DocumentRow } from "../store.ts";

/** Whether the document exists without a single edit. Other peers get a lost document in this state. */
export function hasNoEdits({ incarnation, fingerprint }: Pick<DocumentRow, "incarnation" | "fingerprint">): boolean {
  return isAlive(incarnation) && fingerprint.every((byte) => byte === 0);
}

/** Whether this peer has lost all of the document, and may yet get it back. */
export function isLost(row: DocumentRow): boolean {
  return row.quarantined && hasNoEdits(row);
}
