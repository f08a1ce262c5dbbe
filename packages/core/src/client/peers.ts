/** The list of peers, the retry policy, access tokens and HTTP requests. */
import type { ClientError, ClientOptions, TokenScope } from "./api.ts";
import { BACKOFF_MAX_MS, BACKOFF_MS, FAILOVER_MS, TOKEN_TIMEOUT_MS } from "./limits.ts";
import { clientError } from "./store.ts";

export class Peers {
  /** WebSocket URLs without a trailing slash. Empty if the configuration is invalid. */
  readonly urls: readonly string[] = [];
  readonly error: ClientError | undefined;
  /** The index of the peer that worked last. New documents start there, and so skip a peer that is known to hang. */
  current = 0;

  constructor(peers: readonly string[]) {
    try {
      // An empty list fails here too.
      toWebSocketUrl(peers[0]!);
      this.urls = peers.map(toWebSocketUrl);
    } catch {
      this.error = clientError("config", `peers must be ws(s) URLs, got ${JSON.stringify(peers)}`);
    }
  }

  /** Exponential backoff with full jitter. The long delays come between rounds, so that failover stays fast. */
  delayMs(failures: number): number {
    const round = failures / this.urls.length;
    const isNewRound = round > 0 && round % 1 === 0;
    return Math.random() * (isNewRound ? Math.min(BACKOFF_MS * 2 ** (round - 1), BACKOFF_MAX_MS) : FAILOVER_MS);
  }
}

/** The cached access token of one document or list. */
export class Token {
  readonly #source: ClientOptions["token"];
  readonly #scope: TokenScope;
  #value: string | undefined;
  #uses = 0;

  constructor(source: ClientOptions["token"], scope: TokenScope) {
    this.#source = source;
    this.#scope = scope;
  }

  /** Resolves to the token as a query parameter. Errors: token. */
  async get(): Promise<{ token?: string }> {
    const source = this.#source;
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      const token = (this.#value ??= await Promise.race([
        typeof source === "function" ? source(this.#scope) : source,
        new Promise<never>((_, reject) => (timer = setTimeout(reject, TOKEN_TIMEOUT_MS, "timeout"))),
      ]));
      this.#uses++;
      return token ? { token } : {};
    } catch (cause) {
      throw clientError("token", `the token function failed: ${String(cause)}`, cause);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Discards the token. Returns false if this was its first use, in which case a new one would be rejected too. */
  discard(): boolean {
    const wasOld = this.#uses > 1;
    this.#value = undefined;
    this.#uses = 0;
    return wasOld;
  }
}

/** Sends an HTTP request to a peer's WebSocket URL and returns the body. Errors: denied, unavailable. */
export async function request(url: string, query: object, init: RequestInit): Promise<string> {
  let status = 0;
  try {
    const response = await fetch(`http${url.slice(2)}?${String(new URLSearchParams(query as never))}`, init);
    const text = await response.text();
    if (response.ok) return text;
    status = response.status;
    throw new Error(`${status} ${text}`);
  } catch (cause) {
    const code = status === 401 || status === 403 ? "denied" : "unavailable";
    throw clientError(code, `${url}: ${String(cause)}`, cause);
  }
}

function toWebSocketUrl(peer: string): string {
  const { href } = new URL(peer, peer[0] === "/" ? (globalThis as { location?: URL }).location : undefined);
  // The provider appends the document name, so a query or fragment cannot work.
  if (!/^(ws|http)s?:[^?#]*$/.test(href)) throw new Error(href);
  return href.replace(/^http/, "ws").replace(/\/+$/, "");
}
