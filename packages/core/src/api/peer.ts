/** Public types: the {@link Peer} that `createPeer` returns, and its events. */
import type { ConsumeHandler, ConsumeOptions, Consumer, FlushOptions } from "./consumers.ts";
import type { ResetResult } from "./load.ts";
import type { PeerId, ProcessId, Role } from "@yarrow/protocol";
import type { QuarantinedDocument } from "@yarrow/replica";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type * as Y from "yjs";
import type { ContentFormat, ContentWriteOptions, ReadOptions, ReadResult, WriteResult } from "./content.ts";
import type {
  WriteOptions,
  WaitOptions,
  DocumentHandle,
  DocumentInfo,
  ListOptions,
  ShowOptions,
  DocumentDetail,
  Change,
  ChangesOptions,
  EraseReport,
  ImportOptions,
  SeedOptions,
} from "./documents.ts";
import type { BackupOptions, BackupManifest } from "./backup.ts";
import type { QueryParams, QueryOptions, QueryResult } from "./query.ts";
import type { CopyMethods } from "./copy.ts";
import type { TransferMethods } from "./transfer.ts";
import type { RecordMethods } from "./records.ts";
import type { RevokeOptions } from "./revoke.ts";
import type { SearchMethods } from "./search.ts";
import type { AuthorMethods } from "./authors.ts";
import type { Conflict, ConflictMethods } from "./conflicts.ts";
import type { FileInfo, FileMethods } from "./files.ts";
import type { VersionMethods } from "./versions.ts";
import type { PastMethods } from "./history.ts";
import type { BroadcastStatelessOptions, UpgradeOptions, SessionInfo, StatelessMessage } from "./sessions.ts";
import type { PeerVerifyReport, SpaceList } from "./spaces.ts";
import type { PeerStatus } from "./status.ts";

/** An embedded peer. Close it, or declare it with `await using`. */
// `Listen` is the type of the option `listen`. With `any`, one variable can hold peers that listen and peers that do not.
// oxlint-disable-next-line typescript/no-explicit-any
export interface Peer<Doc = Y.Doc, Listen = any>
  extends
    AsyncDisposable,
    PastMethods<Doc>,
    VersionMethods<Doc>,
    ConflictMethods,
    FileMethods,
    AuthorMethods,
    SearchMethods,
    RecordMethods,
    CopyMethods,
    TransferMethods {
  readonly peerId: PeerId;
  readonly processId: ProcessId;
  /** The URL for clients and peers, `ws://host:port`. Undefined if the peer does not listen. */
  readonly url: string | (Listen extends string ? never : undefined);
  /** The URL for metrics and status, `http://host:port`. Undefined without the `admin` option. */
  readonly adminUrl: string | undefined;
  /** `http://host:port` of the `metricsListen` address, while it is bound. */
  readonly metricsUrl: string | undefined;
  /** Returns a snapshot of this peer's store, links, lag and problems, as `yarrow status --json` prints it. */
  status(): PeerStatus;
  /**
   * Returns the peer's Prometheus metrics in the text format, for your own endpoint. They cover all spaces, and do not
   * include `process_*` and `nodejs_*`. The `metrics` option has no effect on them.
   */
  metrics(): Promise<string>;
  /**
   * Opens a live document for reading and writing. Nothing is stored until the first edit. `principal` is the
   * author to record for the handle's edits.
   * Errors: YARROW_NAME_INVALID, YARROW_DOCUMENT_QUARANTINED, YARROW_PEER_CLOSED.
   */
  open(
    name: string,
    options?: { readonly signal?: AbortSignal; readonly principal?: string | undefined },
  ): Promise<DocumentHandle<Doc>>;
  /**
   * Lists documents, ordered by the UTF-8 bytes of their names: all of them, or with `limit` one page.
   * Errors: YARROW_CONFIG_INVALID if there are more than 10,000 and no `limit`; YARROW_PEER_BUSY during the initial sync.
   */
  documents(options?: ListOptions): DocumentInfo[];
  /**
   * Reads a document and its content. Returns undefined if the name was never written. Yjs does not store the types of
   * roots, so they are inferred from their content; use `as` to specify the type of one root.
   */
  show(name: string, options?: ShowOptions): Promise<DocumentDetail | undefined>;
  /**
   * Merges a Yjs update into a document as a local write. Content that is already present is ignored. Resolves to a
   * consistency token, like a handle's `saved`, once the update is committed here and on as many other peers as
   * `durability.copies` requires. `Token` is void when the result is used as a `Promise<void>`.
   * Errors: YARROW_NAME_INVALID, YARROW_FOLLOWER (even for an empty update), YARROW_UPDATE_INVALID,
   * YARROW_UPDATE_TOO_LARGE, YARROW_DOCUMENT_TOO_LARGE, YARROW_STORE_FULL, YARROW_DOCUMENT_DELETED (the content is from
   * before a deletion), and YARROW_TIMEOUT and YARROW_COPIES_MISSING as for `revert`.
   */
  importUpdate<Token extends string | void = string>(
    name: string,
    update: Uint8Array,
    options?: ImportOptions,
  ): Promise<Token>;
  /**
   * Creates a document from a template (a Y.Doc or an update) unless it already exists, and resolves to whether it did.
   * If several peers seed the same content at once, even while disconnected, it appears once. Different content is
   * merged. Commits and fails as `importUpdate` does.
   */
  seed(name: string, content: Doc | Uint8Array, options?: SeedOptions): Promise<boolean>;
  /**
   * Reads one root as Markdown, ProseMirror JSON, a Quill Delta, JSON or text, with a `base` for a later `write`.
   * Errors: YARROW_DOCUMENT_NOT_FOUND, YARROW_CONTENT_INVALID (the format does not fit the root), and with `version`
   * those of `openVersion`.
   */
  read<Format extends ContentFormat>(name: string, options: ReadOptions<Format>): Promise<ReadResult<Format>>;
  /**
   * Makes one root equal to `content` with a small edit, creating the document if needed. With `base`, edits that others
   * made since that read are preserved, and repeating the call has no further effect. The format `replace` changes one
   * passage instead. Its `replace`, or the content with `append`, may be an async iterable of strings, which readers see
   * as it arrives. Errors: YARROW_CONTENT_INVALID, YARROW_BASE_REQUIRED, YARROW_BASE_UNKNOWN, YARROW_PASSAGE_NOT_FOUND,
   * YARROW_PASSAGE_AMBIGUOUS, YARROW_STREAM_STOPPED, YARROW_PEER_BUSY, and those of `importUpdate`.
   */
  write(name: string, content: unknown, options: ContentWriteOptions): Promise<WriteResult>;
  /**
   * Deletes a document on all peers, and waits for copies as a write does. Resolves to true if it existed.
   * Errors: YARROW_FOLLOWER, YARROW_STORE_FULL, YARROW_COPIES_MISSING (deleted here; repeat the call to wait again).
   */
  delete(name: string): Promise<boolean>;
  /**
   * With `expects`, it fails with YARROW_DOCUMENT_CHANGED unless the document has that fingerprint on this peer. `moved` adds
   * that this state has moved to another space with these files, so that late removals and other files become conflicts.
   */
  // oxlint-disable-next-line typescript/unified-signatures -- only the first signature fits `names.map(peer.delete)`
  delete(name: string, options?: DeleteOptions): Promise<boolean>;
  /**
   * Permanently erases a document and its history on all peers, even if it was already deleted. Only its name remains.
   * Resolves once this peer has scrubbed the content from its files, and the required copies have the erasure. The signal
   * cancels only the wait.
   * Errors: YARROW_DOCUMENT_NOT_FOUND (the name was never used), YARROW_FOLLOWER, YARROW_STORE_FULL,
   * YARROW_COPIES_MISSING (erased here, but not confirmed within `timeoutMs`, by default 10 s),
   * YARROW_DOCUMENT_CHANGED (`expects` does not match), YARROW_TIMEOUT (erased, but scrubbing took longer than
   * `timeoutMs`, by default 2 minutes, or the document was renamed to a name that has not reached this peer yet).
   */
  erase(name: string, options?: Omit<WriteOptions, "principal">): Promise<EraseReport>;
  /**
   * Resolves when the `store` hook has saved the document's current state or its deletion, without the usual debounce.
   * A row that has been rewritten wins, as in any store. Errors: YARROW_TIMEOUT, YARROW_LOAD_REFUSED, YARROW_LOAD_FAILED,
   * YARROW_ROW_NOT_STORED, YARROW_FOLLOWER, and YARROW_CONFIG_INVALID without the hook.
   */
  flush(name: string, options?: FlushOptions): Promise<void>;
  /**
   * Makes a document equal to the row that `load` returns now, also if that is an earlier state, or the document was
   * deleted. Its previous content is saved as a version, and open tabs follow. Errors, after which the document is
   * unchanged: YARROW_DOCUMENT_NOT_FOUND if the row has no content, YARROW_LOAD_REFUSED, YARROW_LOAD_FAILED,
   * YARROW_VERSION_LIMIT, YARROW_FOLLOWER, and YARROW_CONFIG_INVALID without the hook. After YARROW_ROW_NOT_STORED or
   * YARROW_TIMEOUT, the reset still takes effect if your database has committed the store.
   */
  reset(name: string, options?: FlushOptions): Promise<ResetResult>;
  /**
   * Calls the handler for each changed, deleted or erased document: at least once among all peers that consume the same
   * group, and usually exactly once. The group's cursor is kept in the data folder, so it resumes after a restart.
   * Errors: YARROW_CONFIG_INVALID.
   */
  consume(group: string, handler: ConsumeHandler, options?: ConsumeOptions): Promise<Consumer>;
  /**
   * Returns the current position in the change feed. `changes({ since: cursor() })` yields every later change. A space
   * has a feed of its own, which accepts only `space(name).cursor()`.
   */
  cursor(): string;
  /**
   * Follows the change feed from a cursor, or from now, until aborted. Changes come in the order in which they arrived
   * at this peer. If a change leaves the history window before it is read, the feed ends with YARROW_CURSOR_LOST and
   * never skips it.
   */
  changes(options?: ChangesOptions): AsyncIterable<Change>;
  /**
   * Runs one read-only SQLite statement over the tables `documents` and `documents_fts`. It runs in a separate process
   * and blocks neither the event loop nor commits. It sees the writes that this peer has acknowledged, unless the
   * projection cannot catch up in time; see `QueryOptions.timeoutMs`.
   * Errors: YARROW_QUERY_INVALID, YARROW_QUERY_OFF, YARROW_QUERY_NOT_READY (the projection is being built),
   * YARROW_QUERY_BUSY, YARROW_QUERY_TIMEOUT, YARROW_QUERY_TOO_LARGE, YARROW_QUERY_FAILED.
   */
  query(sql: string, params?: QueryParams, options?: QueryOptions): Promise<QueryResult>;
  /** Rebuilds the SQL projection in the background. Queries wait for it. Errors: YARROW_QUERY_OFF. */
  rebuildProjection(): void;
  /** Checks the integrity of this replica and compares it with every connected peer. `missing` lists the others. */
  verify(options?: {
    readonly deep?: boolean;
    /** Accept each document once it has been equal, so that peers can count as equal while users keep typing. */
    readonly perDocument?: boolean;
    /**
     * If the peers are not equal within three seconds, accept that each has what the other had when the call began. The
     * result is then `equal`, and `documents` lists those that are still being edited.
     */
    readonly acceptMoving?: boolean;
    readonly timeoutMs?: number;
    readonly signal?: AbortSignal;
  }): Promise<PeerVerifyReport>;
  /** Compacts every document now, and returns free space in the data folder to the file system. */
  compact(): Promise<CompactReport>;
  /**
   * Writes an online backup to a single file, in a separate thread and at a limited rate. The file appears only when it
   * is complete and verified.
   * Errors: YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED, YARROW_DISK_SPACE_LOW, and the signal's reason.
   */
  backup(file: string, options?: BackupOptions): Promise<BackupManifest>;
  readonly role: Role;
  /**
   * Makes this peer a writer or a follower and stores the role in the data folder. Sessions and handles stay open,
   * while links reconnect. A writer that becomes a follower rejects writes at once, and records the conflicts that are
   * due for up to 5 seconds. It goes on sending its writes after this call has returned.
   * Before you promote another peer, wait until `status().demotion` lists it as confirmed.
   * Errors: YARROW_STORE_FULL.
   */
  setRole(role: Role): Promise<void>;
  /**
   * Waits until this peer has the edits that a consistency token covers (read-your-writes). A handle's `saved` on any
   * peer of the cluster returns such a token.
   * Errors: YARROW_TIMEOUT, YARROW_TOKEN_INVALID, YARROW_CLUSTER_MISMATCH, YARROW_PEER_CLOSED, and the signal's reason.
   */
  waitFor(token: string, options?: WaitOptions): Promise<void>;
  /**
   * Waits until the replication lag in `status().lag` is at most `maxLagMs`. Resolves immediately on a writer.
   * Errors: YARROW_TIMEOUT, YARROW_CONFIG_INVALID, YARROW_PEER_CLOSED, and the signal's reason.
   */
  waitUntilFresh(options: WaitOptions & { readonly maxLagMs: number }): Promise<void>;
  /**
   * Pauses or resumes the link to one peer (by id or address), or all links. Resuming all links also ends isolated mode
   * (`apart`). Errors: YARROW_LINK_LIMIT, YARROW_LINK_NOT_FOUND.
   */
  pauseLinks(paused: boolean, peer?: string): Promise<void>;
  /**
   * Makes a new peer stop waiting for its initial sync, and serve the documents that it has, also after a restart. A
   * document that it lacks then seems absent, and is merged with one that a user creates under its name. The sync
   * goes on, and `ready()` still waits for it. Errors: YARROW_CLUSTER_UNDECIDED if the peer does not know its cluster.
   */
  skipInitialSync(): Promise<void>;
  /**
   * Limits the bandwidth to another peer (by id or address), in bytes per second. Undefined removes the limit. The
   * limit survives reconnects but not a restart.
   * Errors: YARROW_LINK_LIMIT, YARROW_LINK_NOT_FOUND, YARROW_CONFIG_INVALID.
   */
  limitLink(peer: string, bytesPerSecond: number | undefined): Promise<void>;
  /**
   * Forgets a decommissioned peer (by id or address) until some peer links with it again.
   * Errors: YARROW_LINK_NOT_FOUND, YARROW_LINK_KEPT (it is connected or listed in `peers`).
   */
  forgetPeer(peer: string): Promise<void>;
  /** Lists the quarantined documents: those that are damaged or caused an exception. */
  quarantined(): QuarantinedDocument[];
  /**
   * Retries a quarantined document: reloads and checks its rows, then admits sessions again. The outcome is `kept` if
   * that fails (`detail` says why), and `none` if the document is neither quarantined nor lost. A lost one becomes
   * empty on every peer. Errors: YARROW_NAME_INVALID.
   */
  release(name: string): Promise<ReleaseReport>;
  /**
   * Handles a WebSocket upgrade from your own server: `server.on("upgrade", …)`. Clients and peers are served as on
   * `listen`. Without `authorize`, remote callers are rejected unless `insecure` is set. With `name`, peer links
   * are always rejected. Errors: YARROW_CONFIG_INVALID.
   */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, options?: UpgradeOptions): void;
  /**
   * Sends a stateless message to every page that has the document open with a Hocuspocus provider, on this peer and on
   * all reachable peers. It is not stored and arrives at most once. A message over 1 MiB stays on this peer.
   * Errors: YARROW_CONFIG_INVALID.
   */
  broadcastStateless(name: string, payload: string, options?: BroadcastStatelessOptions): void;
  /**
   * Serves the [HTTP API](http.md) from your own server: `server.on("request", peer.handleRequest)`, or
   * `app.use("/yarrow", peer.handleRequest)` in a framework that strips the prefix. `authorize` decides what a caller
   * may do. Without it, remote callers are rejected unless `insecure` is set.
   */
  readonly handleRequest: (request: IncomingMessage, response: ServerResponse) => void;
  /**
   * Like `handleRequest`, for frameworks that use the Fetch API's `Request` and `Response`. A `Request` has no remote
   * address, so without `authorize` every caller needs `insecure`.
   */
  readonly fetch: (request: Request) => Promise<Response>;
  /**
   * Calls `authorize` again for the open sessions of one user, or of all users. Changed rights are in effect when this
   * resolves.
   */
  recheck(user?: string): Promise<void>;
  /**
   * Revokes access on all peers: matching sessions are authorized again, and matching JWTs that were issued earlier
   * expire. Resolves to a consistency token once this peer has applied it. Errors: YARROW_CONFIG_INVALID,
   * YARROW_FOLLOWER, YARROW_REVOCATION_LIMIT; YARROW_SPACE_AWAY or YARROW_SPACE_UNAVAILABLE, after it has revoked in
   * the other spaces.
   */
  revoke(options?: RevokeOptions): Promise<string>;
  /**
   * Returns one of the `spaces` as a peer of its own, which accepts only that space's names. It closes when the space
   * stops, and the `space` event announces its successor. Closing it yourself restarts the space.
   * `_unlisted` selects the documents outside all spaces. Errors: YARROW_SPACE_UNKNOWN, YARROW_SPACE_AWAY, YARROW_SPACE_UNAVAILABLE.
   */
  space(name: string): Peer<Doc>;
  /**
   * Replaces the list of `spaces`. New spaces start, removed ones stop and keep their folders, and a space restarts if
   * an option other than `closed` has changed. An invalid list changes nothing. A space that cannot start is reported
   * in `status().spaces` and retried. Errors: YARROW_CONFIG_INVALID, also if the peer was created without `spaces`.
   */
  setSpaces(spaces: SpaceList): Promise<void>;
  /** Listens for an event. Returns a function that removes the listener. */
  on<K extends keyof PeerEvents>(event: K, listener: (value: PeerEvents[K]) => void): () => void;
  /**
   * Resolves when every hosted space has completed its initial sync, and `catchUp` if that is set. Reads wait for the
   * initial sync by themselves, except for `documents`. An `ephemeral` peer also waits for a sync in each process, for the index that
   * `indexes` or `query` asks for, and until the running consumers have asked their groups. A peer without `peers` needs no
   * sync. There is no timeout unless you give one.
   * Errors: YARROW_TIMEOUT, which says what the peer is waiting for, and YARROW_PEER_CLOSED.
   */
  ready(options?: { readonly timeoutMs?: number; readonly signal?: AbortSignal }): Promise<void>;
  /**
   * Stops accepting connections, finishes work in progress, closes every session with code 1012, and closes the store.
   * Consumers and the webhook first get up to five seconds for their waiting events. With `store`, so do the deletions
   * that have been called.
   *
   * An `ephemeral` peer also waits until another writer has stored all of its data. Errors: YARROW_HANDOVER_FAILED if none
   * has confirmed that by the deadline. The peer is then closed too, and its folder is intact.
   */
  close(): Promise<void>;
}

export interface CompactReport {
  readonly documents: number;
  /** The stored size of the compacted documents. */
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** The size of `yarrow.db` and `query.db` with their write-ahead logs. */
  readonly fileBytesBefore: number;
  readonly fileBytesAfter: number;
  /** For each file that keeps free space, the reason and what to do. */
  readonly warnings: readonly string[];
}

export interface ReleaseReport {
  readonly outcome: "released" | "kept" | "none";
  readonly detail: string;
}

export interface PeerEvents {
  /** The peer stopped because of an error, and is now closed. */
  readonly failed: Error;
  /** The peer was closed by `close` (`owner`) or by the `yarrow` command (`control`). */
  readonly closed: "owner" | "control";
  /** A client opened or closed a document. */
  readonly "session-opened": SessionInfo;
  readonly "session-closed": SessionInfo;
  /** A client called `sendStateless` on its Hocuspocus provider. Read-only clients can do this too. */
  readonly stateless: StatelessMessage;
  /** A conflict has been opened. Every peer reports it when it finds or receives it. */
  readonly conflict: Conflict;
  /** A space has started, so `peer.space(name)` returns a new peer, or it has stopped. */
  readonly space: { readonly name: string; readonly running: boolean };
}

/** The options of `peer.delete`. */
export interface DeleteOptions extends WriteOptions {
  readonly moved?: { readonly files: readonly Pick<FileInfo, "id" | "sha256">[] } | undefined;
}
