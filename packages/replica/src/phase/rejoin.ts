/**
 * The sync that an ephemeral peer needs in each process. A folder that has been kept, by a job or a restarted container,
 * has completed its initial sync, but may lack everything since its last run.
 *
 * Invariants
 * 1. The wait ends after a round with a peer that has completed its initial sync, and is not waiting here itself.
 * 2. Peers that are waiting count only once every configured address has answered, and after a round with each that is
 *    linked. A fleet that restarts together thus neither waits for itself, nor overlooks a writer that has more.
 * 3. A new folder that was filled by a waiting peer is no better than that peer, so it waits too.
 * 4. The users of a kept folder wait for at most `catchUpMs`, because a peer that is cut off serves.
 * 5. The initial sync counts as complete throughout, so this wait delays no hand-over.
 */
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Membership } from "../membership/membership.ts";
import type { ConfiguredPeers } from "./configured-peers.ts";

/** A linked peer that has completed its initial sync. */
export interface Partner {
  readonly feedsUs: boolean;
  /** It is ephemeral, and is waiting as this peer is. */
  readonly isWaiting: boolean;
  /** We have had everything of it since it last reported a change. */
  readonly isHeld: boolean;
}

export interface RejoinParts {
  readonly config: ReplicaConfig;
  readonly membership: Membership;
  readonly configured: ConfiguredPeers;
  readonly emit: (effect: Effect) => void;
}

/** `new` and `kept`: users wait too. `overdue`: users are served, although the wait goes on. */
export type RejoinState = "new" | "kept" | "overdue" | "over";

export class Rejoin {
  readonly #parts: RejoinParts;
  readonly #startedAt: number;
  #state: RejoinState;

  constructor(parts: RejoinParts, state: RejoinState, now: number) {
    this.#parts = parts;
    this.#state = state;
    this.#startedAt = now;
  }

  get isWaiting(): boolean {
    return this.#state !== "over";
  }

  get holdsUsers(): boolean {
    return this.#state === "new" || this.#state === "kept";
  }

  get holdsNewFolder(): boolean {
    return this.#state === "new";
  }

  admitUsers(): void {
    if (this.holdsUsers) this.#state = "overdue";
  }

  /** Ends the wait, because this peer has started the cluster. */
  end(): void {
    this.#state = "over";
  }

  /** Call once the initial sync is complete, for as long as the wait lasts. */
  wake(partners: readonly Partner[], now: number): void {
    const { configured } = this.#parts;
    const isOverdue = now >= this.#overdueAt;
    const hasCurrent = partners.some(({ isWaiting, isHeld }) => isHeld && !isWaiting);
    if (hasCurrent || !configured.exist) return this.end();
    const sources = partners.filter(({ feedsUs }) => feedsUs);
    if (this.#isEnough(sources, isOverdue)) return this.end();
    if (!isOverdue) return;
    const isAlone = sources.length === 0 && configured.leadOnlyHere;
    if (this.#state === "kept" || (isAlone && this.#state === "new")) this.#warn(now);
    if (isAlone) this.end();
    else if (this.#state === "kept") this.#state = "overdue";
  }

  nextDeadline(): number {
    return this.#state === "kept" ? this.#overdueAt : Number.POSITIVE_INFINITY;
  }

  get #overdueAt(): number {
    return this.#startedAt + this.#parts.config.catchUpMs;
  }

  /** Invariant 2. A set that the configured peers do not host needs no partner. */
  #isEnough(sources: readonly Partner[], isOverdue: boolean): boolean {
    const { configured, membership } = this.#parts;
    if (!sources.every(({ isHeld }) => isHeld)) return false;
    if (configured.areNotHosting) return true;
    // A partner's neighbour may have more, but this peer may never be able to dial it.
    const knowsAll = isOverdue || membership.indirect().length === 0;
    return sources.length > 0 && knowsAll && configured.haveAllAnswered;
  }

  #warn(now: number): void {
    this.#parts.emit({ type: "observe", fact: { kind: "not-rejoined", ms: now - this.#startedAt } });
  }
}
