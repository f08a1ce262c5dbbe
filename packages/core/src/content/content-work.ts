/** The arguments and results of the tasks in `content-jobs.ts`. */
import type { Incarnation } from "@yarrow/protocol";
import type { ContentFormat, ContentWarning } from "../api/content.ts";
import type { Clocks, OwnWrites } from "../documents/own-clients.ts";

export interface ContentRead {
  readonly root: string | undefined;
  readonly format: ContentFormat;
  /** A whole document to read instead of the stored one. */
  readonly update: Uint8Array | undefined;
}

export interface ContentEdit {
  readonly root: string | undefined;
  /** `any-json` is ProseMirror JSON or plain JSON, depending on the root. */
  readonly format: ContentFormat | "merge-patch" | "replace" | "any-json";
  /** The new content. JSON is parsed in the worker. */
  readonly source: string;
  readonly base: string | VersionState | undefined;
  /** A ProseMirror schema specification as JSON text. Undefined selects the default schema. */
  readonly schema: string | undefined;
  readonly check: boolean;
  readonly lossy: boolean | undefined;
  /** This process's earlier writes to the document. */
  readonly own?: OwnWrites | undefined;
  /** Whether the request may also be sent to a peer of release 0.2. */
  readonly isWide?: boolean | undefined;
}

export interface FollowUp {
  readonly request: ContentEdit;
  /** See {@link PreparedEdit.followUpSinceMs}. */
  readonly sinceMs: number;
  readonly incarnation: Incarnation;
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
}

export interface PreparedEdit {
  readonly root: string;
  readonly others: readonly string[];
  readonly warnings?: readonly ContentWarning[] | undefined;
  /** Undefined if nothing changes. */
  readonly update: Uint8Array | undefined;
  /** Whether the update makes a visible difference. */
  readonly changed: boolean;
  /** Set if the update also carries other users' edits: the client id of the caller's part. */
  readonly ownClient: number | undefined;
  /** The clocks of this process's own ids after the update. */
  readonly ends: Clocks;
  /** Set if typing that is still on its way could be lost: the time of the state that the write was merged with. */
  readonly followUpSinceMs: number | undefined;
  readonly incarnation: Incarnation;
  readonly stateVector: Uint8Array;
}
