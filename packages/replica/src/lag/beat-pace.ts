/**
 * Spaces out the beats on a line that cannot carry them. At their usual interval they take about 16 kbit/s, and nothing
 * acknowledges them, so on a slower line they would queue in front of the documents without bound. Pings among the
 * beats show whether a queue builds up.
 */
import type { Line } from "../links/line.ts";

/** Beats are spaced out when pings queue for longer than this. */
const BEAT_QUEUE_MS = 500;
/** After a longer handshake the line may be slow, so the first beats are one round trip apart. */
const SLOW_HANDSHAKE_MS = 300;
/** The longest pause between beats on a slow line. It is well below the time after which a writer counts as silent. */
const BEAT_PAUSE_MS_MAX = 4_000;
/** Beats after which a ping is sent, at the usual interval and while they are spaced out. */
const BEATS_PER_PING = 32;
const SPACED_BEATS_PER_PING = 8;

export class BeatPace {
  readonly #line: Line;
  #pauseMs: number | undefined;
  #sentAt = Number.NEGATIVE_INFINITY;
  #sincePing = 0;

  constructor(line: Line) {
    this.#line = line;
  }

  /** Decides on a beat that is due. `probe` means that it is sent with a ping. */
  next(intervalMs: number, now: number): "skip" | "send" | "probe" {
    const { baseMs, awaitedSince } = this.#line;
    const overdueMs = now - (awaitedSince ?? now) - baseMs - BEAT_QUEUE_MS;
    this.#pauseMs ??= baseMs > SLOW_HANDSHAKE_MS ? baseMs : 0;
    this.#pauseMs = Math.min(BEAT_PAUSE_MS_MAX, Math.max(this.#pauseMs, overdueMs));
    const isSpaced = this.#pauseMs > intervalMs;
    if (isSpaced && now < this.#sentAt + this.#pauseMs) return "skip";
    this.#sentAt = now;
    if (++this.#sincePing < (isSpaced ? SPACED_BEATS_PER_PING : BEATS_PER_PING)) return "send";
    this.#sincePing = 0;
    return "probe";
  }

  /** Call when a ping has been answered. A line needs no pause that is much longer than its round trip. */
  answered(): void {
    const { latestMs, baseMs } = this.#line;
    if (this.#pauseMs !== undefined && latestMs - baseMs < BEAT_QUEUE_MS)
      this.#pauseMs = Math.min(this.#pauseMs / 2, 4 * latestMs);
  }
}
