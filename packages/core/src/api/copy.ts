/** Public types: copying and renaming documents. */
import type { WriteOptions } from "./documents.ts";

export interface CopyMethods {
  /**
   * Creates the document `to` with the current content of `from`, without deleted content or history. `expects` applies
   * to `from`. Resolves once the copy is committed here and on as many other peers as `copies` requires.
   * Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_EXISTS, YARROW_DOCUMENT_CHANGED, and those of `importUpdate`.
   */
  copy(from: string, to: string, options?: WriteOptions): Promise<CopyResult>;
  /**
   * Moves the content, versions and authors of `from` to the new document `to`, and then deletes `from`. If it fails in
   * between, both exist, and the same call finishes the rename. Repeating a finished rename changes nothing. Edits to
   * `from` that have not reached this peer are added to `to` when the peers next synchronize.
   * Errors: those of `copy`, YARROW_VERSION_LIMIT and YARROW_DOCUMENT_BRIDGED.
   */
  rename(from: string, to: string, options?: Omit<WriteOptions, "principal">): Promise<CopyResult>;
  /**
   * Finds the current name of a document that was renamed from `name`, also in several steps. `clients` are Yjs client
   * ids from the caller's copy. They select among several documents that have had this name.
   */
  renamedTo(
    name: string,
    options?: { readonly clients?: readonly number[] | undefined; readonly signal?: AbortSignal | undefined },
  ): Promise<RenamedTo>;
}

export interface RenamedTo {
  /** Undefined if the document was not renamed, or has since been deleted. */
  readonly to: string | undefined;
  /** True if the new name has not reached this peer yet, or if it has not seen the end of the document with `clients`. */
  readonly pending: boolean;
}

export interface CopyResult {
  /** A consistency token for the new document. */
  readonly token: string;
}
