/**
 * Brute-force protection: a rate limit on failed authentications per client address. A client over the limit is
 * rejected before its token is examined. Only failures count, because many users may share one address.
 *
 * The refusal of a genuine credential counts for its user instead. That limit is looked at only after a refusal, so it
 * never keeps a user from what they may open.
 */
import { isIPv6 } from "node:net";
import type { Counters } from "../base/monitoring/counters.ts";
import { SIGN_IN_FAILURES_MAX } from "../base/limits.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { RateLimiter } from "../base/concurrency/rate-limiter.ts";
import type { Refused } from "./authorize.ts";

export const TOO_MANY_ATTEMPTS = "too many failed authentication attempts from this address; try again later";
export const TOO_MANY_REFUSALS = "too many of your requests were refused; try again later";

const MINUTE_MS = 60_000;

export class FailedAttempts {
  readonly #failures = new RateLimiter(SIGN_IN_FAILURES_MAX, MINUTE_MS);
  readonly #userRefusals = new RateLimiter(SIGN_IN_FAILURES_MAX, MINUTE_MS);
  /** By address, the refusals that are spared although they may be guesses; see `Owner.mayBeGuess`. */
  readonly #doubts = new RateLimiter(SIGN_IN_FAILURES_MAX, MINUTE_MS);
  readonly #counters: Pick<Counters, "signInsRefused" | "signInsUnheard">;
  readonly #log: (line: LogLine) => void;
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(
    counters: Pick<Counters, "signInsRefused" | "signInsUnheard">,
    log: (line: LogLine) => void = () => undefined,
  ) {
    this.#counters = counters;
    this.#log = log;
  }

  /** A client whose address is unknown (undefined or empty) is never limited. */
  mayTry(address: string | undefined): boolean {
    if (!address || this.#failures.has(networkOf(address))) return true;
    this.#counters.signInsUnheard += 1;
    return false;
  }

  /** Whether to tell the user to slow down in place of this refusal. An expiry is always reported, as a new token ends it. */
  isOverUserLimit({ because, owner }: Refused): boolean {
    return because === "denied" && owner !== undefined && !this.#userRefusals.has(owner.user);
  }

  refused({ because, reason, owner }: Refused, address: string | undefined): void {
    // The client is not to blame if no decision was possible.
    if (because === "failed") return;
    this.#counters.signInsRefused += 1;
    this.#logFailure(reason, address);
    // Without a debt, some requests of a user who stays over the limit still get their real answer.
    if (owner !== undefined) takeIfLeft(this.#userRefusals, owner.user);
    if (!address) return;
    const network = networkOf(address);
    const isSpared = owner !== undefined && (!owner.mayBeGuess || takeIfLeft(this.#doubts, network));
    if (!isSpared) this.#failures.take(network);
  }

  /** Logs at most once a minute. A wrong clock or key fails every client, and scanners never stop. */
  #logFailure(reason: string, address: string | undefined): void {
    const nowMs = performance.now();
    if (nowMs < this.#loggedAtMs + MINUTE_MS) return;
    this.#loggedAtMs = nowMs;
    const refused = this.#counters.signInsRefused;
    this.#log({ level: "info", message: "authentication failed", fields: { reason, address, refused } });
  }
}

function takeIfLeft(limiter: RateLimiter, key: string): boolean {
  const isLeft = limiter.has(key);
  if (isLeft) limiter.take(key);
  return isLeft;
}

/** Groups IPv6 addresses by /64, because a client usually controls that whole network. */
function networkOf(address: string): string {
  if (!address.includes(":") || address.startsWith("::ffff:") || !isIPv6(address)) return address;
  const [head = "", tail] = (address.split("%")[0] ?? "").split("::");
  const groups = head === "" ? [] : head.split(":");
  if (tail !== undefined) {
    const behind = tail === "" ? 0 : tail.split(":").length;
    while (groups.length < 8 - behind) groups.push("0");
  }
  return groups.slice(0, 4).join(":");
}
