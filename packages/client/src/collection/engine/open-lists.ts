/** The lists that the application has open, for the questions that one list cannot answer by itself. */
import type { TokenTenure } from "../token-tenure.ts";
import type { Caller } from "./caller.ts";

export class OpenLists {
  /** For each list, the `refreshes` of its token when it was opened. */
  readonly #openedAt = new Map<Caller, number>();

  add(caller: Caller): void {
    const { token, tenure } = caller.feed.lane.requests;
    this.#openedAt.set(caller, token.refreshes);
    tenure.isHeld = () => this.#holds(tenure);
  }

  /** A token that has outlived a sign-out ends with the last list for which it was issued. */
  delete(caller: Caller): void {
    const { token, tenure } = caller.feed.lane.requests;
    this.#openedAt.delete(caller);
    if (!tenure.isKept || this.#holds(tenure)) return;
    tenure.isKept = false;
    token.release();
    // The polls that the peer is holding still have the token.
    for (const { feed } of this.#openedAt.keys()) if (feed.lane.requests.token === token) feed.hurry();
  }

  /** Whether a list has shown the device's copy of the record, and has had no answer from a peer for it. */
  showsUnconfirmed(name: string): boolean {
    return [...this.#openedAt.keys()].some((list) => !list.hasAnswerFor(name) && list.hasShown(name));
  }

  /** Whether a list is open for which the token function has given the token. */
  #holds(tenure: TokenTenure): boolean {
    return [...this.#openedAt].some(([{ feed }, at]) => feed.lane.requests.tenure === tenure && at <= tenure.issuedAt);
  }
}
