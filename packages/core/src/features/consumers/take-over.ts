/**
 * The take-over of a consumer on an ephemeral peer. Only running members know what their group has delivered, and the
 * old instances stop as soon as this one is ready. It therefore first asks the group about every document. It delivers
 * nothing meanwhile, so a slow or failing receiver cannot delay a deploy.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Backlog, Queued } from "./backlog.ts";
import { CONSUMER_RESERVATIONS_MAX, CONSUMER_TAKE_OVER_MS } from "./consumer-limits.ts";

export class TakeOver {
  readonly #backlog: Backlog;
  /** Set at the first question: the end of the log then, and the time at which the take-over is given up. */
  #goal: { readonly through: ArrivalSequence; readonly untilAt: number } | undefined;
  #hasAskedAll = false;

  constructor(backlog: Backlog) {
    this.#backlog = backlog;
  }

  /** The documents of the next question, which may be none yet. Call it when the last question has been answered. */
  next(lastSequence: ArrivalSequence, now: number): Queued[] | "done" | "overdue" {
    this.#goal ??= { through: lastSequence, untilAt: now + CONSUMER_TAKE_OVER_MS };
    if (this.#hasAskedAll) return "done";
    if (now >= this.#goal.untilAt) return "overdue";
    const unasked: Queued[] = [];
    for (const queued of this.#backlog.queue.values()) {
      if (queued.tried !== undefined) continue;
      if (unasked.length === CONSUMER_RESERVATIONS_MAX) return unasked;
      unasked.push(queued);
    }
    this.#hasAskedAll = this.#backlog.hasRead(this.#goal.through);
    // The queue is full of undelivered events, so the rest cannot be read.
    const isBlocked = unasked.length === 0 && !this.#hasAskedAll && !this.#backlog.canRead;
    return isBlocked ? "overdue" : unasked;
  }
}
