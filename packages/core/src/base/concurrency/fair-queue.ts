/**
 * A queue with nested round-robin order. Each item has a path, such as a space, a prefix and a user. The spaces take
 * turns, then the prefixes within a space, and so on. Items with the same path leave in order of arrival.
 */

/** The branches in the order of their turns. The items are the keys of the last level. */
type Branches = Map<unknown, Branches | undefined>;

export class FairQueue<Item> {
  readonly #root: Branches = new Map();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** All paths must have the same length, and an item must not be in the queue twice. */
  add(path: readonly unknown[], item: Item): void {
    let branches = this.#root;
    for (const key of path) {
      if (!branches.has(key)) branches.set(key, new Map());
      branches = branches.get(key)!;
    }
    branches.set(item, undefined);
    this.#size++;
  }

  /** Does nothing if the item has already left. */
  delete(path: readonly unknown[], item: Item): void {
    if (remove(this.#root, [...path, item], 0)) this.#size--;
  }

  shift(): Item | undefined {
    if (this.#size === 0) return undefined;
    this.#size--;
    return takeFirst(this.#root) as Item;
  }
}

function remove(branches: Branches, path: readonly unknown[], level: number): boolean {
  const key = path[level];
  if (level === path.length - 1) return branches.delete(key);
  const below = branches.get(key);
  if (below === undefined || !remove(below, path, level + 1)) return false;
  if (below.size === 0) branches.delete(key);
  return true;
}

function takeFirst(branches: Branches): unknown {
  const [key, below] = branches.entries().next().value!;
  branches.delete(key);
  if (below === undefined) return key;
  const item = takeFirst(below);
  if (below.size > 0) branches.set(key, below);
  return item;
}
