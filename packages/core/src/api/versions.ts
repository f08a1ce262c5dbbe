/** Public types: named versions. */
import type * as Y from "yjs";
import type { WriteOptions } from "./documents.ts";
import type { PastDocument, PastOptions, RevertOptions, RevertResult } from "./history.ts";

/** The version methods of a peer. Versions replicate, and are kept until they are removed or their document is erased. */
export interface VersionMethods<Doc = Y.Doc> {
  /**
   * Saves the document's current content as a version. Resolves when it is committed here and on `durability.copies`
   * other peers.
   *
   * Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_DELETED, YARROW_VERSION_LIMIT, YARROW_CONFIG_INVALID (the
   * label), YARROW_FOLLOWER, YARROW_STORE_FULL, YARROW_TIMEOUT, YARROW_COPIES_MISSING (saved here, but not on enough
   * other peers), YARROW_DOCUMENT_CHANGED (`expects`).
   */
  saveVersion(name: string, options: SaveVersionOptions): Promise<Version>;
  /** Lists a document's versions, newest first. A deleted document keeps its versions. */
  versions(name: string): Promise<Version[]>;
  /** `signal` cancels a wait, such as that for the initial sync. */
  // oxlint-disable-next-line typescript/unified-signatures -- only the first signature fits `names.map(peer.versions)`
  versions(name: string, options?: { readonly signal?: AbortSignal | undefined }): Promise<Version[]>;
  /** Reads the content of a version. Errors: YARROW_VERSION_NOT_FOUND. */
  openVersion(name: string, id: string, options?: PastOptions): Promise<PastDocument<Doc>>;
  /**
   * Restores the content of a version as a new edit, like `revert`. Kept edits are added instead, if their document
   * was created again. Errors: YARROW_VERSION_NOT_FOUND, YARROW_CONFLICT_UNRESTORABLE, and the write errors of `revert`.
   */
  restoreVersion(name: string, id: string, options?: RevertOptions): Promise<RevertResult>;
  /** Removes a version on all peers. Resolves to false if there was no such version. Errors: YARROW_FOLLOWER. */
  removeVersion(name: string, id: string): Promise<boolean>;
}

export interface SaveVersionOptions extends WriteOptions {
  /** A name for people, of 1 to 256 characters. It need not be unique. */
  readonly label: string;
}

export interface Version {
  /** A random id that is valid on every peer. */
  readonly id: string;
  readonly label: string;
  /** The user who saved the version, if known. */
  readonly by: string | undefined;
  /** When it was saved, on the clock of the peer that saved it. */
  readonly at: Date;
  /** The document's fingerprint at that time. While the document still has it, nothing has changed since. */
  readonly fingerprint: string;
  /** The size of the content as a Yjs update. */
  readonly bytes: number;
  /** True if a peer saved the version by itself, because it had edits that a deletion had not seen. See `conflicts`. */
  readonly kept: boolean;
}
