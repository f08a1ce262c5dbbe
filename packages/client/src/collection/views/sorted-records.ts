/** The records of a list in their order, kept so that one change costs no pass over them. */
import type { Order, Position } from "../model/matcher.ts";

/** Sorting again is cheaper than inserting, once the new records are more than this share of the list. */
const INSERTED_SHARE_MAX = 0.1;

export class SortedRecords<Entry extends Position & { readonly shown: unknown }> {
  readonly #compare: Order["compare"];
  /** Both are in the list's order. */
  #entries: Entry[] = [];
  #shown: Entry["shown"][] = [];

  constructor(compare: Order["compare"]) {
    this.#compare = compare;
  }

  /** A new array of what the application sees. */
  take(): Entry["shown"][] {
    return this.#shown.slice();
  }

  add(entries: readonly Entry[]): void {
    if (entries.length > this.#entries.length * INSERTED_SHARE_MAX) {
      this.#entries = this.#entries.concat(entries).sort(this.#compare);
      this.#shown = this.#entries.map(({ shown }) => shown);
    } else {
      for (const entry of entries) this.#insert(entry);
    }
  }

  /** Replaces the entry that has the same position. */
  replace(entry: Entry): void {
    const at = this.#indexOf(entry);
    this.#entries[at] = entry;
    this.#shown[at] = entry.shown;
  }

  remove(entry: Entry): void {
    const at = this.#indexOf(entry);
    this.#entries.splice(at, 1);
    this.#shown.splice(at, 1);
  }

  #insert(entry: Entry): void {
    const last = this.#entries.at(-1);
    // Rows arrive sorted by name.
    if (!last || this.#compare(last, entry) < 0) {
      this.#entries.push(entry);
      this.#shown.push(entry.shown);
    } else {
      const at = this.#indexOf(entry);
      this.#entries.splice(at, 0, entry);
      this.#shown.splice(at, 0, entry.shown);
    }
  }

  /** Binary search: the number of records that sort before the entry. */
  #indexOf(entry: Entry): number {
    let low = 0;
    for (let high = this.#entries.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#compare(this.#entries[middle]!, entry) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
