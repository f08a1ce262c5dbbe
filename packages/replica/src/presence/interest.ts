/**
 * Interest-based routing of awareness (reverse-path multicast). Each process announces the documents that its clients
 * have open, and awareness travels back along the paths of those announcements.
 *
 * Announcements are versioned. Each version is forwarded once, on all links except the one it arrived on. The link that
 * delivered it first becomes the route to its origin, unless there is a direct link. Along a route, versions never
 * decrease, and within one version each hop received it earlier than the one before, so routes cannot loop.
 *
 * Invariants
 *
 * 1. When interest is unknown, awareness is sent. An overflow, a lost route or a changed route costs bandwidth, but
 *    never a cursor.
 * 2. A process that stops announcing itself is forgotten.
 * 3. Announcements stay off metered links, which have routes of their own (`metered/metered-interest.ts`).
 *
 * Subscriptions per document and link would need state on every hop for every tab, and a rendezvous point per document
 * would be a special peer. The cost of this design: while a route is lost (up to 15 s in a sparse graph), the peer that
 * lost it sends awareness on all links.
 */
import type { DocumentKey, Interest as InterestMessage, InterestOffer, Presence, ProcessId } from "@yarrow/protocol";
import { INTEREST_KEYS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import { documentKey } from "../document/names/keys.ts";
import type { Effect } from "../effect.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { MeteredInterest } from "../metered/metered-interest.ts";
import { hopsOf, processOf } from "../metered/stand-in.ts";
import { InterestTable } from "./interest-table.ts";

export interface InterestParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly processId: ProcessId;
  readonly emit: (effect: Effect) => void;
}

export class Interest {
  readonly #parts: InterestParts;
  readonly #table: InterestTable;
  readonly #metered: MeteredInterest;
  /** The documents that local sessions have open, by key. */
  readonly #own = new Map<DocumentKey, string>();
  /** The same by name, so that a cursor move needs no hash. */
  readonly #ownKeys = new Map<string, DocumentKey>();
  #version = 0;
  #toldAt = Number.NEGATIVE_INFINITY;
  #toldAll = false;
  readonly #added = new Set<DocumentKey>();
  readonly #removed = new Set<DocumentKey>();
  /** The part of `#added` that the last version had too. Closing them has dropped their states, which must come again. */
  readonly #reopened = new Set<DocumentKey>();
  #tellAt = Number.POSITIVE_INFINITY;
  #renewAt = Number.POSITIVE_INFINITY;
  /** Documents that another process has newly opened, whose local awareness must be announced again. */
  readonly #wanted = new Set<string>();
  #wantedAt = Number.POSITIVE_INFINITY;
  #toldWantedAt = Number.NEGATIVE_INFINITY;
  /** Links that missed an announcement while congested. They get the full state later. */
  readonly #owed = new Set<LinkId>();
  /** Links that have received our full list and can therefore be sent deltas. */
  readonly #told = new Set<LinkId>();

  constructor(parts: InterestParts) {
    this.#parts = parts;
    this.#table = new InterestTable(parts.config);
    this.#metered = new MeteredInterest({
      ...parts,
      table: this.#table,
      own: () => ({ everything: this.#everything, keys: new Set(this.#own.keys()) }),
      announce: (message, route, now) => {
        if (this.#table.learn(message, route, now) === undefined) return this.#tellSoon();
        for (const link of parts.links.open()) this.#send(link, message);
      },
    });
  }

  /** Records whether any local session has the document open. */
  look(name: string, looks: boolean): void {
    const key = this.#keyOf(name);
    if (looks) this.#ownKeys.set(name, key);
    else this.#ownKeys.delete(name);
    if (looks === this.#own.has(key)) return;
    if (looks) this.#own.set(key, name);
    else this.#own.delete(key);
    if (looks) {
      if (this.#removed.delete(key)) this.#reopened.add(key);
      this.#added.add(key);
    } else if (!this.#added.delete(key) || this.#reopened.delete(key)) this.#removed.add(key);
    this.#tellSoon();
  }

  /**
   * Selects the links that lead to a process interested in the document. It visits each process once, regardless of the
   * number of links, because a thousand processes may share one document.
   */
  choose(links: readonly Link[], { name, origin }: Presence, now: number): readonly Link[] {
    const key = this.#keyOf(name);
    const direct = this.#direct();
    const ways = new Set<LinkId>();
    this.#metered.addWays(ways, key, origin, now);
    let floods = this.#table.overflows;
    for (const entry of this.#table.of(key)) {
      const process = processOf(entry);
      if (process === origin || process === this.#parts.processId) continue;
      const route = direct.get(entry.origin) ?? entry.route;
      if (route === undefined) floods = true;
      else if (entry.origin === process || !this.#metered.reaches(process)) ways.add(route);
    }
    return links.filter((link) => ways.has(link.id) || (floods && !link.metered));
  }

  take(link: Link, message: InterestMessage, now: number): void {
    if (message.origin === this.#parts.processId) return;
    const known = this.#table.get(message.origin);
    if (known !== undefined && message.version <= known.version) {
      if (link.processId !== known.origin || known.route !== undefined) return;
      // A known version, directly from its origin, restores the lost route.
      known.route = link.id;
      this.#metered.changed(known.origin, now);
      return this.#want(known.keys);
    }
    const healed = known?.route === undefined;
    const opened = this.#openedBy(message);
    const entry = this.#table.learn(message, link.id, now);
    if (entry === undefined) return this.#tellSoon();
    this.#metered.changed(processOf(entry), now);
    if (message.base !== 0)
      this.#metered.noteReopened(processOf(entry), message.added, { hops: hopsOf(entry.version) });
    // A process that has become reachable again lacks our earlier states.
    this.#want(healed ? entry.keys : opened);
    for (const other of this.#parts.links.open()) if (other !== link) this.#send(other, message);
  }

  takeOffer(link: Link, message: InterestOffer, now: number): void {
    this.#metered.take(link, message, now);
    this.#want(message.added);
  }

  linkOpened(link: Link, now: number): void {
    this.#metered.linkOpened(link, now);
    if (!link.metered) this.#tellAll(link);
    this.#tellSoon();
  }

  linkEnded(link: Link, now: number): void {
    this.#owed.delete(link.id);
    this.#told.delete(link.id);
    this.#table.linkEnded(link.id);
    this.#metered.linkEnded(link, now);
    // Other peers' routes to us may have used this link.
    if (this.#saysAnything) this.#renewAt = Math.min(this.#renewAt, now + this.#parts.config.interestHealMs);
    this.#tellSoon();
  }

  wake(now: number): void {
    this.#table.forget(now);
    for (const id of this.#owed) {
      const link = this.#parts.links.get(id);
      if (link?.isFull() === true) continue;
      this.#owed.delete(id);
      if (link?.state.kind === "open") this.#tellAll(link);
    }
    if (now >= this.#renewAt) this.#announce(true, now);
    else if (now >= this.#tellAt) this.#announce(this.#everything !== this.#toldAll || this.#toldAll, now);
    this.#metered.wake(now);
    if (now < this.#wantedAt) return;
    this.#wantedAt = Number.POSITIVE_INFINITY;
    this.#toldWantedAt = now;
    for (const name of this.#wanted) this.#parts.emit({ type: "presence-wanted", name });
    this.#wanted.clear();
  }

  nextDeadline(): number {
    return Math.min(
      this.#tellAt,
      this.#renewAt,
      this.#wantedAt,
      this.#table.nextDeadline(),
      this.#metered.nextDeadline(),
    );
  }

  /** The number of processes with known interest, for tests and metrics. */
  get size(): number {
    return this.#table.size;
  }

  /**
   * Whether we announce interest in everything: we have too many documents, or cannot track all processes behind us.
   */
  get #everything(): boolean {
    return this.#own.size > INTEREST_KEYS_MAX || this.#table.overflows;
  }

  get #saysAnything(): boolean {
    return this.#own.size > 0 || this.#toldAll;
  }

  /**
   * The documents of an announcement whose states its origin may lack. A neighbour has been getting those that its full
   * list only repeats. From further away, such a list can mean that the route has changed.
   */
  #openedBy({ origin, version, base, added }: InterestMessage): readonly DocumentKey[] {
    const known = this.#table.get(origin);
    if (base !== 0 || known === undefined || known.everything || version !== known.version + 1) return added;
    const isUnbroken = (link: Link): boolean =>
      link.processId === origin && !link.metered && link.openSince < known.heardAt;
    return this.#parts.links.open().some(isUnbroken) ? added.filter((key) => !known.keys.has(key)) : added;
  }

  #keyOf(name: string): DocumentKey {
    return this.#ownKeys.get(name) ?? documentKey(name);
  }

  /** The direct link to each neighbour. It takes precedence over a learned route. */
  #direct(): Map<ProcessId, LinkId> {
    const direct = new Map<ProcessId, LinkId>();
    for (const { processId, id, metered } of this.#parts.links.open())
      if (processId !== undefined && !metered) direct.set(processId, id);
    return direct;
  }

  /** Schedules an announcement: immediately after a quiet period, otherwise batched with later changes. */
  #tellSoon(): void {
    const changed = this.#added.size > 0 || this.#removed.size > 0 || this.#everything !== this.#toldAll;
    if (changed) this.#tellAt = Math.min(this.#tellAt, this.#toldAt + this.#parts.config.interestMs);
  }

  #want(keys: Iterable<DocumentKey>): void {
    for (const key of keys) {
      const name = this.#own.get(key);
      if (name !== undefined) this.#wanted.add(name);
    }
    if (this.#wanted.size > 0) this.#wantedAt = this.#toldWantedAt + this.#parts.config.interestMs;
  }

  #announce(whole: boolean, now: number): void {
    const { config, links } = this.#parts;
    this.#tellAt = Number.POSITIVE_INFINITY;
    const everything = this.#everything;
    const changed = this.#added.size > 0 || this.#removed.size > 0 || everything !== this.#toldAll;
    if (changed || (whole && this.#saysAnything)) {
      this.#version++;
      this.#metered.changed(this.#parts.processId, now);
      this.#metered.noteReopened(this.#parts.processId, this.#reopened, { hops: 0 });
      this.#toldAt = now;
      // A full list replaces earlier versions, whereas a delta names the version that it applies to.
      const all = this.#whole();
      const message = whole || everything ? all : this.#difference();
      this.#toldAll = everything;
      this.#added.clear();
      this.#removed.clear();
      this.#reopened.clear();
      for (const link of links.open()) {
        this.#send(link, this.#told.has(link.id) ? message : all);
        this.#told.add(link.id);
      }
    }
    this.#renewAt = this.#saysAnything ? now + config.interestRenewalMs : Number.POSITIVE_INFINITY;
  }

  #whole(): InterestMessage {
    const everything = this.#everything;
    const added = everything ? [] : [...this.#own.keys()];
    return {
      type: "interest",
      origin: this.#parts.processId,
      version: this.#version,
      base: 0,
      everything,
      added,
      removed: [],
    };
  }

  #difference(): InterestMessage {
    const version = this.#version;
    const [added, removed] = [[...this.#added], [...this.#removed]];
    const origin = this.#parts.processId;
    return { type: "interest", origin, version, base: version - 1, everything: false, added, removed };
  }

  /** Sends a link our own interest, and that of every process that is not reached through it. */
  #tellAll(link: Link): void {
    // With changes pending, the next announcement sends this link the full list anyway.
    if (this.#saysAnything && this.#added.size + this.#removed.size === 0) {
      this.#send(link, this.#whole());
      this.#told.add(link.id);
    }
    const direct = this.#direct();
    for (const entry of this.#table.all()) {
      const route = direct.get(entry.origin) ?? entry.route;
      if (entry.origin !== link.processId && route !== link.id) this.#send(link, entry.asMessage());
    }
  }

  #send(link: Link, message: InterestMessage): void {
    if (link.metered) return;
    if (!link.isFull()) return link.send(message);
    this.#owed.add(link.id);
  }
}
