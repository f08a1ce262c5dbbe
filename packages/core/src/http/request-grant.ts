/** Follows the grant of an HTTP request until the request is over, and ends the request if it is no longer covered. */
import type { AskingRequest } from "../api/auth.ts";
import { readToken } from "../auth/authorize.ts";
import type { Grant, Refused } from "../auth/authorize.ts";
import { refusesUser } from "../auth/refused-users.ts";
import { subjectOf } from "../auth/revocation-list.ts";
import type { GrantHolder, Grants } from "../sessions/grants.ts";
import { ExpiredError, HttpError, RefusedUserError } from "./error-reply.ts";
import { refuseHistory } from "./guard.ts";
import type { Demand, GrantWatch } from "./guard.ts";
import { includes } from "./rights.ts";
import type { Right } from "./rights.ts";

/** RFC 6750, section 3.1. Clients fetch a new token after 401, which would not help after 403. */
const INVALID_TOKEN = { "www-authenticate": 'Bearer error="invalid_token"' };
const INSUFFICIENT_SCOPE = { "www-authenticate": 'Bearer error="insufficient_scope"' };

export class RequestGrant implements GrantHolder, GrantWatch {
  readonly #grants: Grants;
  readonly #source: AskingRequest;
  readonly #demand: Demand;
  readonly #user: string;
  #until: number;
  #answeredAt = Date.now();
  /** Why the caller may no longer read. It is final. */
  #refusal: HttpError | undefined;
  #wasSuspended = false;
  /** Set while the grant is suspended. */
  #nextAnswer: PromiseWithResolvers<void> | undefined;

  constructor(grants: Grants, source: AskingRequest, demand: Demand, first: Grant) {
    this.#grants = grants;
    this.#source = source;
    this.#demand = demand;
    this.#user = first.user;
    this.#until = first.until;
    const stopWatching = grants.watch(source, subjectOf(demand.scope), first, this);
    const stop = (): void => {
      stopWatching();
      this.#nextAnswer?.resolve();
    };
    if (demand.done.aborted) stop();
    else demand.done.addEventListener("abort", stop, { once: true });
  }

  get isCurrent(): boolean {
    const { grantMsMax = Infinity } = this.#demand;
    const until = this.#until === Infinity ? this.#answeredAt + grantMsMax : this.#until;
    return this.#refusal === undefined && until > Date.now();
  }

  suspended(): void {
    this.#wasSuspended = true;
    this.#until = 0;
    if (this.#refusal === undefined) this.#nextAnswer ??= Promise.withResolvers();
  }

  answered(answer: Grant | Refused): void {
    const { right, revoke } = this.#demand;
    this.#nextAnswer?.resolve();
    this.#nextAnswer = undefined;
    this.#refusal ??= this.#refusalToRead(answer);
    if (this.#refusal !== undefined) revoke(this.#refusal);
    if (!answer.granted) return;
    this.#until = answer.until;
    this.#answeredAt = Date.now();
    if (!includes(answer.access, right)) revoke(refuseRight(right));
  }

  /**
   * Under a stream of revocations, an answer can arrive expired (invariant 3 of `grants.ts`). The one that is requested
   * here still counts for the caller's content, because its question began after that content was read.
   */
  async renew(): Promise<void> {
    await this.#nextAnswer?.promise;
    if (this.#refusal !== undefined || this.isCurrent) return;
    const subject = subjectOf(this.#demand.scope);
    await this.#grants.ask(this.#source, subject, (answer) => this.answered(answer), this.#user);
  }

  async refusalAfterRevocation(): Promise<HttpError | undefined> {
    if (!this.#wasSuspended) return undefined;
    await this.renew();
    return this.#refusal;
  }

  /** A hook need not say why it refuses a token. If its grant for this request has just run out, a new token may help. */
  #asExpiry(refused: Refused): Refused {
    const hasRunOut = this.#until > 0 && this.#until <= Date.now();
    return hasRunOut && refused.because === "denied" ? { ...refused, because: "expired" } : refused;
  }

  #refusalToRead(answer: Grant | Refused): HttpError | undefined {
    if (!answer.granted) return errorFor(this.#asExpiry(answer), this.#source);
    if (answer.user !== this.#user)
      return new HttpError(401, "the credential now belongs to a different user", INVALID_TOKEN);
    return this.#demand.history === true && answer.history === false ? refuseHistory() : undefined;
  }
}

export function refuseRight(needed: Right): HttpError {
  const message = includes(needed, "operate")
    ? "this request is for operators: send it to the admin address or the control socket"
    : `not allowed: this request needs the right to ${needed}`;
  return new HttpError(403, message, INSUFFICIENT_SCOPE);
}

export function errorFor(refused: Refused, source: AskingRequest): HttpError {
  const { because, reason, forbidden } = refused;
  if (because === "failed") return new HttpError(503, reason, { "retry-after": "1" });
  if (forbidden === true) return new HttpError(403, reason, INSUFFICIENT_SCOPE);
  const headers = readToken(source) === undefined ? { "www-authenticate": "Bearer" } : INVALID_TOKEN;
  if (refusesUser(refused)) return new RefusedUserError(401, reason, headers);
  return because === "expired" ? new ExpiredError(401, reason, headers) : new HttpError(401, reason, headers);
}
