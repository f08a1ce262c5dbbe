/** Sets of items by prefix. Finding those for a name takes one lookup for each length that a prefix has. */
export class PrefixSets<Item> {
  readonly #byLength = new Map<number, Map<string, Set<Item>>>();

  get isEmpty(): boolean {
    return this.#byLength.size === 0;
  }

  add(prefix: string, item: Item): void {
    const sets = this.#byLength.getOrInsertComputed(prefix.length, () => new Map());
    sets.getOrInsertComputed(prefix, () => new Set()).add(item);
  }

  delete(prefix: string, item: Item): void {
    const sets = this.#byLength.get(prefix.length);
    const items = sets?.get(prefix);
    if (sets === undefined || items?.delete(item) !== true) return;
    if (items.size === 0) sets.delete(prefix);
    if (sets.size === 0) this.#byLength.delete(prefix.length);
  }

  /** Calls `visit` for the items of each prefix of the name. It may delete them. */
  visit(name: string, visit: (item: Item) => void): void {
    for (const [length, sets] of this.#byLength) sets.get(name.slice(0, length))?.forEach(visit);
  }
}
