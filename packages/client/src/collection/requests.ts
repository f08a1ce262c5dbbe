/** The requests of one direction of a collection. */
import type { Peers } from "../net/peers.ts";
import { Requester } from "../net/requester.ts";
import type { RequestError } from "../net/requester.ts";
import type { Token } from "../net/token.ts";
import { SILENCE_MS, UPLOAD_BYTES_PER_MS } from "../wire/collection-limits.ts";

export type { RequestError, Setback } from "../net/requester.ts";

const UNSUPPORTED = "this peer does not serve collections, which need release 0.4.0 or later with the HTTP API";

export class Requests extends Requester {
  readonly #prefix: string;

  constructor(peers: Peers, token: Token, prefix: string, closed: AbortSignal) {
    super(peers, token, SILENCE_MS, closed);
    this.#prefix = prefix;
  }

  /** Yields the JSON lines of the response. The peer may take `waitMs` to begin. Errors: a {@link RequestError}. */
  async *post<Line>(route: string, query: object, content: object, waitMs: number): AsyncGenerator<Line> {
    const body = JSON.stringify(content);
    try {
      yield* this.lines<Line>(route, {
        method: "POST",
        query: { ...query, prefix: this.#prefix },
        headers: { "content-type": "application/json" },
        body,
        waitMs: waitMs + body.length / UPLOAD_BYTES_PER_MS,
      });
    } catch (failure) {
      const error = failure as RequestError;
      if (error.status === 404 || error.status === 405) error.message = `${UNSUPPORTED}: ${error.message}`;
      throw error;
    }
  }
}
