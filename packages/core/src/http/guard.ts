/**
 * Access control for HTTP requests. Each endpoint (control socket, admin address, public port) has a {@link Guard} that
 * identifies callers. {@link RequestAccess} applies it to one request.
 *
 * Invariants
 * 1. No body is read and no handler runs before `demand` has accepted the route's right. The exception is a small body
 *    that names the scope (`Route.scopeOfBody`).
 * 2. Once a credential has expired or been withdrawn, no write begins and no further content is produced.
 * 3. After a matching revocation, neither a result nor a handler's error leaves until `authorize` has answered again.
 */
import type { AskingRequest } from "../api/auth.ts";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { HttpError } from "./error-reply.ts";
import { includes } from "./rights.ts";
import type { Right } from "./rights.ts";
import type { Caller, Scope } from "./route.ts";

/** A request, independent of the server that received it. */
export interface HttpRequest {
  readonly method: string;
  /** The path as sent: not percent-decoded, and with dot segments unresolved. */
  readonly path: string;
  readonly search: URLSearchParams;
  header(name: string): string | undefined;
  /** Throws, instead of ending, if the body is cut off. */
  readonly body: AsyncIterable<Uint8Array> | undefined;
  /** Takes the whole body if exactly its `length` bytes are waiting, which is much cheaper than iterating over `body`. */
  readonly takeArrived?: ((length: number) => Uint8Array | undefined) | undefined;
  /** Reports bytes of an authorized body, so that the server does not time the request out. */
  readonly progressed?: ((bytes: number) => void) | undefined;
  /** Adds bytes to a streamed response that has begun. Returns false, and sends nothing, if its reader is behind. */
  readonly push?: ((bytes: Uint8Array) => boolean) | undefined;
  /** Whether the embedding program has taken some or all of the body. */
  wasRead(): boolean;
  /** The parts of the request that are passed to `authorize`. */
  readonly source: AskingRequest;
}

/** A right that a request needs for as long as it runs. */
export interface Demand {
  readonly right: Right;
  readonly scope: Scope;
  /** The key of the route that needs the right. Undefined for the further rights that a handler asks for. */
  readonly route?: string | undefined;
  /** Whether the request can reveal deleted text. */
  readonly history?: boolean | undefined;
  /** An admitted caller needs the right only now, for one item of its request. A refusal is no failed authentication. */
  readonly isForItem?: true;
  /** The request counts as one of its user's sessions. */
  readonly isSession?: boolean | undefined;
  /** See `Route.isRead`. */
  readonly isRead?: boolean | undefined;
  /** See `Route.grantMsMax`. */
  readonly grantMsMax?: number | undefined;
  /** Aborted when the request is over. */
  readonly done: AbortSignal;
  /** Ends the request because its credential is no longer sufficient. */
  readonly revoke: (reason: HttpError) => void;
}

export interface Admitted extends Caller {
  /** Missing if the right cannot end during the request. */
  readonly watch?: GrantWatch | undefined;
}

export interface GrantWatch {
  /** Whether the grant holds without another answer of `authorize`. */
  readonly isCurrent: boolean;
  /** Reauthorizes the caller if the grant has run out or is suspended, and calls `Demand.revoke` if that fails. */
  renew(): Promise<void>;
  /** Resolves to an error if a revocation has matched the request, and the caller may no longer read. */
  refusalAfterRevocation(): Promise<HttpError | undefined>;
}

export interface Guard {
  /** Set on the endpoints of applications, as opposed to those of operators. */
  readonly isPublic?: boolean;
  /** Identifies the caller and its right within the scope, or throws an `HttpError`. */
  admit(request: HttpRequest, demand: Demand): Admitted | Promise<Admitted>;
  /** The error for a caller that lacks a right. */
  refuse(needed: Right): HttpError;
  /** Counts request bytes against a user's quota. */
  received?(user: string, bytes: number): void;
  corsHeaders?(request: HttpRequest): Readonly<Record<string, string>>;
}

/** The error for a caller whose grant lacks the right to history. */
export function refuseHistory(): HttpError {
  const message =
    "not allowed: this request can reveal deleted text, and needs the right to history (history: true in the token or the grant); the change feed needs none with updates=false";
  return new HttpError(403, message, { "www-authenticate": 'Bearer error="insufficient_scope"' });
}

export class RequestAccess {
  /** Aborted when the request is over or one of its rights has been revoked. */
  readonly signal: AbortSignal;
  readonly #guard: Guard;
  readonly #done: AbortSignal;
  readonly #ended: AbortController;
  #revocation: HttpError | undefined;
  readonly #admitted: Admitted[] = [];

  constructor(guard: Guard, done: AbortSignal) {
    this.#guard = guard;
    this.#done = done;
    this.#ended = new ChildController(done);
    this.signal = this.#ended.signal;
  }

  /** Whether the caller is an application user; see `Caller.user`. */
  get isUser(): boolean {
    return this.#admitted.some(({ user }) => user !== undefined);
  }

  /** Throws unless the caller has the right. From then on, losing it aborts {@link signal}. */
  async demand(
    request: HttpRequest,
    right: Right,
    scope: Scope,
    traits: Pick<Demand, "route" | "history" | "isSession" | "isRead" | "grantMsMax">,
  ): Promise<Caller> {
    const revoke = (reason: HttpError): void => this.#ended.abort((this.#revocation ??= reason));
    const demand: Demand = { right, scope, ...traits, done: this.#done, revoke };
    const admitted = await this.#guard.admit(request, demand);
    if (!includes(admitted.right, right)) throw this.#guard.refuse(right);
    if (traits.history === true && admitted.history === false) throw refuseHistory();
    this.#admitted.push(admitted);
    return admitted;
  }

  /** Throws unless the caller, who has already been admitted, has the right at this moment. */
  async check(request: HttpRequest, right: Right, scope: Scope, { isRead }: Pick<Demand, "isRead">): Promise<Caller> {
    // The right of an operator is the same for every document.
    const demand: Demand = { right, scope, isForItem: true, isRead, done: this.#done, revoke: () => undefined };
    const admitted = this.isUser ? await this.#guard.admit(request, demand) : this.#admitted[0]!;
    if (!includes(admitted.right, right)) throw this.#guard.refuse(right);
    return admitted;
  }

  /**
   * Throws unless every demanded right still holds. The signal alone is not enough: a timer can fire late, and
   * `authorize` takes time to answer after a grant has run out.
   */
  async confirm(): Promise<void> {
    for (const { watch } of this.#admitted) await watch?.renew();
    if (this.#revocation !== undefined) throw this.#revocation;
  }

  /** Whether {@link confirm} would pass without waiting. */
  get isConfirmed(): boolean {
    return this.#revocation === undefined && this.#admitted.every(({ watch }) => watch?.isCurrent !== false);
  }

  /** Invariant 3. Unlike {@link confirm}, it accepts a credential that has only run out or lost the right to write. */
  async confirmNotRevoked(): Promise<void> {
    for (const { watch } of this.#admitted) {
      const refusal = await watch?.refusalAfterRevocation();
      if (refusal !== undefined) throw refusal;
    }
  }
}
