/**
 * Decides when a link carries a beat: with each pong, when the follower has asked for one, and with news. Sending fewer
 * beats only makes a follower report more lag, so the lag stays an upper bound.
 */
import type { BeatWriter } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";

/** What this peer would say in a beat. */
export interface BeatContent {
  /** The writers that the follower would go on counting. */
  readonly writers: readonly BeatWriter[];
  readonly lagMs: number | undefined;
}

/** The last beat on a link. */
interface Sent {
  readonly at: number;
  readonly lagMs: number | undefined;
  /** Its writers, and which of them had an unknown lag. */
  readonly outline: string;
}

export class Beats {
  readonly #config: ReplicaConfig;
  readonly #sent = new WeakMap<Link, Sent>();
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  /** Selects the followers that get a beat in this step. */
  takeDue(followers: readonly Link[], { writers, lagMs }: BeatContent, now: number): Link[] {
    const outline = writers
      .map(({ peerId, behindMs }) => (behindMs === undefined ? `${peerId}?` : peerId))
      .sort()
      .join();
    this.#dueAt = Number.POSITIVE_INFINITY;
    return followers.filter((link) => {
      const { needs } = link.lag;
      const { asked } = needs;
      const last = this.#sent.get(link);
      // A request for less lag than the line allows is answered with the first measurement that was made after it.
      const isAnswer = asked !== undefined && lagMs !== undefined && lagMs <= Math.max(asked.maxLagMs, now - asked.at);
      const isDue = isAnswer || needs.isPinged || last?.outline !== outline || this.#isNewsDue(link, last, lagMs, now);
      if (!isDue) return false;
      link.lag.needs = { isPinged: false, asked: isAnswer ? undefined : asked, newsAt: undefined };
      this.#sent.set(link, { at: now, lagMs, outline });
      return true;
    });
  }

  /** Call instead of `takeDue` if no follower can get a beat. */
  rest(): void {
    this.#dueAt = Number.POSITIVE_INFINITY;
  }

  nextDeadline(): number {
    return this.#dueAt;
  }

  /**
   * News that comes too soon after a beat waits for the next news, or for a pause. A busy writer's beats therefore share
   * a frame with a change, and reach the follower as long as possible before the next one. Search marks move only then.
   */
  #isNewsDue(link: Link, last: Sent, lagMs: number | undefined, now: number): boolean {
    const { needs } = link.lag;
    if (link.lag.hasNews(link.outgoing.waitingBytes > 0)) needs.newsAt ??= now;
    if (needs.newsAt === undefined) return false;
    const pauseMs = this.#pauseMs(link);
    // A follower that has caught up by a whole pause says so at once, which keeps the same average rate.
    const caughtUpMs = link.metered || lagMs === undefined ? 0 : Math.max(0, (last.lagMs ?? 0) - lagMs);
    if (now - last.at + caughtUpMs >= pauseMs) return true;
    this.#dueAt = Math.min(this.#dueAt, needs.newsAt + pauseMs);
    return false;
  }

  /** Nothing acknowledges a beat. At one for each round trip, beats cannot build up a queue on a slow line. */
  #pauseMs({ metered, own, line }: Link): number {
    const { beatIntervalMs, lagReportMs } = this.#config;
    // A follower passes on beats that are spaced out already, and must not hold one back for a little jitter.
    const usualMs = own.role === "writer" ? beatIntervalMs : beatIntervalMs / 2;
    return Math.max(metered ? lagReportMs : usualMs, line.latestMs);
  }
}
