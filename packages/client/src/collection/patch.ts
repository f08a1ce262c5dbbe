/**
 * The peer's own algorithms for merge patches and encoded updates. The published package has a bundle of them in place of
 * this file, whose declarations must not name their packages.
 */
import { applySharedPatch, copyPatch } from "@yarrow/content/shared-patch";
import { Outline as PeerOutline } from "@yarrow/replica/content";
import type * as Y from "yjs";

/** See `outline.ts` of the replica. */
export interface Outline {
  readonly clocks: Map<number, number>;
  readonly structs: number;
  readonly isWhole: boolean;
  includes(other: Outline): boolean;
  omits(other: Outline): boolean;
  after(clocks: ReadonlyMap<number, number>): Uint8Array;
  join(others: readonly Uint8Array[]): Uint8Array | undefined;
}

/** Undefined for an update that a peer would refuse, which an open document can produce. */
export function readOutline(update: Uint8Array): Outline | undefined {
  return PeerOutline.of(update);
}

/** Also copies a Proxy, such as a reactive object. Throws if no record could take the patch. */
export function copyOf(patch: unknown): unknown {
  return copyPatch(patch);
}

/** `place` gives new nested objects the same ids on every device. Throws if the patch is invalid. */
export function applyPatch(doc: Y.Doc, patch: object, place: { name: string; incarnation: number }): void {
  applySharedPatch(doc, patch, place);
}
