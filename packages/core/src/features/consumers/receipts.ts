/**
 * What a consumer knows about its group's deliveries, and about their order.
 *
 * That some peer has delivered a document's current state is not enough: a site that was cut off may have delivered
 * another state afterwards. A receipt therefore counts only if its delivery began after the last one that this peer
 * knows for the document. Times are in ms since 1970 on this peer's clock. Peers exchange only ages.
 */
import type { DocumentKey } from "@yarrow/protocol";
import { CONSUMER_RECEIPTS_MAX } from "./consumer-limits.ts";

/** The start of a delivery that may have happened at any time. */
export const UNKNOWN_MS = Number.NEGATIVE_INFINITY;

/** The last deliveries as the cursor file has them. */
export interface SavedDeliveries {
  /** No other document was delivered after this time. */
  readonly beforeMs: number;
  readonly latest: readonly (readonly [key: string, id: string, atMs: number])[];
}

interface Delivery {
  /** "" if the attempt failed, in which case the receiver may still have acted on it. */
  readonly id: string;
  readonly atMs: number;
}

/** Deliveries that the cursor file lists one by one. Lower: more duplicates after a restart. */
const SAVED_MAX = 128;

export class Receipts {
  /** By event id, oldest first: the earliest time at which its latest delivery can have begun. */
  readonly #began = new Map<string, number>();
  /** The last delivery of each document, oldest first. */
  readonly #last = new Map<DocumentKey, Delivery>();
  #beforeMs: number;

  constructor(saved: SavedDeliveries | undefined) {
    this.#beforeMs = saved?.beforeMs ?? 0;
    for (const [key, id, atMs] of saved?.latest ?? [])
      if (atMs >= this.#beforeMs) this.#last.set(key as DocumentKey, { id, atMs });
  }

  /** Undefined if no delivery of the event is known. */
  beganMs(id: string): number | undefined {
    return this.#began.get(id);
  }

  /** Records that some peer has delivered an event. */
  add(id: string, beganMs: number): void {
    this.#began.set(id, Math.max(beganMs, this.#began.get(id) ?? UNKNOWN_MS));
    dropOldest(this.#began);
  }

  /** Whether the event was delivered, and no other state of the document since. */
  isLatest(key: DocumentKey, id: string | undefined): boolean {
    const last = this.#last.get(key);
    const beganMs = id === undefined ? undefined : this.#began.get(id);
    return beganMs !== undefined && (last?.id === id || Math.max(0, beganMs) >= this.lastMs(key));
  }

  /** The latest time at which a state of the document can have been delivered. */
  lastMs(key: DocumentKey): number {
    return this.#last.get(key)?.atMs ?? this.#beforeMs;
  }

  /** Records a delivery or a failed attempt. It supersedes all receipts for the document's earlier deliveries. */
  delivered(key: DocumentKey, id: string, atMs: number): void {
    if (atMs < this.lastMs(key)) return;
    this.#last.delete(key);
    this.#last.set(key, { id, atMs });
    for (const dropped of dropOldest(this.#last)) this.#beforeMs = Math.max(this.#beforeMs, dropped.atMs);
  }

  /** `untilMs` covers the deliveries that may begin before the next save. */
  save(untilMs: number): SavedDeliveries {
    const latest: [string, string, number][] = [];
    let beforeMs = Math.max(this.#beforeMs, untilMs);
    let older = this.#last.size - SAVED_MAX;
    for (const [key, { id, atMs }] of this.#last) {
      if (older-- > 0) beforeMs = Math.max(beforeMs, atMs);
      else latest.push([key, id, atMs]);
    }
    return { beforeMs, latest };
  }
}

/** Dropping a batch is much cheaper than finding the oldest entry of a Map after every deletion. */
function dropOldest<Key, Value>(map: Map<Key, Value>): Value[] {
  if (map.size <= CONSUMER_RECEIPTS_MAX) return [];
  const oldest = [...map].slice(0, CONSUMER_RECEIPTS_MAX / 10);
  for (const [key] of oldest) map.delete(key);
  return oldest.map(([, value]) => value);
}
