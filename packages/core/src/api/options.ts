/** Public types: the options of `createPeer`. */
import type { Role } from "@yarrow/protocol";
import type { EngineLimits } from "@yarrow/replica";
import type * as Y from "yjs";
import type { ArchiveOptions } from "./archive.ts";
import type { WebhookOptions } from "./consumers.ts";
import type { BackupSchedule } from "./backup.ts";
import type { Authorize, UserLimitOptions } from "./auth.ts";
import type { Load, Store } from "./load.ts";
import type { SpaceList } from "./spaces.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import type { Problem } from "../base/monitoring/problems.ts";
import type { WriteRules } from "./validate.ts";

/**
 * The conditions that an edit must meet before it is acknowledged to its author. If `copies`, `whenMissing` or `timeoutMs`
 * is left out, the data folder's last value comes before the default.
 */
export interface DurabilityOptions {
  /** How the local disk is synced; see `PeerOptions.durability`. Default `full`. */
  readonly synchronous?: "full" | "normal";
  /**
   * How many other peers must commit an edit or a deletion before it is acknowledged: 0 to 64. The default is 0, but an
   * `ephemeral` peer waits for one copy while a writer is linked, or once it has linked with a lasting writer.
   */
  readonly copies?: number | undefined;
  /**
   * What to do when too few peers acknowledge. `wait` (default) waits indefinitely. `degrade` acknowledges without them
   * after `timeoutMs`, until they are back.
   */
  readonly whenMissing?: "wait" | "degrade" | undefined;
  /**
   * Milliseconds to wait before degrading, or before reporting the problem `copies`. An `ephemeral` peer without `copies`
   * then also fails the call. Default 10,000.
   */
  readonly timeoutMs?: number | undefined;
}

/** `Doc` is the Y.Doc type of your own `yjs`, if that is a different copy from Yarrow's. */
export interface PeerOptions<Doc = Y.Doc> {
  /** The data folder, which is created if it does not exist. Only one peer can use a folder at a time. */
  readonly data: string | URL;
  /**
   * A label that the status and the log of this peer and of linked peers show beside its id, 1 to 64 characters. It need
   * not be unique, and grants nothing. Default: the host name.
   */
  readonly name?: string | undefined;
  /**
   * The version of your application and its rules, at most 64 bytes. The status of this peer and of linked peers shows
   * it. Nothing is refused for it.
   */
  readonly appVersion?: string | undefined;
  /**
   * `host:port` for clients, peers and health checks. Port 0 picks a free port. By default the peer does not listen and
   * only makes outgoing connections.
   */
  readonly listen?: string;
  /** `host:port` for metrics and status, on a loopback address. Default: none. */
  readonly admin?: string;
  /**
   * `host:port` on which only `GET /metrics` is served, without a token. It need not be a loopback address.
   * Default: none.
   */
  readonly metricsListen?: string | undefined;
  /** WebSocket URLs of other peers, such as `ws://host:port`. One reachable peer is enough. */
  readonly peers?: readonly string[];
  /**
   * A `follower` is a read-only replica: it rejects writes and replicates only from writers and from the peers in
   * `peers`. A role set with `setRole` is stored in the data folder and overrides this option. Default: the data
   * folder's last value, or else `writer`.
   */
  readonly role?: Role;
  /** Whether to discover more peers through connected ones and connect to them. Default true. */
  readonly discovery?: boolean;
  /**
   * Says that links to other machines cost money. While idle, they then carry one small exchange every 50 s. In return,
   * an idle peer notices a dead link later, and an idle follower's lag reads up to a minute. Default false.
   */
  readonly metered?: boolean | undefined;
  /**
   * Compress bulk data on links that are slow, distant or metered. Default true. If either peer of a link sets it to
   * false, the link is uncompressed in both directions.
   */
  readonly compression?: boolean;
  /** URLs at which other peers can reach this one. Default: the listening address, unless it is a wildcard. */
  readonly advertise?: readonly string[];
  /** The cluster name, 1 to 64 characters. */
  readonly cluster?: string;
  /**
   * Hosts up to 256 [spaces](../guides/spaces.md) behind one port. A space holds the documents whose names start with
   * its name and a slash, and is a cluster of its own. Other names are refused, unless the data folder already holds
   * documents outside spaces. The other options apply to every space. Default: one set with all names.
   */
  readonly spaces?: SpaceList | undefined;
  /**
   * With `spaces`, keeps unlisted names in the data folder's own set even if the folder is new. Set it on a peer that
   * joins or replaces one with such documents. Default false.
   */
  readonly keepUnlisted?: boolean | undefined;
  /**
   * Isolated mode, for inspecting a copy of a data folder: the peer makes and accepts no links, regardless of `peers`
   * and `cluster`. The folder stays isolated until it is started with `peers` or `cluster` and without this option, or
   * all links are resumed. A restored folder starts isolated. Default false.
   */
  readonly apart?: boolean;
  /**
   * `full` (default) syncs every commit to disk before acknowledging it. `normal` survives a process crash but not a
   * power failure. The object form can also require acknowledgements from other peers.
   */
  readonly durability?: "full" | "normal" | DurabilityOptions;
  /** How long history is kept, in milliseconds. Default: the data folder's last value, or else one day. */
  readonly historyMs?: number;
  /**
   * Keeps deleted content in documents permanently, which `Y.snapshot` needs in clients that use `gc: false`. Default:
   * the data folder's last value, or else false, which keeps documents small.
   */
  readonly keepDeleted?: boolean;
  /**
   * Records which user wrote which text, for `peer.authors`. Set it on every writer. Default: the data folder's last
   * value, or else false.
   */
  readonly authors?: boolean;
  /**
   * The ProseMirror schema that rich text from `write` and `PUT` is checked against: a `Schema`, or its `spec`, which may
   * have passed through JSON. Default: that of Tiptap's StarterKit.
   */
  readonly editorSchema?: object | undefined;
  /** Keys, such as `updatedAt`, whose overwritten values are not recorded as conflicts. Give every writer the same list. */
  readonly ignoreConflicts?: readonly string[] | undefined;
  /**
   * Path of a file that lists the public keys of trusted peers, one per line: `writer ed25519:…` or `follower
   * ed25519:…`. Both ends of a link must then prove their key. The file is reloaded when it changes.
   */
  readonly trust?: string;
  /**
   * Path of an Ed25519 private key in PEM format, to use instead of the key in the data folder. Peers with the same key
   * admit each other and link over TLS. Other keys are admitted only by `trust` or by the cluster's owner.
   */
  readonly key?: string | undefined;
  /** The public key (`ed25519:…`) of the cluster's owner. The peer then admits the members that this key has signed. */
  readonly owner?: string | undefined;
  /**
   * Reports ready (`/readyz`, `status().state`) only after a sync with every peer behind `peers`. A peer that has data
   * waits at most 30 seconds. An empty one waits for a peer with data, unless all are new. Ephemeral peers behind one name
   * need it to start a cluster, and should have it only for that first deploy. Default false.
   */
  readonly catchUp?: boolean | undefined;
  /**
   * While the disk is too full to store other peers' changes and a linked writer has space, closes the sessions, refuses
   * clients and fails `/readyz`. The embedded methods, links and the admin address keep working. By default, only a
   * writer with the same `key` counts, on a link that is not metered. With true, any writer does: set that on all peers,
   * and only if users can reach the others.
   */
  readonly failoverWhenFull?: boolean | undefined;
  /**
   * Says that the data folder is lost when the process ends, as on most hosting platforms. The peer then needs a sync
   * in each process before it is ready, `close()` waits until another writer has all of its data, and other peers forget
   * it once it has gone. `timeoutMs` is the deadline of `close()`, by default 8,000. Default false.
   */
  readonly ephemeral?: boolean | { readonly timeoutMs?: number | undefined } | undefined;
  /**
   * Lets an empty ephemeral writer start from a copy of another writer's databases, which is faster than a sync. Both
   * peers need it, and must authenticate each other. The copy includes history and deleted documents. `createPeer` waits
   * for the transfer, and falls back to the sync if it fails. Default false.
   */
  readonly databaseTransfer?: boolean | undefined;
  /**
   * An invitation from `yarrow invite`, which contains a member's address, the cluster and this peer's role. The
   * membership is stored in the data folder, so later starts do not need it.
   */
  readonly join?: string;
  /**
   * Controls the SQL projection that `query` reads. By default it is built on the first query and maintained from then
   * on, also after a restart. `true` builds it at startup. `false` disables queries and removes the projection.
   */
  readonly query?: boolean;
  /** Dotted paths of record fields, such as `supplier.country`, that get an index for `where` and for SQL. */
  readonly indexes?: readonly string[] | undefined;
  /** Dotted paths of record fields that get an index for `sort` with `fold`. */
  readonly foldedIndexes?: readonly string[] | undefined;
  /**
   * Maximum concurrent client sessions. Further clients are told to retry later. The process's open file limit also
   * caps it. Default 10,000.
   */
  readonly maxSessions?: number;
  /**
   * Accept Hocuspocus providers. Set it to false if a proxy authorizes clients by URL path: these providers name their
   * documents inside the connection, where the proxy cannot see them. Default: the data folder's last value, or else true.
   */
  readonly hocuspocus?: boolean | undefined;
  /**
   * Web origins that may use this peer (CORS), such as `https://notes.example`, or "*" for any. Pages on this machine
   * and non-browser clients are always allowed. If unset, `authorize` also allows pages on the peer's own host. Without
   * `authorize`, `insecure` allows any page, unless the data folder has had a list.
   */
  readonly allowOrigins?: readonly string[];
  /**
   * Authenticates and authorizes a caller. It is called for each document that a client opens and for each HTTP
   * request, before any resources are allocated. When it is set, pages from other origins are rejected unless
   * `allowOrigins` lists them. If unset, any client that reaches the peer without a proxy may write. If the data
   * folder or its cluster has had a login, the peer serves no clients without one, until it is started once with "none".
   */
  readonly authorize?: Authorize | "none";
  /**
   * Fetches a document from [your own database](../guides/own-database.md) when a name that was never written is first
   * used. Sessions, reads and writes wait for it, and fail with YARROW_LOAD_FAILED if it fails. It is asked again for
   * a newer Yjs state when a document is opened after no client had it open. If a later start lacks it, clients are
   * refused the names that were never loaded, until "none" is given once, which also covers `store`.
   */
  readonly load?: Load | "none" | undefined;
  /**
   * Saves each changed document in [your own database](../guides/own-database.md), if its row still has the revision that
   * `load` returned, and removes the rows of deleted ones. A row that your backend has rewritten replaces the document's
   * content. Only writers call it. It needs `load`. A later start without it reports a problem, until "none" is given once.
   */
  readonly store?: Store | "none" | undefined;
  /**
   * Rules that accept or refuse writes, by the prefix of the names that they cover. A refused write does not change the
   * document, and fails with YARROW_WRITE_REFUSED. Its content can still become a conflict that readers can list, as when
   * another user's edit hides it. Give every writer of the cluster the same rules. If the data folder or its
   * cluster has had rules, a writer without them refuses clients' writes, until "none" is given once.
   */
  readonly validate?: WriteRules | "none" | undefined;
  /**
   * Addresses or CIDR ranges of reverse proxies that terminate TLS, or "loopback" for a proxy on this machine. The
   * client address is then taken from `X-Forwarded-For`. Together with `authorize`, this allows listening on a
   * non-loopback address.
   */
  readonly behindProxy?: readonly string[];
  /**
   * `cert` and `key` are the paths of a TLS certificate and its key. With them, clients can connect only over TLS. Both
   * files are reloaded when they change. `passphraseFile` holds the passphrase of an encrypted key or PKCS #12 file.
   * `ca` is the path of additional certificate authorities to trust for outgoing connections.
   */
  readonly tls?: {
    readonly cert?: string | undefined;
    readonly key?: string | undefined;
    readonly passphraseFile?: string | undefined;
    readonly ca?: string | undefined;
  };
  /** Per-user limits for users that `authorize` admits. */
  readonly userLimits?: UserLimitOptions;
  /** Allows clients of other machines, directly or through a proxy, without authentication or TLS. */
  readonly insecure?: boolean;
  /**
   * With `authorize`, accepts peer links that have no credential, even through a proxy. Any caller that reaches the peer
   * can then read and write every document. Has no effect with `trust`, or once the cluster has an owner. If unset, a data
   * folder that has already admitted such links keeps doing so with `insecure`.
   */
  readonly insecureLinks?: boolean | undefined;
  /**
   * Dials other peers through this HTTP proxy, as in `http://user:password@proxy:3128`, except for the hosts in the
   * environment variable `NO_PROXY`. Default: links are direct, even if `HTTPS_PROXY` is set.
   */
  readonly linkProxy?: string | undefined;
  /** Overrides some of the engine's limits and intervals, for unusual networks and machines. */
  readonly limits?: Partial<EngineLimits>;
  /** Takes scheduled backups and keeps the newest ones. A later start without it reports a problem, until "none" is given once. */
  readonly backups?: BackupSchedule | "none";
  /**
   * Archives every change to a folder or an S3 bucket, for point-in-time recovery. A later start without it reports a
   * problem, until "none" is given once.
   */
  readonly archive?: ArchiveOptions | "none";
  /** Sends a signed POST request for each changed, deleted or erased document. Default: none. */
  readonly webhook?: WebhookOptions | undefined;
  /** Produces the response to each `GET /metrics` (see `admin`, `metricsListen`). Default: `peer.metrics()`. */
  readonly metrics?: () => Promise<{ readonly contentType: string; readonly body: string }>;
  /** Returns your application's own problems, to include in `status().problems`. Called for each status. */
  readonly problems?: () => readonly Problem[];
  /** Receives structured log lines. Default: one process warning for each kind of problem or rejected link. */
  readonly log?: (line: LogLine) => void;
  /**
   * Your own copy of Yjs (`import * as Y from "yjs"`, 13.6.0 or later). Live documents are created with it, so that
   * your Yjs types work in them. Default: the copy that your program loaded with `require`, or else the one that Yarrow
   * imports, which is yours if only one is installed.
   */
  readonly yjs?: YjsModule<Doc> | undefined;
}

/** The parts of `import * as Y from "yjs"` that Yarrow uses. */
export interface YjsModule<Doc = Y.Doc> {
  readonly Doc: new () => Doc;
  readonly Transaction: abstract new (...parameters: never[]) => object;
  applyUpdate(doc: Doc, update: Uint8Array, origin?: unknown): void;
  encodeStateAsUpdate(doc: Doc, stateVector?: Uint8Array): Uint8Array;
  /** Also accepts state vectors, which must not be inferred as the document type. */
  encodeStateVector(doc: NoInfer<Doc>): Uint8Array;
}
