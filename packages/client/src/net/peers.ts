/** The list of peers, the retry policy and HTTP requests. */
import type { ClientError } from "../base/api.ts";
import { Connections } from "./connections.ts";
import { BACKOFF_MAX_MS, BACKOFF_MS, FAILOVER_MS } from "../wire/limits.ts";
import { clientError, corsHint } from "../base/store.ts";

const DENIED = [401, 403];

/** The origins of the peers that have let this page read a response to a request with cookies. */
const allowsCookies = new Set<string>();

export class Peers {
  /** WebSocket URLs without a trailing slash. Empty if the configuration is invalid. */
  readonly urls: readonly string[] = [];
  readonly error: ClientError | undefined;
  readonly connections = new Connections();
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
}

/**
 * The longest delay before the next attempt, of which the caller takes a random part. The long delays come between
 * rounds over all peers, so that failover stays fast.
 */
export function backoffMs(failures: number, peers: number): number {
  const round = failures / peers;
  return round > 0 && round % 1 === 0 ? Math.min(BACKOFF_MS * 2 ** (round - 1), BACKOFF_MAX_MS) : FAILOVER_MS;
}

/**
 * Sends an HTTP request to a peer's WebSocket URL and returns the body. Errors: denied, invalid if the peer would reject
 * the request again, and unavailable.
 */
export async function request(
  url: string,
  token: string | undefined,
  query: object,
  init: RequestInit,
): Promise<string> {
  const params = new URLSearchParams(query as never);
  const headers = new Headers(init.headers);
  // Proxies log URLs, so the token goes there only if a header cannot hold its characters.
  if (token && /[^ -~]/.test(token.trim())) params.set("token", token);
  else if (token) headers.set("authorization", `Bearer ${token.trim()}`);
  let status = 0;
  try {
    const response = await fetchAsUser(`http${url.slice(2)}?${String(params)}`, { ...init, headers });
    const text = await response.text();
    if (response.ok) return text;
    status = response.status;
    throw new Error(`${status} ${text}`);
  } catch (cause) {
    throw clientError(
      DENIED.includes(status) ? "denied" : [400, 404, 405, 421, 426].includes(status) ? "invalid" : "unavailable",
      `${url}: ${corsHint(url, cause) || String(cause)}`,
      cause,
    );
  }
}

/**
 * Repeats a request without a token with cookies, if a peer on another origin refuses it. They are not sent at once,
 * because the browser would hide every response of a peer that does not allow them.
 */
export async function fetchAsUser(url: string, init: RequestInit & { readonly headers: Headers }): Promise<Response> {
  if (init.credentials || init.headers.has("authorization")) return fetch(url, init);
  const { origin } = new URL(url);
  const first = allowsCookies.has(origin) ? undefined : await fetch(url, init);
  if (first && !(first.type === "cors" && DENIED.includes(first.status))) return first;
  try {
    const response = await fetch(url, { ...init, credentials: "include" });
    allowsCookies.add(origin);
    return response;
  } catch (error) {
    allowsCookies.delete(origin);
    if (first) return first;
    throw error;
  }
}

function toWebSocketUrl(peer: string): string {
  const { href } = new URL(peer, peer[0] === "/" ? globalThis.location?.href : undefined);
  // The provider appends the document name, so a query or fragment cannot work.
  if (!/^(ws|http)s?:[^?#]*$/.test(href)) throw new Error(href);
  return href.replace(/^http/, "ws").replace(/\/+$/, "");
}
