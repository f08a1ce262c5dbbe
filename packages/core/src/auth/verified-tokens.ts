/**
 * A cache of the tokens whose signatures have been verified, because a device sends the same one with every poll.
 *
 * Invariants
 * 1. An entry holds only what the token, the issuers and their keys decide. The caller evaluates expiry, rights and
 *    revocations for each request.
 * 2. No entry outlives a change of the issuers or their keys, even if its verification was under way at that time.
 * 3. Refusals are not kept, so forged tokens cannot displace valid ones.
 */
import { hash } from "node:crypto";
import type { AuthorizeRefusal } from "../api/auth.ts";
import { Cache } from "../base/caches/cache.ts";
import { VERIFIED_TOKEN_IDLE_MS, VERIFIED_TOKENS_BYTES_MAX } from "../base/limits.ts";
import { budgetOf } from "../base/memory/memory-budget.ts";
import type { Issuer } from "./issuers.ts";
import { isPremature, verifyToken } from "./verify-token.ts";
import type { VerifiedToken } from "./verify-token.ts";

/** The memory of an entry apart from its claims, which are counted with the length of the token. */
const ENTRY_BYTES = 256;

export class VerifiedTokens {
  readonly #issuers: () => readonly Issuer[];
  readonly #bytesMax: number;
  /** Keyed by hash, so that a heap dump contains no usable token. */
  #entries: Cache<string, VerifiedToken>;

  constructor(issuers: () => readonly Issuer[], bytesMax = budgetOf(VERIFIED_TOKENS_BYTES_MAX)) {
    this.#issuers = issuers;
    this.#bytesMax = bytesMax;
    this.#entries = this.#createCache();
  }

  /** Has the result of {@link verifyToken}. */
  async verify(token: string, now: number): Promise<VerifiedToken | AuthorizeRefusal> {
    const key = hash("sha256", token, "base64");
    const entries = this.#entries;
    const known = entries.get(key);
    // A token becomes premature again if the clock is set back.
    if (known !== undefined && !isPremature(known.claims, now) && known.issuer.remote?.isStale !== true) {
      void known.issuer.remote?.refresh();
      return known;
    }
    const result = await verifyToken(token, this.#issuers(), now);
    if (!("refusal" in result)) entries.set(key, result, token.length + ENTRY_BYTES);
    return result;
  }

  /** Call it whenever the issuers or their keys have changed. */
  clear(): void {
    this.#entries.close();
    this.#entries = this.#createCache();
  }

  #createCache(): Cache<string, VerifiedToken> {
    return new Cache({ sizeMax: this.#bytesMax, lifetimeMs: VERIFIED_TOKEN_IDLE_MS });
  }
}
