/** What a read can ask a worker thread for. `documents/describe.ts` computes it. */
import type { RootContent } from "../api/documents.ts";
import type { Packed } from "../base/threads/packed-json.ts";

export interface Aspects {
  /** 64 hex digits. */
  readonly contentDigest: string;
  readonly roots: PackedRoots;
  /** The kind of each root, in the order of `roots`. */
  readonly kinds: Readonly<Record<string, RootContent["kind"]>>;
  /** See `documents/record-json.ts`. */
  readonly record: string;
  /** The whole document as one Yjs V1 update. */
  readonly update: Uint8Array;
}

export type Aspect = keyof Aspects;

export interface Wanted<Some extends Aspect = Aspect> {
  readonly aspects: readonly Some[];
  /** Overrides the inferred kind of one of the `roots`. */
  readonly as?: { readonly root: string; readonly kind: RootContent["kind"] } | undefined;
  /** Shows the formatting of every Y.Text in the `roots` as tags. */
  readonly formatting?: boolean | undefined;
}

export interface StoredContent {
  /** Yjs updates, encoding V1, oldest first. */
  readonly parts: readonly Uint8Array[];
  /** Encoded as in a Yjs update V1. */
  readonly deleteSet: Uint8Array;
  /** Leaves deleted content in `update`. */
  readonly keepDeleted: boolean;
}

export interface PackedRoot {
  readonly kind: RootContent["kind"];
  readonly value: Packed<RootContent["value"]>;
}

export type PackedRoots = Readonly<Record<string, PackedRoot>>;
