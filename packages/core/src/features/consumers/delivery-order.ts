/**
 * The documents that a consumer has reserved, and the order in which their deliveries start.
 *
 * Invariants
 * 1. The most urgent document starts first, so a flush or a new change does not wait for a scan or for retries.
 * 2. At regular turns the oldest reservation starts instead, so a scan ends however many changes arrive.
 * 3. Scans and retries leave the spare slots free, because their deliveries may hang.
 * 4. With `hasFlushSlot`, one flush can always start, because the running deliveries may all be waiting for it.
 */
import type { DocumentKey } from "@yarrow/protocol";
import type { Queued } from "./backlog.ts";
import { CONSUMER_OLDEST_TURN } from "./consumer-limits.ts";

/** The most urgent first. */
const PRIORITIES = ["flush", "live", "scan", "retry"] as const;

type Priority = (typeof PRIORITIES)[number];

export interface DeliveryOrderOptions {
  readonly concurrency: number;
  readonly spareSlots: number;
  /** Whether a flush by name may exceed the concurrency by one. */
  readonly hasFlushSlot?: boolean;
  /** Whether a flush waits for this document by name. */
  readonly isFlushed: (name: string) => boolean;
}

export class DeliveryOrder {
  readonly #options: DeliveryOrderOptions;
  /** Oldest first. Each priority adds at most one round of reservations. */
  readonly #granted = new Map<DocumentKey, Queued>();
  readonly #started = new Map<DocumentKey, Priority>();
  #starts = 0;

  constructor(options: DeliveryOrderOptions) {
    this.#options = options;
  }

  holds(key: DocumentKey): boolean {
    return this.#granted.has(key) || this.#started.has(key);
  }

  /**
   * The documents to reserve next, in order. A priority gets no more until its granted documents have started. While
   * deliveries keep failing, the latest change goes first, so that it passes a long run of documents that all fail.
   */
  toReserve(queue: Iterable<Queued>, isDue: (queued: Queued) => boolean, keepsFailing: boolean): Queued[] {
    const lists = new Map<Priority, Queued[]>(PRIORITIES.map((priority) => [priority, []]));
    for (const queued of this.#granted.values()) lists.delete(this.#priorityOf(queued));
    for (const queued of queue) {
      const list = lists.get(this.#priorityOf(queued));
      if (list !== undefined && !this.holds(queued.key) && isDue(queued)) list.push(queued);
    }
    if (keepsFailing)
      lists
        .get("live")
        ?.reverse()
        .sort((one, other) => other.lastAt - one.lastAt);
    // Documents that have failed least go first, so those that always fail cannot keep the circuit breaker open.
    lists.get("retry")?.sort((one, other) => one.failures - other.failures);
    return [...lists.values()].flat();
  }

  grant(queued: Queued): void {
    this.#granted.set(queued.key, queued);
  }

  /** Gives up the reservations whose deliveries have not started, and returns their documents. */
  release(): Queued[] {
    const released = [...this.#granted.values()];
    this.#granted.clear();
    return released;
  }

  /** Gives a free slot to a granted document, which keeps it until `end`. */
  startNext(): Queued | undefined {
    const { concurrency, spareSlots } = this.#options;
    if (this.#started.size >= concurrency) return this.#startExtraFlush();
    const hasOnlySpare = [...this.#started.values()].filter(isBackground).length >= concurrency - spareSlots;
    const ready = [...this.#granted.values()].filter((one) => !hasOnlySpare || !isBackground(this.#priorityOf(one)));
    if (ready.length === 0) return undefined;
    this.#starts += 1;
    const next = this.#starts % CONSUMER_OLDEST_TURN === 0 ? ready[0]! : this.#mostUrgent(ready);
    return this.#start(next);
  }

  end(key: DocumentKey): void {
    this.#started.delete(key);
  }

  /** Whether a granted document has this one's priority, which therefore needs no new round yet. */
  hasGrantedLike(queued: Queued): boolean {
    const priority = this.#priorityOf(queued);
    for (const other of this.#granted.values()) if (this.#priorityOf(other) === priority) return true;
    return false;
  }

  #startExtraFlush(): Queued | undefined {
    const { concurrency, hasFlushSlot } = this.#options;
    if (hasFlushSlot !== true || this.#started.size > concurrency) return undefined;
    const flushed = [...this.#granted.values()].find((queued) => this.#priorityOf(queued) === "flush");
    return flushed && this.#start(flushed);
  }

  #start(queued: Queued): Queued {
    this.#granted.delete(queued.key);
    this.#started.set(queued.key, this.#priorityOf(queued));
    return queued;
  }

  #mostUrgent(ready: readonly Queued[]): Queued {
    const rankOf = (queued: Queued): number => PRIORITIES.indexOf(this.#priorityOf(queued));
    return ready.reduce((best, queued) => (rankOf(queued) < rankOf(best) ? queued : best));
  }

  #priorityOf({ name, failures, isLive }: Queued): Priority {
    if (this.#options.isFlushed(name)) return "flush";
    if (failures > 0) return "retry";
    return isLive ? "live" : "scan";
  }
}

function isBackground(priority: Priority): boolean {
  return priority === "scan" || priority === "retry";
}
