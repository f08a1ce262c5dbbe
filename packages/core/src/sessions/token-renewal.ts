/**
 * Asks Yarrow's client for a new token on the open session: in round 0 shortly before the grant ends, and in the later
 * rounds after it has ended.
 *
 * Invariants
 *
 * 1. Renewal never prolongs a grant. Once it has ended, the session's input and output are suspended, and are dropped
 *    unless a new token of the same user is accepted before the last round is over.
 * 2. The client is not asked about a grant that its present credential can renew, because fetching a token may need the user.
 * 3. Each round admits one token, and each end of a grant has a fixed number of rounds.
 * 4. Before its end, only a token that `authorize` has understood changes a grant. Any other leaves it as it is.
 * 5. A token that has overtaken edits waits for them for as long as the grant allows, because it may have fewer rights.
 */
import type { AskingRequest } from "../api/auth.ts";
import { readToken } from "../auth/authorize.ts";
import type { Grant, Refused } from "../auth/authorize.ts";
import { endsAt } from "../auth/forecasts.ts";
import { refusesUser } from "../auth/refused-users.ts";
import {
  RENEWAL_CHECK_MS,
  RENEWAL_LATE_ROUNDS,
  RENEWAL_LEAD_MS_MAX,
  RENEWAL_LEAD_MS_MIN,
  RENEWAL_LEAD_SHARE,
  RENEWAL_ROUND_MS,
} from "./connection-limits.ts";
import { EXPIRED } from "./rejections.ts";
import { wakeAt } from "./wake-at.ts";
import { withToken } from "./with-token.ts";

/** What a renewal needs of its session. */
export interface RenewedSession {
  readonly request: AskingRequest;
  readonly grant: Grant;
  /** Calls `authorize` for the session's document. */
  ask(request: AskingRequest, settle: (answer: Grant | Refused) => void): void;
  requestToken(round: number): void;
  /** Goes on with another credential. */
  replace(request: AskingRequest, grant: Grant): void;
  /** Makes the client reconnect. */
  close(reason: string): void;
}

/** The limit on failed authentications, for the client's address. */
export interface TokenChecks {
  mayTry(): boolean;
  refused(answer: Refused): void;
}

export class TokenRenewal {
  readonly #session: RenewedSession;
  readonly #checks: TokenChecks;
  /** Each token is put into this request. Deriving one from the last would keep them all in memory. */
  readonly #firstRequest: AskingRequest;
  #state: "granted" | "expired" | "stopped" = "granted";
  #awaitsToken = false;
  /** The number of tokens that have been checked, and that of the one in use. A slow check must not undo a later one. */
  #checked = 0;
  #inUse = 0;
  #cancelTimer: (() => void) | undefined;
  /** A token that has overtaken edits, while it waits for them. */
  #ahead: { readonly token: string; readonly cancelTimer: () => void } | undefined;
  /** The tokens that have overtaken edits which have not arrived yet. */
  #overtakings = 0;

  constructor(session: RenewedSession, checks: TokenChecks) {
    this.#session = session;
    this.#checks = checks;
    this.#firstRequest = session.request;
    this.renewed();
  }

  /** The session's grant has a new end. */
  renewed(): void {
    this.#cancelTimer?.();
    this.#state = "granted";
    const { until } = this.#session.grant;
    const leadMs = Math.min((until - Date.now()) * RENEWAL_LEAD_SHARE, RENEWAL_LEAD_MS_MAX);
    if (leadMs >= RENEWAL_LEAD_MS_MIN) this.#cancelTimer = wakeAt(until - leadMs, () => void this.#askEarly(until));
  }

  /** The grant has ended, its credential has not renewed it, and the session is suspended. */
  expired(): void {
    this.#cancelTimer?.();
    this.#state = "expired";
    this.#askLate(1);
  }

  /** Invariant 5. */
  receiveAhead(token: string): void {
    this.#overtakings += 1;
    const dueAt = this.#session.grant.until - RENEWAL_CHECK_MS;
    if (dueAt <= Date.now()) return this.receive(token);
    if (!this.#awaitsToken || this.#ahead !== undefined) return;
    this.#ahead = { token, cancelTimer: wakeAt(dueAt, () => this.receive(token)) };
  }

  /** The edits that one token has overtaken have arrived. */
  caughtUp(): void {
    this.#overtakings = Math.max(0, this.#overtakings - 1);
    if (this.#overtakings === 0 && this.#ahead !== undefined) this.receive(this.#ahead.token);
  }

  receive(token: string): void {
    this.#ahead?.cancelTimer();
    this.#ahead = undefined;
    if (!this.#awaitsToken || !this.#checks.mayTry()) return;
    this.#awaitsToken = false;
    const session = this.#session;
    const request = withToken(this.#firstRequest, token);
    // The same token is checked too, because fetching it may have prolonged it at the application.
    const isNew = token !== readToken(session.request);
    const number = ++this.#checked;
    session.ask(request, (answer) => {
      if (!answer.granted && isNew) this.#checks.refused(answer);
      if (this.#state === "stopped" || number < this.#inUse) return;
      if (answer.granted) this.#accept(number, request, answer);
      else if (isNew && withdrawsAccess(answer)) session.close(answer.reason);
    });
  }

  stop(): void {
    this.#ahead?.cancelTimer();
    this.#cancelTimer?.();
    this.#state = "stopped";
  }

  #accept(number: number, request: AskingRequest, next: Grant): void {
    const session = this.#session;
    const hasExpired = this.#state === "expired";
    // The session's client ids and its unsent edits belong to its user, who keeps it until the grant ends.
    if (next.user !== session.grant.user) return hasExpired ? session.close(EXPIRED) : undefined;
    // The suspended output has the other users' awareness from after the end of the grant.
    if (hasExpired && next.presence === false && session.grant.presence !== false) return session.close(EXPIRED);
    this.#inUse = number;
    session.replace(request, next);
  }

  async #askEarly(until: number): Promise<void> {
    const session = this.#session;
    const { request } = session;
    const needsToken = await endsAt(request, until, () => new Promise((resolve) => session.ask(request, resolve)));
    if (needsToken && this.#state === "granted" && session.grant.until === until) this.#request(0);
  }

  #askLate(round: number): void {
    if (round > RENEWAL_LATE_ROUNDS) return this.#session.close(EXPIRED);
    const timer = setTimeout(() => this.#askLate(round + 1), RENEWAL_ROUND_MS);
    this.#cancelTimer = () => clearTimeout(timer);
    this.#request(round);
  }

  #request(round: number): void {
    this.#awaitsToken = true;
    this.#session.requestToken(round);
  }
}

/** Invariant 4. The token is neither malformed nor out of date, and gives no access to the document. */
function withdrawsAccess(answer: Refused): boolean {
  return answer.because === "denied" && (answer.forbidden === true || refusesUser(answer));
}
