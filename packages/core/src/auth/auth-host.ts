/**
 * The back channel from an `authorize` function to the peer that calls it. `authorizeByToken` and `authorizeByUrl`
 * use it to report problems in the peer's status, to have open sessions rechecked, and to learn of revocations.
 *
 * A function that is passed to `createPeer` directly is attached when the peer starts. One that the program wraps in
 * its own function finds the peer through the `request` of the first question that is passed on to it.
 */
import type { AskingRequest, Authorize } from "../api/auth.ts";
import type { Counters } from "../base/monitoring/counters.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { HookHealth } from "../base/monitoring/hook-health.ts";
import type { Problems } from "../base/monitoring/problems.ts";
import type { Authorities } from "../base/network/trusted-authorities.ts";
import type { Credential, GrantFilter, RevocationList, Subject } from "./revocation-list.ts";
import { isRevoking } from "./revoker.ts";

export interface AuthHostParts {
  readonly authorities: Authorities;
  readonly log: (line: LogLine) => void;
  readonly problems: Pick<Problems, "report" | "end">;
  /** Authorizes every open session and pending request again. */
  readonly recheck: () => Promise<void>;
}

/** The peer's settings and state that an `authorize` function may depend on. */
export interface AuthPolicy {
  readonly allowOrigins?: readonly string[] | undefined;
  readonly counters?: Pick<Counters, "hookFailures">;
  /** The lists of each replica of the process that has records. */
  readonly revocations: ReadonlySet<RevocationList>;
}

/** Background work behind an `authorize` function. */
export interface AuthService {
  /** Starts the work for one peer and returns a function that stops it. */
  attach?(host: AuthHost): () => void;
  /** What currently keeps the service from doing its job, one sentence each. */
  readonly problems?: readonly string[];
  /** Drops cached grants. */
  forget?(matches: GrantFilter): void;
  /** The service bounds its own concurrency, so that an answer from its cache never waits behind a slow call. */
  readonly limitsItself?: boolean;
}

const UNDATED_WARNING_INTERVAL_MS = 3_600_000;

const SERVICES = new WeakMap<Authorize, AuthService>();
const HOSTS = new WeakMap<AskingRequest, AuthHost>();

export function registerService(authorize: Authorize, service: AuthService): void {
  SERVICES.set(authorize, service);
}

/** The peer that is authorizing this request, if any. */
export function hostOf(request: AskingRequest): AuthHost | undefined {
  return HOSTS.get(request);
}

export class AuthHost {
  readonly parts: AuthHostParts;
  readonly policy: AuthPolicy;
  /** Whether the function that the peer calls bounds its own concurrency. */
  readonly limitsItself: boolean;
  readonly #attached = new Map<AuthService, (() => void) | undefined>();
  readonly #health = new HookHealth(() => this.updateProblems());
  /** Apart from `#health`, because the answers about single documents would end this problem at once. */
  readonly #prefixHealth = new HookHealth(() => this.updateProblems());
  #nextUndatedWarningMs = 0;
  #isClosed = false;

  constructor(authorize: Authorize, parts: AuthHostParts, policy: AuthPolicy) {
    this.parts = parts;
    this.policy = policy;
    const service = SERVICES.get(authorize);
    this.limitsItself = service?.limitsItself === true;
    if (service !== undefined) this.attach(service);
  }

  /** Lets {@link hostOf} find this peer from the request. */
  claim(request: AskingRequest): void {
    HOSTS.set(request, this);
  }

  attach(service: AuthService): void {
    if (this.#isClosed || this.#attached.has(service)) return;
    this.#attached.set(service, service.attach?.(this));
    this.updateProblems();
  }

  /** The time before which the user's tokens are revoked for this subject, if that affects the credential. */
  revokedAt(request: AskingRequest, credential: Credential, subject: Subject): number | undefined {
    for (const list of this.policy.revocations) {
      const before = list.revokedAt(credential, subject, isRevoking(request));
      if (before !== undefined) return before;
    }
    return undefined;
  }

  /** Failed authentications share one log line a minute, in which any other failure could hide this one. */
  warnOfUndatedToken(user: string): void {
    if (Date.now() < this.#nextUndatedWarningMs) return;
    this.#nextUndatedWarningMs = Date.now() + UNDATED_WARNING_INTERVAL_MS;
    const message = "a token without a usable iat claim counts as revoked; sign tokens with iat, in seconds since 1970";
    this.parts.log({ level: "warn", message, fields: { user } });
  }

  forget(matches: GrantFilter): void {
    for (const service of this.#attached.keys()) service.forget?.(matches);
  }

  /** Counts a call that gave no decision, and reports it as a problem until {@link hookAnswered}. */
  hookFailed(detail: string): void {
    if (this.policy.counters !== undefined) this.policy.counters.hookFailures.authorize += 1;
    if (!this.#isClosed) this.#health.failed(detail);
  }

  hookAnswered(): void {
    this.#health.answered();
  }

  /** Reports a grant that did not count for its prefix, until {@link prefixGranted} or for some minutes. */
  prefixRefused(detail: string): void {
    if (!this.#isClosed) this.#prefixHealth.failed(detail);
  }

  prefixGranted(): void {
    this.#prefixHealth.answered();
  }

  updateProblems(): void {
    const details = [...this.#attached.keys()].flatMap((service) => service.problems ?? []);
    for (const { problem } of [this.#health, this.#prefixHealth]) if (problem !== undefined) details.push(problem);
    if (details.length === 0) this.parts.problems.end("auth");
    else this.parts.problems.report("auth", details.join("; "));
  }

  close(): void {
    this.#isClosed = true;
    this.#health.close();
    this.#prefixHealth.close();
    for (const detach of this.#attached.values()) detach?.();
    this.#attached.clear();
  }
}
