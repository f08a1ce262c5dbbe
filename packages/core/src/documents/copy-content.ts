/** Builds the content of a copied or renamed document. Large documents are processed in the worker thread. */
import { encodeCopy, prepareSeed } from "@yarrow/replica/content";

export interface CopyWork {
  /** Yjs updates, encoding V1, oldest first. */
  readonly parts: readonly Uint8Array[];
  /** Encoded as in a Yjs update V1. */
  readonly deleteSet: Uint8Array;
  /** The result for a copy must be passed to `seedUpdate`. A rename keeps the Yjs items. */
  readonly purpose: "copy" | "rename";
  readonly keepDeleted: boolean;
}

export const TASKS = { copyContent: (_folder: string, _name: string, work: CopyWork) => copyContent(work) };

/** Returns undefined if a copy has no content. */
export function copyContent({ parts, deleteSet, purpose, keepDeleted }: CopyWork): Uint8Array | undefined {
  if (purpose === "copy") return prepareSeed(encodeCopy(parts, deleteSet, false));
  return encodeCopy(parts, deleteSet, keepDeleted);
}
