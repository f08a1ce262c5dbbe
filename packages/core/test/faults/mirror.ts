/** The application's copy of the documents, which a consumer group on all sites keeps up to date. */
import { textAt } from "./ledger.ts";
import { WAIT_MS, waitUntil } from "./sites.ts";

export class Mirror {
  /** The text of each document that exists. */
  readonly #rows = new Map();
  /** Documents whose only copy lay on damaged pages. */
  readonly excused = new Set();
  /** For the id of each event, whether a departing peer was the first to deliver it. */
  readonly #eventIds = new Map();
  readonly #consumers = new WeakMap();
  readonly #departing = new WeakSet();
  /** By name: every text that an event has reported, with undefined for a deletion. */
  readonly #reported = new Map();
  /** The documents whose last event came from a departing peer, or was dropped as a duplicate of such an event. */
  readonly #lastFromDeparting = new Set();

  /** Like many receivers, the handler drops an event whose id it has seen. */
  async join(peer, prefix) {
    const store = async ({ id, name }) => {
      if (this.#eventIds.get(id)) this.#lastFromDeparting.add(name);
      if (this.#eventIds.has(id)) return;
      const shown = await peer.show(name);
      if (shown?.state === "alive") this.#rows.set(name, shown.roots.text?.value ?? "");
      else this.#rows.delete(name);
      this.#eventIds.set(id, this.#departing.has(peer));
      this.#reported.set(name, (this.#reported.get(name) ?? new Set()).add(this.#rows.get(name)));
      if (this.#departing.has(peer)) this.#lastFromDeparting.add(name);
      else this.#lastFromDeparting.delete(name);
    };
    this.#consumers.set(peer, await peer.consume("mirror", store, { prefix, debounceMs: 0 }));
  }

  /**
   * Call it for an ephemeral peer that is cut off, and will close while it reconnects. Its events from now on may remain
   * the last ones ("The hand-over" in docs/reference/fleets.md). Each final state must still be reported at some time.
   */
  expectDeparture(peer) {
    this.#departing.add(peer);
  }

  flush(peer) {
    return this.#consumers.get(peer).flush(undefined, { timeoutMs: WAIT_MS });
  }

  stop(peer) {
    return this.#consumers.get(peer).stop();
  }

  /** A consumer reads new changes in its next turn, so an empty queue counts only if it stays empty. */
  async drain(sites) {
    const isIdle = ({ peer, isStopped }) => isStopped || peer.status().consumers.every(({ waiting }) => waiting === 0);
    let idleTurns = 0;
    await waitUntil("all events are delivered", () => (idleTurns = sites.all.every(isIdle) ? idleTurns + 1 : 0) > 2);
  }

  async check(sites, names) {
    // The queues can look empty before the consumers have read a change that the other checks have just loaded.
    await Promise.all(sites.all.map(({ peer }) => this.flush(peer)));
    await this.drain(sites);
    const [{ peer }] = sites.all;
    const alive = new Set(peer.documents({ prefix: sites.prefix }).map(({ name }) => name));
    const violations = [];
    for (const name of names) {
      const [stored, text] = [this.#rows.get(name), alive.has(name) ? await textAt(peer, name) : undefined];
      if (!text && this.excused.has(name)) continue;
      if (this.#lastFromDeparting.has(name) && this.#reported.get(name).has(text)) continue;
      if (stored !== text) violations.push(`mirror: the application has ${stored} for ${name}, and not ${text}`);
    }
    return violations;
  }
}
