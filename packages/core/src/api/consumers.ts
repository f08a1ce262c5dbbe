/** Public types: webhooks and consumer groups. See docs/guides/webhooks.md. */

/** Reports a document's current state. Intermediate states may be skipped, and events may arrive out of order. */
export interface DocumentEvent {
  /**
   * Identifies the document and its state, on every peer and in every retry. After a crash, a partition, a repair or a
   * rollback, a repeated event can have a new id, so it cannot drop every duplicate.
   */
  readonly id: string;
  readonly type: "document.updated" | "document.deleted" | "document.erased";
  readonly name: string;
  /** Increases when the document is created, deleted or erased. */
  readonly incarnation: number;
  /** 32 hex digits, as in `peer.documents()`. */
  readonly fingerprint: string;
  /** How often this name has been erased. It reveals an erasure even if the document was created again since. */
  readonly erasures: number;
  /** When the latest change arrived at the delivering peer. */
  readonly changedAt: Date;
  /** A consistency token. Pass it to any peer (`?waitFor=`, `peer.waitFor`) to read this state or a later one. */
  readonly token: string;
  /**
   * Up to 100 users whose edits reached this peer since the document's previous event, the latest last. The list can be
   * empty although the document has changed.
   */
  readonly editors: readonly string[];
  /** The number of the document's open conflicts. Dismissing one causes no event. */
  readonly conflicts: number;
  /** Set if the document was only loaded from your application since its previous event, so nobody has edited it here. */
  readonly loaded?: true;
}

/** Handles one event. If it throws or rejects, the event is retried. `signal` aborts on a timeout or a shutdown. */
export type ConsumeHandler = (event: DocumentEvent, context: { readonly signal: AbortSignal }) => unknown;

export interface ConsumeOptions {
  /** Reports only documents whose names start with this. Peers share the work only if their prefixes are equal. */
  readonly prefix?: string | undefined;
  /** On the group's first start in this data folder, also reports the documents that already exist. Default: false. */
  readonly existing?: boolean | undefined;
  /** Reports a document after it has been unchanged for this long. Default: 1,000. */
  readonly debounceMs?: number | undefined;
  /** Reports a document that keeps changing after this long. Default: 10,000, or `debounceMs` if that is larger. */
  readonly maxWaitMs?: number | undefined;
  /** How many events this peer delivers at once, from 1 to 256. Default: 8. */
  readonly concurrency?: number | undefined;
  /** An attempt that takes longer counts as failed. Default: 15,000 for a webhook, 60,000 for a handler. */
  readonly timeoutMs?: number | undefined;
}

export interface WebhookOptions extends ConsumeOptions {
  /** The http:// or https:// URL that receives a POST request for each event. */
  readonly url: string;
  /** The signing secret: `whsec_` and base64. To rotate it, give several, separated by spaces. */
  readonly secret: string;
  /** Peers with the same group share the deliveries. Default: peers with the same `url` share them. */
  readonly group?: string | undefined;
}

export interface FlushOptions {
  /** Default: 30,000. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** This peer's membership in a consumer group. It ends when the peer closes. */
export interface Consumer extends AsyncDisposable {
  /**
   * Skips the debounce, and resolves when the group has handled this peer's changes so far, of one document or of all.
   * Errors: YARROW_TIMEOUT, YARROW_PEER_CLOSED, and YARROW_CONFIG_INVALID for a name outside the prefix.
   */
  flush(name?: string, options?: FlushOptions): Promise<void>;
  /** Leaves the group and saves the cursor. Running handlers get one second to finish before they are aborted. */
  stop(): Promise<void>;
}

export interface ConsumerStatus {
  /** The group's name, or `webhook` for the webhook. */
  readonly group: string;
  /** The webhook's scheme, host and port. Its path and credentials are never shown. */
  readonly origin: string | undefined;
  /** Why this peer delivers nothing: it is isolated (`apart`) or in its initial sync (`filling`). */
  readonly heldBy: "apart" | "filling" | undefined;
  /** The reachable peers that share the work, including this one. */
  readonly peers: number;
  /** Documents in this peer's queue. The queue is bounded, and any further changes wait on disk. */
  readonly waiting: number;
  /** Queued documents whose last attempt failed. */
  readonly failing: number;
  /** The age of the oldest queued change, or 0. */
  readonly behindMs: number;
  /** Events that this peer has delivered since the consumer started. */
  readonly delivered: number;
  /** Attempts that have failed on this peer since the consumer started. */
  readonly failures: number;
  /** The document and the reason of the latest failure, while any document is failing. */
  readonly failure: string | undefined;
}
