/** Measures true replication lag, using one reader per peer and this process's clock. */
import { clockMs, readStamps } from "../clients/keystrokes.ts";

/** Records when each update was seen at each peer of a chain. The first peer is the writer. */
export class LagTruth {
  readonly #numbers = new Map<number, number>();
  readonly #seenAt: (number | undefined)[][];
  readonly #firstMissing: number[];

  constructor(peers: number) {
    this.#seenAt = Array.from({ length: peers }, () => []);
    this.#firstMissing = Array.from({ length: peers }, () => 0);
  }

  get written(): number {
    return this.#numbers.size;
  }

  wrote(stampMs: number): void {
    this.#numbers.set(stampMs, this.#numbers.size);
  }

  /** Records a frame from the peer at this position in the chain. */
  received(place: number, frame: Buffer): void {
    const now = clockMs();
    const seenAt = this.#seenAt[place] ?? [];
    readStamps(frame, (stampMs) => {
      const number = this.#numbers.get(stampMs);
      if (number !== undefined) seenAt[number] ??= now;
    });
    let first = this.#firstMissing[place] ?? 0;
    while (seenAt[first] !== undefined) first++;
    this.#firstMissing[place] = first;
  }

  /** True when every peer has shown everything. */
  get settled(): boolean {
    return this.#firstMissing.every((first) => first === this.written);
  }

  /** The age of the oldest committed update that this peer still lacks, or 0 if it has them all. */
  lagMs(place: number): number {
    const committedAt = this.#seenAt[0]?.[this.#firstMissing[place] ?? 0];
    return committedAt === undefined ? 0 : Math.max(0, clockMs() - committedAt);
  }

  /** Sorted latencies from the commit at the writer to this peer, for a range of updates. */
  latencies(place: number, from = 0, to = Number.POSITIVE_INFINITY): number[] {
    const found: number[] = [];
    for (const [number, committedAt] of (this.#seenAt[0] ?? []).entries()) {
      const seenAt = this.#seenAt[place]?.[number];
      if (number >= from && number < to && committedAt !== undefined && seenAt !== undefined)
        found.push(seenAt - committedAt);
    }
    return found.sort((a, b) => a - b);
  }
}
