/**
 * Counts the recent work of one replica by document and by user, in bounded memory.
 *
 * Invariants
 * 1. Each period has its own tables, which are dropped whole when the period leaves the window. An idle peer therefore
 *    keeps no table and no timer.
 * 2. A full table drops its lighter half. As in the Space-Saving algorithm, a key that enters afterwards ranks as if it
 *    had done the work of the heaviest dropped one, so a flood of other keys cannot keep a busy key out.
 * 3. A count is never too high. It is too low only for a key that was dropped earlier in a period.
 */

/** How far back `yarrow top` looks, at most. */
export const ACTIVITY_WINDOW_MS = 300_000;
/** The window moves in steps of this length. */
const ACTIVITY_PERIOD_MS = 60_000;
/** Documents, users and anonymous addresses that are each counted per period. Higher: about 1 KB more memory for each. */
export const ACTIVITY_KEYS_MAX = 512;

/** Rough costs, in received messages. They only rank keys against each other. */
const OPEN_COST = 10;
const DELIVERY_COST = 1 / 4;
const BYTE_COST = 1 / 4_096;

export interface Counts {
  /** Client sessions that were opened. */
  opens: number;
  /** Messages from clients, and HTTP requests. */
  messages: number;
  /** Commits that changed the document, also for other peers and embedded handles. Always 0 for a user. */
  commits: number;
  receivedBytes: number;
  sentBytes: number;
  /** The estimated work behind the other counts. */
  cost: number;
}

export type Dimension = "documents" | "users" | "addresses";

/** The source of some work. It counts for the address if there is no user, and for no document without a name. */
export interface Actor {
  readonly name: string | undefined;
  readonly user: string;
  readonly address: string;
}

type Period = Readonly<Record<Dimension, Table>>;

export class Activity {
  /** The periods in the window, with the timers that end and drop each. */
  readonly #periods = new Map<Period, readonly NodeJS.Timeout[]>();
  #current: Period | undefined;

  opened(actor: Actor): void {
    this.#count(actor, 1, 0, 0, 0, OPEN_COST);
  }

  received(actor: Actor, messages: number, bytes: number): void {
    this.#count(actor, 0, messages, bytes, 0, messages + bytes * BYTE_COST);
  }

  sent(actor: Actor, bytes: number): void {
    this.#count(actor, 0, 0, 0, bytes, DELIVERY_COST + bytes * BYTE_COST);
  }

  committed(name: string): void {
    const counts = this.#period().documents.charge(name, 1);
    counts.commits += 1;
  }

  /** Adds the counts of the window to `sums`, and returns the total cost, including that of dropped keys. */
  addTo(sums: Map<string, Counts>, dimension: Dimension): number {
    let total = 0;
    for (const { [dimension]: table } of this.#periods.keys()) {
      total += table.cost;
      for (const [key, counts] of table.rows) {
        const sum = sums.getOrInsertComputed(key, noCounts);
        for (const field of Object.keys(sum) as (keyof Counts)[]) sum[field] += counts[field];
      }
    }
    return total;
  }

  close(): void {
    for (const timer of [...this.#periods.values()].flat()) clearTimeout(timer);
  }

  /** It runs for every message and every recipient, so it allocates nothing for a known key. */
  #count(actor: Actor, opens: number, messages: number, receivedBytes: number, sentBytes: number, cost: number): void {
    const { documents, users, addresses } = this.#period();
    const { name, user, address } = actor;
    add(
      user === "" ? addresses.charge(address, cost) : users.charge(user, cost),
      opens,
      messages,
      receivedBytes,
      sentBytes,
    );
    if (name !== undefined) add(documents.charge(name, cost), opens, messages, receivedBytes, sentBytes);
  }

  #period(): Period {
    return (this.#current ??= this.#beginPeriod());
  }

  #beginPeriod(): Period {
    const period = { documents: new Table(), users: new Table(), addresses: new Table() };
    this.#periods.set(period, [
      setTimeout(() => (this.#current = undefined), ACTIVITY_PERIOD_MS).unref(),
      setTimeout(() => this.#periods.delete(period), ACTIVITY_WINDOW_MS).unref(),
    ]);
    return period;
  }
}

interface Row extends Counts {
  /** The most that the key can have cost before it entered the table. */
  readonly headStart: number;
}

class Table {
  rows = new Map<string, Row>();
  cost = 0;
  #headStart = 0;

  charge(key: string, cost: number): Counts {
    const row = this.rows.get(key) ?? this.#enter(key);
    row.cost += cost;
    this.cost += cost;
    return row;
  }

  #enter(key: string): Row {
    if (this.rows.size >= ACTIVITY_KEYS_MAX) {
      const ranked = [...this.rows].sort(([, a], [, b]) => rankOf(b) - rankOf(a));
      this.#headStart = rankOf(ranked[ACTIVITY_KEYS_MAX / 2]![1]);
      this.rows = new Map(ranked.slice(0, ACTIVITY_KEYS_MAX / 2));
    }
    const row = {
      opens: 0,
      messages: 0,
      commits: 0,
      receivedBytes: 0,
      sentBytes: 0,
      cost: 0,
      headStart: this.#headStart,
    };
    this.rows.set(key, row);
    return row;
  }
}

function rankOf({ cost, headStart }: Row): number {
  return cost + headStart;
}

function noCounts(): Counts {
  return { opens: 0, messages: 0, commits: 0, receivedBytes: 0, sentBytes: 0, cost: 0 };
}

function add(counts: Counts, opens: number, messages: number, receivedBytes: number, sentBytes: number): void {
  counts.opens += opens;
  counts.messages += messages;
  counts.receivedBytes += receivedBytes;
  counts.sentBytes += sentBytes;
}
