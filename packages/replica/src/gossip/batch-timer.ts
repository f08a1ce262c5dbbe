/**
 * Times the batches that matter only if another path has failed: announcements, and spare copies of awareness.
 *
 * A batch gathers for one interval. A lone typist is slower than that, so each key would cost a wake-up, a socket write
 * and a step of the receiver, in every space. Small batches therefore keep a distance from the one before them.
 */

/** A batch of this many items is worth its cost, and waits only for the interval. */
const FULL_BATCH_ITEMS = 16;
/** The distance in intervals, and its limit. Higher: fewer writes, but a stalled link is bypassed later. */
const DISTANCE_INTERVALS = 5;
const DISTANCE_MS_MAX = 500;

export class BatchTimer {
  readonly #intervalMs: number;
  readonly #distanceMs: number;
  #items = 0;
  #gatheredAt = Number.POSITIVE_INFINITY;
  #sentAt = Number.NEGATIVE_INFINITY;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
    this.#distanceMs = Math.min(DISTANCE_INTERVALS * intervalMs, DISTANCE_MS_MAX);
  }

  /** Infinity while the batch is empty. */
  get dueAt(): number {
    if (this.#items >= FULL_BATCH_ITEMS) return this.#gatheredAt;
    return Math.max(this.#gatheredAt, this.#sentAt + this.#distanceMs);
  }

  added(now: number): void {
    if (this.#items === 0) this.#gatheredAt = now + this.#intervalMs;
    this.#items++;
  }

  /** Whether the batch has gathered for its interval, and so may go with another one that is due. */
  hasGathered(now: number): boolean {
    return now >= this.#gatheredAt;
  }

  sent(now: number): void {
    this.#items = 0;
    this.#gatheredAt = Number.POSITIVE_INFINITY;
    this.#sentAt = now;
  }
}
