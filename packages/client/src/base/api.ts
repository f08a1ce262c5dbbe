/** Public types of `@yarrow/client`. */
import type { WebsocketProvider } from "y-websocket";
import type * as Y from "yjs";

export interface ClientOptions {
  /** Peer URLs in order of preference: `ws:`, `wss:`, `http:`, `https:`, or in a page a path such as `/sync`. */
  readonly peers: readonly string[];
  /**
   * An access token, or a function that fetches one. The function is called again when its token is about to expire, or
   * a peer rejects it. All documents share one token, unless the function reads `scope.name`.
   */
  readonly token?: string | ((scope: TokenScope) => string | Promise<string>) | undefined;
  /**
   * The user's id. If set, documents are stored on the device under this id and shared between the user's tabs. The client
   * sends the stored edits of earlier visits by itself.
   */
  readonly offline?: string | undefined;
  /** Where `offline` stores them, such as the result of `sqliteStorage`. Default: the browser's storage. */
  readonly storage?: OfflineStorage | undefined;
  /**
   * Whether the offline store refuses another user while it has unsent work, and another cluster at another address.
   * `false` sends its content as whichever user the token names, to whichever cluster answers. Default true.
   */
  readonly checkOwner?: boolean | undefined;
  /** Whether the browser asks before it closes a page whose unsent work is only in memory. Default true. */
  readonly warnBeforeUnload?: boolean | undefined;
}

/** A store on the device. Only Yarrow's own functions create one. */
export interface OfflineStorage {
  readonly kind: "browser" | "sqlite";
}

/** What a token is needed for: one document, or the list of the documents with a prefix. */
export interface TokenScope {
  readonly name?: string;
  readonly prefix?: string;
}

export interface Client {
  /** Opens a document. Calls with the same name and `doc` share one object, and each call needs its own `close()`. */
  open(name: string, options?: OpenOptions): ClientDocument;
  /** Follows the documents whose names start with `prefix`. */
  list(prefix?: string, listener?: (state: ListState) => void): DocumentList;
  /**
   * Sends unsent work for at most ten seconds, closes the user's clients in all tabs, and deletes the user's offline store.
   * If work is still unsent, it keeps the store for the next login and rejects with `unsaved`. Errors: unsaved, storage.
   */
  logout(options?: LogoutOptions): Promise<void>;
  /** Retries pending work, as a browser's `online` event does. Call it when the network or the foreground is back. */
  reconnect?(): void;
  /** Listens for a logout in this or another tab. Returns a function that removes the listener. */
  on(event: "logout", listener: () => void): () => void;
  /** Listens for the deletion of any open document, including those that the client has opened to send stored edits. */
  on(event: "deleted", listener: (deletion: Deletion & { readonly name: string }) => void): () => void;
  /** Closes all documents and lists immediately. Offline copies are kept. */
  close(): void;
}

export interface LogoutOptions {
  /** Deletes the offline store at once, and with it all unsent work. Default false. */
  readonly discard?: boolean | undefined;
}

export interface OpenOptions {
  /**
   * The Y.Doc to sync instead of a new one, such as a subdocument. Its content is merged into the document. It is closed
   * for all holders when it is destroyed, or when its parent is closed or deleted.
   */
  readonly doc?: Y.Doc | undefined;
}

/** An immutable state and its change notifications, in the form that React's `useSyncExternalStore` takes. */
export interface Subscribable<State> {
  /** Replaced by a new object whenever a field changes, and only then. */
  readonly state: State;
  /** Returns the current `state`. Pass it to `useSyncExternalStore` together with `subscribe`. */
  readonly getState: () => State;
  /** Calls the listener after each change. Returns a function that removes the listener. */
  readonly subscribe: (listener: (state: State) => void) => () => void;
}

export interface ClientDocument extends Subscribable<DocumentState> {
  /** It changes when the document is renamed. */
  readonly name: string;
  readonly doc: Y.Doc;
  /** The same provider for the document's lifetime, whichever peer it is connected to. */
  readonly provider: WebsocketProvider;
  /** Resolves when all edits made so far are on a peer's disk. Waits while offline. Rejects with a `ClientError`. */
  saved(options?: SavedOptions): Promise<void>;
  /** Listens for the document's deletion. Returns a function that removes the listener. */
  on(event: "deleted", listener: (deletion: Deletion) => void): () => void;
  /** Listens for a rename. The document goes on under its new name, with the same `doc` and `provider`. */
  on(event: "renamed", listener: (rename: Rename) => void): () => void;
  /** Listens for changes of the open conflicts, also if their number stays the same. */
  on(event: "conflicts", listener: () => void): () => void;
  /** Connects again immediately with a new token, for example after the user was granted access. */
  reconnect(): void;
  /** Releases the document. If it has unsaved edits, it stays connected in the background until they are saved. */
  close(): void;
}

export interface SavedOptions {
  /** Also wait until this many other peers have the edits. Needs the peer's HTTP API. Default 0. */
  readonly copies?: number | undefined;
  /** Reject after this time. By default the wait for the first peer is unlimited, and that for copies takes 10 s. */
  readonly timeoutMs?: number | undefined;
}

export interface Deletion {
  /** The content that this tab had. It stays readable. */
  readonly doc: Y.Doc;
  /** Whether it has edits that no peer had acknowledged. */
  readonly unsaved: boolean;
  /** Whether a peer has now stored those edits: as a conflict, or under a new name that the user may not read. */
  readonly kept: boolean;
}

export interface Rename {
  readonly from: string;
  readonly to: string;
}

/** The client has stopped when `deleted` or `closed`. When `refused`, it retries rarely, and only if that can help. */
export type Connection = "connecting" | "connected" | "offline" | "refused" | "deleted" | "closed";

export interface DocumentState {
  readonly connection: Connection;
  /** The URL of the connected peer. */
  readonly peer: string | undefined;
  /** How that peer is connected. The client uses HTTP only while WebSockets fail. */
  readonly transport: "websocket" | "http" | undefined;
  /**
   * Set while the connected peer is cut off from the other writers, so that its data may be old: when it last heard from
   * one, in milliseconds since 1970.
   */
  readonly cutOffSince?: number | undefined;
  /** Whether content has arrived from a peer or from the offline copy. */
  readonly loaded: boolean;
  /** Whether every insertion and deletion in `doc` and its subdocuments is on a peer's disk. */
  readonly saved: boolean;
  /** The number of other peers that `saved({ copies })` has confirmed since the last local edit. */
  readonly copies: number;
  /** Whether edits cannot be saved: the user may only read the document, or it is `deleted` or `closed`. */
  readonly readOnly: boolean;
  /** The number of open conflicts that the user may see, as last reported by a peer. */
  readonly conflicts: number;
  /** The offline copy. `failed` means that storage is full, forbidden or broken, so unsaved edits are only in memory. */
  readonly storage: "off" | "loading" | "ready" | "failed";
  /** Why `storage` is `failed`. Its `cause` is the error of the browser or the database. */
  readonly storageError?: ClientError | undefined;
  /** Why the document is not connected or, with the code `invalid` while it is, why a rule refuses its edits. */
  readonly error: ClientError | undefined;
}

export interface DocumentList extends Subscribable<ListState> {
  /** Stops following the prefix. */
  close(): void;
}

export interface ListState {
  readonly connection: Exclude<Connection, "deleted">;
  /** As in a {@link DocumentState}. */
  readonly cutOffSince?: number | undefined;
  /** Sorted by name. Until a peer has answered, these are the documents that have an offline copy. */
  readonly documents: readonly ListedDocument[];
  readonly error: ClientError | undefined;
}

export interface ListedDocument {
  readonly name: string;
  /** An ISO 8601 time. Missing if the document is known only from its offline copy. */
  readonly changedAt?: string;
}

export interface ClientError extends Error {
  readonly code:
    | "config"
    | "token"
    | "unavailable"
    | "denied"
    | "read-only"
    | "too-large"
    | "invalid"
    | "deleted"
    | "copies"
    | "timeout"
    | "storage"
    | "unsaved"
    | "closed";
}
