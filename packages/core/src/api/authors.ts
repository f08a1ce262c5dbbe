/** Public types: who wrote which text and which field. */

/** The authorship methods of a peer. */
export interface AuthorMethods {
  /**
   * Returns the text and the fields of one root with their authors, in document order. Authors are recorded by peers that run
   * with the `authors` option, and any peer can read them. With `since`, the runs also show what changed since a version.
   *
   * Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_DOCUMENT_DELETED, YARROW_VERSION_NOT_FOUND, YARROW_CONFIG_INVALID (the
   * document has several roots and `root` is missing).
   */
  authors(name: string, options?: AuthorsOptions): Promise<DocumentAuthors>;
}

export interface AuthorsOptions {
  /** Default: the document's only root. */
  readonly root?: string | undefined;
  /** The id of a version to compare with. */
  readonly since?: string | undefined;
  /** The id of a version to read instead of the current content. */
  readonly version?: string | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface DocumentAuthors {
  readonly root: string;
  readonly runs: readonly AuthorRun[];
  /** Undefined if the root has more than 100,000 values, or their paths have more than 10 million characters. */
  readonly fields?: readonly AuthorField[] | undefined;
}

/** A value in a Y.Map or Y.Array, other than a shared type. A plain object or array is one value. */
export interface AuthorField {
  /** The map keys and indexes that lead from the root to the value. */
  readonly path: readonly (number | string)[];
  /** The user who wrote the value. Undefined if that is not known for certain. */
  readonly by: string | undefined;
  /** The minute in which it was written. Undefined in the same cases as for a run. */
  readonly at: Date | undefined;
}

/** Consecutive text by one author within one Y.Text or Y.XmlText. */
export interface AuthorRun {
  readonly text: string;
  /** The user who wrote the text. Undefined if that is not known for certain. */
  readonly by: string | undefined;
  /**
   * The minute in which the latest part of the text was written. Undefined if `by` is, and possibly for deleted text in
   * a version that a disconnected site saved.
   */
  readonly at: Date | undefined;
  /** Set only with `since`. The position of a removed run refers to that version. */
  readonly change: "added" | "removed" | undefined;
  /** The child indexes and map keys that lead from the root to the text. Empty if the root is itself a text. */
  readonly path: readonly (number | string)[];
  /** The index of the run's first character in that text, in UTF-16 code units. */
  readonly offset: number;
  /** The start of the run, for `Y.createRelativePositionFromJSON`. It stays valid while users keep typing. */
  readonly start: RunPosition;
  /** The end of the run, in the same form. */
  readonly end: RunPosition;
}

/** A Yjs relative position as JSON. */
export interface RunPosition {
  readonly item: { readonly client: number; readonly clock: number };
  readonly assoc: number;
}
