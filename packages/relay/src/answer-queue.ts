/**
 * Spreads large first syncs over several steps. Writing a document to a socket takes about a millisecond per megabyte,
 * so a crowd that opens one together would otherwise hold up every other user of the peer.
 */
import type { LifetimeQueue } from "./lifetime-queue.ts";
import type { Session } from "./session.ts";

/** A smaller answer never waits. The number of those is limited by the admission queue. */
const SMALL_ANSWER_BYTES = 64 * 1024;

export class AnswerQueue {
  readonly #bytesPerStep: number;
  /** Used for its order, and because closed sessions leave it. */
  readonly #waiting: LifetimeQueue<Session>;
  readonly #updates = new WeakMap<Session, Uint8Array>();
  #bytes = 0;

  constructor(bytesPerStep: number, waiting: LifetimeQueue<Session>) {
    this.#bytesPerStep = bytesPerStep;
    this.#waiting = waiting;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Begins a step, and returns the answers whose turn has come. */
  takeTurn(): (readonly [Session, Uint8Array])[] {
    const taken: (readonly [Session, Uint8Array])[] = [];
    this.#bytes = 0;
    for (let next = this.#waiting.oldest(); next !== undefined && !this.#isFull; next = this.#waiting.oldest()) {
      const update = this.#updates.get(next)!;
      this.drop(next);
      this.#bytes += update.length;
      taken.push([next, update]);
    }
    return taken;
  }

  /** Returns true if the answer has to wait for a later step. */
  keeps(session: Session, update: Uint8Array, now: number): boolean {
    this.drop(session);
    if (update.length < SMALL_ANSWER_BYTES) return false;
    if (!this.#isFull) {
      this.#bytes += update.length;
      return false;
    }
    this.#waiting.start(session, now);
    this.#updates.set(session, update);
    return true;
  }

  drop(session: Session): void {
    this.#waiting.delete(session);
    this.#updates.delete(session);
  }

  get #isFull(): boolean {
    return this.#bytes >= this.#bytesPerStep;
  }
}
