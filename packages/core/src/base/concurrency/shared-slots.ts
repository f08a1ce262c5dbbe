/**
 * A FIFO semaphore for jobs that tend to start at the same moment, such as the scheduled backups of all peers in a
 * process, or calls to the application. A job that runs for longer than `longMs`, if that is given, gives up its slot and
 * continues, so that it cannot hold up the others. The caller bounds both the queue and the long jobs.
 */

export class Slots {
  readonly #longMs: number | undefined;
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(count: number, longMs?: number) {
    this.#free = count;
    this.#longMs = longMs;
  }

  /** Runs `job` when a slot is free. Rejects with the signal's reason if it aborts before that. */
  async run<T>(job: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#free > 0) this.#free--;
    else await this.#wait(signal);
    let isHeld = true;
    const release = (): void => {
      if (isHeld) this.#passOn();
      isHeld = false;
    };
    const timer = this.#longMs === undefined ? undefined : setTimeout(release, this.#longMs).unref();
    try {
      return await job();
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  #wait(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        this.#waiting.delete(begin);
        reject(signal?.reason);
      };
      const begin = (): void => {
        signal?.removeEventListener("abort", onAbort);
        resolve();
      };
      signal?.addEventListener("abort", onAbort, { once: true });
      this.#waiting.add(begin);
    });
  }

  #passOn(): void {
    const [next] = this.#waiting;
    if (next === undefined) return void this.#free++;
    this.#waiting.delete(next);
    next();
  }
}
