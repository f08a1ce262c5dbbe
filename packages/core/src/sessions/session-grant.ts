/** The grant of one session. It applies each new answer of `authorize`, and counts the session towards its user's limit. */
import type { SubscriberId } from "@yarrow/replica";
import type { AskingRequest } from "../api/auth.ts";
import type { Grant, Refused } from "../auth/authorize.ts";
import type { UserLimits } from "../auth/user-limits.ts";
import { SavedContext } from "../base/time/background.ts";
import type { GrantHolder, Grants } from "./grants.ts";
import { CLOSE_DENIED, CLOSE_EXPIRED, EXPIRED } from "./rejections.ts";
import type { SessionSockets } from "./session-sockets.ts";
import { TokenRenewal } from "./token-renewal.ts";
import type { RenewedSession, TokenChecks } from "./token-renewal.ts";

export type GrantedSessions = Pick<
  SessionSockets,
  "allow" | "close" | "suspend" | "suspendInput" | "resume" | "requestToken"
>;

export interface SessionGrantParts {
  readonly grants: Pick<Grants, "ask" | "watch" | "release">;
  readonly sessions: GrantedSessions;
  readonly users: Pick<UserLimits, "opened" | "closed">;
}

export class SessionGrant implements GrantHolder, RenewedSession {
  /** The request with the credential of the present grant. */
  request: AskingRequest;
  grant: Grant;
  readonly #parts: SessionGrantParts;
  readonly #id: SubscriberId;
  readonly #name: string;
  readonly #countedUser: string;
  /** The async context of the session's request, in which every call of `authorize` runs. */
  readonly #context = new SavedContext();
  #stopWatching: () => void;
  /** Set once the client has said that it can fetch new tokens. */
  #renewal: TokenRenewal | undefined;

  constructor(parts: SessionGrantParts, id: SubscriberId, request: AskingRequest, name: string, grant: Grant) {
    this.#parts = parts;
    this.#id = id;
    this.#name = name;
    this.#countedUser = grant.user;
    this.request = request;
    this.grant = grant;
    this.#stopWatching = parts.grants.watch(request, name, grant, this);
    parts.users.opened(grant.user);
  }

  suspended(): void {
    this.#parts.sessions.suspend(this.#id);
  }

  answered(answer: Grant | Refused): void {
    if (answer.granted) this.#apply(answer);
    else if (this.grant.until > Date.now())
      this.close(answer.reason, answer.because === "denied" ? CLOSE_DENIED : CLOSE_EXPIRED);
    else if (this.#renewal === undefined) this.close(EXPIRED);
    else {
      this.#parts.sessions.suspend(this.#id);
      this.#parts.sessions.suspendInput(this.#id);
      this.#renewal.expired();
    }
  }

  /** Takes a token from the client. The first empty one says that it can fetch new ones, and others follow overtaken edits. */
  receiveToken(token: string, checks: TokenChecks, order?: "ahead"): void {
    if (order === "ahead") this.#renewal?.receiveAhead(token);
    else if (token !== "") this.#renewal?.receive(token);
    else if (this.#renewal === undefined) this.#renewal = new TokenRenewal(this, checks);
    else this.#renewal.caughtUp();
  }

  ask(request: AskingRequest, settle: (answer: Grant | Refused) => void): void {
    this.#context.runInAsyncScope(() => void this.#parts.grants.ask(request, this.#name, settle, this.grant.user));
  }

  requestToken(round: number): void {
    this.#parts.sessions.requestToken(this.#id, round);
  }

  replace(request: AskingRequest, grant: Grant): void {
    this.#stopWatching();
    this.request = request;
    this.#stopWatching = this.#parts.grants.watch(request, this.#name, grant, this);
    this.#apply(grant);
  }

  close(reason: string, code: number = CLOSE_EXPIRED): void {
    this.#parts.grants.release(this.#id);
    this.#parts.sessions.close(this.#id, code, reason);
  }

  release(): void {
    this.#stopWatching();
    this.#renewal?.stop();
    this.#parts.users.closed(this.#countedUser);
  }

  #apply(next: Grant): void {
    const { user, access, history, presence, until } = this.grant;
    this.grant = next;
    if (next.until !== until) this.#renewal?.renewed();
    if (next.user !== user || next.access !== access || next.history !== history || next.presence !== presence)
      this.#parts.sessions.allow(this.#id, next);
    this.#parts.sessions.resume(this.#id);
  }
}
