/** The log positions at which the two peers of a link had the same documents. */
import type { ArrivalSequence } from "../store.ts";

/** Beyond this many pairs, every other one is dropped, so old positions become coarser. */
const PAIRS_MAX = 256;

interface Pair {
  readonly theirs: ArrivalSequence;
  readonly ours: ArrivalSequence;
}

export class EqualPositions {
  #pairs: Pair[] = [];

  add(theirs: ArrivalSequence, ours: ArrivalSequence): void {
    if (this.#pairs.at(-1)?.theirs === theirs) this.#pairs.pop();
    if (this.#pairs.length === PAIRS_MAX) this.#pairs = this.#pairs.filter((_pair, at) => at % 2 === 0);
    this.#pairs.push({ theirs, ours });
  }

  /** Our latest position whose documents the other peer had at or before its position `theirs`. */
  ours(theirs: ArrivalSequence): ArrivalSequence | undefined {
    return this.#pairs.findLast((pair) => pair.theirs <= theirs)?.ours;
  }
}
