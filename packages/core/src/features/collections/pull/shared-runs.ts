/**
 * Lets equal requests share one run of their work.
 *
 * 1. A request joins only a run that has not begun, so the result is never older than the request. Nothing is cached.
 * 2. One run of a key works at a time, and at most one more gathers requests behind it.
 * 3. A run is aborted when all its requests have left.
 */
import { unlessAborted } from "../../../base/concurrency/unless-aborted.ts";

/** It calls `begin` before it reads anything, and stops when the signal aborts. */
export type Work<Result> = (begin: () => void, signal: AbortSignal) => Promise<Result>;

interface Run<Result> {
  readonly unwanted: AbortController;
  readonly result: Promise<Result>;
  /** Resolves when this run and the earlier ones have ended. */
  readonly ended: Promise<void>;
  isOpen: boolean;
  requests: number;
}

export class SharedRuns<Result> {
  /** The latest run of each key. */
  readonly #runs = new Map<string, Run<Result>>();

  /** Rejects with the signal's reason when it aborts. */
  async join(key: string, signal: AbortSignal, work: Work<Result>): Promise<Result> {
    signal.throwIfAborted();
    const latest = this.#runs.get(key);
    const run = latest?.isOpen ? latest : this.#start(key, latest?.ended ?? Promise.resolve(), work);
    run.requests++;
    try {
      return await unlessAborted(run.result, signal);
    } finally {
      if (--run.requests === 0 && signal.aborted) {
        run.isOpen = false;
        run.unwanted.abort(signal.reason);
      }
    }
  }

  #start(key: string, previous: Promise<void>, work: Work<Result>): Run<Result> {
    const unwanted = new AbortController();
    const close = (): void => void (run.isOpen = false);
    const end = (): void => {
      close();
      if (this.#runs.get(key) === run) this.#runs.delete(key);
    };
    const result = previous.then(() => work(close, unwanted.signal));
    const run: Run<Result> = { unwanted, result, ended: result.then(end, end), isOpen: true, requests: 0 };
    this.#runs.set(key, run);
    return run;
  }
}
