/** The requests of one direction of a collection, and the delays between them. */
import { clientError } from "../base/store.ts";
import type { ClientInternals } from "../document/internals.ts";
import { LastingRequester } from "../net/lasting-requester.ts";
import type { Answer, Call, RequestError } from "../net/requester.ts";
import type { Token } from "../net/token.ts";
import { overlap, watchForgotten } from "../storage/forgotten.ts";
import type { Forgotten } from "../storage/forgotten.ts";
import { SILENCE_MS } from "../wire/collection-limits.ts";
import { PartSender } from "./body-parts.ts";
import { TokenTenure } from "./token-tenure.ts";

export type { Setback } from "../net/lasting-requester.ts";
export type { RequestError } from "../net/requester.ts";

export class Requests extends LastingRequester {
  readonly token: Token;
  readonly tenure: TokenTenure;
  readonly #prefix: string;
  readonly #closed: AbortController;
  readonly #forgotten: Forgotten;
  readonly #sleepers = new Set<() => void>();
  readonly #parts = new PartSender(this, (path, call) => super.send(path, call));

  constructor(client: ClientInternals, token: Token, prefix: string, closed = new AbortController()) {
    super(client.peers, token, SILENCE_MS, closed.signal, postOf({ prefix }, { wanted: [] }, 0));
    this.token = token;
    this.tenure = TokenTenure.of(token);
    this.#prefix = prefix;
    this.#closed = closed;
    this.#forgotten = client.forgotten;
    closed.signal.addEventListener("abort", client.on("online", this.wake));
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  override send(path: string, call: Call = {}): Promise<Answer> {
    return this.#parts.send(path, call);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#sleepers.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, this.isClosed ? 0 : delayMs);
      this.#sleepers.add(wake);
    });
  }

  /** Skips the rest of any delay, because the network is back. */
  readonly wake = (): void => this.#sleepers.forEach((wake) => wake());

  close(): void {
    this.#closed.abort();
    this.wake();
  }

  /** Whether the peer has any record under the prefix. Errors: a {@link RequestError}. */
  async hasRecords(): Promise<boolean> {
    const answer = await this.send("documents", { query: { prefix: this.#prefix, limit: 1 } });
    return (await this.json<{ documents: unknown[] }>(answer)).documents.length > 0;
  }

  /** Yields the JSON lines of the response. The peer may take `waitMs` to begin. Errors: a {@link RequestError}. */
  async *post<Line>(
    route: string,
    query: object,
    content: object,
    waitMs: number,
    options?: Pick<Call, "signal" | "onStreamed">,
  ): AsyncGenerator<Line> {
    const isWrite = route === "documents";
    const isPoll = "since" in content;
    const call = {
      ...postOf({ ...query, prefix: this.#prefix }, content, waitMs),
      ...options,
      isLarge: !isWrite && !isPoll,
    };
    const isOutdated = watchForgotten(this.#forgotten, (prefix) => overlap(prefix, this.#prefix));
    if (isWrite) this.selectBest();
    try {
      const lines = isPoll ? this.poll<Line>(route, call) : this.lines<Line>(route, call);
      for await (const line of lines) {
        if (isOutdated()) throw outdatedAnswer();
        yield line;
      }
    } catch (failure) {
      const error = failure as RequestError;
      if (error.status === 405) error.message = whyUnsupported(this.url, error);
      throw error;
    }
  }
}

/** The request must be repeated, because the user may no longer have the right to its answer. */
export function outdatedAnswer(): RequestError {
  return clientError("unavailable", "the peer's response is from before a prefix was forgotten");
}

export function cutOff(): RequestError {
  return clientError("unavailable", "the peer's response was cut off");
}

/** A peer with a hint has the HTTP API turned off. Any other refusal is that of a proxy or an embedding server. */
function whyUnsupported(url: string, { reply, message }: RequestError): string {
  if (typeof reply?.hint !== "string")
    return `collections need POST /changes and POST /documents at ${url}: ${message}`;
  return `${reply.error}. Collections need that API at ${url}. ${reply.hint}`;
}

function postOf(query: object, content: object, waitMs: number): Call {
  const body = JSON.stringify(content);
  const headers = { "content-type": "application/json" };
  return { method: "POST", query, headers, body, waitMs };
}
