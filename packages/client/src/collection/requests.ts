/** The HTTP requests of one direction of a collection, with their failover. */
import type { ClientError } from "../base/api.ts";
import { SILENCE_MS, UPLOAD_BYTES_PER_MS } from "../wire/collection-limits.ts";
import { backoffMs, fetchAsUser } from "../net/peers.ts";
import type { Peers } from "../net/peers.ts";
import { clientError, corsHint } from "../base/store.ts";
import type { Token } from "../net/token.ts";

/** A failed request. `status` is that of the peer's response, if there was one. */
export type RequestError = ClientError & { readonly status?: number };

export interface Setback {
  readonly connection: "connecting" | "offline" | "refused";
  readonly error: ClientError;
  readonly delayMs: number;
}

const CODES: Readonly<Record<number, ClientError["code"]>> = {
  400: "invalid",
  401: "denied",
  403: "denied",
  404: "invalid",
  405: "invalid",
  413: "too-large",
  421: "invalid",
  426: "invalid",
};
const UNSUPPORTED = "this peer does not serve collections, which need release 0.4.0 or later with the HTTP API";

export class Requests {
  /** The index of the peer to ask. */
  peer: number;
  /** Since the last success. */
  failures = 0;
  readonly #peers: Peers;
  readonly #token: Token;
  readonly #prefix: string;
  readonly #closed: AbortSignal;
  /** Consecutive peers that have rejected the request. */
  #rejections = 0;

  constructor(peers: Peers, token: Token, prefix: string, closed: AbortSignal) {
    this.peer = peers.current;
    this.#peers = peers;
    this.#token = token;
    this.#prefix = prefix;
    this.#closed = closed;
  }

  get url(): string {
    return this.#peers.urls[this.peer]!;
  }

  /** Yields the JSON lines of the response. The peer may take `waitMs` to begin. Errors: a {@link RequestError}. */
  async *post<Line>(route: string, query: object, content: object, waitMs: number): AsyncGenerator<Line> {
    const { urls } = this.#peers;
    const url = `${this.url}/${route}`;
    const token = (await this.#token.get())?.trim();
    const params = new URLSearchParams({ ...query, prefix: this.#prefix });
    const headers = new Headers({ "content-type": "application/json" });
    // Proxies log URLs, so the token goes there only if a header cannot hold its characters.
    if (token && /[^ -~]/.test(token)) params.set("token", token);
    else if (token) headers.set("authorization", `Bearer ${token}`);
    const body = JSON.stringify(content);
    const abort = new AbortController();
    const stop = (): void => abort.abort();
    const silenceMs = SILENCE_MS * (1 + Math.floor(this.failures / urls.length));
    /** Only the time spent waiting for the peer counts, so a long transfer or a busy page causes no timeout. */
    const inTime = async <Result>(pending: Promise<Result>, extraMs: number): Promise<Result> => {
      const timer = setTimeout(() => abort.abort(new Error("timeout")), silenceMs + extraMs);
      try {
        return await pending;
      } finally {
        clearTimeout(timer);
      }
    };
    this.#closed.addEventListener("abort", stop);
    let status = 0;
    try {
      this.#closed.throwIfAborted();
      const sent = fetchAsUser(`http${url.slice(2)}?${String(params)}`, {
        method: "POST",
        headers,
        body,
        signal: abort.signal,
      });
      const response = await inTime(sent, waitMs + body.length / UPLOAD_BYTES_PER_MS);
      if (!response.ok) {
        const text = await inTime(response.text(), 0);
        ({ status } = response);
        throw new Error(`${status} ${status === 404 || status === 405 ? `${UNSUPPORTED}: ` : ""}${text.trim()}`);
      }
      const reader = (response.body as ReadableStream<Uint8Array>).getReader();
      const decoder = new TextDecoder();
      for (let rest = ""; ;) {
        const { done, value } = await inTime(reader.read(), 0);
        if (done) return;
        const lines = decoder.decode(value, { stream: true }).split("\n");
        lines[0] = rest + lines[0]!;
        rest = lines.pop()!;
        for (const line of lines) yield JSON.parse(line) as Line;
      }
    } catch (cause) {
      const code = String(cause).includes("YARROW_FOLLOWER") ? "read-only" : (CODES[status] ?? "unavailable");
      throw Object.assign(clientError(code, `${url}: ${corsHint(url, cause) || (cause as Error).message}`, cause), {
        status,
      });
    } finally {
      this.#closed.removeEventListener("abort", stop);
      stop();
    }
  }

  succeeded(): void {
    this.failures = this.#rejections = 0;
  }

  /** Chooses the peer for the next attempt. A refusal may pass too, so it only makes the delay longer. */
  failed(error: ClientError): Setback {
    const { length } = this.#peers.urls;
    const isDenied = error.code === "denied";
    const hadOldToken = isDenied && this.#token.discard();
    if (!hadOldToken) this.peer = (this.peer + 1) % length;
    // Another peer may host the space, or run a later release.
    this.#rejections = error.code === "invalid" ? this.#rejections + 1 : 0;
    const isRefused = isDenied ? !hadOldToken : error.code === "too-large" || this.#rejections >= length;
    const failures = ++this.failures;
    return {
      connection: isRefused ? "refused" : hadOldToken || failures < length ? "connecting" : "offline",
      error,
      delayMs: Math.random() * backoffMs(isRefused ? failures * length : failures, length),
    };
  }
}
