/** Decides how long the lists of a prefix keep their token after the token function has stopped giving one (invariant 3 of `net/token.ts`). */
import type { Token } from "../net/token.ts";

const tenures = new WeakMap<Token, TokenTenure>();

export class TokenTenure {
  /** The token's `refreshes` when the token function was last asked and gave a token. */
  issuedAt = -1;
  /** The token function has given none since, so the token stays only because it is in use. */
  isKept = false;
  /** Whether the token is still in use. By default it is. */
  isHeld: (() => boolean) | undefined;

  /** Both directions of a collection have the same token. */
  static of(token: Token): TokenTenure {
    const tenure = tenures.get(token) ?? new TokenTenure();
    tenures.set(token, tenure);
    token.choose = (given, inUse, refreshes) => tenure.#choose(given, inUse, refreshes);
    return tenure;
  }

  #choose(given: string | undefined, inUse: string | undefined, refreshes: number): string | undefined {
    const kept = given || this.isHeld?.() === false ? undefined : inUse;
    if (given) this.issuedAt = Math.max(this.issuedAt, refreshes);
    this.isKept = !!kept;
    return given || kept;
  }
}
