/** A FIFO semaphore for each key. A key that is not in use takes no memory. */
import { firstOf, whenAborted } from "./waits.ts";

interface Lane {
  running: number;
  readonly waiting: Set<() => void>;
}

export class KeyedSlots<Key> {
  readonly #count: number;
  readonly #lanes = new Map<Key, Lane>();

  constructor(count: number) {
    this.#count = count;
  }

  /** Runs `job` when one of the key's slots is free. Rejects with the signal's reason if it aborts before that. */
  async run<T>(key: Key, signal: AbortSignal, job: () => Promise<T>): Promise<T> {
    const lane = this.#lanes.getOrInsertComputed(key, () => ({ running: 0, waiting: new Set() }));
    let hasSlot = false;
    const whenFree = (wake: () => void): (() => void) => {
      const begin = (): void => {
        lane.waiting.delete(begin);
        lane.running++;
        hasSlot = true;
        wake();
      };
      if (lane.running < this.#count) begin();
      else lane.waiting.add(begin);
      return () => void lane.waiting.delete(begin);
    };
    try {
      await firstOf(whenFree, whenAborted(signal));
      signal.throwIfAborted();
      return await job();
    } finally {
      if (hasSlot) this.#passOn(key, lane);
    }
  }

  #passOn(key: Key, lane: Lane): void {
    lane.running--;
    const [next] = lane.waiting;
    if (next !== undefined) next();
    else if (lane.running === 0) this.#lanes.delete(key);
  }
}
