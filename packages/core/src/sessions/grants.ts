/**
 * Expiry and revocation of access for open sessions and long requests. `authorize` is called again when a grant
 * expires, when the program calls `recheck`, and when a revocation arrives.
 *
 * Invariants
 *
 * 1. After a recheck, no earlier answer counts for the affected grants, including cached and pending answers. A
 *    revocation only takes rights away, so it leaves a pending refusal valid.
 * 2. An expired grant never causes a permanent rejection. The client may have a newer token, and must be able to
 *    reconnect with it.
 * 3. A stream of revocations can starve neither a request that revokes nor one that they cover only in part.
 * 4. A new revocation suspends the matching grants at once. Their holders get nothing until the next answer.
 */
import { YarrowError } from "@yarrow/protocol";
import type { SubscriberId } from "@yarrow/replica";
import { SavedContext } from "../base/time/background.ts";
import type { Authorizer, Grant, Refused, Subject } from "../auth/authorize.ts";
import { AUTHORIZE_UNAVAILABLE } from "../auth/authorize.ts";
import type { RevocationPass } from "../auth/repeated-revocations.ts";
import type { GrantFilter } from "../auth/revocation-list.ts";
import { isRevoking } from "../auth/revoker.ts";
import type { AskingRequest } from "../api/auth.ts";
import type { SessionInfo } from "../api/sessions.ts";
import type { FailedAttempts } from "../auth/failed-attempts.ts";
import { SessionGrant } from "./session-grant.ts";
import type { GrantedSessions, SessionGrantParts } from "./session-grant.ts";
import type { TokenChecks } from "./token-renewal.ts";
import { wakeAt } from "./wake-at.ts";

/** Concurrent `authorize` calls during a recheck. Limited so that new connections are still served. */
const LANES = 32;
/** Retries of an `authorize` call that keeps being invalidated by rechecks. The client is then told to try later. */
const ASKED_AGAIN_MAX = 5;
/** After a revocation, grants that could not be evaluated within this time end without an answer. */
const REVOKE_MS = 10_000;

/** A session or a request, which follows the changes of its grant. */
export interface GrantHolder {
  /** Invariant 4. `answered` follows within {@link REVOKE_MS}, unless it has already brought a refusal. */
  suspended(): void;
  answered(answer: Grant | Refused): void;
}

interface Watch {
  readonly request: AskingRequest;
  readonly subject: Subject;
  readonly holder: GrantHolder;
  /** The async context of the request, in which every renewal calls `authorize`. */
  readonly context: SavedContext;
  grant: Grant;
  cancelTimer: (() => void) | undefined;
}

interface Recheck {
  readonly matches: GrantFilter;
  readonly isRevocation: boolean;
}

/** A pending `authorize` call, with the rechecks since it began. */
interface Question {
  readonly rechecks: Recheck[];
}

export class Grants {
  readonly #authorizer: Authorizer;
  readonly #attempts: FailedAttempts;
  readonly #parts: SessionGrantParts;
  readonly #watches = new Set<Watch>();
  /** The watches of refused requests that are still completing a write. A revocation withholds their replies. */
  readonly #refused = new Set<Watch>();
  readonly #held = new Map<SubscriberId, SessionGrant>();
  readonly #questions = new Set<Question>();

  constructor(
    authorizer: Authorizer,
    sessions: GrantedSessions,
    users: SessionGrantParts["users"],
    attempts: FailedAttempts,
  ) {
    this.#authorizer = authorizer;
    this.#attempts = attempts;
    this.#parts = { grants: this, sessions, users };
  }

  /**
   * Calls `authorize`, and passes the answer to `settle` synchronously once no recheck has invalidated it. `holder` is
   * the user of an earlier grant for this request.
   */
  async ask(
    request: AskingRequest,
    subject: Subject,
    settle: (answer: Grant | Refused) => void,
    holder?: string,
  ): Promise<void> {
    for (let asked = 0; ; asked++) {
      const question: Question = { rechecks: [] };
      this.#questions.add(question);
      const answer = await this.#authorizer.ask(request, subject);
      this.#questions.delete(question);
      const user = answer.granted ? answer.user : holder;
      const since = question.rechecks.filter(
        ({ matches, isRevocation }) =>
          (answer.granted || !isRevocation) && (user === undefined || matches(user, subject)),
      );
      if (since.length === 0) return settle(answer);
      // Invariant 3. A repeated question began after the revocations that preceded the request.
      if (asked > 0 && answer.granted && since.every(({ isRevocation }) => isRevocation)) {
        if (isRevoking(request)) return settle(answer);
        // The grant expires at once, so the request is authorized again before it produces anything.
        if (!since.some(({ matches }) => matches(answer.user, subject, true)))
          return settle({ ...answer, until: Date.now() });
      }
      if (asked >= ASKED_AGAIN_MAX) return settle({ granted: false, because: "failed", reason: "try again" });
    }
  }

  /**
   * Re-evaluates a grant when it expires and on {@link recheck}, and passes each answer to `holder`. A refusal ends
   * the watch, and so does calling the returned function.
   */
  watch(request: AskingRequest, subject: Subject, grant: Grant, holder: GrantHolder): () => void {
    const watch: Watch = { request, subject, grant, holder, context: new SavedContext(), cancelTimer: undefined };
    this.#watches.add(watch);
    this.#wait(watch);
    return () => this.#stop(watch);
  }

  /** Applies changes of a session's grant to it, and counts it towards its user's limit, until it is released. */
  hold(id: SubscriberId, request: AskingRequest, name: string, grant: Grant): void {
    this.#held.set(id, new SessionGrant(this.#parts, id, request, name, grant));
    // A new token can replace a suspended grant.
    this.#parts.sessions.resume(id);
  }

  /** Takes a token that Yarrow's client has sent on an open session; see `token-renewal.ts`. */
  receiveToken(id: SubscriberId, token: string, address: string, order?: "ahead"): void {
    const checks: TokenChecks = {
      mayTry: () => this.#attempts.mayTry(address),
      refused: (answer) => this.#attempts.refused(answer, address),
    };
    this.#held.get(id)?.receiveToken(token, checks, order);
  }

  /** The access of a session's credential to another document, if it allows writing. Errors: YARROW_TIMEOUT. */
  mayWrite(id: SubscriberId, { user, path }: SessionInfo, name: string): Promise<"write" | "manage" | false> {
    const request = this.#held.get(id)?.request;
    if (request === undefined) return Promise.resolve(false);
    // `authorize` may read the name from the URL.
    const [target = "", ...query] = (request.url ?? "").split("?");
    const base = path !== undefined && target.endsWith(path) ? target.slice(0, target.length - path.length) : undefined;
    const url = [base === undefined ? target : base + encodeURIComponent(name), ...query].join("?");
    return new Promise((resolve, reject) => {
      void this.ask(Object.create(request, { url: { value: url } }) as AskingRequest, name, (answer) => {
        if (answer.granted) resolve(answer.user === user && answer.access !== "read" && answer.access);
        else if (answer.because === "denied") resolve(false);
        else reject(new YarrowError("YARROW_TIMEOUT", answer.reason));
      });
    });
  }

  /** Stops tracking a session's grant. */
  release(id: SubscriberId): void {
    this.#held.get(id)?.release();
    this.#held.delete(id);
  }

  /** Re-evaluates all grants, or those of one user. Resolves when every answer has been applied. */
  async recheck(user: string | undefined): Promise<void> {
    const matches: GrantFilter = (holder) => user === undefined || holder === user;
    await this.#renewAll(this.#invalidate({ matches, isRevocation: false }));
  }

  /** Like {@link recheck}, except that a slow `authorize` cannot keep the matching sessions open for long. */
  async revoke(matches: GrantFilter, pass: RevocationPass = "first"): Promise<void> {
    const unanswered = this.#invalidate({ matches, isRevocation: true });
    if (pass === "first") {
      for (const { holder } of unanswered) holder.suspended();
      for (const { holder, grant, subject } of this.#refused) if (matches(grant.user, subject)) holder.suspended();
    }
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, REVOKE_MS);
    await Promise.race([this.#renewAll(unanswered), late.promise]);
    clearTimeout(timer);
    for (const watch of unanswered)
      this.#apply(watch, { granted: false, because: "failed", reason: AUTHORIZE_UNAVAILABLE });
    unanswered.clear();
  }

  /** Discards cached and pending answers, and returns the watches that need a new one. */
  #invalidate(recheck: Recheck): Set<Watch> {
    this.#authorizer.forget(recheck.matches);
    for (const { rechecks } of this.#questions) rechecks.push(recheck);
    return new Set([...this.#watches].filter(({ grant, subject }) => recheck.matches(grant.user, subject)));
  }

  /** Removes each watch from the set when its answer has been applied. */
  async #renewAll(watches: Set<Watch>): Promise<void> {
    const next = watches.values();
    const lane = async (): Promise<void> => {
      for (const watch of next) {
        await this.#renew(watch);
        watches.delete(watch);
      }
    };
    await Promise.all(Array.from({ length: LANES }, lane));
  }

  #stop(watch: Watch): void {
    watch.cancelTimer?.();
    this.#watches.delete(watch);
    this.#refused.delete(watch);
  }

  #wait(watch: Watch): void {
    watch.cancelTimer?.();
    watch.cancelTimer = wakeAt(watch.grant.until, () => void this.#renew(watch));
  }

  async #renew(watch: Watch): Promise<void> {
    const { context, request, subject, grant } = watch;
    await context.runInAsyncScope(() => this.ask(request, subject, (answer) => this.#apply(watch, answer), grant.user));
  }

  #apply(watch: Watch, answer: Grant | Refused): void {
    if (!this.#watches.has(watch)) return;
    if (answer.granted) {
      watch.grant = answer;
      this.#wait(watch);
    } else {
      this.#stop(watch);
      this.#refused.add(watch);
    }
    watch.holder.answered(answer);
  }
}
