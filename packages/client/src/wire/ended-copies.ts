/**
 * How a device asks which of its stored copies have ended: `POST /changes?name=NAME` with the body `{ copies }`. The
 * request is admitted for that name, and every other name is checked by itself.
 *
 * A device first asks with names alone, which is cheap, and then about each copy under the names that were reported.
 */

/** Names or copies in one request. */
export const COPIES_PER_REQUEST_MAX = 500;

/** A stored document, or with `file` a stored file. */
export interface CopyQuestion {
  readonly name: string;
  /** Some Yjs client ids of the document. */
  readonly clients?: readonly number[] | undefined;
  readonly file?: string | undefined;
  /**
   * A file's `Yarrow-Stamp`, or the latest incarnation in which a document has synced. Without it, only an erasure or a
   * removal is reported.
   */
  readonly stamp?: string | undefined;
}

/**
 * - `deleted`: the copy's document is deleted, and lives on under no other name. For a name: a document of it has ended.
 * - `erased`: the file was erased or removed. For a name: a document or a file of it was.
 * - `unchecked`: the caller may not read the name, or this replica does not serve it.
 */
export type CopyFate = "deleted" | "erased" | "unchecked";

/** The positions of the questions with each fate. A peer leaves out what lives, and what it knows too little about. */
export type CopyFates = Readonly<Record<CopyFate, readonly number[]>>;
