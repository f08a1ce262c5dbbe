/** A sliding window for deduplicating sequence numbers: a contiguous mark, plus a bounded set of numbers above it. */

export class Window {
  readonly #max: number;
  /** Every number up to this one was seen or has been given up on. */
  #mark: number;
  /** The highest number that was given up on. */
  #skipped = 0;
  readonly #beyond = new Set<number>();

  /** Starts below `first`, because messages can be reordered and earlier ones may still arrive. */
  constructor(first: number, max: number) {
    this.#max = max;
    this.#mark = Math.max(0, first - 1 - Math.floor(max / 2));
  }

  has(number: number): boolean {
    return number <= this.#mark || this.#beyond.has(number);
  }

  /** True if the window may have moved past this number without seeing it. */
  mayHaveSkipped(number: number): boolean {
    return number <= this.#skipped;
  }

  /** Returns true the first time a number is given. */
  add(number: number): boolean {
    if (this.has(number)) return false;
    // Passing each number through the set would make V8 allocate a new table for almost every message.
    if (number === this.#mark + 1) this.#mark++;
    else this.#beyond.add(number);
    if (this.#beyond.size > this.#max) this.#mark = this.#skipped = this.#lowestBeyond() - 1;
    while (this.#beyond.delete(this.#mark + 1)) this.#mark++;
    return true;
  }

  /** Awareness for other peers leaves short gaps all the time, so the numbers just above the mark are tried first. */
  #lowestBeyond(): number {
    for (let step = 1; step <= this.#max; step++) if (this.#beyond.has(this.#mark + step)) return this.#mark + step;
    return Math.min(...this.#beyond);
  }
}
