/** Access tokens: when the application's token function is called, and which documents share its result. */
import type { ClientOptions, TokenScope } from "../base/api.ts";
import { clientError } from "../base/store.ts";
import { REDIAL_MS, TOKEN_TIMEOUT_MS } from "../wire/limits.ts";

/** The token of all documents of a client. They share it unless the token function reads the document's name. */
export interface SharedToken {
  readsName?: boolean;
  value?: Promise<string | undefined> | undefined;
}

/** Notes whether the token function reads the document's name. */
export function documentToken(source: ClientOptions["token"], shared: SharedToken, nameOf: () => string): Token {
  const scope = {
    get name(): string {
      shared.readsName = true;
      return nameOf();
    },
  };
  return new Token(source, scope, shared);
}

/** The cached access token of one document or list. */
export class Token {
  readonly #source: ClientOptions["token"];
  readonly #scope: TokenScope;
  readonly #shared: SharedToken;
  #value: SharedToken["value"];
  #uses = 0;
  #hasDiscarded = false;

  constructor(source: ClientOptions["token"], scope: TokenScope, shared: SharedToken = { readsName: true }) {
    this.#source = source;
    this.#scope = scope;
    this.#shared = shared;
  }

  /** Errors: token. */
  async get(): Promise<string | undefined> {
    const shared = this.#shared;
    const value = (shared.readsName ? this.#value : shared.value) ?? (this.#value = shared.value = this.#fetch());
    const isBorrowed = value !== this.#value;
    const token = await value.catch((cause: unknown) => {
      this.#value = undefined;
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
    return token;
  }

  /** Records that a peer has accepted the token, so that a later rejection leads to a new one. */
  accepted(): void {
    this.#uses++;
  }

  /** Discards the token. Returns false if this was its first use, in which case a new one would be rejected too. */
  discard(): boolean {
    const wasOld = this.#uses > 1;
    this.#unshare(this.#value);
    this.#value = undefined;
    this.#uses = 0;
    this.#hasDiscarded = true;
    return wasOld;
  }

  /** Makes the next `get` call the token function, even if another document has a newer token. */
  renew(): void {
    this.discard();
    this.#shared.value = undefined;
  }

  #unshare(value: SharedToken["value"]): void {
    if (this.#shared.value === value) this.#shared.value = undefined;
  }

  async #fetch(): Promise<string | undefined> {
    const source = this.#source;
    let timer: ReturnType<typeof setTimeout> | undefined;
    try {
      const token = await Promise.race([
        typeof source === "function" ? source(this.#scope) : source,
        new Promise<never>((_, reject) => (timer = setTimeout(reject, TOKEN_TIMEOUT_MS, "timeout"))),
      ]);
      // An error page can be too long for a request, and then no peer would get to reject it.
      if (/^\s*<[!h]/i.test(token!)) throw new Error("got HTML");
      return token;
    } finally {
      clearTimeout(timer);
    }
  }
}
