/** The peer's own algorithm for merge patches. The published package has a bundle of it in place of this file. */
import { applySharedPatch } from "@yarrow/content/shared-patch";
import type * as Y from "yjs";

/** `place` gives new nested objects the same ids on every device. Throws if the patch is invalid. */
export function applyPatch(doc: Y.Doc, patch: object, place: { name: string; incarnation: number } | undefined): void {
  applySharedPatch(doc, patch, place);
}
