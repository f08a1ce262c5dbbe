/**
 * Applies each revocation several times within about a minute. Many applications cache rights for a few seconds, so
 * their first answer after a revocation can still be the withdrawn grant, which may never expire.
 */
import { RevocationList } from "./revocation-list.ts";
import type { GrantFilter, Revocation } from "./revocation-list.ts";

/** The pauses between the passes. Their sum is the longest cache of rights that a revocation outlasts. */
export const REVOCATION_PAUSES_MS: readonly number[] = [2_000, 4_000, 9_000, 20_000, 30_000];
/** Revocations that are due within this time of each other share a pass. */
const SHARED_MS = 1_000;

export type RevocationPass = "first" | "repeated";

/** Authorizes the matching grants again, and resolves when the answers are applied. */
type Revoke = (matches: GrantFilter, pass: RevocationPass) => Promise<void>;

/** The daily quota of revocations bounds the records that wait here. */
export class RepeatedRevocations {
  readonly #revoke: Revoke;
  readonly #timers = new Set<NodeJS.Timeout>();
  /** The records of the second pass that later ones can still join. */
  #gathering: { readonly list: RevocationList; readonly untilMs: number } | undefined;
  #isClosed = false;

  constructor(revoke: Revoke) {
    this.#revoke = revoke;
  }

  /** Resolves after the first pass, which is the only one unless the records have just arrived. */
  async apply(records: readonly Revocation[], areNew: boolean): Promise<void> {
    const list = new RevocationList();
    for (const record of records) list.add(record);
    await this.#pass(list, "first");
    if (!areNew) return;
    if (this.#gathering !== undefined && performance.now() < this.#gathering.untilMs) {
      for (const record of records) this.#gathering.list.add(record);
      return;
    }
    this.#gathering = { list, untilMs: performance.now() + SHARED_MS };
    this.#repeat(list, REVOCATION_PAUSES_MS);
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }

  #pass(list: RevocationList, pass: RevocationPass): Promise<void> {
    return this.#revoke((user, subject, wholly) => list.revokedAt({ user }, subject, wholly) !== undefined, pass);
  }

  /** A pause starts when the previous pass has ended, because a pass discards the answers that are on their way. */
  #repeat(list: RevocationList, [pauseMs, ...later]: readonly number[]): void {
    if (pauseMs === undefined || this.#isClosed) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      void this.#pass(list, "repeated").then(() => this.#repeat(list, later));
    }, pauseMs).unref();
    this.#timers.add(timer);
  }
}
