/**
 * The uncommitted change that one batch makes to one document. It is written as one log row, then delivered as one
 * client frame and one peer message.
 */
import { deletionOf } from "@yarrow/protocol";
import type { DocumentState } from "../effect.ts";
import type { Broadcast, BroadcastSegment, Incarnation, YarrowError } from "@yarrow/protocol";
import type { Contribution } from "../document/lattice/contribution.ts";
import type { Actor, LinkId, RequestId, SubscriberId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { DocumentRow, LogSegment } from "../store.ts";
import type { Entry, PendingSegment } from "./entry.ts";

/** The outcome of one edit by a subscriber. */
export interface StagedEdit {
  readonly subscriber: SubscriberId;
  /**
   * `accepted`: it is part of the row. `echo`: nothing was new. `pending`: part of it waits for missing updates, or was
   * dropped and will be requested again.
   */
  readonly outcome: "accepted" | "echo" | "pending";
  readonly update: Uint8Array;
  /** Set only when copies on other peers are tracked. */
  readonly written?: WrittenEdit | undefined;
  /** For a `Transition`, whose last part, the time, is known only after the commit. */
  readonly between?: { readonly before: DocumentState; readonly after: string } | undefined;
}

/** What one edit put into its document. */
export interface WrittenEdit {
  /** The log segment that it produced. Undefined if nothing was new. */
  readonly own: LogSegment | undefined;
  readonly contribution: Contribution;
  /** Clock of the first struct of each client. */
  readonly starts: readonly (readonly [client: number, start: number])[];
  /** True if no part of it had to wait for missing updates. */
  readonly whole: boolean;
}

export class StagedChange {
  readonly entry: Entry;
  readonly fromRow: DocumentRow | undefined;
  readonly fromIncarnation: Incarnation;
  readonly fromFenceIds: number;
  readonly #fromPending: readonly PendingSegment[];
  #segments: LogSegment[] = [];
  #segmentBytes = 0;
  #provenSegments = 0;
  /** Pending segments that this batch unblocked, with their contributions. */
  promoted: { readonly segment: LogSegment; readonly contribution: Contribution }[] = [];
  addedPending: LogSegment[] = [];
  removedPending: number[] = [];
  fenceGrew = false;
  /** See the fact `merged`. */
  mayHide = false;
  isBulk = false;
  isLive = true;
  /** The last state vector of the incarnation that existed before this batch, if the batch ends it. */
  ended: ReadonlyMap<number, number> | undefined;
  /** The user who has deleted that incarnation on this replica. */
  deletedBy: string | undefined;
  /** The incarnation changed locally or through a repair, so other peers must be notified even without content. */
  announce = false;
  /** It includes a state that was imported on this replica. */
  imported = false;
  /** It includes an edit that this replica has made without a subscriber; see `step/bulk-editor.ts`. */
  isDirect = false;
  /** It may have content that another peer has written, and that has not come in that peer's numbered broadcast. */
  isRelayed = false;
  /** A repair added content that will not be pushed to other peers. */
  unpushed = false;
  /** Updates to broadcast as this peer's own, in their original form. */
  publish: (BroadcastSegment & Pick<Broadcast, "madeOn">)[] = [];
  /** Set if processing the document threw, or its commit failed. The change is then not committed. */
  failure: YarrowError | undefined;
  edits: StagedEdit[] = [];
  readonly deletions: RequestId[] = [];
  /** Broadcasts from other peers that are to be forwarded. */
  forwards: { readonly link: LinkId; readonly message: Broadcast }[] = [];
  /** Links whose differences are part of this change. */
  readonly repairs = new Set<LinkId>();
  /** All links that have offered something for this change, even if it was not new. */
  readonly senders: Link[] = [];

  constructor(entry: Entry) {
    this.entry = entry;
    this.fromRow = entry.row;
    this.fromIncarnation = entry.incarnation;
    this.fromFenceIds = entry.fence.size;
    this.#fromPending = entry.pending;
  }

  /** Accepted updates: the log row. */
  get segments(): readonly LogSegment[] {
    return this.#segments;
  }

  /** Total size of the segments. It is cached because every edit reads it, and a batch may have thousands. */
  get segmentBytes(): number {
    return this.#segmentBytes;
  }

  /** See the fact `merged`. */
  get isProven(): boolean {
    return this.#provenSegments > 0 && this.#provenSegments === this.#segments.length;
  }

  accept(segment: LogSegment, isProven = false): void {
    if (isProven) this.#provenSegments++;
    this.#segments.push(segment);
    this.#segmentBytes += segment.update.length;
  }

  offeredBy(link: Link): void {
    if (!this.senders.includes(link)) this.senders.push(link);
  }

  get moved(): boolean {
    return this.entry.incarnation !== this.fromIncarnation;
  }

  /**
   * The stored pending updates of the incarnation that this batch ends. They may have been acknowledged. Those from a
   * broadcast are left out, because the peer that sent them has them too.
   */
  get stranded(): LogSegment[] {
    return this.#fromPending.flatMap(({ segment }) => (this.moved && segment.source !== "broadcast" ? segment : []));
  }

  /** True when there is anything to write. */
  get dirty(): boolean {
    return (
      this.moved ||
      this.fenceGrew ||
      this.segments.length > 0 ||
      this.addedPending.length > 0 ||
      this.removedPending.length > 0
    );
  }

  /** Call it after a local request has moved the document. An erasure names no user, because its row never expires. */
  movedBy(actor: Actor): void {
    const { alive, incarnation } = this.entry;
    const isDeletion = !alive && incarnation === deletionOf(this.fromIncarnation);
    if (isDeletion && actor !== "peer" && actor.user !== "") this.deletedBy = actor.user;
  }

  /** Forgets what was staged for the incarnation that just ended. */
  dropIncarnation(): void {
    this.deletedBy = undefined;
    this.#segments = [];
    this.#segmentBytes = 0;
    this.#provenSegments = 0;
    this.promoted = [];
    this.addedPending = [];
    this.removedPending = [];
    this.publish = [];
    // Content deleted before its commit never reaches another peer, so waiting for copies of it would never end.
    this.edits = this.edits.map((edit) => ({ ...edit, written: undefined }));
    // Downstream peers detect gaps by ordinal, so numbered broadcasts are forwarded even for a deleted incarnation.
    this.forwards = this.forwards.filter(({ message }) => message.ordinal > 0);
  }
}
