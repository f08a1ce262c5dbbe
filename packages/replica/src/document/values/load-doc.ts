/** Loads stored updates into a temporary Y.Doc. Errors from Yjs propagate. */
import * as Y from "yjs";
import { updateOfDeletes } from "../updates/merge.ts";

export interface LoadOptions {
  /** Replaces deleted content by its length. */
  readonly gc: boolean;
}

/**
 * Applies the parts, oldest first, and then a delete set (encoded as in an update). A single transaction is used, so
 * observers and garbage collection run once.
 */
export function loadDoc(parts: readonly Uint8Array[], deleteSet: Uint8Array, options: LoadOptions): Y.Doc {
  // Generating a random guid would take a quarter of the time needed to read a small document.
  const doc = new Y.Doc({ guid: "", ...options });
  applyParts(doc, deleteSet.length > 0 ? [...parts, updateOfDeletes(deleteSet)] : parts);
  return doc;
}

/** Applies updates in one transaction that makes no changes of its own. Errors from Yjs propagate. */
export function applyParts(doc: Y.Doc, parts: readonly Uint8Array[]): void {
  doc.transact((transaction) => {
    for (const part of parts) Y.applyUpdate(doc, part);
    // After a remote transaction Y.Text removes redundant formatting marks. Those deletions would be in no lattice.
    transaction.local = true;
  });
}
