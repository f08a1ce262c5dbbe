/**
 * Routes awareness across metered links, which carry no repeated announcements. It is distance-vector routing: each end
 * offers the processes that it can reach (`offers.ts`), and the route with the fewest metered links wins.
 *
 * Invariants
 * 1. An offer lasts until it is withdrawn or its link ends. Every metered link adds a hop, so an offer that circles
 *    after its origin has left ends at `METERED_HOPS_MAX`.
 * 2. A peer whose best route to a process starts with a metered link keeps that process's interest alive on its other
 *    links (`stand-in.ts`).
 * 3. A peer offers nothing to a neighbour that is closer to the process than it is itself.
 * 4. A document that a process has opened again is listed as added again, so that its states are announced. That is
 *    passed on only along the best route, and therefore cannot circle.
 */
import type { DocumentKey, Interest, InterestOffer, ProcessId } from "@yarrow/protocol";
import { INTEREST_KEYS_MAX, METERED_HOPS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { InterestTable } from "../presence/interest-table.ts";
import type { Offer, Wants } from "./offers.ts";
import { isEmpty, NO_OFFER, Offers } from "./offers.ts";
import { firstVersion, hopsOf, processOf, standInId } from "./stand-in.ts";

/** A lost route counts as this long. A detour over metered links then wins, and without one it is still offered. */
const LOST_ROUTE_HOPS = METERED_HOPS_MAX - 2;
/** A route counts as lost further along after this many renewal intervals without an announcement. */
const OVERDUE_RENEWALS = 1.25;

interface Route extends Offer {
  /** Set if the route starts with a metered link. */
  readonly link?: LinkId;
  /** When a route that depends on announcements counts as lost. */
  readonly overdueAt?: number | undefined;
}

export interface MeteredInterestParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly processId: ProcessId;
  readonly table: InterestTable;
  readonly own: () => Wants;
  /** Records a stand-in's announcement, and sends it on the links that are not metered. */
  readonly announce: (message: Interest, route: LinkId, now: number) => void;
}

export class MeteredInterest {
  readonly #parts: MeteredInterestParts;
  readonly #links = new Map<LinkId, Offers>();
  readonly #total = { keys: 0 };
  readonly #routes = new Map<ProcessId, Route>();
  /** The processes whose route may have changed, and the links whose offers must all be checked. */
  readonly #changed = new Set<ProcessId>();
  readonly #owed = new Set<Offers>();
  /** The documents that each changed process has closed and opened again since the last offers. */
  readonly #reopened = new Map<ProcessId, Set<DocumentKey>>();
  #updateAt = Number.POSITIVE_INFINITY;
  #renewAt = Number.POSITIVE_INFINITY;
  #announcements = 0;

  constructor(parts: MeteredInterestParts) {
    this.#parts = parts;
  }

  /** Adds the metered links that lead to a process with the document open, other than `origin`. */
  addWays(ways: Set<LinkId>, key: DocumentKey, origin: ProcessId, now: number): void {
    if (this.#links.size === 0) return;
    for (const [process, { link, everything, keys }] of this.#routes)
      if (link !== undefined && process !== origin && (everything || keys.has(key))) ways.add(link);
    if (this.#links.size > 1) return;
    for (const [id, offers] of this.#links) if (offers.mayWant(key, now)) ways.add(id);
  }

  /** Whether {@link addWays} covers this process. */
  reaches(process: ProcessId): boolean {
    return this.#routes.get(process)?.link !== undefined;
  }

  linkOpened(link: Link, now: number): void {
    const { config, processId, links } = this.#parts;
    if (link.metered) {
      const offers = new Offers(link, config, processId, this.#total);
      this.#links.set(link.id, offers);
      this.#owed.add(offers);
      this.#updateAt = now;
      if (this.#links.size === 1) this.#renewAt = now;
    } else if (this.#links.size > 0) this.#renewAt = now;
    if (links.open().length > 1) for (const offers of this.#links.values()) offers.relay();
  }

  linkEnded(link: Link, now: number): void {
    if (this.#links.size === 0) return;
    const offers = this.#links.get(link.id);
    if (offers === undefined) return this.#changeAll(now);
    for (const origin of offers.theirs.keys()) this.changed(origin, now);
    offers.close();
    this.#links.delete(link.id);
    this.#owed.delete(offers);
  }

  take(link: Link, message: InterestOffer, now: number): void {
    const offers = this.#links.get(link.id);
    if (offers === undefined) return;
    if (offers.isLeafThere) this.#owed.add(offers);
    // The same withdrawal is probably under way on other links, whose offers should not be passed on meanwhile.
    const isWithdrawn = message.hops === 0 && offers.theirs.has(message.origin);
    this.changed(offers.take(message), isWithdrawn ? now + this.#parts.config.interestMs : now);
    this.noteReopened(message.origin, message.added, { link: link.id, hops: message.hops });
  }

  /** Schedules a new choice of the route to a process. */
  changed(process: ProcessId, at: number): void {
    if (this.#links.size === 0) return;
    this.#changed.add(process);
    this.#updateAt = Math.min(this.#updateAt, at);
  }

  /** Notes the known documents among those that a delta adds, if it took the best route. Call it after {@link changed}. */
  noteReopened(process: ProcessId, keys: Iterable<DocumentKey>, { link, hops }: Pick<Route, "link" | "hops">): void {
    const route = this.#routes.get(process);
    if (!this.#changed.has(process) || route?.hops !== hops || route.link !== link) return;
    const reopened = this.#reopened.getOrInsertComputed(process, () => new Set());
    for (const key of keys) if (route.keys.has(key)) reopened.add(key);
  }

  wake(now: number): void {
    if (now < this.nextDeadline()) return;
    const { config, links } = this.#parts;
    const renews = now >= this.#renewAt;
    if (renews) {
      this.#changeAll(now);
      this.#renewAt = now + config.interestRenewalMs;
    }
    for (const [process, { overdueAt }] of this.#routes)
      if (overdueAt !== undefined && now >= overdueAt) this.#changed.add(process);
    const hasOthers = links.open().length > this.#links.size;
    for (const process of this.#changed) this.#update(process, { renews, hasOthers }, now);
    this.#changed.clear();
    this.#reopened.clear();
    for (const offers of this.#owed) {
      if (!offers.isWritable) continue;
      this.#owed.delete(offers);
      for (const process of new Set([...this.#routes.keys(), ...offers.ours.keys()]))
        offers.tell(process, this.#offerFor(offers, process), now);
    }
    this.#updateAt = this.#owed.size > 0 ? now + config.interestHealMs : Number.POSITIVE_INFINITY;
    if (this.#links.size === 0) this.#routes.clear();
    for (const { overdueAt } of this.#routes.values())
      if (overdueAt !== undefined) this.#updateAt = Math.min(this.#updateAt, overdueAt);
    const renewAt = Math.min(this.#renewAt, now + config.interestRenewalMs);
    this.#renewAt = this.#routes.size > 0 ? renewAt : Number.POSITIVE_INFINITY;
  }

  nextDeadline(): number {
    return Math.min(this.#updateAt, this.#renewAt);
  }

  #changeAll(now: number): void {
    const { processId, table } = this.#parts;
    for (const process of [processId, ...this.#routes.keys(), ...table.all().map(processOf)])
      this.changed(process, now);
  }

  #update(process: ProcessId, { renews, hasOthers }: Record<"renews" | "hasOthers", boolean>, now: number): void {
    const before = this.#routes.get(process);
    const route = this.#choose(process, before, now);
    const reopened = this.#reopened.get(process);
    if (route === undefined) this.#routes.delete(process);
    else this.#routes.set(process, route);
    if (before?.link !== undefined && (route?.link === undefined || route.hops !== before.hops))
      this.#standIn(process, { ...NO_OFFER, hops: before.hops }, before.link, now);
    if (route?.link !== undefined && hasOthers) {
      // Another peer that stood in for the same process may have withdrawn it.
      const isMissing = isEmpty(this.#parts.table.get(standInId(process, route.hops)) ?? NO_OFFER);
      if (renews || isMissing || route.keys !== before?.keys) this.#standIn(process, route, route.link, now, reopened);
    }
    for (const offers of this.#links.values()) {
      if (reopened !== undefined) offers.noteReopened(process, reopened);
      if (offers.isWritable) offers.tell(process, this.#offerFor(offers, process), now);
      else this.#owed.add(offers);
    }
  }

  /** The shortest route. Between equals, a link of this peer wins over another peer's stand-in. */
  #choose(process: ProcessId, before: Route | undefined, now: number): Route | undefined {
    const { config, processId, own, table } = this.#parts;
    if (process === processId) return isEmpty(own()) ? undefined : snapshot(own(), 0);
    let best: Route | undefined;
    const isBetter = (hops: number): boolean => hops < (best?.hops ?? METERED_HOPS_MAX + 1);
    for (const [link, { theirs }] of this.#links) {
      const offer = theirs.get(process);
      if (offer !== undefined && isBetter(offer.hops)) best = { ...offer, link };
    }
    for (let hops = 0; isBetter(hops); hops++) {
      const entry = table.get(standInId(process, hops));
      const isOurs = before?.link !== undefined && before.hops === hops;
      if (entry === undefined || isEmpty(entry) || hopsOf(entry.version) !== hops || isOurs) continue;
      const overdueAt = entry.heardAt + config.interestRenewalMs * OVERDUE_RENEWALS;
      const isLost = entry.route === undefined || now >= overdueAt;
      const length = isLost ? Math.max(hops, LOST_ROUTE_HOPS) : hops;
      if (isBetter(length)) best = { ...snapshot(entry, length), overdueAt: isLost ? undefined : overdueAt };
    }
    return best;
  }

  #offerFor({ link, theirs }: Offers, process: ProcessId): Offer {
    const route = this.#routes.get(process);
    if (route === undefined || route.hops >= METERED_HOPS_MAX || process === link.processId) return NO_OFFER;
    const isCloser = (theirs.get(process)?.hops ?? Number.POSITIVE_INFINITY) <= route.hops;
    return isCloser ? NO_OFFER : { ...route, hops: route.hops + 1 };
  }

  #standIn(process: ProcessId, offer: Offer, route: LinkId, now: number, reopened?: ReadonlySet<DocumentKey>): void {
    const { table, announce } = this.#parts;
    const { hops, everything, keys } = offer;
    const origin = standInId(process, hops);
    const known = table.get(origin);
    if (known === undefined && isEmpty(offer)) return;
    const version = Math.max(firstVersion(hops) + ++this.#announcements, (known?.version ?? 0) + 1);
    const added = everything ? [] : [...keys];
    const whole: Interest = { type: "interest", origin, version, base: 0, everything, added, removed: [] };
    announce(whole, route, now);
    // A full list does not show which of its documents were opened again.
    const again = added.filter((key) => reopened?.has(key));
    if (again.length > 0) announce({ ...whole, version: version + 1, base: version, added: again }, route, now);
  }
}

/** Copies interest that will change, because offers are compared with what was sent. */
function snapshot(wants: Wants, hops: number): Offer {
  const everything = wants.everything || wants.keys.size > INTEREST_KEYS_MAX;
  return { hops, everything, keys: new Set(everything ? [] : wants.keys) };
}
