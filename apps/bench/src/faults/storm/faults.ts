/** The fault proxy's current rules for each pair of peers, and counters of their effects. */

/** A peer by its number in the run. */
export type PeerIndex = number;

/** The active faults in one direction. Faults can overlap, and each lasts until it is undone. */
interface Rules {
  /** Each byte arrives this much later, in order. */
  delayMs: number;
  /** One write is held and reading stops, which creates backpressure at the sender. */
  stalls: number;
  /** Bytes are read and dropped. A connection that has lost bytes stays dead, and neither end is notified. */
  holes: number;
  /** New connections are reset at once. */
  refusals: number;
}

/** Counts the faults that affected real traffic. A fault on an idle link tests nothing. */
export interface Felt {
  delayedBytes: number;
  /** Writes that were read and held, while later data waited at the sender. */
  stalledWrites: number;
  swallowedBytes: number;
  /** Connections that lost bytes in one direction while the other went on. */
  oneWayConnections: number;
  halfClosed: number;
  /** Connections reset in the middle of a write. */
  cutShort: number;
  /** Connections reset between two writes, by an outage. */
  reset: number;
  refused: number;
}

export class Faults {
  readonly felt: Felt = {
    delayedBytes: 0,
    stalledWrites: 0,
    swallowedBytes: 0,
    oneWayConnections: 0,
    halfClosed: 0,
    cutShort: 0,
    reset: 0,
    refused: 0,
  };
  private readonly rulesByDirection = new Map<string, Rules>();
  private readonly watchers = new Set<() => void>();

  /** The live rules for one direction. It always returns the same object. */
  of(from: PeerIndex, to: PeerIndex): Readonly<Rules> {
    return this.mutable(from, to);
  }

  /** Applies a fault to one direction and returns a function that undoes it. Call that only once. */
  begin(from: PeerIndex, to: PeerIndex, change: Partial<Rules>): () => void {
    const rules = this.mutable(from, to);
    this.add(rules, change, 1);
    return () => this.add(rules, change, -1);
  }

  /** Calls `look` after every rule change. Returns a function that unsubscribes. */
  watch(look: () => void): () => void {
    this.watchers.add(look);
    return () => this.watchers.delete(look);
  }

  private add(rules: Rules, change: Partial<Rules>, sign: 1 | -1): void {
    for (const name of ["delayMs", "stalls", "holes", "refusals"] as const) rules[name] += sign * (change[name] ?? 0);
    for (const look of this.watchers) look();
  }

  private mutable(from: PeerIndex, to: PeerIndex): Rules {
    const key = `${from}>${to}`;
    let rules = this.rulesByDirection.get(key);
    if (rules === undefined) {
      rules = { delayMs: 0, stalls: 0, holes: 0, refusals: 0 };
      this.rulesByDirection.set(key, rules);
    }
    return rules;
  }
}
