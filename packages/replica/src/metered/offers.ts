/**
 * The interest that the two ends of one metered link have offered each other. Only changes are sent.
 *
 * A peer that dialled its only link is a *leaf*. It gets offers only for the documents that it has open itself, so an
 * idle site pays nothing for the pages that open and close at a thousand others.
 */
import type { DocumentKey, InterestOffer, ProcessId } from "@yarrow/protocol";
import { INTEREST_KEYS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";

/** The documents that one process has open. */
export interface Wants {
  readonly everything: boolean;
  readonly keys: ReadonlySet<DocumentKey>;
}

export interface Offer extends Wants {
  /** The metered links on the way to the process. */
  readonly hops: number;
}

export const NO_OFFER: Offer = { hops: 0, everything: false, keys: new Set() };

/** Offers are deltas, so they keep their order as the changes of one document do. No document has this name. */
const IN_ORDER = { name: "" };

export function isEmpty({ everything, keys }: Wants): boolean {
  return !everything && keys.size === 0;
}

export class Offers {
  readonly link: Link;
  readonly theirs = new Map<ProcessId, Offer>();
  readonly ours = new Map<ProcessId, Offer>();
  readonly #config: ReplicaConfig;
  readonly #processId: ProcessId;
  /** The number of keys in the offers of all links together. */
  readonly #total: { keys: number };
  /** The part of `ours` that the next offer adds again. It waits here while the link's queue is full. */
  readonly #reopened = new Map<ProcessId, Set<DocumentKey>>();
  #isLeafHere: boolean;
  #isLeafThere: boolean;
  #addedAt = Number.NEGATIVE_INFINITY;
  #overflows = false;

  constructor(link: Link, config: ReplicaConfig, processId: ProcessId, total: { keys: number }) {
    this.link = link;
    this.#config = config;
    this.#processId = processId;
    this.#total = total;
    this.#isLeafHere = link.weDialled;
    this.#isLeafThere = !link.weDialled;
  }

  get isLeafThere(): boolean {
    return this.#isLeafThere;
  }

  /** Whether the other side may want a document for which it has made no offer. */
  mayWant(key: DocumentKey, now: number): boolean {
    if (!this.#isLeafHere) return false;
    const { everything, keys } = this.ours.get(this.#processId) ?? NO_OFFER;
    return !(everything || keys.has(key)) || now < this.#addedAt + this.#config.pingIntervalMs;
  }

  /** Tells the other side that this peer has further links. */
  relay(): void {
    if (!this.#isLeafHere) return;
    this.#isLeafHere = false;
    this.#send(this.#processId, this.ours.get(this.#processId) ?? NO_OFFER, [], []);
  }

  /** Applies a change, and returns the origin that it affects. Past a limit, interest widens to everything. */
  take(message: InterestOffer): ProcessId {
    const { interestOriginsMax, interestKeysMax } = this.#config;
    const neighbour = this.link.processId!;
    const { origin, hops, added, removed } = message;
    if (message.relays) this.#isLeafThere = false;
    const known = this.theirs.get(origin);
    const keys = new Set(hops === 0 ? [] : [...(known?.keys ?? []), ...added]);
    for (const key of removed) keys.delete(key);
    const growth = keys.size - (known?.keys.size ?? 0);
    this.#overflows ||=
      keys.size > INTEREST_KEYS_MAX ||
      this.#total.keys + growth > interestKeysMax ||
      (known === undefined && this.theirs.size >= interestOriginsMax);
    if (this.#overflows) {
      this.theirs.set(neighbour, { ...(this.theirs.get(neighbour) ?? NO_OFFER), hops: 1, everything: true });
      return neighbour;
    }
    this.#total.keys += growth;
    if (hops === 0) this.theirs.delete(origin);
    else this.theirs.set(origin, { hops, everything: message.everything, keys });
    return origin;
  }

  /** Whether the link's queue has space for {@link tell}. */
  get isWritable(): boolean {
    return !this.link.isFull(0, IN_ORDER);
  }

  /** Makes the next offer for the origin add these documents again. */
  noteReopened(origin: ProcessId, keys: Iterable<DocumentKey>): void {
    const told = this.ours.get(origin) ?? NO_OFFER;
    const reopened = this.#reopened.get(origin) ?? new Set();
    for (const key of keys) if (told.keys.has(key)) reopened.add(key);
    if (reopened.size > 0) this.#reopened.set(origin, reopened);
  }

  /** Sends the difference between an offer and the previous one for its origin. */
  tell(origin: ProcessId, whole: Offer, now: number): void {
    const reopened = this.#reopened.get(origin);
    this.#reopened.delete(origin);
    const offer = this.#narrow(whole);
    const told = this.ours.get(origin) ?? NO_OFFER;
    if (offer === told) return;
    const added = [...offer.keys].filter((key) => !told.keys.has(key) || reopened?.has(key));
    const removed = offer === NO_OFFER ? [] : [...told.keys].filter((key) => !offer.keys.has(key));
    if (offer.hops === told.hops && offer.everything === told.everything && added.length + removed.length === 0) return;
    if (offer === NO_OFFER) this.ours.delete(origin);
    else this.ours.set(origin, offer);
    if (added.length > 0) this.#addedAt = now;
    this.#send(origin, offer, added, removed);
  }

  close(): void {
    for (const { keys } of this.theirs.values()) this.#total.keys -= keys.size;
  }

  #narrow(offer: Offer): Offer {
    if (!this.#isLeafThere || offer === NO_OFFER) return offer;
    const open = this.theirs.get(this.link.processId!);
    if (open === undefined) return NO_OFFER;
    if (open.everything || offer.everything) return offer;
    const shared = [...open.keys].filter((key) => offer.keys.has(key));
    return shared.length === 0 ? NO_OFFER : { ...offer, keys: new Set(shared) };
  }

  #send(origin: ProcessId, { hops, everything }: Offer, added: DocumentKey[], removed: DocumentKey[]): void {
    const relays = !this.#isLeafHere;
    this.link.send({ type: "interest-offer", origin, hops, relays, everything, added, removed }, IN_ORDER);
  }
}
