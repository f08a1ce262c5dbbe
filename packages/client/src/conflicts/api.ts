/** Public types: the conflicts of a document or record. */
import type * as Y from "yjs";
import type { ClientError, Subscribable } from "../base/api.ts";

/** The open conflicts of one document or record, which it keeps current. */
export interface ConflictList extends Subscribable<ConflictsState> {
  /**
   * Puts the hidden content back as a new edit, and closes the conflict for all users. Restoring one side of a word
   * closes its other sides. Errors: unavailable, denied, read-only, and invalid if it is closed or cannot be restored.
   */
  readonly restore: (id: string) => Promise<void>;
  /** Closes the conflict for all users, and discards its content. Errors: unavailable, denied, read-only. */
  readonly dismiss: (id: string) => Promise<void>;
  /** Stops following the conflicts. */
  close(): void;
}

export interface ConflictsState {
  /** True once a peer has listed them. Conflicts are not stored on the device. */
  readonly loaded: boolean;
  /** Those that the user may see, oldest first. While no peer answers, the last list stays. */
  readonly conflicts: readonly Conflict[];
  /** Why the last request for the list has failed. It is repeated. */
  readonly error: ClientError | undefined;
}

/** Content that a concurrent edit has hidden, although no user who had seen it removed it. */
export interface Conflict {
  readonly id: string;
  /** The document's name. */
  readonly name: string;
  /** `overwritten`: another value won or was joined with it. `orphaned`: its block was removed. `deleted`: its document was. */
  readonly kind: "overwritten" | "orphaned" | "deleted";
  /** Null if it is unknown, as are `path` and `by`. */
  readonly root: string | null;
  /** The keys and indexes from the root. */
  readonly path: readonly (string | number)[] | null;
  /** The hidden content as JSON. */
  readonly value: unknown;
  /** The value at `path` now, if there is one of at most 16 KiB. */
  readonly current?: unknown;
  /** What restoring would change in maps and arrays. An entry without `value` removes a key. */
  readonly changes?: readonly ConflictChange[];
  /** The hidden content as plain text. */
  readonly text: string;
  /** The user who wrote it. */
  readonly by: string | null;
  /** When a peer found it, in ISO 8601. */
  readonly at: string;
  /** The id of the version that holds it, if the whole document was kept. */
  readonly version?: string;
  /** Set if it is one side of a word that two users have changed at once. */
  readonly word?: ConflictWord;
  /** Set if it only says that at least this many more words were joined than a peer lists. */
  readonly unlisted?: number;
}

export interface ConflictChange {
  readonly root: string;
  readonly path: readonly (string | number)[];
  readonly value?: unknown;
  readonly current?: unknown;
}

export interface ConflictWord {
  /** The same for all sides of the word. */
  readonly group: string;
  /** The word as this side had it. Null if it is incomplete or the user may not see it, and then it cannot be restored. */
  readonly text: string | null;
  /** What the document shows between `from` and `to`. */
  readonly current: string;
  /** Yjs positions, which stay valid while users type. */
  readonly from: Y.RelativePosition;
  readonly to: Y.RelativePosition;
}
