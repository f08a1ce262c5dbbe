/**
 * Estimates the offset between another peer's stopwatch and the local clock. Only their rates are assumed to match. The
 * offset is measured with round trips, like NTP's clock filter (RFC 5905, section 10). The fastest recent sample is
 * used, because a sample's error is at most half its round-trip time.
 */

/** Number of samples kept. At one every few seconds, they span well under a minute. */
const SAMPLES_MAX = 8;

interface Sample {
  readonly roundTripMs: number;
  /** The local time at which the other stopwatch read 0. */
  readonly startedAt: number;
}

export class Stopwatch {
  readonly #samples: Sample[] = [];
  #startedAt: number | undefined;

  /**
   * Adds a sample: the other stopwatch read `readMs` at some time between `askedAt` and `heardAt`. Time beyond the
   * line's shortest round trip, `baseMs`, counts as the answer's wait in a queue, so it makes no message look younger.
   */
  sample(askedAt: number, readMs: number, heardAt: number, baseMs: number): void {
    this.#samples.push({ roundTripMs: heardAt - askedAt, startedAt: askedAt + baseMs / 2 - readMs });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
    const quickest = this.#samples.reduce((best, one) => (one.roundTripMs < best.roundTripMs ? one : best));
    this.#startedAt = quickest.startedAt;
  }

  /** How long ago the other stopwatch read `readMs`. Never negative. Undefined before the first sample. */
  ageMs(readMs: number, now: number): number | undefined {
    if (this.#startedAt === undefined) return undefined;
    return Math.max(0, now - this.#startedAt - readMs);
  }
}
