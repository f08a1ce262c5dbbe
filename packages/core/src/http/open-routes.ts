/** Unauthenticated routes on the public port: health checks, and the list of writers that browsers use for failover. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { corsHeaders } from "./cors.ts";
import type { CorsHeaders } from "./cors.ts";
import { answerOptions, READ_METHODS, withoutLastSlash } from "./http.ts";
import { answerJson, targetOf } from "../base/network/http-messages.ts";
import type { Target } from "../base/network/http-messages.ts";
import { HEALTH_CHECK_WAIT_MS } from "../engine/lag-meter.ts";
import type { LagDemand } from "../engine/lag-meter.ts";
import { splitSpacePath } from "./space-path.ts";
import type { PeerStatus } from "../api/status.ts";

export interface OpenTargets {
  /** Returns why the peer is not ready, or undefined if it is. */
  readonly notReady: (maxLagMs: number | undefined, space: string | undefined) => string | undefined;
  /** Never rejects. */
  readonly measureLag: (demand: LagDemand, space: string | undefined) => Promise<void>;
  /** The body of `GET /writers`. */
  readonly writers: (space: string | undefined) => object;
  /** Whether a request can name a space, with `/NAME/readyz` or `?space=NAME`. */
  readonly hasSpaces?: boolean;
  /**
   * The origin check. Returns why a web page may not use this peer, or undefined if it may or the caller is not a page.
   */
  readonly refusal: (headers: IncomingHttpHeaders) => string | undefined;
  /** Called when a proxy has stripped the Upgrade header from a WebSocket request. */
  readonly upgradeLost?: (() => void) | undefined;
  /** Serves the HTTP API. Set only when authentication is on. */
  readonly respond?: ((request: IncomingMessage, response: ServerResponse, target: Target) => void) | undefined;
}

/** Any allowed origin may read `/writers`, because a page whose writes were rejected here needs to find a writer. */
const TO_PAGES = { "access-control-allow-origin": "*" };

const AWAITED = {
  unresolved: ["host name to resolve", "host names to resolve"],
  unlinked: ["peer to link", "peers to link"],
  syncing: ["peer to sync", "peers to sync"],
} as const;

/** Paths that this module serves even when the HTTP API is on. */
const OWN = ["/", "*", "/healthz", "/readyz", "/writers"];

const API_OFF = {
  error: "this port does not serve the HTTP API, because the peer has no authentication",
  hint: "Start the peer with --auth (embedded: the option `authorize`), or use its --admin address or control socket.",
};

/** Health checks reveal only whether the peer is usable, so they need neither authentication nor TLS. */
export function isHealthCheck(request: IncomingMessage, ofSpaceToo = false): boolean {
  const { path } = targetOf(request);
  return ["/healthz", "/readyz"].includes(withoutLastSlash(ofSpaceToo ? splitSpacePath(path).path : path));
}

/** Whether a request may come from a load balancer, which also checks `/`. */
export function isProbe(request: IncomingMessage): boolean {
  return targetOf(request).path === "/" || isHealthCheck(request, true);
}

/** Lets an allowed origin read a refusal. Cookies are harmless, because the refusal is the same for every user. */
export function corsOfRefusal({ headers }: IncomingMessage, targets: OpenTargets | undefined): CorsHeaders {
  return targets !== undefined && targets.refusal(headers) === undefined ? corsHeaders(headers, true) : {};
}

/** `targets` is undefined while the peer is starting or stopping. */
export function respondOpen(
  request: IncomingMessage,
  response: ServerResponse,
  target: Target,
  targets: OpenTargets | undefined,
): void {
  if (request.headers["sec-websocket-key"] !== undefined) return answerLostUpgrade(response, targets);
  const { path: whole, search } = target;
  const { path, space = search.get("space") ?? undefined } = targets?.hasSpaces
    ? splitSpacePath(whole)
    : { path: whole };
  const route = withoutLastSlash(path);
  if (targets?.respond !== undefined && !OWN.includes(route)) return targets.respond(request, response, target);
  const toPages = !OWN.includes(route)
    ? corsOfRefusal(request, targets)
    : route === "/writers" && targets?.refusal(request.headers) === undefined
      ? TO_PAGES
      : {};
  if (request.method === "OPTIONS") return answerOptions(response, READ_METHODS, toPages);
  // The API may be about to start, so the caller must retry rather than conclude that this port lacks it.
  if (targets === undefined && !OWN.includes(route))
    return answerJson(response, 503, { error: "the peer is starting or stopping; try again" }, { "retry-after": "1" });
  const why = OWN.includes(route) ? undefined : API_OFF;
  if (request.method !== "GET" && request.method !== "HEAD")
    return answerJson(response, 405, why ?? { error: "method not allowed" }, { allow: READ_METHODS, ...toPages });
  if (route === "/healthz") return answerJson(response, 200, { status: "ok" });
  // Load balancers check `/` by default, and other Yjs servers respond there.
  if (route === "/readyz" || route === "/") return respondReady(response, search, targets, space);
  if (route === "/writers") {
    return targets === undefined
      ? answerJson(response, 503, { status: "starting" }, toPages)
      : answerJson(response, 200, targets.writers(space), toPages);
  }
  const error = "this is a WebSocket address; plain HTTP is served only at /healthz, /readyz and /writers";
  answerJson(response, 426, { error, hint: why?.hint }, { upgrade: "websocket", connection: "Upgrade", ...toPages });
}

/**
 * Proxies such as nginx drop `Upgrade` by default but forward `Sec-WebSocket-Key`, which reveals the misconfiguration.
 */
function answerLostUpgrade(response: ServerResponse, targets: OpenTargets | undefined): void {
  targets?.upgradeLost?.();
  const error = "a proxy removed the headers Upgrade and Connection; configure it to forward them";
  answerJson(response, 426, { error }, { upgrade: "websocket", connection: "Upgrade" });
}

function respondReady(
  response: ServerResponse,
  search: URLSearchParams,
  targets: OpenTargets | undefined,
  space: string | undefined,
): void {
  const maxLagMs = readMaxLag(search);
  if (Number.isNaN(maxLagMs))
    return answerJson(response, 400, { error: "maxLagMs must be a whole number of ms, given once" });
  if (targets === undefined) return answerReady(response, "starting");
  const answer = (): void => answerReady(response, targets.notReady(maxLagMs, space));
  if (maxLagMs === undefined) return answer();
  // Only a peer that has closed during the wait cannot say whether it is ready.
  targets
    .measureLag({ maxLagMs, timeoutMs: HEALTH_CHECK_WAIT_MS }, space)
    .then(answer)
    .catch(() => answerReady(response, "stopping"));
}

function answerReady(response: ServerResponse, reason: string | undefined): void {
  return reason === undefined
    ? answerJson(response, 200, { status: "ready" })
    : answerJson(response, 503, { status: reason });
}

/** Parses `maxLagMs`. Returns undefined if it is absent, and NaN if it is invalid or repeated. */
function readMaxLag(search: URLSearchParams): number | undefined {
  const [value, ...others] = search.getAll("maxLagMs");
  if (value === undefined) return undefined;
  return others.length === 0 && /^\d{1,15}$/.test(value) ? Number(value) : Number.NaN;
}

/**
 * Returns why the peer is not ready or lags too much, or undefined if it is ready. Links affect the result only through
 * `maxLagMs`.
 */
export function notReady(status: PeerStatus, maxLagMs: number | undefined): string | undefined {
  const { state, lag, catchingUp } = status;
  if (catchingUp !== undefined) return `catching up: waiting for ${describeWait(status, catchingUp.waitingFor)}`;
  if (state === "joining") return "joining";
  if (maxLagMs === undefined) return undefined;
  if (lag.lagMs === undefined) return "this peer's replication lag is not known yet";
  return lag.lagMs > maxLagMs ? `${lag.lagMs} ms behind; the limit is ${maxLagMs} ms` : undefined;
}

/** Gives counts only, because the caller is anonymous. The status has the addresses. */
function describeWait({ clusterId, filling }: PeerStatus, awaited: readonly { readonly state: string }[]): string {
  const counts = Object.entries(AWAITED).flatMap(([state, [one, several]]) => {
    const { length } = awaited.filter((peer) => peer.state === state);
    return length === 0 ? [] : `${length} ${length === 1 ? one : several}`;
  });
  if (counts.length > 0) return counts.join(", ");
  if (clusterId === undefined) return "a peer that knows the cluster; set --cluster";
  return filling === "receiving" ? "the initial sync" : "a peer with data, or confirmation that all peers are new";
}
