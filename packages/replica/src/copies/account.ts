/**
 * Tracks one document's local writes that are not yet confirmed by enough other peers. They form batches, which are
 * confirmed in commit order.
 *
 * Invariants
 * 1. Only the last batch can be unqueried. While too many queries are outstanding, new writes join it.
 * 2. A queried batch never grows, so an answer cannot confirm writes made after its query.
 */
import type { Incarnation, PeerId } from "@yarrow/protocol";
import { Contribution, decodeContribution } from "../document/lattice/contribution.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import type { SubscriberId } from "../event.ts";

/** One subscriber's edits in a batch, to be acknowledged when the batch is confirmed. */
export interface Wrote {
  edits: number;
  /** The parts of the echo. Empty for a subscriber that gets no echo. */
  readonly updates: Uint8Array[];
  bytes: number;
  /** Number of committed changes that this combines. */
  takes: number;
}

export interface Batch {
  readonly number: number;
  contribution: Contribution;
  /** Each client's first clock in the batch, used to hide the batch from announced state vectors. */
  readonly starts: Map<number, number>;
  readonly wrote: Map<SubscriberId, Wrote>;
  readonly reached: Set<PeerId>;
  readonly at: number;
  asked: boolean;
}

/** The part of a committed change that a local subscriber may have written. */
export interface Authored {
  readonly contribution: Contribution;
  readonly starts: ReadonlyMap<number, number>;
  readonly edits: number;
}

/** What other peers must have of a document. A later incarnation counts too. */
export interface AwaitedState {
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly contribution: Contribution;
}

export class Account {
  /** The name, if it tracks subscribers' edits. Otherwise it includes the incarnation, whose end the account outlasts. */
  readonly key: string;
  readonly name: string;
  readonly incarnation: Incarnation;
  /** Oldest first. */
  readonly batches: Batch[] = [];
  /** Outstanding queries, oldest first. */
  readonly subjects: number[] = [];
  askAt = Number.POSITIVE_INFINITY;
  waitMs = 0;
  #next = 1;

  constructor(key: string, name: string, incarnation: Incarnation) {
    this.key = key;
    this.name = name;
    this.incarnation = incarnation;
  }

  /** Number of batches that have been queried. */
  get asked(): number {
    return this.batches.length - (this.batches.at(-1)?.asked === false ? 1 : 0);
  }

  /** When the oldest batch was committed. Infinity if there is none. */
  get since(): number {
    return this.batches[0]?.at ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the batch that the change was added to. */
  add(authored: Authored, wrote: ReadonlyMap<SubscriberId, Wrote>, now: number): Batch {
    let batch = this.batches.at(-1);
    if (batch === undefined || batch.asked) {
      batch = {
        number: this.#next++,
        contribution: new Contribution(),
        starts: new Map(),
        wrote: new Map(),
        reached: new Set(),
        at: now,
        asked: false,
      };
      this.batches.push(batch);
    }
    batch.contribution.join(authored.contribution);
    lower(batch.starts, authored.starts);
    for (const [subscriber, one] of wrote) addWrote(batch.wrote, subscriber, one);
    return batch;
  }

  /** The combined contribution of all batches. */
  union(): Contribution {
    const [first, ...rest] = this.batches;
    if (first !== undefined && rest.length === 0) return first.contribution;
    const all = new Contribution();
    for (const batch of this.batches) all.join(batch.contribution);
    return all;
  }

  /** No peer may ever confirm edits that damage has destroyed here, so their batches wait for what is left instead. */
  limitTo(intact: Lattice): void {
    for (const batch of this.batches) {
      if (!intact.covers(batch.contribution)) batch.contribution = decodeContribution(intact.encode());
    }
  }

  /** Lowers a state vector so that it excludes all unconfirmed batches. */
  hide(clocks: Map<number, number>): void {
    for (const { starts } of this.batches) {
      for (const [client, start] of starts) {
        if ((clocks.get(client) ?? 0) <= start) continue;
        if (start === 0) clocks.delete(client);
        else clocks.set(client, start);
      }
    }
  }
}

function lower(starts: Map<number, number>, other: ReadonlyMap<number, number>): void {
  for (const [client, start] of other) {
    if (start < (starts.get(client) ?? Number.POSITIVE_INFINITY)) starts.set(client, start);
  }
}

function addWrote(all: Map<SubscriberId, Wrote>, subscriber: SubscriberId, wrote: Wrote): void {
  const known = all.get(subscriber);
  if (known === undefined) return void all.set(subscriber, wrote);
  known.edits += wrote.edits;
  known.updates.push(...wrote.updates);
  known.bytes += wrote.bytes;
  known.takes += wrote.takes;
}
