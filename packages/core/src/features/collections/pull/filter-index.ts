/**
 * Finds the filters of names that a name passes. Filters of one length ask for the same bits, and lie side by side in
 * one array. Visiting thousands of separate objects instead would miss the processor's cache for each.
 */
import type { NameFilter } from "@yarrow/client/wire";

interface Holder {
  readonly filter: NameFilter;
}

export class FilterIndex<Item extends Holder> {
  readonly #byLength = new Map<number, FilterTable<Item>>();

  add(item: Item): void {
    const { length } = item.filter.bytes;
    this.#byLength.getOrInsertComputed(length, () => new FilterTable<Item>(length)).add(item);
  }

  /** The item must be in the index. */
  delete(item: Item): void {
    const { length } = item.filter.bytes;
    const table = this.#byLength.get(length)!;
    table.delete(item);
    if (table.isEmpty) this.#byLength.delete(length);
  }

  /** The items for which `filter.passes(probes)` holds. */
  passing(probes: readonly number[]): Item[] {
    const found: Item[] = [];
    for (const table of this.#byLength.values()) table.collect(probes, found);
    return found;
  }
}

class FilterTable<Item extends Holder> {
  readonly #rowBytes: number;
  readonly #items: Item[] = [];
  readonly #rows = new Map<Item, number>();
  #bytes: Uint8Array;

  constructor(rowBytes: number) {
    this.#rowBytes = rowBytes;
    this.#bytes = new Uint8Array(rowBytes);
  }

  get isEmpty(): boolean {
    return this.#items.length === 0;
  }

  add(item: Item): void {
    const row = this.#items.length;
    if (row * this.#rowBytes === this.#bytes.length) this.#resize(2 * row);
    this.#put(item, row);
  }

  /** The last row takes the item's place. */
  delete(item: Item): void {
    const last = this.#items.pop()!;
    if (last !== item) this.#put(last, this.#rows.get(item)!);
    this.#rows.delete(item);
    const { length } = this.#items;
    if (length > 0 && 4 * length * this.#rowBytes <= this.#bytes.length) this.#resize(2 * length);
  }

  collect(probes: readonly number[], found: Item[]): void {
    const rowBytes = this.#rowBytes;
    const bits = probes.map((probe) => probe % (8 * rowBytes));
    for (let row = 0; row < this.#items.length; row++)
      if (hasBits(this.#bytes, row * rowBytes, bits)) found.push(this.#items[row]!);
  }

  #put(item: Item, row: number): void {
    this.#items[row] = item;
    this.#rows.set(item, row);
    this.#bytes.set(item.filter.bytes, row * this.#rowBytes);
  }

  #resize(rows: number): void {
    const used = this.#bytes.subarray(0, this.#items.length * this.#rowBytes);
    this.#bytes = new Uint8Array(rows * this.#rowBytes);
    this.#bytes.set(used);
  }
}

function hasBits(bytes: Uint8Array, offset: number, bits: readonly number[]): boolean {
  for (let at = 0; at < bits.length; at++) {
    const bit = bits[at]!;
    if ((bytes[offset + (bit >> 3)]! & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}
