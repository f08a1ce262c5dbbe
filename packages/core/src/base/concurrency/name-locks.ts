/**
 * One lock per document name, for operations that read a document and then write it. The locks are local to a peer,
 * granted in order of arrival, and not reentrant. Live edits and replication do not take them.
 */
import { unlessAborted } from "./unless-aborted.ts";

/** Releases a lock. Only its first call has an effect. */
export type Release = () => void;

export class NameLocks {
  /** For each name that is held, the functions that grant its lock to those who wait. */
  readonly #waiting = new Map<string, (() => void)[]>();

  /**
   * Runs `work` with the lock, never synchronously. `work` may release it early, for example to wait for other peers.
   * `signal` cancels only the wait for the lock.
   */
  async hold<T>(name: string, signal: AbortSignal | undefined, work: (release: Release) => Promise<T>): Promise<T> {
    signal?.throwIfAborted();
    await this.#acquire(name, signal);
    const release = this.#releaseOf(name);
    try {
      signal?.throwIfAborted();
      return await work(release);
    } finally {
      release();
    }
  }

  /** Takes the lock at once. Returns undefined if it is held. */
  tryHold(name: string): Release | undefined {
    if (this.#waiting.has(name)) return undefined;
    this.#waiting.set(name, []);
    return this.#releaseOf(name);
  }

  #releaseOf(name: string): Release {
    let isHeld = true;
    return () => {
      if (isHeld) this.#passOn(name);
      isHeld = false;
    };
  }

  /** A free lock needs no promise and no listener. */
  #acquire(name: string, signal: AbortSignal | undefined): Promise<void> | undefined {
    const waiting = this.#waiting.get(name);
    if (waiting === undefined) return void this.#waiting.set(name, []);
    const granted = new Promise<void>((resolve) => waiting.push(resolve));
    if (signal === undefined) return granted;
    return unlessAborted(granted, signal).catch((reason: unknown) => {
      void granted.then(() => this.#passOn(name));
      throw reason;
    });
  }

  #passOn(name: string): void {
    const next = this.#waiting.get(name)!.shift();
    if (next === undefined) this.#waiting.delete(name);
    else next();
  }
}
