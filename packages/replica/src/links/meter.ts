/**
 * The heartbeat of a metered link. Packet headers cost more than the messages, so everything periodic travels in one
 * *exchange*: a ping, a digest and a lag report, answered by a pong, a digest and a beat.
 *
 * Invariants
 * 1. The link is *busy* from a ping or any traffic about documents, until the other side has answered a later ping or
 *    was found equal. A busy link is pinged, and closed when silent, like any other.
 * 2. An idle link carries only the exchange. One side starts it, and the other steps in when it is overdue, so both
 *    notice a dead link.
 */
import type { Hello, Message } from "@yarrow/protocol";
import { FEATURE_METERED, FEATURE_METERING } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import { nextPeriod } from "./periodic.ts";

/** Messages that leave a link idle. Awareness is renewed for as long as a page is open, and pings would triple its cost. */
const QUIET: ReadonlySet<Message["type"]> = new Set([
  "ping",
  "pong",
  "beat",
  "beat-ask",
  "lag-report",
  "presence",
  "interest-offer",
  "shuffle-reply",
  "disconnect",
  "health",
  "relayed-health",
] as const);

/** The bits for a hello. Only one end may have proof that the other is local, and that end then offers nothing. */
export function meterFeatures(isAsked: boolean, isLocal: boolean): number {
  return isLocal ? 0 : FEATURE_METERING | (isAsked ? FEATURE_METERED : 0);
}

/** Whether both ends offer metering, and at least one asks for it. */
export function isMetered({ features: ours }: Hello, { features: theirs }: Hello): boolean {
  return (ours & theirs & FEATURE_METERING) !== 0 && ((ours | theirs) & FEATURE_METERED) !== 0;
}

interface Direction {
  readonly weDialled: boolean;
  readonly beatsIn: boolean;
  readonly beatsOut: boolean;
}

export class Meter {
  readonly #config: ReplicaConfig;
  readonly #link: Direction;
  #busySince: number;
  #isUsedSincePing = false;
  #pingedAt: number | undefined;
  #exchangeAt = Number.POSITIVE_INFINITY;

  constructor(config: ReplicaConfig, link: Direction, now: number) {
    this.#config = config;
    this.#link = link;
    this.#busySince = now;
  }

  /** Silence counts only from this time, which is infinite while the link is idle. */
  get busySince(): number {
    return this.#busySince;
  }

  get pingDueAt(): number {
    if (this.#pingedAt === undefined) return 0;
    return Math.min(this.#exchangeAt, Math.max(this.#busySince, this.#pingedAt) + this.#config.pingIntervalMs);
  }

  /** Records a ping. Returns true if the rest of the exchange is due with it. */
  pinged(now: number): boolean {
    this.use(now);
    this.#isUsedSincePing = false;
    if (this.#pingedAt === undefined) this.#exchangeAt = this.#nextExchange(now);
    this.#pingedAt = now;
    if (now < this.#exchangeAt) return false;
    this.#exchangeAt = this.#nextExchange(now);
    return true;
  }

  use(now: number): void {
    this.#busySince = Math.min(this.#busySince, now);
    this.#isUsedSincePing = true;
  }

  heard(message: Message, now: number): void {
    if (!QUIET.has(message.type)) this.use(now);
    if (message.type === "pong" && !this.#isUsedSincePing) this.rest();
    else if (message.type === "digest" && message.answer && !this.#leads) this.#exchangeAt = this.#nextExchange(now);
  }

  /** Call when the other side has shown that nothing is outstanding. */
  rest(): void {
    this.#busySince = Number.POSITIVE_INFINITY;
  }

  /** A follower starts the exchange, because it needs the round trip to date the beat. */
  get #leads(): boolean {
    const { beatsIn, beatsOut, weDialled } = this.#link;
    return beatsIn || (weDialled && !beatsOut);
  }

  #nextExchange(now: number): number {
    const { meteredIdleMs, pingIntervalMs } = this.#config;
    return nextPeriod(now, meteredIdleMs) + (this.#leads ? 0 : pingIntervalMs);
  }
}
