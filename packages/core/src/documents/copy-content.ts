/** Builds the content of a copied or renamed document. Large documents are processed in the worker thread. */
import { dropUnusedFormats } from "@yarrow/content";
import { MERGED_LIMITS, encodeCopy, loadDoc, prepareSeed, seedUpdate, skipTombstones } from "@yarrow/replica/content";
import * as Y from "yjs";

export interface CopyWork {
  /** Yjs updates, encoding V1, oldest first. */
  readonly parts: readonly Uint8Array[];
  /** Encoded as in a Yjs update V1. */
  readonly deleteSet: Uint8Array;
  /** The result for a copy must be passed to `seedUpdate`. A rename keeps the Yjs items. */
  readonly purpose: "copy" | "rename";
  readonly keepDeleted: boolean;
}

export const TASKS = {
  seedUpdate: (_folder: string, _name: string, ...seed: Parameters<typeof seedUpdate>): Uint8Array =>
    seedUpdate(...seed),
  copyContent: (_folder: string, _name: string, work: CopyWork) => copyContent(work),
};

/** Returns undefined if a copy has no content. */
export function copyContent({ parts, deleteSet, purpose, keepDeleted }: CopyWork): Uint8Array | undefined {
  if (purpose === "rename") return encodeCopy(parts, deleteSet, keepDeleted);
  const visible = encodeCopy(skipTombstones(parts, deleteSet), deleteSet, false);
  return prepareSeed(withoutUnusedFormats(visible), MERGED_LIMITS);
}

/** A text can still hold the URL of a removed link, for example after concurrent edits. */
function withoutUnusedFormats(update: Uint8Array): Uint8Array {
  const doc = loadDoc([update], new Uint8Array(), { gc: true });
  const parents = new Set([...doc.store.clients.values()].flat().map((struct) => (struct as Partial<Y.Item>).parent));
  parents.delete(undefined);
  let hasDropped = false;
  doc.transact((transaction) => {
    dropUnusedFormats(transaction, parents);
    hasDropped = transaction.deleteSet.clients.size > 0;
  });
  return hasDropped ? Y.encodeStateAsUpdate(doc) : update;
}
