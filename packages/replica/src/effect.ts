/**
 * Effects: the output of the replica's state machine. `step` returns them only after the changes that they describe are
 * committed. Performing them in order is therefore enough to never expose anything that is not durable.
 */
import type { Incarnation, PeerId, ProcessId, Role, YarrowErrorCode, ClusterId } from "@yarrow/protocol";
import type { LateDeletions } from "./document/edits/late-deletions.ts";
import type { AwaitedState } from "./copies/account.ts";
import type { DocumentSize } from "./catalog/entry.ts";
import type { LinkId, RequestId, SubscriberId, WorkId } from "./event.ts";
import type { OutdatedPeer } from "./links/outdated-peers.ts";
import type { Work } from "./work/work.ts";

export type Effect =
  | Admitted
  | Answer
  | Deliver
  | Saved
  | Confirmed
  | Echo
  | Gap
  | Refused
  | Evict
  | Rebound
  | PresenceChanged
  | PresenceLost
  | PresenceWanted
  | EditedInBulk
  | Deleted
  | Copies
  | Waited
  | Compacted
  | Verified
  | RoleSet
  | HandedOver
  | SyncDisk
  | Released
  | SendFrames
  | CloseLink
  | Dial
  | StartWork
  | Observe;

/** The subscriber has passed the fence. Its `answer` follows in this step or a later one. */
export interface Admitted {
  readonly type: "admitted";
  readonly subscriber: SubscriberId;
  /** The replica's state vector, with which the relay requests the subscriber's changes. */
  readonly stateVector: Uint8Array;
}

/** The content that a subscriber lacks, in reply to its last `attach`. */
export interface Answer {
  readonly type: "answer";
  readonly subscriber: SubscriberId;
  readonly name: string;
  readonly incarnation: Incarnation;
  /** A Yjs update, encoding V1: all missing structs and the whole delete set. It is shared, so do not modify it. */
  readonly update: Uint8Array;
  /** The document's position in the log. The update has no later content. */
  readonly sequence: number;
}

/** New content of a document, committed in this batch, for all of its subscribers. */
export interface Deliver {
  readonly type: "deliver";
  readonly name: string;
  readonly incarnation: Incarnation;
  /** One merged Yjs update, encoding V1, with everything that the batch added. */
  readonly update: Uint8Array;
  /** The document's position in the log with this content, and before it. */
  readonly sequence: number;
  readonly previous: number;
  /** The subscribers whose edits it contains, each listed once. */
  readonly writers: readonly SubscriberId[];
  /**
   * Sessions that do not get `update`, because their edits in it still wait for other peers. Absent if there are none.
   */
  readonly deferred?: readonly Deferral[];
}

export interface Deferral {
  readonly subscriber: SubscriberId;
  /** The part of the update that the session gets instead, if any. The rest follows as its `echo`. */
  readonly others: Uint8Array | undefined;
}

/** The subscriber's next `edits` edits are committed. This follows the `deliver` or `echo` that contains them. */
export interface Saved {
  readonly type: "saved";
  readonly subscriber: SubscriberId;
  readonly edits: number;
  /** The edits still wait for replica acknowledgements, and `confirmed` will follow. */
  readonly waits?: boolean;
  /** Set if an edit has asked for it, and nothing but that edit lies between the two states. */
  readonly transition?: Transition;
}

/** The states of a document immediately before and after one edit. */
export interface Transition {
  readonly before: DocumentState;
  readonly after: DocumentState;
}

/** What `findState` needs to find a state again. */
export interface DocumentState {
  readonly incarnation: Incarnation;
  readonly fingerprint: string;
  readonly changedMs: number;
}

/** Edits that were `saved` with `waits` have finished waiting. This follows their `echo`. */
export interface Confirmed {
  readonly type: "confirmed";
  readonly subscriber: SubscriberId;
  readonly edits: number;
}

/** Acknowledges edits to their sender only, because they contained nothing new or had to wait for other peers. */
export interface Echo {
  readonly type: "echo";
  readonly subscriber: SubscriberId;
  readonly update: Uint8Array;
}

/** An edit depends on updates that the replica lacks. Request them from the subscriber with this state vector. */
export interface Gap {
  readonly type: "gap";
  readonly subscriber: SubscriberId;
  readonly stateVector: Uint8Array;
}

/**
 * Under a rule, nothing of a session's next `edits` edits was applied. They are its last ones of the batch, so this follows
 * their predecessors' `saved`. The session stays attached. An embedded handle is evicted instead.
 */
export interface Refused {
  readonly type: "refused";
  readonly subscriber: SubscriberId;
  readonly edits: number;
  /** Undefined if the edits could not be judged yet. The session should then be asked for its whole state. */
  readonly reason: string | undefined;
}

/**
 * Why a subscriber is evicted. `deleted`, `stale`, `invalid` and `too-large` are permanent; after the others it may
 * retry.
 */
export type EvictReason =
  | "deleted"
  | "stale"
  | "invalid"
  | "too-large"
  | "read-only"
  | "overloaded"
  | "quarantined"
  | "lost"
  | "joining";

/** The subscriber is detached and has to attach again. Its edits that were not yet `saved` are refused. */
export interface Evict {
  readonly type: "evict";
  readonly subscriber: SubscriberId;
  readonly reason: EvictReason;
  readonly code: YarrowErrorCode;
  readonly detail: string;
}

/** A deleted document was created again. Subscribers that attached while it was deleted move to the new incarnation. */
export interface Rebound {
  readonly type: "rebound";
  readonly name: string;
  readonly incarnation: Incarnation;
}

/** Awareness states from another peer. The state "null" is a removal. */
export interface PresenceChanged {
  readonly type: "presence";
  readonly name: string;
  /** The process that holds these clients' sessions. */
  readonly origin: ProcessId;
  readonly states: readonly { readonly clientId: number; readonly clock: number; readonly state: string }[];
}

/** A linked process has become unreachable, so the awareness states of its sessions must be removed. */
export interface PresenceLost {
  readonly type: "presence-lost";
  readonly origin: ProcessId;
}

/** Another peer has opened a document, so the local awareness states must be announced again. */
export interface PresenceWanted {
  readonly type: "presence-wanted";
  readonly name: string;
}

export interface EditedInBulk {
  readonly type: "edited-in-bulk";
  readonly request: RequestId;
  /** In the order of the event's edits. */
  readonly outcomes: readonly BulkOutcome[];
  /** Those that were committed, for `await-states`. */
  readonly states: readonly AwaitedState[];
}

/** `declined`: nothing was written, and only an ordinary edit can decide the write. `failed`: its commit failed. */
export type BulkOutcome =
  | { readonly outcome: "committed"; readonly token: Uint8Array }
  | { readonly outcome: "declined" }
  | { readonly outcome: "failed"; readonly code: YarrowErrorCode; readonly detail: string };

export interface Deleted {
  readonly type: "deleted";
  readonly request: RequestId;
  /** False if the document did not exist. */
  readonly existed: boolean;
  /** Set if the deletion was not committed. The document is then unchanged. */
  readonly failure: { readonly code: YarrowErrorCode; readonly detail: string } | undefined;
}

export interface Copies {
  readonly type: "copies";
  readonly request: RequestId;
  /** The distinct other peers that have the edits. */
  readonly reached: readonly PeerId[];
  /** Undefined if enough peers were reached. */
  readonly failure: { readonly code: YarrowErrorCode; readonly detail: string } | undefined;
}

export interface Waited {
  readonly type: "waited";
  readonly request: RequestId;
  /** Undefined if the condition was met. */
  readonly failure: { readonly code: YarrowErrorCode; readonly detail: string } | undefined;
}

export interface Compacted {
  readonly type: "compacted";
  readonly request: RequestId;
  readonly documents: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  /** Some documents were left as they were, because the disk was full. */
  readonly lackedSpace: boolean;
}

export interface VerifyDocument {
  readonly name: string;
  /** Each side's version, as "incarnation 1, fingerprint …", or "missing" if that side lacks the document. */
  readonly mine: string;
  readonly theirs: string;
}

export interface VerifyReport {
  /** True if the local check found no damage and every linked peer is equal. */
  readonly equal: boolean;
  readonly root: string;
  readonly local: {
    readonly checked: number;
    /** How many documents were left when the timeout ended the check. Absent if all were checked. */
    readonly unchecked?: number | undefined;
    readonly bad: readonly string[];
    /** Damaged rows that only history reads, and whether the check finished in time. Does not affect `equal`. */
    readonly past: { readonly damaged: readonly string[]; readonly complete: boolean };
  };
  readonly peers: readonly {
    readonly peerId: PeerId;
    readonly result: "equal" | "different" | "moving" | "unreachable";
    readonly documents: readonly VerifyDocument[];
  }[];
}

export interface Verified {
  readonly type: "verified";
  readonly request: RequestId;
  readonly report: VerifyReport;
}

export interface HandedOver {
  readonly type: "handed-over";
  readonly request: RequestId;
}

/** All commits must be on the disk before the next effect, even if the store does not sync each of them. */
interface SyncDisk {
  readonly type: "sync-disk";
}

export interface RoleSet {
  readonly type: "role-set";
  readonly request: RequestId;
  /** The current role. */
  readonly role: Role;
  /** Set if the disk was too full to store the role, which is then unchanged. */
  readonly failure: { readonly code: YarrowErrorCode; readonly detail: string } | undefined;
}

export interface Released {
  readonly type: "released";
  readonly request: RequestId;
  /** `released`: available again. `kept`: still quarantined. `none`: it was not quarantined. */
  readonly outcome: "released" | "kept" | "none";
  readonly detail: string;
}

export interface SendFrames {
  readonly type: "send";
  readonly link: LinkId;
  readonly frames: readonly Uint8Array[];
  /** This many of the last frames hold only `presence` messages. They may be sent before the step is synced. */
  readonly presenceFrames?: number;
}

export interface CloseLink {
  readonly type: "close-link";
  readonly link: LinkId;
  readonly code: YarrowErrorCode;
  readonly detail: string;
}

/** Opens a link to this address. Answered by `link-opened` or `dial-failed`. */
export interface Dial {
  readonly type: "dial";
  readonly url: string;
}

/** Runs a long job outside the event loop. Answered by `work-done`. */
export interface StartWork {
  readonly type: "work";
  readonly work: WorkId;
  readonly job: Work;
  /** The document that the job works on, unless there are several. */
  readonly document?: string | undefined;
}

/** An engine event (a *fact*) for metrics and logs. It never affects behaviour. */
export interface Observe {
  readonly type: "observe";
  readonly fact: Fact;
}

export type Fact =
  | {
      readonly kind: "committed";
      /** The stored names of the documents. */
      readonly names: readonly string[];
      /** Their sizes, in the same order. A document from a bulk transfer leaves memory before observers can ask. */
      readonly sizes: readonly DocumentSize[];
      readonly documents: number;
      readonly updates: number;
      readonly bytes: number;
      readonly rows: number;
    }
  | { readonly kind: "refused-update"; readonly name: string; readonly code: YarrowErrorCode; readonly detail: string }
  /** A write under a rule was refused. The reason is left out, because it may quote content. */
  | { readonly kind: "write-refused"; readonly name: string }
  /** A document under a rule is too large for the peer's memory, or had to be loaded again because others needed it. */
  | { readonly kind: "rules-lack-memory"; readonly name: string }
  | { readonly kind: "pending"; readonly name: string; readonly bytes: number }
  | { readonly kind: "commit-failed"; readonly name: string; readonly code: YarrowErrorCode; readonly detail: string }
  /** A damaged document of revocations could not be sent whole, so later writes may reach that peer before it. */
  | { readonly kind: "revocations-skipped"; readonly name: string; readonly peerId: PeerId }
  /** Another peer restarted from older data: `behind` of its previously seen changes are missing. */
  | { readonly kind: "rolled-back"; readonly peerId: PeerId; readonly behind: number }
  /** This peer restarted from older data than the other peer had seen. */
  | { readonly kind: "rolled-back-here"; readonly peerId: PeerId; readonly behind: number }
  /** The two peers are equal again after a rollback. */
  | { readonly kind: "rollback-over"; readonly peerId: PeerId; readonly here: boolean }
  /**
   * An awareness state exceeds a limit, so the client's previous state is shown. `bytes` is its size, if it was read.
   */
  | {
      readonly kind: "awareness-cut";
      readonly name: string;
      readonly clientId: number;
      readonly bytes: number | undefined;
    }
  /** A document was erased on some peer. Its rows are deleted, but the free pages have not been overwritten yet. */
  | { readonly kind: "erased"; readonly name: string }
  /** A document with a reserved name was created, here or by replication. */
  | { readonly kind: "reserved-created"; readonly name: string }
  /** A reserved document was created, changed or deleted. */
  | { readonly kind: "reserved-changed"; readonly name: string }
  /**
   * An incarnation has ended, or more is known about one that has. `isSettled`: it was deleted, not renamed, and the
   * deleting peer had seen everything that this replica had, or the only news is that the name is in use again.
   */
  | { readonly kind: "ended"; readonly name: string; readonly isSettled: boolean }
  /**
   * A change of a document other than plain typing in a connected editor. `mayHide`: it may hide content, or be hidden.
   * `isBulk`: it includes an update whose author had seen the whole document, and which is not examined.
   * `isLive`: none of it is a write through an API, a client's state when it connects, or its offline copy.
   * `isProven`: each of its updates has met the state in which its origin knows that it hides nothing and is not hidden.
   */
  | {
      readonly kind: "merged";
      readonly name: string;
      readonly mayHide: boolean;
      readonly isBulk: boolean;
      readonly isLive: boolean;
      readonly isProven?: boolean;
    }
  /** A returning client may have deleted a block, or text in it, that was removed here meanwhile. */
  | ({ readonly kind: "late-deletions"; readonly name: string; readonly user: string } & LateDeletions)
  | { readonly kind: "store-full" }
  | { readonly kind: "store-recovered" }
  | { readonly kind: "link-up"; readonly link: LinkId; readonly peerId: PeerId; readonly url: string | undefined }
  /** A linked peer has told its name. The text is not validated. */
  | { readonly kind: "peer-named"; readonly peerId: PeerId; readonly peerName: string; readonly ephemeral?: true }
  | { readonly kind: "link-down"; readonly link: LinkId; readonly peerId: PeerId | undefined; readonly reason: string }
  | {
      readonly kind: "link-refused";
      /** The id that the other side claimed, unverified; undefined if it sent none. */
      readonly peerId?: PeerId | undefined;
      readonly code: string;
      readonly detail: string;
      readonly url: string | undefined;
    }
  /** Linking to an address fails, for a different reason than the one last reported. */
  | {
      readonly kind: "no-link";
      readonly url: string;
      /** The operator configured the address; it was not discovered. */
      readonly configured: boolean;
      readonly code: string;
      readonly detail: string;
    }
  /** The list of members that stay unreachable has changed. The one that was seen longest ago (`seenMs`) is first. */
  | {
      readonly kind: "unreachable";
      readonly peers: readonly { readonly peerId: PeerId; readonly url: string | undefined; readonly seenMs: number }[];
    }
  | { readonly kind: "duplicate-identity"; readonly peerId: PeerId }
  | { readonly kind: "joined"; readonly clusterId: ClusterId }
  | { readonly kind: "role"; readonly role: Role }
  /**
   * The initial sync finished after `ms`, and clients are accepted. The peer either equals a synced peer (`equal`), or
   * no configured peer has more (`agreed`).
   */
  | { readonly kind: "filled"; readonly because: "equal" | "agreed"; readonly ms: number }
  /**
   * Clients are accepted without an initial sync. The operator has said so (`skipped`), or the peer has no other peer's
   * address (`no-peers`).
   */
  | { readonly kind: "not-filled"; readonly because: "skipped" | "no-peers"; readonly ms: number }
  /** The initial sync has made no progress for a while. The peer keeps waiting. */
  | { readonly kind: "filling-stalled"; readonly ms: number }
  /** An ephemeral peer accepts clients after `ms`, although it has not synced since it started. */
  | { readonly kind: "not-rejoined"; readonly ms: number }
  /** A new ephemeral peer has met only new peers. It starts a cluster because it has `catchUp`, or waits for lack of it. */
  | { readonly kind: "cluster-started" | "cluster-not-started"; readonly ms: number }
  /**
   * Catch-up after `ms`: the peer is ready (`caught-up`), is ready without the `missing` peers (`catch-up-timed-out`),
   * or is new and keeps waiting for them (`catch-up-overdue`).
   */
  | {
      readonly kind: "caught-up" | "catch-up-timed-out" | "catch-up-overdue";
      readonly ms: number;
      readonly missing: readonly string[];
    }
  /** Edits reached the required number of other peers, `ms` after their commit. */
  | { readonly kind: "copies-confirmed"; readonly edits: number; readonly ms: number }
  /** Edits were acknowledged without reaching enough peers, because replication has degraded to asynchronous. */
  | { readonly kind: "copies-skipped"; readonly edits: number }
  | { readonly kind: "copies-degraded"; readonly wanted: number; readonly waiting: number; readonly name: string }
  | { readonly kind: "copies-recovered"; readonly ms: number }
  /** Whether a write has waited for its copies for the policy's timeout, and keeps waiting. Sent when that changes. */
  | { readonly kind: "copies-overdue"; readonly isOverdue: boolean }
  | { readonly kind: "broadcast-sent"; readonly messages: number; readonly bytes: number }
  | {
      readonly kind: "broadcast-received";
      readonly duplicate: boolean;
      readonly bytes: number;
      /** Milliseconds since the origin committed it. */
      readonly ageMs: number;
    }
  | { readonly kind: "push-dropped"; readonly link: LinkId }
  /** Broadcast tree activity: `have` sent to lazy links, `graft` sent for origins and broadcasts, and `prune` sent. */
  | { readonly kind: "announced"; readonly broadcasts: number }
  | { readonly kind: "grafted"; readonly origins: number; readonly broadcasts: number }
  | { readonly kind: "pruned" }
  | { readonly kind: "round-started"; readonly link: LinkId }
  | {
      readonly kind: "round-ended";
      readonly link: LinkId;
      /**
       * `ahead`: the only difference is content that the other side lacks and, because of the roles, does not accept.
       */
      readonly result: "equal" | "progress" | "ahead" | "stuck" | "aborted";
      readonly documents: number;
      readonly bytes: number;
      readonly ms: number;
    }
  /** The two peers keep differing, or the other one does not send a document. It holds until the next fact. */
  | {
      readonly kind: "reconciliation-stuck";
      readonly link: LinkId;
      readonly peerId: PeerId | undefined;
      readonly rounds: number;
    }
  | { readonly kind: "reconciliation-resumed"; readonly link: LinkId }
  /** Faults that outlast a connection. They hold until the next such fact. */
  | {
      readonly kind: "link-health";
      /** Peers whose link keeps coming up and finding differences, while nothing gets stored. */
      readonly stalled: readonly PeerId[];
      /** If every configured address refuses this peer: each address with its reason. */
      readonly refusals: readonly string[];
      /** Peers that would be admitted, but support only retired protocol versions. */
      readonly outdated: readonly OutdatedPeer[];
    }
  /** Faults of a writer that an operator must repair. They hold until the next such fact. */
  | {
      readonly kind: "role-faults";
      /** Peers that admit this one only as a follower. */
      readonly refusedBy: readonly PeerId[];
      /** Followers with data that neither this writer nor any other that they hear has. */
      readonly ahead: readonly PeerId[];
    }
  /** A linked peer has confirmed a demotion, or the demotion has ended. */
  | { readonly kind: "demotion-advanced" }
  /** A follower is ahead, and no other writer can supply what this one lacks. Only a promotion recovers it. */
  | { readonly kind: "only-follower-has"; readonly link: LinkId; readonly peerId: PeerId }
  /** For some time, a follower has had updates of this many documents that this writer lacks. */
  | {
      readonly kind: "follower-ahead";
      readonly link: LinkId;
      readonly peerId: PeerId;
      readonly documents: number;
    }
  | { readonly kind: "quarantined"; readonly name: string; readonly detail: string }
  | { readonly kind: "repaired"; readonly name: string }
  /** An operation on this document threw. The document is closed for a while, and others are unaffected. */
  | { readonly kind: "document-failed"; readonly name: string; readonly detail: string }
  /** A row that only history reads is damaged. The history has a gap, but the current content is intact. */
  | { readonly kind: "past-damaged"; readonly name: string; readonly detail: string }
  /** The set tree `listed` another number of documents than were `stored`. Other peers supply the missing ones. */
  | { readonly kind: "tree-rebuilt"; readonly listed: number; readonly stored: number }
  | { readonly kind: "compacted"; readonly name: string; readonly bytesBefore: number; readonly bytesAfter: number };
