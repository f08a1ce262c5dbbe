/**
 * Handles read-only clients that are ahead of a follower. A browser that was connected to a more recent peer answers
 * our SyncStep1 with content that we have not received yet. Every Y.Doc also removes redundant formatting by itself.
 * Neither is a write by the user, so the follower waits. If the same content arrives from upstream in time, it was no
 * write. Otherwise the client is rejected, unless it has only deleted invisible content (`reader-deletions.ts`).
 *
 * Only the awaited clocks and deletions are kept, not the bytes. If the peer becomes a writer, it requests the bytes
 * again.
 *
 * The answer to such a browser is also delayed until the content arrives, because the browser takes the answer to mean
 * that the server has everything it has.
 */
import type { Entry } from "../catalog/entry.ts";
import { subtractDeletes } from "../document/edits/invisible-content.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import { Contribution } from "../document/lattice/contribution.ts";
import type { Edit, SubscriberId } from "../event.ts";
import type { ArrivalSequence } from "../store.ts";

/** What a subscriber has sent that the follower lacked. */
export interface Awaited {
  readonly subscriber: SubscriberId;
  readonly name: string;
  readonly contribution: Contribution;
  /** The document's last log row at the subscriber's latest update. */
  readonly sentAfter: ArrivalSequence;
  readonly deadline: number;
}

interface Unanswered {
  readonly name: string;
  readonly clocks: ReadonlyMap<number, number>;
  readonly deadline: number;
  readonly answer: () => void;
}

export class ReadersAhead {
  readonly #timeoutMs: number;
  /** Ordered by deadline, because all have the same timeout. */
  readonly #bySubscriber = new Map<SubscriberId, Awaited>();

  readonly #unanswered = new Map<SubscriberId, Unanswered>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#bySubscriber.size + this.#unanswered.size;
  }

  /** Further updates from the same subscriber do not extend its deadline. */
  add({ subscriber }: Edit, entry: Entry, { clocks, deletes }: Contribution, now: number): void {
    const earlier = this.#bySubscriber.get(subscriber);
    const contribution = earlier?.contribution ?? new Contribution();
    // A returning tab sends every deletion that the document has ever had.
    contribution.join({ clocks, deletes: subtractDeletes(deletes, entry.lattice.deletes) });
    this.#bySubscriber.set(subscriber, {
      subscriber,
      name: entry.name,
      contribution,
      sentAfter: sequenceOf(entry),
      deadline: earlier?.deadline ?? now + this.#timeoutMs,
    });
  }

  /**
   * Delays the answer until the replica reaches these clocks, or until the timeout if the subscriber has sent no
   * update.
   */
  postpone(
    subscriber: SubscriberId,
    waiting: { readonly name: string; readonly clocks: ReadonlyMap<number, number> },
    now: number,
    answer: () => void,
  ): void {
    this.#unanswered.delete(subscriber);
    this.#unanswered.set(subscriber, { ...waiting, deadline: now + this.#timeoutMs, answer });
  }

  delete(subscriber: SubscriberId): void {
    this.#bySubscriber.delete(subscriber);
    this.#unanswered.delete(subscriber);
  }

  /** Content of a document has arrived. */
  arrived(name: string, lattice: Lattice): void {
    for (const [subscriber, waiting] of this.#bySubscriber) {
      if (waiting.name === name && lattice.covers(waiting.contribution)) this.#bySubscriber.delete(subscriber);
    }
    this.#answer((waiting) => waiting.name === name && holds(lattice, waiting.clocks));
  }

  /** Returns the subscribers whose timeout has expired. */
  takeDue(now: number): Awaited[] {
    const due: Awaited[] = [];
    for (const [subscriber, awaited] of this.#bySubscriber) {
      if (awaited.deadline > now) break;
      this.#bySubscriber.delete(subscriber);
      due.push(awaited);
    }
    // A subscriber that has sent an update gets no answer here. It is evicted when that update's timeout expires.
    this.#answer(({ deadline }, subscriber) => deadline <= now && !this.#bySubscriber.has(subscriber));
    return due;
  }

  /** Ends all waits, and returns the subscribers whose updates were awaited. */
  takeAll(): SubscriberId[] {
    const all = [...this.#bySubscriber.keys()];
    this.#bySubscriber.clear();
    this.#answer(() => true);
    return all;
  }

  nextDeadline(): number {
    let next = Number.POSITIVE_INFINITY;
    for (const { deadline } of this.#bySubscriber.values()) {
      next = deadline;
      break;
    }
    for (const [subscriber, { deadline }] of this.#unanswered) {
      if (!this.#bySubscriber.has(subscriber)) return Math.min(next, deadline);
    }
    return next;
  }

  #answer(isDue: (waiting: Unanswered, subscriber: SubscriberId) => boolean): void {
    for (const [subscriber, waiting] of this.#unanswered) {
      if (!isDue(waiting, subscriber)) continue;
      this.#unanswered.delete(subscriber);
      waiting.answer();
    }
  }
}

export function sequenceOf({ row }: Entry): ArrivalSequence {
  return row?.lastSequence ?? 0;
}

/** True if the lattice has reached all of these clocks. */
export function holds({ stateVector }: Lattice, clocks: ReadonlyMap<number, number>): boolean {
  for (const [client, clock] of clocks) if (clock > (stateVector.get(client) ?? 0)) return false;
  return true;
}
