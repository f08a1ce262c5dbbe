/**
 * Exponential backoff for each document, and a circuit breaker for the receiver as a whole. A document that always
 * fails delays only itself, and a receiver that is down gets a few probes instead of the whole queue.
 */
import { CONSUMER_FAILURES_MAX, CONSUMER_RETRY_MS_MAX } from "./consumer-limits.ts";

const FIRST_RETRY_MS = 1_000;
const FIRST_PAUSE_MS = 250;

/** A failure in which the receiver asked for a pause. */
export class RetryAfterError extends Error {
  readonly pauseMs: number;

  constructor(message: string, pauseMs: number) {
    super(message);
    this.pauseMs = pauseMs;
  }
}

/** The delay is randomized, so that peers do not retry in step. */
export function retryDelayMs(failures: number): number {
  return Math.min(CONSUMER_RETRY_MS_MAX, FIRST_RETRY_MS * 2 ** (failures - 1)) * (0.5 + Math.random() / 2);
}

export class CircuitBreaker {
  readonly #pauseMsMax: number;
  #failuresInRow = 0;
  #pausedUntil = 0;

  constructor(pauseMsMax: number) {
    this.#pauseMsMax = pauseMsMax;
  }

  /** Whether the receiver counts as down. */
  get isOpen(): boolean {
    return this.#failuresInRow >= CONSUMER_FAILURES_MAX;
  }

  isPaused(now: number): boolean {
    return now < this.#pausedUntil;
  }

  succeeded(): void {
    this.#failuresInRow = 0;
  }

  failed(error: unknown, now: number): void {
    this.#failuresInRow += 1;
    const doublings = this.#failuresInRow / CONSUMER_FAILURES_MAX - 1;
    const ownMs = this.isOpen ? Math.min(this.#pauseMsMax, FIRST_PAUSE_MS * 2 ** doublings) : 0;
    const askedMs = error instanceof RetryAfterError ? error.pauseMs : 0;
    this.#pausedUntil = Math.max(this.#pausedUntil, now + Math.max(ownMs, askedMs));
  }
}
