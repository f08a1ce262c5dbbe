/** Public types: conflicts. */
import type { RunPosition } from "./authors.ts";
import type { WriteOptions } from "./documents.ts";

/** The conflict methods of a peer. Conflicts replicate, and stay until they are resolved or their document is erased. */
export interface ConflictMethods {
  /**
   * Lists the open conflicts of one document, or of all under a prefix, by name and then oldest first. The list has the
   * property `unreadable` if it may lack the conflicts of some documents, because those are damaged or need too much memory.
   */
  conflicts(options?: ConflictsOptions): Promise<Conflict[] & { readonly unreadable?: readonly string[] }>;
  /**
   * Puts the hidden content back as a new edit, and closes the conflict on all peers. It replaces only what `current`
   * or `changes` shows. Restoring one side of a word closes its other sides. Restoring both sides of another joined value,
   * one after the other, joins them again.
   *
   * Errors: YARROW_CONFLICT_NOT_FOUND, YARROW_CONFLICT_UNRESTORABLE (the conflict stays), and those of a write.
   */
  restoreConflict(name: string, id: string, options?: RestoreConflictOptions): Promise<void>;
  /**
   * Closes a conflict on all peers, and discards its content. Resolves to false if there was no such conflict. Errors:
   * YARROW_FOLLOWER.
   */
  dismissConflict(name: string, id: string): Promise<boolean>;
  /**
   * Dismisses all `overwritten` conflicts about one field, and resolves to their number. Errors: YARROW_FOLLOWER, and
   * YARROW_DOCUMENT_QUARANTINED after all other documents are done, if some are `unreadable`.
   */
  dismissConflicts(options: DismissConflictsOptions): Promise<number>;
}

export interface DismissConflictsOptions {
  readonly prefix?: string | undefined;
  /** The last key of their `path`. */
  readonly field: string;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface ConflictsOptions {
  /** One document. It cannot be combined with `prefix`, `after` or `limit`. */
  readonly name?: string | undefined;
  readonly prefix?: string | undefined;
  /** Only names after this one. */
  readonly after?: string | undefined;
  /** The most documents. By default there is no limit. */
  readonly limit?: number | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export type RestoreConflictOptions = Omit<WriteOptions, "expects">;

/** Content that a concurrent edit has hidden, although no user who had seen it removed it. */
export interface Conflict {
  /** The same on every peer. */
  readonly id: string;
  /** The document's name. */
  readonly name: string;
  /**
   * `overwritten`: another value won the same key, or was joined with this one. `orphaned`: it was in a block or object
   * that another edit or an editor's repair removed. `deleted`: the document was deleted.
   */
  readonly kind: "overwritten" | "orphaned" | "deleted";
  /** Null if it is unknown, as are `path` and `by`. */
  readonly root: string | null;
  /**
   * The keys and indexes from the root to the key, or to the text or list that it was inserted into. A removed block
   * keeps the index that it had when the conflict was found.
   */
  readonly path: readonly (string | number)[] | null;
  /**
   * The hidden content as JSON. With `version`, it is a list of `{ root, path, value }`. After a move to another space, an
   * entry without `value` is a removal, and a file that was left behind is `{ file }` with its id. With `word`, it is the
   * text at `path` as restoring would leave it, or only the word if `current` is absent, or null if it cannot be restored.
   */
  readonly value: unknown;
  /** The value at `path` now. Absent if there is none, if its JSON exceeds 16 KiB, or if the document was deleted. */
  readonly current?: unknown;
  /**
   * What restoring would change in maps and arrays, as of now. An entry without `value` removes a key, and one without
   * `current` adds a key or a last element. Absent if restoring only inserts text, recreates the document or is refused.
   */
  readonly changes?: readonly {
    readonly root: string;
    readonly path: readonly (string | number)[];
    readonly value?: unknown;
    readonly current?: unknown;
  }[];
  /** The hidden content as plain text. */
  readonly text: string;
  /** The user who wrote it. */
  readonly by: string | null;
  /** When a peer found it. */
  readonly at: Date;
  /** The id of the version that holds it, if the whole document was kept. */
  readonly version?: string;
  /** Set if it is one side of a word that two sides have changed at once. */
  readonly word?: ConflictWord;
  /** Set if it only says that at least this many more words were joined than the document's limit allows to list. */
  readonly unlisted?: number;
}

/** One side of a joined word, or of a passage that one side has rewritten. */
export interface ConflictWord {
  /** The same for all sides of the word, on every peer. Restoring or dismissing one of them closes all. */
  readonly group: string;
  /** The word as this side had it. Null if it is incomplete or the user may not see it, and then it cannot be restored. */
  readonly text: string | null;
  /** What the document shows between `from` and `to`. */
  readonly current: string;
  /** The start of `current`, for `Y.createRelativePositionFromJSON`. */
  readonly from: RunPosition;
  /** The end of `current`. */
  readonly to: RunPosition;
  /** The users who wrote the characters of `text` that are now deleted. Null stands for an unknown user. */
  readonly quotes: readonly (string | null)[];
}
