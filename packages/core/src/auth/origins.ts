/**
 * The origin check (CORS and cross-site WebSocket protection). Browsers let any page open a WebSocket to loopback, and
 * only the `Origin` header tells pages apart. Without this check, any website could read and write a peer on the
 * visitor's own machine.
 *
 * Invariants
 * 1. Programs send no `Origin`, and installed apps and extensions send one that no website can have. Both are allowed.
 * 2. `Host` proves nothing: with DNS rebinding, any name can point to loopback and then appears in both `Host` and
 *    `Origin`.
 * 3. `authorize` may rely on cookies, which a browser sends for any page. With `authorize`, `insecure` allows no other
 *    origins. A page on the requested host is allowed, which is safe because a rebound name has no cookies.
 */
import type { IncomingHttpHeaders } from "node:http";
import type { TLSSocket } from "node:tls";
import type { AskingRequest } from "../api/auth.ts";
import { Cache } from "../base/caches/cache.ts";
import { isLoopback } from "../base/network/host-port.ts";
import type { LogLine } from "../base/monitoring/log.ts";

export interface OriginPolicy {
  /** The operator's list in normalised form, where "*" means any origin. Undefined if no list was given. */
  readonly allowOrigins: readonly string[] | undefined;
  /** Any caller that reaches the port may use it. */
  readonly insecure: boolean;
  /** Whether clients are authenticated. */
  readonly authorizes?: boolean;
}

/** Origins that are remembered as already logged. */
const TOLD_MAX = 256;
/** Longer origins are truncated in messages. */
const ORIGIN_LENGTH_MAX = 200;

export class OriginGuard {
  readonly #policy: OriginPolicy;
  readonly #log: (line: LogLine) => void;
  readonly #told = new Cache<string, true>({ sizeMax: TOLD_MAX });

  constructor(policy: OriginPolicy, log: (line: LogLine) => void) {
    this.#policy = policy;
    this.#log = log;
  }

  /**
   * Returns why a page is rejected and which setting would allow it. Undefined if it is allowed, or if the caller is no
   * page.
   */
  refusal(headers: IncomingHttpHeaders): string | undefined {
    const { origin } = headers;
    if (origin === undefined || isAllowed(origin, headers, this.#policy)) return undefined;
    const named = origin.slice(0, ORIGIN_LENGTH_MAX);
    this.#tell(named);
    return `origin ${named} is not allowed (CORS); allow it with --allow-origin ${named} (option allowOrigins)`;
  }

  #tell(origin: string): void {
    if (this.#told.peek(origin)) return;
    this.#told.set(origin, true);
    const message = "rejected a request from an origin that is not allowed (CORS)";
    const hint = `If this site is yours, start the peer with --allow-origin ${origin}.`;
    this.#log({ level: "warn", message, fields: { origin, hint } });
  }
}

function isAllowed(
  origin: string,
  headers: IncomingHttpHeaders,
  { allowOrigins: listed, insecure, authorizes }: OriginPolicy,
): boolean {
  if (listed?.includes("*") || listed?.includes(normalOrigin(origin) ?? origin)) return true;
  if (origin !== "null" && !/^https?:/i.test(origin)) return true;
  const url = URL.canParse(origin) ? new URL(origin) : undefined;
  if (url !== undefined && isLoopbackName(url.hostname)) return true;
  if (authorizes === true) return url !== undefined && isOwnPage(url, headers);
  return listed === undefined && insecure;
}

/** See invariant 3. The port is ignored, because cookies ignore it too. */
function isOwnPage({ hostname }: URL, headers: IncomingHttpHeaders): boolean {
  return [headers.host, headers["x-forwarded-host"]].some((host) => hostnameOf(host) === hostname);
}

/**
 * Whether the request's cookies may identify its user. A browser attaches them for any page, so this is stricter than
 * admission: "*", pages on this machine and extensions do not count. Without a list, a page on the requested host
 * counts whatever its port, because its server receives the same cookies anyway.
 */
export function mayUseCookies(request: AskingRequest, listed: readonly string[] | undefined): boolean {
  const { headers } = request;
  const { origin, "sec-fetch-site": site } = headers;
  // Browsers send no origin for images, scripts and links.
  if (origin === undefined) return site !== "cross-site" && site !== "same-site";
  if (!/^[a-z][a-z0-9+.-]*:\/\//i.test(origin) || !URL.canParse(origin)) return false;
  if (listed?.includes(normalOrigin(origin) ?? origin)) return true;
  const url = new URL(origin);
  const { socket } = request as { readonly socket?: Partial<TLSSocket> };
  const isSecure = socket?.encrypted === true || /^(?:https|wss)\b/i.test(String(headers["x-forwarded-proto"]));
  if (url.protocol !== "https:" && (url.protocol !== "http:" || isSecure)) return false;
  if (listed === undefined) return isOwnPage(url, headers);
  return [headers.host, headers["x-forwarded-host"]].includes(url.host);
}

/** Whether a `Host` header names this machine. */
export function isLocalHost(host: string | readonly string[]): boolean {
  return isLoopbackName(hostnameOf(host) ?? "");
}

function hostnameOf(host: string | readonly string[] | undefined): string | undefined {
  const url = `https://${typeof host === "string" ? host : ""}`;
  return URL.canParse(url) ? new URL(url).hostname : undefined;
}

function isLoopbackName(hostname: string): boolean {
  const host = hostname.replace(/^\[(.*)\]$/, "$1").replace(/\.$/, "");
  return isLoopback(host) || host.endsWith(".localhost");
}

/**
 * Normalises an origin to `https://HOST[:PORT]` as browsers send it, "null" or "*". Returns undefined for anything
 * else.
 */
export function normalOrigin(text: string): string | undefined {
  const typed = text.trim();
  if (typed === "*" || typed === "null") return typed;
  const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(typed) && URL.canParse(typed) ? new URL(typed) : undefined;
  if (url === undefined || url.host === "" || url.username !== "" || url.password !== "") return undefined;
  if (!["", "/"].includes(url.pathname) || url.search !== "" || url.hash !== "") return undefined;
  return `${url.protocol}//${url.host}`;
}
