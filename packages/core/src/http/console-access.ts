/**
 * Authentication for the console, with one-time codes and limited tokens.
 *
 * A URL that is passed to a browser appears in the process list and in the browser's history, so it never contains the
 * admin token. It contains a one-time code, which the page exchanges for a token. That token is an expiry time, and an
 * author if it may write, signed with the admin token. It therefore survives a restart, and rotating the admin token
 * revokes it.
 */
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { Cache } from "../base/caches/cache.ts";
import type { HttpRequest } from "./guard.ts";
import type { Caller } from "./route.ts";

/** Long enough to copy a printed URL and open an SSH tunnel. */
export const CODE_LIFETIME_MS = 5 * 60_000;
export const TOKEN_LIFETIME_MS = 12 * 60 * 60_000;
/** Beyond this number of unused codes, the oldest is discarded. */
export const CODES_MAX = 64;

/** The only routes on which a writing token can do more than read. A right would not do, because `manage` can erase. */
const WRITING_ROUTES: ReadonlySet<string | undefined> = new Set([
  "PATCH /documents/{name}",
  "DELETE /documents/{name}",
  "POST /revert/{name}",
  "POST /conflicts/{name}",
  "DELETE /conflicts/{name}",
]);

export class ConsoleAccess {
  readonly #adminToken: string;
  readonly #now: () => number;
  /** The unused codes. */
  readonly #codes = new Cache<string, { readonly expiresMs: number; readonly author: string | undefined }>({
    sizeMax: CODES_MAX,
  });

  constructor(adminToken: string, now: () => number = Date.now) {
    this.#adminToken = adminToken;
    this.#now = now;
  }

  /** With an author, the code gives a token that writes under that name. */
  createCode(author?: string): string {
    const code = randomBytes(24).toString("base64url");
    this.#codes.set(code, { expiresMs: this.#now() + CODE_LIFETIME_MS, author });
    return code;
  }

  /** Exchanges a one-time code for its token, or the admin token for a read-only one. Otherwise returns undefined. */
  exchange(secret: string): string | undefined {
    const { expiresMs = 0, author } = this.#codes.peek(secret) ?? {};
    this.#codes.delete(secret);
    const isValid = this.#now() < expiresMs || isEqual(secret, this.#adminToken);
    return isValid ? this.#sign(this.#now() + TOKEN_LIFETIME_MS, author) : undefined;
  }

  /** Whether this is an unexpired token from {@link exchange}. */
  accepts(token: string): boolean {
    const expiresMs = Number.parseInt(token, 10);
    return this.#now() < expiresMs && isEqual(token, this.#sign(expiresMs, authorOf(token)));
  }

  /** The holder of a valid token. They write as a user, so that a request cannot name another author. */
  callerOf(token: string, route: string | undefined): Caller | undefined {
    if (!this.accepts(token)) return undefined;
    const user = WRITING_ROUTES.has(route) ? authorOf(token) : undefined;
    return { right: user === undefined ? "read" : "manage", user };
  }

  #sign(expiresMs: number, author: string | undefined): string {
    const claims = author === undefined ? expiresMs : `${expiresMs}.${Buffer.from(author).toString("base64url")}`;
    const signature = createHmac("sha256", this.#adminToken).update(`yarrow console ${claims}`);
    return `${claims}.${signature.digest("base64url")}`;
  }
}

/** The author that a token claims, or undefined for a read-only token. It does not check the signature. */
export function authorOf(token: string): string | undefined {
  const [, author = "", signature] = token.split(".");
  return signature === undefined ? undefined : Buffer.from(author, "base64url").toString();
}

/** The bearer token of a request, or "" if it has none. */
export function bearerOf(request: HttpRequest): string {
  return /^Bearer +(\S+)$/i.exec(request.header("authorization") ?? "")?.[1] ?? "";
}

/** Compares two secrets in constant time. */
export function isEqual(given: string, expected: string): boolean {
  const [left, right] = [Buffer.from(given), Buffer.from(expected)];
  return left.length === right.length && timingSafeEqual(left, right);
}
