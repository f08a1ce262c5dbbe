/**
 * Tracks the acknowledgements of a document handle's edits. For the current attachment it counts the edits that were
 * submitted, those committed locally, and those "saved", meaning acknowledged by as many other peers as the durability
 * setting requires. It also holds the callers that wait for these counts.
 */

import { TIMER_MS_MAX } from "../engine/loop.ts";

/** A stage that a caller can wait for. If no copies are required, an edit reaches both at once. */
export type Goal = "committed" | "saved";

interface Waiter {
  readonly goal: Goal;
  readonly edits: number;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

export class EditAccount {
  #sent = 0;
  readonly #reached = { committed: 0, saved: 0 };
  #waiters: Waiter[] = [];

  get sent(): number {
    return this.#sent;
  }

  /** Whether some edits are neither committed nor awaited, so that their loss would go unreported. */
  get unheard(): boolean {
    const covered = Math.max(0, ...this.#waiters.map(({ edits }) => edits));
    return this.#sent > Math.max(covered, this.#reached.committed);
  }

  add(): void {
    this.#sent += 1;
  }

  committed(edits: number, waits: boolean): void {
    this.#reached.committed += edits;
    if (!waits) this.#reached.saved += edits;
    this.#settle();
  }

  confirmed(edits: number): void {
    this.#reached.saved += edits;
    this.#settle();
  }

  /**
   * Resolves when all edits so far have reached the goal. Rejects with the signal's reason, or with `late()` on
   * timeout.
   */
  reach(
    goal: Goal,
    options: {
      readonly signal?: AbortSignal | undefined;
      readonly timeoutMs?: number | undefined;
      readonly late: () => Error;
      /** Waits for only this many edits, as counted by `sent`. */
      readonly edits?: number;
    },
  ): Promise<void> {
    const edits = Math.min(options.edits ?? this.#sent, this.#sent);
    if (this.#reached[goal] >= edits) return Promise.resolve();
    const { signal, timeoutMs, late } = options;
    return new Promise((resolve, reject) => {
      const giveUp = (reason: unknown): void => {
        this.#waiters = this.#waiters.filter((other) => other !== waiter);
        waiter.reject(reason);
      };
      const onAbort = (): void => giveUp(signal?.reason);
      const timer =
        timeoutMs === undefined ? undefined : setTimeout(() => giveUp(late()), Math.min(timeoutMs, TIMER_MS_MAX));
      const settle = (done: () => void): void => {
        signal?.removeEventListener("abort", onAbort);
        clearTimeout(timer);
        done();
      };
      const waiter: Waiter = {
        goal,
        edits,
        resolve: () => settle(resolve),
        reject: (reason) => settle(() => reject(reason)),
      };
      this.#waiters.push(waiter);
      signal?.addEventListener("abort", onAbort, { once: true });
    });
  }

  rejectAll(reason: Error): void {
    for (const waiter of this.#waiters.splice(0)) waiter.reject(reason);
  }

  /** Resets the counts for a new attachment. */
  restart(): void {
    this.#sent = 0;
    this.#reached.committed = 0;
    this.#reached.saved = 0;
  }

  #settle(): void {
    const waiters = this.#waiters;
    const isReached = ({ goal, edits }: Waiter): boolean => edits <= this.#reached[goal];
    this.#waiters = waiters.filter((waiter) => !isReached(waiter));
    for (const waiter of waiters) if (isReached(waiter)) waiter.resolve();
  }
}
