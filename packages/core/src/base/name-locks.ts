/**
 * One lock per document name, for operations that read a document and then write it. The locks are local to a peer,
 * granted in order of arrival, and not reentrant. Live edits and replication do not take them.
 */
import { unlessAborted } from "./unless-aborted.ts";

export class NameLocks {
  /** For each name, resolves when its holder and everything queued behind it have released the lock. */
  readonly #tails = new Map<string, Promise<unknown>>();

  /**
   * Runs `work` with the lock. `work` may release it early, for example to wait for other peers. `signal` cancels only
   * the wait for the lock.
   */
  async hold<T>(name: string, signal: AbortSignal | undefined, work: (release: () => void) => Promise<T>): Promise<T> {
    const before = Promise.resolve(this.#tails.get(name));
    let release!: () => void;
    const released = new Promise<void>((resolve) => (release = resolve));
    const tail: Promise<unknown> = Promise.all([before, released]).then(() => {
      if (this.#tails.get(name) === tail) this.#tails.delete(name);
    });
    this.#tails.set(name, tail);
    try {
      await (signal === undefined ? before : unlessAborted(before, signal));
      return await work(release);
    } finally {
      release();
    }
  }
}
