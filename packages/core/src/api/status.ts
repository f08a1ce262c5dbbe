/** Public types: the status of a peer. */
import type { PeerId, ProcessId, ClusterId, Role } from "@yarrow/protocol";
import type {
  CatchingUp,
  CopiesStatus,
  GossipStatus,
  RolledBack,
  LagStatus,
  LinkLagStatus,
  MembershipStatus,
  PeerHealth,
} from "@yarrow/replica";
import type { ArchiveStatus } from "./archive.ts";
import type { BackupStatus } from "./backup.ts";
import type { ConsumerStatus } from "./consumers.ts";
import type { QueryStatus } from "./query.ts";
import type { SpaceStatus } from "./spaces.ts";
import type { Problem } from "../base/monitoring/problems.ts";

/** The status of a peer. `status --json` and `GET /status` have the same keys, with null for undefined. */
export interface PeerStatus {
  readonly peerId: PeerId;
  /** The `name` option, or the host name. */
  readonly name: string;
  readonly incarnation: ProcessId;
  /** This peer's Yarrow version. */
  readonly version: string;
  /** The `appVersion` option. That of another peer is in its `health`. */
  readonly appVersion: string | undefined;
  readonly clusterId: ClusterId | undefined;
  /** The public key (`ed25519:…`) that this peer authenticates with. Add it to other peers' lists of trusted keys. */
  readonly publicKey: string;
  readonly role: Role;
  /** The role last set by `promote`, `demote` or `setRole`, if any. */
  readonly rememberedRole: Role | undefined;
  /**
   * Whether the linked peers have this peer's data after `demote` or `setRole("follower")`. Undefined on a writer, and
   * after a restart until the demotion is repeated.
   */
  readonly demotion?: DemotionStatus | undefined;
  /** How far back a promotion would search for conflicts, and which writers hold that up. It covers all spaces. */
  readonly searchMark?: SearchMarkStatus | undefined;
  /** The known writers and their addresses: this peer if it is a writer, and the linked writers. */
  readonly writers: readonly PeerPlace[];
  /** Linked followers that this peer replicates from. If no writer is known here, one of them may know one. */
  readonly upstream: readonly PeerPlace[];
  readonly state: "starting" | "joining" | "ready" | "read-only" | "closing";
  readonly url: string | undefined;
  /** Fingerprint of all documents, 32 hex digits. */
  readonly root: string;
  readonly documents: {
    readonly alive: number;
    readonly deleted: number;
    readonly pending: number;
    readonly quarantined: number;
  };
  /** The number of open conflicts. */
  readonly conflicts: number;
  /** Open links, addresses that should have one, and sites that are away. */
  readonly links: readonly LinkStatus[];
  /**
   * Peers without a direct link, such as other sites behind NAT, each with a linked peer that passes their changes on.
   * Without discovery, and in a cluster too large for a full mesh, it lists only those whose health is passed on.
   */
  readonly indirect: readonly {
    readonly peerId: PeerId;
    readonly via: PeerId;
    readonly name: string | undefined;
    /** 0 while it is linked with `via`. Otherwise it is a site of that peer, and has been away for this long. */
    readonly lastSeenMs: number;
    /** Its last report, if `via` passes that on. */
    readonly health: PeerHealth | undefined;
  }[];
  /** Gossip statistics: eager and lazy links over all origins, awaited messages, and retained payloads. */
  readonly gossip: GossipStatus;
  readonly membership: MembershipStatus;
  readonly sessions: number;
  readonly store: {
    readonly bytes: number;
    readonly logRows: number;
    readonly synchronous: "full" | "normal";
    /** The disk space of unfinished uploads, which `bytes` does not include. */
    readonly uploadBytes: number;
    /** The free and the total space of the data folder's disk, a few seconds ago. Undefined if they are unknown. */
    readonly freeBytes: number | undefined;
    readonly totalBytes: number | undefined;
  };
  /** Replica acknowledgements: how many are required, which peers send them, and which edits are waiting. */
  readonly copies: CopiesStatus;
  readonly query: QueryStatus;
  /**
   * An upper bound on the replication lag behind the writers that this peer follows; 0 on a writer. On an idle follower
   * it grows to 5 s between heartbeats. `waitUntilFresh`, `GET /status` and the metrics have it measured again.
   */
  readonly lag: LagStatus;
  /** Whether all links are paused, by an operator or because of `apart`. */
  readonly paused: boolean;
  /**
   * Isolated mode: the data folder is a copy that links with no peer until it is started with `peers` or `cluster`, or
   * all links are resumed.
   */
  readonly apart: boolean;
  /**
   * The stage of a new peer's initial sync, during which clients and reads wait; undefined afterwards. `searching`: no peer with
   * data is linked yet. `receiving`: data is arriving, and the link's `catchUp` shows the progress. `agreed`: all known
   * peers are linked and are new as well.
   */
  readonly filling: "searching" | "receiving" | "agreed" | undefined;
  /** Whether the initial sync is incomplete. Unlike `filling`, it stays true after `yarrow link skip-sync`. */
  readonly unsynced: boolean;
  /** What the `catchUp` option is waiting for, while `state` is `joining`. Undefined if it is off or has ended. */
  readonly catchingUp: CatchingUp | undefined;
  /** Whether two running processes with the same peer id have been seen. */
  readonly duplicateIdentity: boolean;
  /** The last 32 merges of changes from peers that had been disconnected, since this process started, oldest first. */
  readonly merged: readonly {
    readonly peerId: PeerId;
    readonly documents: number;
    readonly bytes: number;
    /** When the two peers were last known to be equal before the merge, in ms since 1970. */
    readonly sinceMs: number | undefined;
    readonly atMs: number;
  }[];
  /**
   * Peers, possibly including this one, that restarted with older data than they had before and have not caught up yet.
   */
  readonly rolledBack: readonly RolledBack[];
  /** How often this data folder's damaged database has been repaired. */
  readonly repairs: number;
  /** Backups of this peer since it started. */
  readonly backup: BackupStatus;
  /** Undefined if this peer has no archive. */
  readonly archive: ArchiveStatus | undefined;
  /** The webhook and the consumer groups that run on this peer. */
  readonly consumers: readonly ConsumerStatus[];
  /** The background work that `settled` would wait for, one line for each part, such as `conflicts: 12 documents`. */
  readonly background?: readonly string[] | undefined;
  /** Configured parts that are not working while the peer keeps serving. */
  readonly problems: readonly Problem[];
  /** Which peers are allowed to link. */
  readonly members: MembersStatus;
  /** The addresses that this peer advertises to other peers. */
  readonly addresses: readonly string[];
  /**
   * The public keys that verify access tokens, which invitations pass on. It lists only issuers that are configured by
   * keys alone. Undefined if authentication is off.
   */
  readonly signInKeys: readonly string[] | undefined;
  /** Whether a rule of `validate` applies to these documents, which invitations pass on. */
  readonly hasRules?: boolean | undefined;
  /**
   * Every listed space, by name; undefined without the `spaces` option. With it, `documents`, `sessions`, `store` and
   * `problems` cover the whole process. The other fields describe the documents outside spaces, if there are any.
   */
  readonly spaces?: readonly SpaceStatus[] | undefined;
}

/** How far a follower knows that its writers have searched for conflicts. A promotion searches the later edits. */
export interface SearchMarkStatus {
  /** The age of the oldest edit that a promotion would search, or 0 if there is none. Undefined on a writer. */
  readonly ageMs: number | undefined;
  /**
   * The writers whose report this peer or its upstream peer awaits. A busy writer is listed for seconds at a time. An id
   * of zeros stands for a writer that was rolled back, or for more than eight.
   */
  readonly awaitedWriters: readonly { readonly peerId: PeerId; readonly name: string | undefined }[];
}

/** The progress or outcome of a demotion. */
export interface DemotionStatus {
  /** `confirmed`: at least one peer was linked, and each has stored all that this peer had when it was demoted. */
  readonly state: "sending" | "confirmed" | "unconfirmed";
  /** The peers that were linked during the demotion. Promote only one that is `confirmed`. */
  readonly peers: readonly {
    readonly peerId: PeerId;
    readonly name: string | undefined;
    readonly url: string | undefined;
    readonly state: "sending" | "confirmed" | "unconfirmed";
    /** Why it is not confirmed, as the rest of a sentence about it. */
    readonly detail: string | undefined;
  }[];
}

export interface MembersStatus {
  /**
   * What controls admission. `nobody`: every peer of the cluster may link. `list`: the `trust` list. `owner`: the
   * cluster owner's signed statements, listed in `known`. `key`: only peers with the same `key` may link.
   */
  readonly decidedBy: "nobody" | "list" | "owner" | "key";
  /** The public key of the cluster's owner, if it has one. */
  readonly owner: string | undefined;
  readonly known: readonly MemberStatus[];
  /** The file of the `trust` list, and the role that it gives to this peer's own key, if any. */
  readonly trust?: { readonly file: string; readonly role: Role | undefined } | undefined;
}

export interface MemberStatus {
  readonly peerId: PeerId;
  /** The name that it told when it was last linked with this peer, if ever. */
  readonly name: string | undefined;
  readonly publicKey: string;
  readonly standing: Role | "expelled";
  /** When the standing was set, in ms since 1970. */
  readonly atMs: number;
  /**
   * The key of the peer that accepted this member's invitation. Undefined if the owner signed the statement directly.
   */
  readonly admittedBy: string | undefined;
}

export interface PeerPlace {
  readonly peerId: PeerId;
  readonly url: string | undefined;
}

export interface LinkStatus {
  readonly peerId: PeerId | undefined;
  /** The name that the other peer last told. Undefined before the first link, or if it reports none. */
  readonly name: string | undefined;
  /** The other peer's authenticated public key (`ed25519:…`), if it has proved one. */
  readonly publicKey: string | undefined;
  /**
   * The link's encryption. `peers`: end-to-end TLS with both peers' keys. `server`: TLS to the server at that address,
   * which may be a proxy. Undefined while there is no link.
   */
  readonly protection: "peers" | "server" | "none" | undefined;
  /** Whether the other peer knows the cluster's owner, and so refuses expelled peers. Undefined while there is no link. */
  readonly checksMembers: boolean | undefined;
  /** The newest version of the peer protocol that the other peer supports. */
  readonly protocol: number | undefined;
  /** The other peer's Yarrow version. Undefined while there is no link, or if it reports none. */
  readonly version: string | undefined;
  /** How long a ping has been waiting while nothing was received; 0 if none is. Undefined while there is no link. */
  readonly unansweredMs: number | undefined;
  readonly url: string | undefined;
  readonly state: "connecting" | "open" | "paused" | "waiting";
  /** The last connection error: a system, TLS, HTTP or Yarrow error code, a description, and advice if there is any. */
  readonly trouble: { readonly code: string; readonly detail: string; readonly hint?: string | undefined } | undefined;
  /** Whether both peers had the same documents at the last comparison. */
  readonly equal: boolean;
  /** The time since both peers were last found equal, also on an earlier connection. Undefined if not since the start. */
  readonly lastEqualMs: number | undefined;
  /**
   * The time since the other peer was last linked, also across restarts; 0 while it is linked. Undefined if it never
   * was, or if no link with it is expected. A peer is *away* if this is above 0 and `via` is undefined.
   */
  readonly lastSeenMs: number | undefined;
  /** The other peer's last report, which stays while it is away. */
  readonly health: PeerHealth | undefined;
  /** Set if there is no direct link, but the peer with this id has links with both and passes changes on. */
  readonly via: PeerId | undefined;
  readonly rttMs: number | undefined;
  /**
   * Bytes exchanged with the other peer since this peer started, across reconnections. They include TLS and handshakes,
   * but not TCP and IP headers.
   */
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The bandwidth limit for sending to this peer, in bytes per second. Undefined if there is none. */
  readonly limit: number | undefined;
  /** Whether the link saves traffic because one of its ends has the option `metered`. */
  readonly metered: boolean;
  /**
   * Backpressure: live updates are being skipped because the send queue is full. They are repaired once it has drained.
   */
  readonly congested: boolean;
  /**
   * An upper bound on how far this peer lags behind the other. On a link that a follower replicates from, heartbeats
   * measure it. On other links it is 0 if the peers were equal at the last comparison, and otherwise the time since
   * they last were.
   */
  readonly lagMs: number | undefined;
  /**
   * How many of the other peer's last reported commits this peer lacks. Undefined if the other peer does not report
   * them.
   */
  readonly updatesBehind: number | undefined;
  readonly bytesBehind: number | undefined;
  /** The time since this peer was last verified to have everything that the other had. */
  readonly verifiedMs: number | undefined;
  /** The lag that a follower at the other end reports about itself, every 1 to 5 s. */
  readonly follower: LinkLagStatus["follower"];
  /** The other peer's role. Undefined while there is no link. */
  readonly role: Role | undefined;
  /** `feedsUs`: this peer accepts changes from the other. `takesOurs`: the other accepts changes from this peer. */
  readonly feedsUs: boolean;
  readonly takesOurs: boolean;
  /**
   * The number of documents in which the other peer, a follower, has been ahead of this writer for some time. This
   * means that the writer was rolled back, or is missing the changes of another writer.
   */
  readonly theyHoldMore: number;
  /** The number of documents in which this follower is ahead of the other peer. */
  readonly weHoldMore: number;
  /**
   * Progress while most documents are being fetched over this link: documents present, the total, and documents per
   * second.
   */
  readonly catchUp: { readonly documents: number; readonly total: number; readonly perSecond: number } | undefined;
  /** The number of documents found to differ in the running comparison. */
  readonly differing: number;
}
