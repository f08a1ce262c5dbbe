/** A rate limiter per writer for processor time that stores nothing, such as reloading a document after a refusal. */
import { WASTED_BURST_MS, WASTED_PER_SECOND_MS, WASTING_USERS_MAX } from "./limits.ts";

/** A user, or the subscriber id of a session without one. */
export type Account = string | number;

const REPAID_AFTER = 1_000 / WASTED_PER_SECOND_MS;

export class WasteLimiter {
  /** When each account has its whole burst again. Least recently charged first. */
  readonly #repaidAt = new Map<Account, number>();

  isExceeded(account: Account, now: number): boolean {
    return (this.#repaidAt.get(account) ?? now) - now > WASTED_BURST_MS * REPAID_AFTER;
  }

  charge(account: Account, ms: number, now: number): void {
    if (ms === 0) return;
    const repaidAt = Math.max(this.#repaidAt.get(account) ?? now, now) + ms * REPAID_AFTER;
    this.#repaidAt.delete(account);
    this.#repaidAt.set(account, repaidAt);
    if (this.#repaidAt.size > WASTING_USERS_MAX) this.#repaidAt.delete(this.#repaidAt.keys().next().value!);
  }
}
