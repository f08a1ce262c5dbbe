/** The arguments and results of the tasks in `content-jobs.ts`. */
import type { KnownDeletions, RemovedIds, RootEdit } from "@yarrow/content";
import type { Incarnation } from "@yarrow/protocol";
import type { ArrivalSequence, Basis } from "@yarrow/replica";
import type { ContentFormat, ContentWarning } from "../../api/content.ts";
import type { Edit, StateWrite } from "../../documents/writer.ts";
import type { Clocks, OwnWrites } from "../../documents/own-clients.ts";

export interface ContentRead {
  readonly root: string | undefined;
  readonly format: ContentFormat;
  /** A whole document to read instead of the stored one. */
  readonly update: Uint8Array | undefined;
  /** `update` is the state at a base, in which a root that was created later reads as empty. */
  readonly isBase?: boolean | undefined;
  /** `update` is of a document that is being edited, and will soon be read again with few changes. */
  readonly isRepeated?: boolean | undefined;
}

export interface ContentEdit extends RootEdit {
  readonly base: string | VersionState | undefined;
  readonly shared?: boolean | undefined;
  readonly principal?: string | undefined;
  /** The principal again, if the same request of another one is another write. */
  readonly author?: string | undefined;
  readonly isImport?: boolean | undefined;
  readonly expects?: string | undefined;
  readonly overwrite?: boolean | undefined;
  /** The option `ignoreConflicts`. */
  readonly ignored?: readonly string[] | undefined;
  /** This process's earlier writes to the document. */
  readonly own?: OwnWrites | undefined;
  /** Set for a plain-text request. It is an edit like any user's, which counts again if it is repeated. */
  readonly isPlain?: boolean | undefined;
}

/** A write that has moved or deleted blocks. */
export interface Removal {
  readonly name: string;
  readonly incarnation: Incarnation;
  /** The log position and the time of the state that the write was merged with. */
  readonly after: ArrivalSequence;
  readonly sinceMs: number;
  readonly ids: RemovedIds;
  /** The request, with a base that makes the same edit again. */
  readonly request: ContentEdit;
}

/** What the peer's own clients have deleted in a write's removed blocks, up to a position of the log. */
export interface Observed {
  readonly deletions: KnownDeletions | undefined;
  readonly through: ArrivalSequence;
}

/** The edit that merges late typing, unless the document has it already, and the writes that close its conflict. */
export interface Carried {
  readonly edit: Edit | undefined;
  readonly resolution: readonly StateWrite[];
}

/** The saved state of a named version. */
export interface VersionState {
  readonly incarnation: Incarnation;
  readonly update: Uint8Array;
}

export interface RenderedContent {
  readonly root: string;
  readonly format: ContentFormat;
  /** Markdown, plain text or JSON text. */
  readonly text: string;
  /** Empty for a document that the request supplied, as is `fingerprint`. */
  readonly base: string;
  readonly fingerprint: string;
  readonly incomplete?: true;
}

export interface PreparedEdit {
  readonly root: string;
  readonly others: readonly string[];
  readonly warnings?: readonly ContentWarning[] | undefined;
  readonly notes?: readonly ContentWarning[] | undefined;
  readonly joinsLines?: boolean | undefined;
  /** Undefined if nothing changes. */
  readonly update: Uint8Array | undefined;
  /** Whether the update makes a visible difference. */
  readonly changed: boolean;
  /** Set if the update also carries other users' edits: the client id of the caller's part. */
  readonly ownClient: number | undefined;
  /** Set if the update also brings edits of the base version that had not arrived yet. */
  readonly bringsVersion?: boolean | undefined;
  /** For a dry run: the root as it would read afterwards. */
  readonly preview?: Pick<RenderedContent, "format" | "text"> | undefined;
  /** The clocks of this process's own ids after the update. */
  readonly ends: Clocks;
  /** Set if the write removes blocks, in which users may still be typing. */
  readonly removal: Omit<Removal, "request"> | undefined;
  /** The writes that record what the edit hides. They come first, so that nothing is lost if the peer stops. */
  readonly conflicts?: readonly StateWrite[] | undefined;
  /** The base with which the request makes the same edit again. Undefined if it cannot be repeated. */
  readonly repeatBase: string | undefined;
  /** The document's fingerprint, unless the edit has an earlier base. */
  readonly madeOn: string | undefined;
  /** The state that the edit was computed from, if the write may change words. */
  readonly basis?: Basis | undefined;
  readonly incarnation: Incarnation;
  readonly stateVector: Uint8Array;
  /** Set if a new client id only overwrites visible strings, numbers and booleans: the document's stored updates. */
  readonly overwrites?: readonly Uint8Array[] | undefined;
}
