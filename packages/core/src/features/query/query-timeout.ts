/** The timeout of one query, against which some of its waits for the projection do not count. */
import { YarrowError } from "@yarrow/protocol";
import type { QueryOptions } from "../../api/query.ts";
import { ChildController } from "../../base/concurrency/child-controller.ts";
import { performance } from "../../base/time/performance.ts";
import { within } from "./check-search.ts";
import { QUERY_TIMEOUT_MAX_MS, QUERY_TIMEOUT_MS } from "./query-limits.ts";

export class QueryTimeout {
  readonly ms: number;
  readonly #ended: ChildController;
  readonly #timer: NodeJS.Timeout;
  readonly #extendsUntilMs: number;
  /** Whether the current wait does not count. */
  #isExcused: (() => boolean) | undefined;

  /** Throws if the timeout is invalid or the signal is already aborted. */
  constructor({ timeoutMs, signal }: QueryOptions) {
    this.ms = within(timeoutMs ?? QUERY_TIMEOUT_MS, 1, QUERY_TIMEOUT_MAX_MS, "timeoutMs");
    signal?.throwIfAborted();
    this.#ended = new ChildController(signal);
    this.#extendsUntilMs = timeoutMs === undefined ? performance.now() + QUERY_TIMEOUT_MAX_MS : 0;
    this.#timer = setTimeout(() => this.#expire(), this.ms);
  }

  /** Aborts at the timeout, or with the caller's signal. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** The default timeout is meant for the query itself, so waits may extend it up to the largest timeout. */
  get isExtensible(): boolean {
    return performance.now() < this.#extendsUntilMs;
  }

  /** For as long as `isExcused` holds, the timeout does not expire during the wait, and starts again after it. */
  async excuse(wait: Promise<void>, isExcused: () => boolean = () => true): Promise<void> {
    this.#isExcused = isExcused;
    try {
      await wait;
      if (isExcused()) this.#timer.refresh();
    } finally {
      this.#isExcused = undefined;
    }
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#ended.release();
  }

  #expire(): void {
    if (this.#isExcused?.() === true) this.#timer.refresh();
    else this.#ended.abort(timedOut(this.ms));
  }
}

function timedOut(timeoutMs: number): YarrowError {
  return new YarrowError("YARROW_QUERY_TIMEOUT", `the query took longer than ${timeoutMs} ms and was cancelled`, {
    hint: "Narrow the query, or raise its timeout.",
  });
}
