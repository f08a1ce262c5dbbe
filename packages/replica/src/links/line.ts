/** Measures the network path below one link, from the handshake, pings and acknowledged fragments. */

/** Unanswered pings whose send time is remembered. A slow line answers a ping after the next ones have left. */
const PINGS_MAX = 64;
/** A link may be silent for this many round trips, because TCP waits longer before it retransmits on a slow line. */
const SILENT_ROUND_TRIPS = 6;
/** The factor by which a long round trip can extend `linkSilentMs`. */
const SILENT_FACTOR_MAX = 4;

export class Line {
  /** The round-trip time of the last answered ping. */
  rttMs: number | undefined;
  /** Set by the send window while the line carries less than about 4 Mbit/s towards the other peer. */
  isSlow = false;
  /** Bytes of the fragments that were received or acknowledged. */
  movedBytes = 0;
  #shortestMs: number | undefined;
  /** Oldest first. */
  readonly #pings: { readonly sequence: number; readonly sentAt: number }[] = [];

  /** The shortest round trip so far, which approximates that of the empty path. 0 until one is known. */
  get baseMs(): number {
    return this.#shortestMs ?? 0;
  }

  /** The latest known round-trip time, including time spent in queues. */
  get latestMs(): number {
    return this.rttMs ?? this.baseMs;
  }

  /** When the oldest ping that is still unanswered was sent. */
  get awaitedSince(): number | undefined {
    return this.#pings[0]?.sentAt;
  }

  /** Like {@link latestMs}, but it also grows while a ping is overdue. */
  delayMs(now: number): number {
    return Math.max(this.latestMs, now - (this.awaitedSince ?? now));
  }

  /** How long the link may receive no byte, if a fast one may for `usualMs`. */
  silentMs(usualMs: number): number {
    return Math.max(usualMs, Math.min(SILENT_FACTOR_MAX * usualMs, SILENT_ROUND_TRIPS * this.latestMs));
  }

  sample(roundTripMs: number): void {
    this.#shortestMs = Math.min(this.#shortestMs ?? roundTripMs, roundTripMs);
  }

  pinged(sequence: number, now: number): void {
    if (this.#pings.length === PINGS_MAX) this.#pings.pop();
    this.#pings.push({ sequence, sentAt: now });
  }

  /** Returns when the ping was sent, or undefined if it is not awaited. */
  answered(sequence: number, now: number): number | undefined {
    const ping = this.#pings.splice(0, this.#pings.findIndex((one) => one.sequence === sequence) + 1).at(-1);
    if (ping === undefined) return undefined;
    this.rttMs = now - ping.sentAt;
    this.sample(this.rttMs);
    return ping.sentAt;
  }
}
