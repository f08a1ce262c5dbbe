/**
 * Per-link lag state. The sender tracks gaps in what it has sent. The receiver tracks whether it has everything the
 * sender has, and as of when.
 *
 * A link is *whole* if the receiver has everything that the sender had at its last beat. Messages arrive in order, so a
 * whole link stays whole until one of two things happens. The sender omits something, and signals it by increasing
 * `gap`. Or the receiver loses something, which is a *doubt*. The link becomes whole again when the sets are equal, or
 * after a round that began after the gap was signalled.
 */
import type { Beat, BeatWriter, LagReport } from "@yarrow/protocol";
import { Stopwatch } from "./stopwatch.ts";

/** The receiver's gap state when a round began. It limits what the round can prove. */
export interface LagMark {
  readonly gap: number;
  readonly doubts: number;
}

/** A beat, and its send time on the local clock. */
export interface ReceivedBeat {
  readonly beat: Beat;
  readonly saidAt: number;
}

/** Why the follower at the other end needs a beat. `beats.ts` decides when it gets one. */
interface BeatNeeds {
  isPinged: boolean;
  /** Its requests since the last answer, with the time of the first. */
  asked: { readonly at: number; readonly maxLagMs: number } | undefined;
  /** The time of the latest news that no beat has followed yet. */
  newsAt: number | undefined;
}

export class LinkLag {
  readonly stopwatch = new Stopwatch();
  /** When this link opened. Our stopwatch counts from here. */
  readonly #openedAt: number;

  // Sender state
  #gap = 0;
  #gapTold = true;
  #beatAt: number;
  #heldSince: number | undefined;
  /** The writers in the last beat that overtook nothing. */
  #vouched: { readonly writers: readonly BeatWriter[]; readonly at: number } = { writers: [], at: 0 };
  needs: BeatNeeds = { isPinged: false, asked: undefined, newsAt: undefined };
  /** The latest lag report of the follower at the other end, and when the first change after it was pushed. */
  report: { readonly report: LagReport; readonly at: number; pushedAt?: number } | undefined;

  // Receiver state
  #last: Beat | undefined;
  #lastAt = 0;
  #verifiedGap = -1;
  /** The gap in the last beat that overtook nothing. Every message that follows it was made after that gap. */
  #orderedGap = 0;
  #doubts = 0;
  /** The earliest time for the next lag report, and whether there is something to report. */
  reportDueAt = 0;
  isReportOwed = false;
  /** Updates and bytes received by live push since the link was last whole. */
  pushed = { updates: 0, bytes: 0 };
  /** Transit time of the last beat. */
  transitMs: number | undefined;

  constructor(now: number) {
    this.#openedAt = now;
    this.#beatAt = now;
  }

  stopwatchMs(now: number): number {
    return Math.max(0, Math.round(now - this.#openedAt));
  }

  /** Marks a gap: a local commit is not being sent on this link. */
  deny(): void {
    if (!this.#gapTold) return;
    this.#gap++;
    this.#gapTold = false;
  }

  /**
   * The link-specific fields of an outgoing beat. `held` means that a message larger than one frame is still being
   * sent.
   */
  tell(held: boolean, now: number): { readonly stopwatchMs: number; readonly gap: number; readonly heldMs: number } {
    // The held message was queued after the last beat at the earliest.
    this.#heldSince = held ? (this.#heldSince ?? this.#beatAt) : undefined;
    this.#gapTold = true;
    this.#beatAt = now;
    const heldMs = this.#heldSince === undefined ? 0 : Math.max(1, Math.ceil(now - this.#heldSince));
    return { stopwatchMs: this.stopwatchMs(now), gap: this.#gap, heldMs };
  }

  /**
   * The writers for a follower's outgoing beat; call it after `tell`. The held messages may be the old content with which
   * this follower has just caught up, so a beat that overtakes them vouches for no more than the last one that did not.
   */
  vouchFor(writers: readonly BeatWriter[], now: number): readonly BeatWriter[] {
    if (this.#heldSince === undefined) {
      this.#vouched = { writers, at: now };
      return writers;
    }
    return writers.map((writer) => {
      const behindMs = this.#vouched.writers.find(({ peerId }) => peerId === writer.peerId)?.behindMs;
      return { ...writer, behindMs: behindMs === undefined ? undefined : behindMs + Math.ceil(now - this.#vouched.at) };
    });
  }

  /** Whether a beat would announce a gap, or that nothing is held any more. */
  hasNews(held: boolean): boolean {
    return !this.#gapTold || (!held && this.#heldSince !== undefined);
  }

  hear(beat: Beat, now: number): void {
    this.#last = beat;
    this.#lastAt = now;
    if (beat.heldMs === 0) this.#orderedGap = beat.gap;
  }

  /** The latest beat. Undefined until one has arrived and its send time can be estimated. */
  heard(): ReceivedBeat | undefined {
    const beat = this.#last;
    if (beat === undefined) return undefined;
    const transitMs = this.stopwatch.ageMs(beat.stopwatchMs, this.#lastAt);
    if (transitMs === undefined) return undefined;
    this.transitMs = transitMs;
    return { beat, saidAt: this.#lastAt - transitMs };
  }

  get whole(): boolean {
    return this.#verifiedGap >= (this.#last?.gap ?? 0);
  }

  mark(): LagMark {
    return { gap: this.#last?.gap ?? 0, doubts: this.#doubts };
  }

  /** The mark for a root that arrives now. It may have waited in the sender's queue while beats announced later gaps. */
  markOfRoot(): LagMark {
    return { gap: this.#orderedGap, doubts: this.#doubts };
  }

  /** Records that we have everything the other side had at some time after `mark`. */
  verified(mark: LagMark): void {
    if (mark.doubts === this.#doubts) this.#verifiedGap = Math.max(this.#verifiedGap, mark.gap);
  }

  /** Records that received content was lost. */
  doubt(): void {
    this.#doubts++;
    this.#verifiedGap = -1;
  }
}
