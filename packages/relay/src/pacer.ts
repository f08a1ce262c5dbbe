/**
 * Paces the broadcasts of crowded documents. Each broadcast costs one socket write per member of the crowd, so items
 * that arrive within a document's interval wait and then leave together. The first item after a pause does not wait.
 */

/** How much of a document's queue leaves now, and when more may follow. */
export interface Pace<T> {
  /** Gets the waiting items in order, and returns how many of them leave. Default: all. */
  readonly count?: (items: ReadonlySet<T>) => number;
  readonly intervalMs: number;
}

interface Queue<T> {
  readonly items: Set<T>;
  readyAt: number;
}

export class Pacer<T> {
  /** A document stays here for one interval after its last item has left. */
  readonly #queues = new Map<string, Queue<T>>();

  /** An item that is already waiting keeps its place. */
  add(name: string, item: T): void {
    this.#queues.getOrInsertComputed(name, () => ({ items: new Set(), readyAt: 0 })).items.add(item);
  }

  delete(name: string, item: T): void {
    this.#queues.get(name)?.items.delete(item);
  }

  isWaiting(name: string): boolean {
    return (this.#queues.get(name)?.items.size ?? 0) > 0;
  }

  /** Removes and returns a document's items, or those of all documents, whether or not they are due. */
  takeAll(name?: string): T[] {
    const taken: T[] = [];
    for (const queue of name === undefined ? this.#queues.values() : [this.#queues.get(name)]) {
      for (const item of queue?.items ?? []) taken.push(item);
      queue?.items.clear();
    }
    return taken;
  }

  takeDue(now: number, paceOf: (name: string) => Pace<T>): T[] {
    const due: T[] = [];
    for (const [name, queue] of this.#queues) {
      if (now < queue.readyAt) continue;
      if (queue.items.size === 0) {
        this.#queues.delete(name);
        continue;
      }
      const { count, intervalMs } = paceOf(name);
      const end = due.length + (count?.(queue.items) ?? queue.items.size);
      for (const item of queue.items) {
        if (due.length === end) break;
        due.push(item);
        queue.items.delete(item);
      }
      queue.readyAt = now + intervalMs;
    }
    return due;
  }

  nextDeadline(): number {
    let next = Infinity;
    for (const { items, readyAt } of this.#queues.values()) if (items.size > 0) next = Math.min(next, readyAt);
    return next;
  }
}
