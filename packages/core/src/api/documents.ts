/** Public types: documents, live handles, writes and the change feed. */
import type { Incarnation, PeerId } from "@yarrow/protocol";
import type { Awareness } from "y-protocols/awareness";
import type * as Y from "yjs";

export interface WaitOptions {
  /** The timeout in milliseconds. Default 10,000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** A live document connected to the local replica. */
export interface DocumentHandle<Doc = Y.Doc> extends AsyncDisposable {
  readonly name: string;
  /**
   * The live Y.Doc. It is replaced when the `replaced` event fires, so do not keep a reference to it. Remote changes
   * have the handle as their transaction origin.
   */
  readonly doc: Doc;
  /**
   * The awareness (presence) of all clients of this document on all peers, like `provider.awareness` in a browser. A
   * local state set here is shown to them. It belongs to the current `doc`, so read it again after `replaced`. Errors:
   * YARROW_PEER_CLOSED.
   */
  readonly awareness: Awareness;
  readonly incarnation: Incarnation;
  /**
   * Waits until all edits made so far are committed here and on `copies` other peers. `copies` defaults to the peer's
   * {@link PeerOptions.durability}, and 0 waits only for this peer. `timeoutMs` defaults to 10,000 if `copies` is
   * given, and to no timeout otherwise.
   *
   * Resolves to a consistency token for everything written through this handle. Pass it to `waitFor` on any peer of the
   * cluster to read your own writes there.
   *
   * Errors: YARROW_COPIES_MISSING (lists the peers that were reached), YARROW_FOLLOWER, YARROW_DOCUMENT_DELETED,
   * YARROW_STORE_FULL, YARROW_PEER_CLOSED, YARROW_CONFIG_INVALID (a subdocument has no `update` listener, and has content
   * that the peer lacks under its guid: store that with `importUpdate`).
   */
  saved(options?: {
    readonly copies?: number;
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
  }): Promise<string>;
  /**
   * `replaced` fires when `doc` has been replaced by a new Y.Doc, because a local edit was rejected or the document was
   * deleted or recreated. The listener receives the reason.
   */
  on(event: "replaced", listener: (reason: Error) => void): () => void;
  /** Releases the document, after the peer has processed its earlier edits. Call `saved` first to learn of a failure. */
  close(): Promise<void>;
}

export interface DocumentInfo {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: Incarnation;
  /** 32 hex digits. */
  readonly fingerprint: string;
  /** Stored bytes of the current incarnation. */
  readonly bytes: number;
  readonly changedAt: Date;
  /** Set while all of its content is lost. */
  readonly unreadable?: true | undefined;
  /** Set while it is quarantined, and may lack part of its content. */
  readonly incomplete?: true | undefined;
}

export interface ListOptions {
  /** Lists only names that start with this prefix. */
  readonly prefix?: string | undefined;
  /** Lists only names after this one. Pass the last name of the previous page. */
  readonly after?: string | undefined;
  /** The page size, at most 10,000. Without it, the call lists all documents, or fails if there are more than that. */
  readonly limit?: number | undefined;
  /** Includes deleted documents. */
  readonly deleted?: boolean | undefined;
}

export interface ShowOptions {
  readonly as?: { readonly root: string; readonly kind: RootContent["kind"] };
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface RootContent {
  readonly kind: "text" | "map" | "array" | "xml";
  readonly value: unknown;
}

export interface DocumentDetail {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: Incarnation;
  readonly fingerprint: string;
  /** 64 hex digits: equal on two peers exactly when their content is equal. */
  readonly contentDigest: string;
  /** The size in bytes of updates that are waiting for missing dependencies. */
  readonly pending: number;
  /** Set while it is quarantined, and may lack part of its content. */
  readonly incomplete?: true | undefined;
  readonly roots: Readonly<Record<string, RootContent>>;
  /** The whole document as one Yjs update, encoding V1. */
  readonly update: Uint8Array;
}

export interface ChangesOptions {
  /** The cursor to resume after. Default: the current position. */
  readonly since?: string | undefined;
  /** Yields only changes to documents whose names start with this prefix. */
  readonly prefix?: string | undefined;
  /** If false, content is not read and every change has an empty `updates`. Default true. */
  readonly updates?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Change {
  /** Pass this to `changes({ since: cursor })` to resume after this change. */
  readonly cursor: string;
  readonly name: string;
  readonly kind: "update" | "delete";
  readonly incarnation: Incarnation;
  readonly at: Date;
  /** The updates that were committed together, not merged. Empty for a deletion. */
  readonly updates: readonly {
    readonly update: Uint8Array;
    readonly principal: string;
    readonly source: "local" | "broadcast" | "repair";
  }[];
}

export interface EraseReport {
  /** The document's previous state. `erased` means that it had already been erased, and at most traces remained. */
  readonly was: "alive" | "deleted" | "erased";
  /**
   * This peer's archive, or undefined if it has none. `objects` is the number of objects that contained the document.
   * It is undefined if the archive is unreachable or this start lacks it. The document is then erased there once it is back.
   */
  readonly archive: { readonly url: string; readonly objects: number | undefined } | undefined;
  /** `pending` if this start lacks the folder's `store` hook, so that the application's database may still have the document. */
  readonly store?: "pending" | undefined;
  /**
   * The other known peers. `told`: the peer erases the document too. `away`: it erases the document when it next
   * connects.
   */
  readonly peers: readonly {
    readonly peerId: PeerId | undefined;
    /** The name that it last told, if any. */
    readonly name?: string | undefined;
    readonly url: string | undefined;
    readonly state: "told" | "away";
  }[];
  /** The known backups, and files of `yarrow repair --keep`, that may contain the document. They are not modified. */
  readonly backups: readonly string[];
  /** The old database file that a repair had retained, if this erasure has removed one. */
  readonly removedFile?: string | undefined;
  /** The document's names before it was renamed. Its history under them is erased too. */
  readonly formerNames: readonly string[];
  /** The names that the document was renamed to, before the erasure. It is not erased under them. */
  readonly renamedTo: readonly string[];
}

export interface WriteOptions {
  /** The author to record in the history. */
  readonly principal?: string | undefined;
  /**
   * A precondition for the write: the document's fingerprint as `documents()` reports it, "*" if the document must
   * exist, or "" if it must not. If the condition fails, the write is rejected with YARROW_DOCUMENT_CHANGED.
   */
  readonly expects?: string | undefined;
  /** Waits until this many other peers have the write. Default: the peer's `durability` setting. */
  readonly copies?: number | undefined;
  /** How long to wait for the local commit and the required copies, in milliseconds. Default: no timeout. */
  readonly timeoutMs?: number | undefined;
  /** Stops waiting and rejects with the signal's reason. A write that is already committed is not undone. */
  readonly signal?: AbortSignal | undefined;
}

export type ImportOptions = WriteOptions;

export type SeedOptions = WriteOptions;
