/** Public types: point-in-time reads, change history and revert. */
import type { Incarnation } from "@yarrow/protocol";
import type { HistoryWriter } from "@yarrow/replica";
import type * as Y from "yjs";
import type { DocumentDetail, ListOptions, RootContent, WriteOptions } from "./documents.ts";

/**
 * A point in time: a date, or milliseconds since 1970. A negative number means that many milliseconds ago, measured on
 * the clock that timestamps arriving changes. It must not be in the future.
 */
export type Instant = Date | number;

/** The history methods of a peer. */
export interface PastMethods<Doc = Y.Doc> {
  /**
   * Returns a read-only view of the replica at a time within the history window. Errors: YARROW_CONFIG_INVALID (an
   * invalid or future time), YARROW_PEER_CLOSED. The view's methods can fail with YARROW_HISTORY_GONE.
   */
  at(instant: Instant): PeerPast<Doc>;
  /** Returns one page of a document's changes, newest first, or undefined if the name was never written. */
  history(name: string, options?: HistoryOptions): Promise<DocumentHistory | undefined>;
  /**
   * Restores the content that a document had at a given time. The revert is a new edit that merges with concurrent
   * edits and does not touch unchanged content. A document that has since been deleted is recreated. Resolves when the
   * edit is committed here and on `durability.copies` other peers.
   *
   * Errors: YARROW_FOLLOWER (checked first), YARROW_HISTORY_GONE, YARROW_DOCUMENT_NOT_FOUND (it was not here yet),
   * YARROW_DOCUMENT_DELETED (it was deleted at that time), YARROW_DOCUMENT_CHANGED, YARROW_DOCUMENT_TOO_LARGE,
   * YARROW_STORE_FULL. On a timeout: YARROW_TIMEOUT (the local commit is not confirmed) or YARROW_COPIES_MISSING
   * (committed here, but not on enough other peers).
   */
  revert(name: string, instant: Instant, options?: RevertOptions): Promise<RevertResult>;
}

/**
 * The replica at a point in time. It includes every change that had arrived at this peer by the end of that
 * millisecond. Errors of its methods: YARROW_HISTORY_GONE if the time is before the history window,
 * YARROW_NAME_INVALID, YARROW_PEER_CLOSED.
 */
export interface PeerPast<Doc = Y.Doc> {
  readonly at: Date;
  /** Reads one document as it was at that time. Errors: YARROW_DOCUMENT_QUARANTINED if it cannot be read. */
  open(name: string, options?: PastOptions): Promise<PastDocument<Doc>>;
  /** Lists the documents that existed at that time, as `peer.documents` does. */
  documents(options?: ListOptions & Pick<PastOptions, "signal">): Promise<PastDocumentInfo[]>;
}

export interface PastOptions {
  /** Reads one root as the given type instead of inferring the type from its content. */
  readonly as?: { readonly root: string; readonly kind: RootContent["kind"] } | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface PastDocument<Doc = Y.Doc> extends Omit<DocumentDetail, "state" | "pending"> {
  readonly at: Date;
  /** `absent` means that the document had not arrived at this peer yet. */
  readonly state: "alive" | "deleted" | "absent";
  /** The time of the last included change. Undefined if there was none or it is before the history window. */
  readonly changedAt: Date | undefined;
  /** For an absent document, the time at which it later arrived, if it did. */
  readonly firstAt: Date | undefined;
  /**
   * False if content of that time may be missing, because rows are damaged or lost. One case is not detected: once a
   * document has left the quarantine, a lost row is missing between its arrival and its repair. Its content is fetched
   * again from another peer and gets the later timestamp.
   */
  readonly whole: boolean;
  /** A private Y.Doc, built from `update` on first use. Changes to it are not saved. */
  readonly doc: Doc;
}

/** A {@link PastDocument} without the Y.Doc. */
export type PastDetail = Omit<PastDocument, "doc">;

export interface PastDocumentInfo {
  readonly name: string;
  readonly state: "alive" | "deleted";
  readonly incarnation: Incarnation;
  readonly changedAt: Date | undefined;
}

export interface HistoryOptions {
  /** The page size. Default 100, at most 1,000. */
  readonly limit?: number | undefined;
  /** The `next` value of the previous page. */
  readonly before?: number | undefined;
  /**
   * Groups the changes of one incarnation within this interval into one entry. Default one minute; 0 lists every batch.
   */
  readonly togetherMs?: number | undefined;
  /** Cancels a wait, such as that for the initial sync. */
  readonly signal?: AbortSignal | undefined;
}

export interface DocumentHistory {
  /** Newest first. */
  readonly entries: readonly DocumentChange[];
  /** Pass this as `before` to get the next page. Undefined on the last page. */
  readonly next: number | undefined;
  /** The start of this peer's history window. Undefined if the history goes back to the creation of the replica. */
  readonly since: Date | undefined;
}

export interface DocumentChange {
  /** The time of the entry's last batch. `at(entry.at)` shows the document with the whole entry applied. */
  readonly at: Date;
  /** The time of the entry's first batch. */
  readonly from: Date;
  readonly kind: "created" | "recreated" | "changed" | "deleted";
  readonly incarnation: Incarnation;
  /** The number of batches, each of which was committed atomically. */
  readonly batches: number;
  readonly updates: number;
  readonly bytes: number;
  /**
   * The authors, most active first. `principal` is "" if unknown. `source` is `local` for writes on this peer, and
   * `broadcast` or `repair` for writes received from another peer.
   */
  readonly writers: readonly HistoryWriter[];
  /** The number of batches that could not be read. */
  readonly damaged: number;
}

export type RevertOptions = WriteOptions;

export interface RevertResult {
  /** False if the document already had that content. */
  readonly changed: boolean;
  /** True if the document had been deleted and the revert recreated it. */
  readonly recreated: boolean;
}
