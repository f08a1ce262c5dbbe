/**
 * Access tokens: when the application's token function is called, and which documents share its result.
 *
 * Invariants
 *
 * 1. A remembered token is used only for its own scope, and only if the token function fails or hangs.
 * 2. It is forgotten when a peer or the application's server refuses, and when the client closes.
 * 3. An empty result of the token function does not replace a token that is in use and has not been refused. For
 *    collections, a token is in use while a list is open for which it was issued.
 * 4. Each round of a peer's requests to replace a token causes one call, however many documents share the token.
 */
import type { ClientOptions, TokenScope } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import {
  EXPIRED_PAUSE_MS,
  REDIAL_MS,
  REMEMBERED_TOKENS_MAX,
  TOKEN_FALLBACK_MS,
  TOKEN_TIMEOUT_MS,
} from "../wire/limits.ts";

type Pending = Promise<string | undefined>;

/** The token of all documents of a client. They share it unless the token function reads the document's name. */
interface SharedToken {
  /** Whether the token function has read a document's name so far. */
  readsName?: boolean;
  value?: Pending | undefined;
  renewal?: Renewal;
  /** The pause of all requests that have found the token expired. */
  pause?: Promise<unknown> | undefined;
}

/** The latest call of the token function that a peer has asked for. */
interface Renewal {
  readonly replaces: string;
  round: number;
  /** Undefined if the function has failed. */
  readonly result: Pending;
  isPending: boolean;
}

/** The token function and the memory, for one scope. */
interface Issuer {
  /** False for a token that is a string. */
  readonly canRenew: boolean;
  /** `choose` gets the function's result, and returns the token to use. */
  call(choose: (given: string | undefined) => string | undefined): Pending;
  remembered(): string | undefined;
  /** Does nothing if a newer token is remembered. */
  forget(token: string | undefined): void;
}

/** The tokens of one client. */
export class Tokens {
  /** The prefixes that the application has used, so its token function expects them. */
  readonly prefixes = new Set<string>();
  readonly shared: SharedToken = {};
  readonly #source: ClientOptions["token"];
  /** The last token of each scope, oldest first. Documents are apart, so that many of them cannot displace a list's. */
  readonly #byScope = new Map<string, string>();
  readonly #byName = new Map<string, string>();
  #isClosed = false;

  constructor(source: ClientOptions["token"]) {
    this.#source = source;
  }

  forScope(scope: TokenScope): Token {
    if (scope.prefix !== undefined) this.prefixes.add(scope.prefix);
    return new Token(this.#issuer(scope, this.#byScope, () => JSON.stringify(scope)));
  }

  forDocument(nameOf: () => string): Token {
    const { shared } = this;
    const scope = {
      get name(): string {
        shared.readsName = true;
        return nameOf();
      },
    };
    const issuer = this.#issuer(scope, this.#byName, nameOf);
    // A shared token outlives its documents anyway, and its refusal must count for all of them.
    return new Token({ ...issuer, remembered: () => (shared.readsName ? issuer.remembered() : undefined) }, shared);
  }

  close(): void {
    this.#isClosed = true;
    this.#forgetAll();
  }

  #forgetAll(): void {
    this.#byScope.clear();
    this.#byName.clear();
  }

  #issuer(scope: TokenScope, memory: Map<string, string>, keyOf: () => string): Issuer {
    const call: Issuer["call"] = async (choose) => {
      const key = keyOf();
      try {
        const token = choose(await callSource(this.#source, scope));
        memory.delete(key);
        if (token && !this.#isClosed) memory.set(key, token);
        if (memory.size > REMEMBERED_TOKENS_MAX) memory.delete(memory.keys().next().value!);
        return token;
      } catch (error) {
        const status = statusOf(error);
        if (status === 401) this.#forgetAll();
        if (status === 403) memory.delete(key);
        throw error;
      }
    };
    const remembered = (): string | undefined => memory.get(keyOf());
    const forget: Issuer["forget"] = (token) => void (remembered() === token && memory.delete(keyOf()));
    return { canRenew: typeof this.#source === "function", call, remembered, forget };
  }
}

/** The cached access token of one document or list. */
export class Token {
  /** The number of calls of `refresh`. */
  refreshes = 0;
  /** Returns the token to use, given the token function's result and the token and `refreshes` at its call. */
  declare choose:
    | ((given: string | undefined, inUse: string | undefined, refreshes: number) => string | undefined)
    | undefined;
  /** False for a token that is a string. */
  declare readonly canRenew: boolean;
  /** The last result of `get`, unless it has been refused or released since. */
  #latest: string | undefined;
  readonly #issuer: Issuer;
  readonly #shared: SharedToken;
  #value: Pending | undefined;
  /** The token function has given no result, so `#value` is a remembered token. */
  #isStandIn = false;
  #uses = 0;
  #hasDiscarded = false;
  /** The renewal that has last answered this document's peer, and the round of that request. */
  #renewal: Renewal | undefined;
  #round = 0;

  constructor(issuer: Issuer, shared: SharedToken = { readsName: true }) {
    this.#issuer = issuer;
    this.canRenew = issuer.canRenew;
    this.#shared = shared;
  }

  /** Errors: token. */
  async get(): Pending {
    if (this.#isStandIn) {
      // A late or later call may have replaced the token, or have been refused.
      const remembered = this.#issuer.remembered();
      if (remembered) this.#value = Promise.resolve(remembered);
      else this.release();
    }
    const shared = this.#shared;
    const value = (shared.readsName ? this.#value : shared.value) ?? (this.#value = shared.value = this.#fetch());
    const isBorrowed = value !== this.#value;
    const token = await value.catch((cause: unknown) => {
      this.#value = undefined;
      this.#latest = undefined;
      // Other documents share the failure for a moment, or each of their retries would call the function.
      setTimeout(() => this.#unshare(value), REDIAL_MS);
      throw clientError("token", `the token function failed: ${String(cause)}`, cause);
    });
    if (isBorrowed) {
      // An asynchronous function may have read the name only now.
      if (shared.readsName) return this.get();
      this.#value = value;
      // Another document may have fetched it long ago. That is assumed only once, so that a denial ends the retries.
      if (!this.#hasDiscarded) this.#uses++;
    }
    this.#uses++;
    this.#latest = token;
    return token;
  }

  /**
   * The token for one of several concurrent requests. `rejected` returns whether to repeat that request, and discards no
   * token that has been fetched since. Errors: token.
   */
  async lease(): Promise<{ readonly value: string | undefined; readonly rejected: () => boolean }> {
    const pending = this.get();
    const { refreshes } = this;
    const value = await pending;
    const rejected = (): boolean => {
      if (refreshes === this.refreshes) return this.discard(value);
      this.#issuer.forget(value);
      return true;
    };
    return { value, rejected };
  }

  /**
   * Answers a peer that asks for a token in place of `sent`. Resolves to undefined if the token function fails or gives none,
   * and `sent` then stays in use.
   */
  async replace(sent: string, round: number): Pending {
    const shared = this.#shared;
    const { readsName } = shared;
    const { refreshes } = this;
    // Another document or a request may have fetched a new token already.
    let value = readsName ? this.#value : shared.value;
    const known = await value?.catch(() => undefined);
    if (!known || known === sent) value = this.#renewalOf(sent, round).result;
    const token = await value;
    // An asynchronous function may have read another document's name only now.
    if (shared.readsName !== readsName) return this.replace(sent, round);
    if (token && token !== sent && refreshes === this.refreshes) {
      this.#value = value;
      this.#latest = token;
      this.#isStandIn = false;
    }
    return token;
  }

  /** Waits before an expired token is fetched again. All that share the token wake together, and so share the call. */
  pause(): Promise<unknown> {
    const shared = this.#shared;
    shared.pause ??= new Promise((resolve) => setTimeout(resolve, EXPIRED_PAUSE_MS)).then(
      () => (shared.pause = undefined),
    );
    return shared.pause;
  }

  /** Records that a peer has accepted the token, so that a later rejection leads to a new one. */
  accepted(): void {
    this.#uses++;
  }

  /** Forgets a token. Returns false if this was its first use, in which case a new one would be rejected too. */
  discard(refused: string | undefined = this.#latest): boolean {
    const wasOld = this.#uses > 1 || this.#isStandIn;
    this.#issuer.forget(refused);
    this.#hasDiscarded = true;
    this.release();
    return wasOld;
  }

  /** Makes the next `get` call the token function. The present token is still used if that fails or gives none. */
  refresh(): void {
    this.#unshare(this.#value);
    this.#value = undefined;
    this.#isStandIn = false;
    this.refreshes++;
    this.#uses = 0;
  }

  /** Like `refresh`, but an empty result counts, because the present token is no longer in use. */
  release(): void {
    this.#latest = undefined;
    this.refresh();
  }

  /** Forgets the token, and makes the next `get` call the token function even if another document has a newer one. */
  renew(): void {
    this.discard();
    this.#shared.value = undefined;
  }

  /** Invariant 4. A call that is still pending also serves later rounds, because it may be waiting for the user. */
  #renewalOf(sent: string, round: number): Renewal {
    const shared = this.#shared;
    let renewal = shared.readsName ? this.#renewal : shared.renewal;
    // A round that this document has had before belongs to a later expiry of the same token.
    const isRepeated = renewal === this.#renewal && round <= this.#round;
    if (renewal?.replaces !== sent || (!renewal.isPending && (isRepeated || round > renewal.round))) {
      renewal = this.#startRenewal(sent, round);
      shared.renewal = renewal;
    }
    renewal.round = Math.max(renewal.round, round);
    this.#renewal = renewal;
    this.#round = round;
    return renewal;
  }

  #startRenewal(replaces: string, round: number): Renewal {
    const shared = this.#shared;
    const before = shared.value;
    const result: Pending = this.#issuer
      .call((given) => given)
      // The present grant still holds. If the failure outlasts it, the next connection reports it.
      .catch(() => undefined)
      .then((token) => {
        renewal.isPending = false;
        if (token && token !== replaces && shared.value === before) shared.value = result;
        return token;
      });
    const renewal: Renewal = { replaces, round, result, isPending: true };
    return renewal;
  }

  #unshare(value: Pending | undefined): void {
    if (this.#shared.value === value) this.#shared.value = undefined;
  }

  async #fetch(): Pending {
    const issuer = this.#issuer;
    const timeoutMs = issuer.remembered() ? TOKEN_FALLBACK_MS : TOKEN_TIMEOUT_MS;
    const { refreshes } = this;
    const inUse = this.#latest;
    const choose = (given: string | undefined): string | undefined =>
      this.choose ? this.choose(given, inUse, refreshes) : given || inUse;
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      return await Promise.race([
        issuer.call(choose),
        new Promise<never>((_, reject) => (timer = setTimeout(reject, timeoutMs, "timeout"))),
      ]);
    } catch (error) {
      const remembered = issuer.remembered();
      if (!remembered) throw error;
      this.#isStandIn = true;
      return remembered;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Applications have copied a token function from the guide that has the status only in these messages. */
function statusOf(error: unknown): unknown {
  const { status, message } = (error ?? {}) as { status?: unknown; message?: unknown };
  return status ?? [401, 403].find((refusal) => message === `HTTP ${refusal}`);
}

async function callSource(source: ClientOptions["token"], scope: TokenScope): Pending {
  const token = await (typeof source === "function" ? source(scope) : source);
  // The value may contain a secret, so the message has only its type.
  if (token && typeof token !== "string") throw new Error(`a token must be a string, got ${typeof token}`);
  // An error page can be too long for a request, and then no peer would get to reject it.
  if (/^\s*<[!h]/i.test(token!)) throw new Error("got HTML");
  return token;
}
