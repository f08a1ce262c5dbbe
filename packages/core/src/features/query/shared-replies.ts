/**
 * Request coalescing for queries. Identical queries on the same projection run once, which helps when every visitor of
 * a page sends the same query.
 *
 * 1. The projection's version is part of the key, so no caller sees an older state than an earlier caller did.
 * 2. A result is shared for at most QUERY_SHARED_MS, because a query may use the current time.
 * 3. A query is cancelled only when its last caller has stopped waiting, regardless of which caller started it.
 */
import { Cache } from "../../base/caches/cache.ts";
import { performance } from "../../base/time/performance.ts";
import { unlessAborted } from "../../base/concurrency/unless-aborted.ts";
import type { QueryReply } from "./query-child.ts";
import { QUERY_SHARED_BYTES_MAX, QUERY_SHARED_MAX, QUERY_SHARED_MS } from "./query-limits.ts";

interface Flight {
  readonly askedMs: number;
  readonly ended: AbortController;
  readonly reply: Promise<QueryReply>;
  askers: number;
}

export class SharedReplies {
  readonly #flights = new Cache<string, Flight>({ sizeMax: QUERY_SHARED_MAX });

  /**
   * Returns the result for `key`, and calls `ask` only if there is no recent one. Rejects with the signal's reason when
   * aborted.
   */
  async reply(
    key: string,
    signal: AbortSignal,
    ask: (ended: AbortSignal) => Promise<QueryReply>,
  ): Promise<{ readonly reply: QueryReply; readonly shared: boolean }> {
    signal.throwIfAborted();
    const found = this.#flights.peek(key);
    const shared = found !== undefined && performance.now() - found.askedMs <= QUERY_SHARED_MS;
    const flight = shared ? found : this.#start(key, ask);
    flight.askers++;
    try {
      return { reply: await unlessAborted(flight.reply, signal), shared };
    } finally {
      flight.askers--;
      if (flight.askers === 0 && signal.aborted) this.#end(key, flight, signal.reason);
    }
  }

  #start(key: string, ask: (ended: AbortSignal) => Promise<QueryReply>): Flight {
    const ended = new AbortController();
    const flight: Flight = { askedMs: performance.now(), ended, reply: ask(ended.signal), askers: 0 };
    this.#flights.set(key, flight);
    flight.reply.then(
      ({ rows }) => {
        const left = flight.askedMs + QUERY_SHARED_MS - performance.now();
        if (rows.length > QUERY_SHARED_BYTES_MAX || left <= 0) this.#forget(key, flight);
        else setTimeout(() => this.#forget(key, flight), left).unref();
      },
      () => this.#forget(key, flight),
    );
    return flight;
  }

  #end(key: string, flight: Flight, reason: unknown): void {
    this.#forget(key, flight);
    flight.ended.abort(reason);
  }

  #forget(key: string, flight: Flight): void {
    if (this.#flights.peek(key) === flight) this.#flights.delete(key);
  }
}
