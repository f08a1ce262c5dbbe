/**
 * Decides when a metered link carries a beat or a lag report, and asks for beats while a reader waits. Sending fewer
 * beats only makes a follower report more lag, so the lag stays an upper bound.
 */
import type { BeatAsk, BeatWriter } from "@yarrow/protocol";
import { METERED_HOPS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";

/** The followers in a chain that pass on a request for a beat. It ends a request that circles a ring. */
const ASK_HOPS_MAX = 16;
/** The shortest time between two requests, however many readers wait. */
const ASK_INTERVAL_MS_MIN = 100;

export class MeteredBeats {
  readonly #config: ReplicaConfig;
  /** The last beat on each link. */
  readonly #sent = new WeakMap<Link, { readonly at: number; readonly outline: string }>();
  /** The links whose last report said that this follower lacks nothing. */
  readonly #reportedCurrent = new WeakSet<Link>();
  #ask: BeatAsk | undefined;
  #askedAt = Number.NEGATIVE_INFINITY;

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  /**
   * How long a writer counts as silent until the link's next beat. Each metered link adds to it, so that a ring of
   * followers cannot keep a dead writer alive.
   */
  heldSilenceMs({ silentMs }: BeatWriter): number {
    return silentMs + this.#config.linkSilentMs / (METERED_HOPS_MAX + 1);
  }

  /** Selects the metered followers that get a beat in this step. */
  takeDue(followers: readonly Link[], writers: readonly BeatWriter[], lagMs: number | undefined, now: number): Link[] {
    const { linkSilentMs, lagReportMs } = this.#config;
    const outline = writers
      .filter((writer) => this.heldSilenceMs(writer) < linkSilentMs)
      .map(({ peerId, behindMs }) => (behindMs === undefined ? `${peerId}?` : peerId))
      .sort()
      .join();
    return followers.filter((link) => {
      const meter = link.meter!;
      const last = this.#sent.get(link);
      const isWanted = (lagMs ?? Number.POSITIVE_INFINITY) <= (meter.wantedLagMs ?? -1);
      if (!isWanted && last?.outline === outline) {
        const hasNews = meter.pushedAt > last.at || link.lag.hasNews(link.outgoing.waitingBytes > 0);
        if (!hasNews || now < last.at + lagReportMs) return false;
      }
      if (isWanted) meter.wantedLagMs = undefined;
      this.#sent.set(link, { at: now, outline });
      return true;
    });
  }

  /** Between exchanges, a follower reports only that it has fallen behind or caught up. */
  takeReportDue(link: Link, isCurrent: boolean): boolean {
    if (isCurrent === this.#reportedCurrent.has(link)) return false;
    if (isCurrent) this.#reportedCurrent.add(link);
    else this.#reportedCurrent.delete(link);
    return true;
  }

  /** Asks all upstream peers for a beat, because a metered link may lie anywhere between here and the writers. */
  ask(maxLagMs: number, hops: number = ASK_HOPS_MAX): void {
    this.#ask = {
      type: "beat-ask",
      maxLagMs: Math.floor(Math.min(Math.max(maxLagMs, this.#ask?.maxLagMs ?? 0), Number.MAX_SAFE_INTEGER)),
      hops: Math.max(Math.min(hops, ASK_HOPS_MAX), this.#ask?.hops ?? 0),
    };
  }

  takeAsk(link: Link, { maxLagMs, hops }: BeatAsk): void {
    if (!link.beatsOut) return;
    if (link.meter !== undefined) link.meter.wantedLagMs = maxLagMs;
    if (hops > 0 && link.own.role === "follower") this.ask(maxLagMs, hops - 1);
  }

  /** Call at the deadline. */
  sendAsk(upstreams: readonly Link[], now: number): void {
    for (const link of upstreams) {
      if (!link.isFull()) link.send(this.#ask!);
      link.meter?.use(now);
    }
    this.#ask = undefined;
    this.#askedAt = now;
  }

  nextDeadline(): number {
    return this.#ask === undefined ? Number.POSITIVE_INFINITY : this.#askedAt + ASK_INTERVAL_MS_MIN;
  }
}
