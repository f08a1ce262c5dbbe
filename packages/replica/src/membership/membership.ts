/**
 * Cluster membership: decides which peers this one links to. The rest of the replica treats `Links.open()` as its set
 * of neighbours. Start reading at `views.ts`.
 */
import type { ClusterId, Hello, MemberEntry, Message, PeerId, ProcessId, Role, LinkPriority } from "@yarrow/protocol";
import { normalPeerAddress } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { nextPeriod } from "../links/periodic.ts";
import { MeteredDials } from "../metered/metered-dials.ts";
import type { Store } from "../store.ts";
import { AddressBook } from "./address-book.ts";
import { Dialler } from "./dialler.ts";
import type { DiallerParts } from "./dialler.ts";
import type { Directory, MayDial, Target } from "../addresses/directory.ts";
import { isOut } from "../addresses/directory.ts";
import { Exchange } from "./exchange.ts";
import { withoutLoopback } from "../addresses/loopback.ts";
import type { Member } from "./roster.ts";
import { Roster } from "./roster.ts";
import { Unreachable } from "./unreachable.ts";
import { Views } from "./views.ts";
import type { ViewsParts } from "./views.ts";

/** How often live peers are recounted, since peers drop out by falling silent. */
const RECOUNT_MS = 5_000;
/** With more links, a change waits for that interval. Each count visits every link, and cannot end in a mesh. */
const RECOUNT_AT_ONCE_LINKS = 64;
/** How often the last-seen times of peers are written to disk. */
const NOTED_MS = 60 * 60_000;

export interface MembershipParts
  extends Pick<DiallerParts, "isReporting" | "isSearching">, Pick<ViewsParts, "siteLinks"> {
  readonly config: ReplicaConfig;
  readonly random: () => number;
  readonly store: Store;
  readonly directory: Directory;
  readonly links: () => Links;
  readonly peerId: PeerId;
  readonly processId: ProcessId;
  readonly role: () => Role;
  readonly clusterId: () => ClusterId | undefined;
  readonly discovery: boolean;
  readonly metered?: boolean | undefined;
  readonly ephemeral?: boolean | undefined;
  readonly inviter?: string | undefined;
  readonly isCatchingUp?: () => boolean;
  readonly addresses: readonly string[];
  readonly emit: (effect: Effect) => void;
}

/** Why a peer cannot be forgotten. */
export type Hold = "linked" | "configured" | "unknown";

/** A peer that has no link with this one, and a peer that has links with both. */
export interface IndirectPeer {
  readonly peerId: PeerId;
  readonly via: PeerId;
}

export interface MembershipStatus {
  /** `listed`: discovery is off, and only the configured addresses are dialled. */
  readonly mode: "mesh" | "views" | "listed";
  /** Peers that seem alive, including this one. With partial views, only those that this peer knows of. */
  readonly peers: number;
  /** Links in the active view. */
  readonly active: number;
  /** Other known peers that can be dialled. */
  readonly passive: number;
}

export class Membership {
  readonly #parts: MembershipParts;
  readonly #roster: Roster;
  readonly #views: Views;
  readonly #dialler: Dialler;
  readonly #exchange: Exchange;
  readonly #book: AddressBook;
  readonly #unreachable: Unreachable;
  readonly #meteredDials: MeteredDials;
  #linked = new Set<PeerId>();
  #recountAt: number;
  #notedAt: number;

  constructor(parts: MembershipParts, now: number) {
    const { directory, config } = parts;
    this.#parts = parts;
    const isLinked = (peerId: PeerId): boolean => this.#linked.has(peerId);
    const isConfigured = (url: string, peerId: PeerId): boolean => {
      const target = directory.get(url);
      return target?.configured === true && (target.peerId ?? peerId) === peerId;
    };
    const forgotten = (member: Member, at: number): void => this.#forgotten(member, at);
    const displaced = (urls: readonly string[]): void => this.#release(urls);
    this.#roster = new Roster({ ...parts, isLinked, isConfigured, forgotten, displaced }, now);
    const roster = this.#roster;
    this.#views = new Views({ ...parts, roster });
    const views = this.#views;
    this.#book = new AddressBook(parts.store, roster);
    this.#unreachable = new Unreachable({ ...parts, roster, views });
    const inviter = normalPeerAddress(parts.inviter ?? "");
    this.#meteredDials = new MeteredDials(parts.metered === true, inviter);
    const isSaving = (): boolean => this.#meteredDials.isSaving;
    this.#dialler = new Dialler(
      { ...parts, roster, views, isLinked, isSaving, inviter, isAlone: () => this.#linked.size === 0 },
      now,
    );
    const learned = (peerId: PeerId, fresh: readonly string[], at: number): void => this.#learned(peerId, fresh, at);
    this.#exchange = new Exchange({ ...parts, roster, views, learned, join: (url) => this.#dialler.join(url) }, now);
    // Count once before the first dial.
    this.#recountAt = now;
    this.#notedAt = now;
    if (!parts.discovery) return;
    const rows = this.#book.load(config.addressesMax, now);
    const newestMs = rows.reduce((newest, { seenMs }) => Math.max(newest, seenMs), 0);
    for (const row of rows.reverse()) {
      // Peers that had left long before the others must not make a small cluster look large.
      roster.restore(row, now, newestMs - row.seenMs > 2 * NOTED_MS);
      for (const url of row.urls) directory.add(url, { configured: false, peerId: row.peerId, now });
    }
    roster.trim(true, now);
  }

  linkOpened(link: Link, now: number): void {
    this.#relink(now);
    const wasEphemeral = this.#roster.isEphemeral(link.peerId!);
    this.#exchange.linkOpened(link, now);
    this.#markAddresses(link);
    if (this.#roster.isEphemeral(link.peerId!) !== wasEphemeral)
      this.#book.changed(link.peerId!, this.#views.mesh, now);
    const member = link.peerId === undefined ? undefined : this.#roster.get(link.peerId);
    if (member?.urls.length === 0) {
      member.advertises = link.advertises;
      this.#book.changed(member.peerId, this.#views.mesh, now);
    }
    this.#dialler.linkOpened(now);
    this.#meteredDials.linkOpened(link, this.#parts.directory.get(link.dialled ?? ""));
    this.#changed(now);
  }

  linkEnded(link: Link, now: number): void {
    this.#exchange.linkEnded(link, now);
    this.#relink(now);
    if (link.isEphemeral) this.#ephemeralLeft(link, now);
    // The peer may have stopped, so only a later report can show that others still reach it.
    for (const other of this.#views.mesh ? this.#parts.links().open() : [])
      other.neighbours = other.neighbours.filter((peerId) => peerId !== link.announced?.peerId);
    this.#views.ended(link, now);
    this.#dialler.linkEnded(now);
    this.#meteredDials.linkEnded(link, this.#linked.size > 0);
    this.#changed(now);
  }

  dialFailed(url: string): void {
    this.#dialler.done(url);
    const peerId = this.#parts.directory.get(url)?.peerId;
    // Without any link, a failed dial may be our own outage, and says nothing about the other peer.
    if (peerId !== undefined && this.#linked.size > 0) this.#roster.fail(peerId);
  }

  /** Returns why a peer, given by id or address, cannot be forgotten, or undefined if it can. */
  holdOf(name: string): Hold | undefined {
    const { directory, links } = this.#parts;
    const url = normalPeerAddress(name) ?? name;
    const peerIds = this.#named(name);
    const isNamed = (peerId: PeerId | undefined): boolean => peerId !== undefined && peerIds.includes(peerId);
    if (
      links()
        .open()
        .some((link) => isNamed(link.peerId) || link.names.includes(url))
    )
      return "linked";
    const targets = directory.targets().filter((target) => target.url === url || isNamed(target.peerId));
    if (targets.some(({ configured }) => configured)) return "configured";
    return targets.length === 0 && peerIds.length === 0 ? "unknown" : undefined;
  }

  /** Forgets a permanently removed peer, given by id or address. */
  forget(name: string, now: number): void {
    if (this.holdOf(name) !== undefined) return;
    this.#parts.directory.remove(normalPeerAddress(name) ?? name);
    for (const peerId of this.#named(name)) this.#roster.forget(peerId, now);
    this.#recount(now);
  }

  /** Replaces the configured addresses. As after a restart, a removed one stays known if a peer has advertised it. */
  setPeers(peers: readonly string[], now: number): void {
    const { directory, links, discovery, role } = this.#parts;
    const wanted = new Set(peers.flatMap((url) => normalPeerAddress(url) ?? []));
    const added = [...wanted].filter((url) => directory.get(url)?.configured !== true);
    const removed = directory.targets().filter(({ url, configured }) => configured && !wanted.has(url));
    if (added.length + removed.length === 0) return;
    for (const url of added) {
      directory.drop(url);
      directory.add(url, { configured: true, now });
    }
    for (const { url } of removed) {
      directory.drop(url);
      const peerId = discovery ? this.#named(url)[0] : undefined;
      if (peerId !== undefined) directory.add(url, { configured: false, peerId, now });
    }
    // A link without a key may have been admitted only because its address was configured. A follower decides in the
    // handshake which peers it follows.
    const mustEnd = ({ dialled, key }: Link): boolean =>
      role() === "follower" || (removed.some(({ url }) => url === dialled) && (!discovery || key === undefined));
    const dialling = removed.filter(isOut).map(({ url }) => url);
    links().peersChanged(mustEnd, dialling, now);
    this.#dialler.hurry(now);
  }

  /**
   * Whether the linked peer that has answered at an address advertises it, and no unlinked peer may be there too. All
   * peers behind a load balancer may advertise its address, and they then report each other without any.
   */
  isUnshared({ url, processId }: Target): boolean {
    const { links, discovery, addresses } = this.#parts;
    const open = links().open();
    const link = open.find((one) => one.processId === processId);
    if (!discovery || addresses.includes(url) || link?.advertised.includes(url) !== true) return false;
    const mayBeThere = ({ urls }: Member): boolean => urls.length === 0 || urls.includes(url);
    return this.#roster.members().every((member) => this.#linked.has(member.peerId) || !mayBeThere(member));
  }

  /** Whether the peer has been reported as unreachable. */
  isUnreachable(peerId: PeerId | undefined): boolean {
    return this.#unreachable.has(peerId);
  }

  /** When a former neighbour that is still awaited last had a link with any peer. */
  leftAt(peerId: PeerId | undefined): number | undefined {
    const member = peerId && this.#roster.get(peerId);
    return member && this.#roster.isAwaited(member) ? member.seenMs : undefined;
  }

  /** Empty with partial views, where most peers are reached through others. */
  indirect(): IndirectPeer[] {
    const { links, peerId: own, discovery } = this.#parts;
    if (!discovery || !this.#views.mesh) return [];
    const found = new Map<PeerId, PeerId>();
    for (const link of links().open()) {
      for (const peerId of link.feedsUs ? link.neighbours : [])
        if (peerId !== own && !this.#linked.has(peerId)) found.set(peerId, link.peerId!);
    }
    return [...found].map(([peerId, via]) => ({ peerId, via })).sort((a, b) => (a.peerId < b.peerId ? -1 : 1));
  }

  /** Former neighbours that advertised only loopback addresses, and so have to dial this peer again. */
  undiallable(now: number): PeerId[] {
    return this.#roster.undiallable(now).flatMap(({ peerId }) => (peerId === this.#parts.peerId ? [] : peerId));
  }

  /** The other peers of the roster. After a restart, each is taken for a writer until there is news of it. */
  roles(): Map<PeerId, Role> {
    const hasGone = ({ peerId, failed }: Member): boolean => failed && this.#roster.isEphemeral(peerId);
    const others = this.#roster.members().filter((member) => member.peerId !== this.#parts.peerId && !hasGone(member));
    return new Map(others.map(({ peerId, role }) => [peerId, role]));
  }

  /** The peer that is reported to be at an address. */
  peerAt(url: string): PeerId | undefined {
    return this.#named(url).at(-1);
  }

  /** Whether every known address should have a link. */
  get linksToAll(): boolean {
    return this.#views.mesh;
  }

  /** The callbacks through which the links consult membership. */
  linksOptions() {
    return {
      wish: (url: string): LinkPriority => this.#dialler.wish(url),
      admits: (link: Link, now: number): boolean => this.#admits(link, now),
      takeDials: (now: number, mayDial: MayDial): string[] => {
        if (now >= this.#recountAt) this.#recount(now);
        // Catch-up must find every peer behind a name, and a leaving peer a writer, whatever that costs.
        const { isCatchingUp, isSearching, directory } = this.#parts;
        const isUrgent = isCatchingUp?.() === true || isSearching?.() === true;
        const urls = this.#dialler.take(now, isUrgent ? mayDial : this.#meteredDials.restrict(mayDial, now));
        for (const url of urls) this.#meteredDials.dialled(directory.get(url)!, now);
        return urls;
      },
      dialDeadline: (): number => this.#dialler.nextDeadline(),
      answered: (url: string, hello: Hello, now: number): void => {
        // A peer that has not joined a cluster yet must not remember the peers of one.
        if (this.#parts.clusterId() !== undefined) this.#exchange.answered(url, hello, now);
      },
      undialled: (url: string, { declined, now }: { readonly declined: boolean; readonly now: number }): void => {
        this.#dialler.done(url);
        if (declined) this.#dialler.declined(now);
      },
      hurry: (now: number): void => this.#hurry(now),
    };
  }

  take(
    link: Link,
    message: Extract<Message, { type: "disconnect" | "forward-join" | "shuffle" | "shuffle-reply" }>,
    now: number,
  ): void {
    const usable = (member: MemberEntry): MemberEntry =>
      link.isOnOtherMachine ? { ...member, urls: withoutLoopback(member.urls) } : member;
    switch (message.type) {
      case "disconnect":
        return this.#views.disconnect(link, message, now);
      case "forward-join":
        return this.#exchange.takeForwardJoin(link, { ...message, peer: usable(message.peer) }, now);
      case "shuffle":
        this.#exchange.takeShuffle(link, { ...message, peers: message.peers.map(usable) }, now);
        return this.#changed(now);
      case "shuffle-reply":
        this.#exchange.takeShuffleReply(link, { ...message, peers: message.peers.map(usable) }, now);
        if (message.path.length === 0)
          link.neighbours = this.#views.mesh
            ? message.peers.flatMap(({ peerId, ageMs }) => (ageMs === 0 ? peerId : []))
            : [];
        return this.#changed(now);
    }
  }

  /** Call only while no changes are staged. */
  wake(now: number): void {
    this.#book.wake(now);
    if (now >= this.#recountAt) this.#recount(now);
    this.#views.wake(now);
    this.#exchange.wake(now);
  }

  nextDeadline(): number {
    if (!this.#parts.discovery) return Number.POSITIVE_INFINITY;
    return Math.min(
      this.#recountAt,
      this.#exchange.nextDeadline(),
      this.#book.nextDeadline(),
      this.#views.nextDeadline(),
    );
  }

  status(now: number): MembershipStatus {
    const views = this.#views;
    const mode = this.#parts.discovery ? (views.mesh ? "mesh" : "views") : "listed";
    const active = views.mesh ? this.#linked.size : views.links().length;
    return { mode, peers: views.peers, active, passive: this.#roster.passive(now).length };
  }

  /** Whether a peer that dialled us becomes a neighbour. If not, it is sent other peers to try. */
  #admits(link: Link, now: number): boolean {
    const admitted = !this.#parts.links().isOverLimit && this.#views.admits(link);
    if (!admitted) this.#exchange.tell(link, now, true);
    return admitted;
  }

  /** Notes at each address of the link's peer whether it is ephemeral. This also works without discovery. */
  #markAddresses({ announced, dialled, isEphemeral }: Link): void {
    for (const target of this.#parts.directory.targets()) {
      const { url, peerId } = target;
      if (url === dialled || peerId === announced?.peerId || announced?.addresses.includes(url))
        target.isEphemeral = isEphemeral;
    }
  }

  #ephemeralLeft(link: Link, now: number): void {
    const { peerId } = link.announced!;
    this.#markAddresses(link);
    if (link.hasSaidFarewell) this.#roster.dropEphemeral((member) => member.peerId === peerId, now);
    // With partial views, the link may only have been surplus.
    else if (this.#views.mesh && !this.#linked.has(peerId)) this.#roster.fail(peerId);
  }

  /** An ephemeral peer that is cut off keeps its addresses, because its configured ones may all have gone. */
  #isLongGone(member: Member, now: number): boolean {
    const { ephemeral, config } = this.#parts;
    return ephemeral ? this.#roster.isGone(member, now) : now - member.seenMs > config.memberHorizonMs;
  }

  #named(name: string): PeerId[] {
    const url = normalPeerAddress(name) ?? name;
    const members = this.#roster.members();
    return members.flatMap(({ peerId, urls }) => (peerId === name || urls.includes(url) ? peerId : []));
  }

  #hurry(now: number): void {
    this.#parts.directory.hurry(now);
    this.#dialler.hurry(now);
  }

  #changed(now: number): void {
    if (this.#linked.size <= RECOUNT_AT_ONCE_LINKS) this.#recount(now);
  }

  #recount(now: number): void {
    this.#recountAt = nextPeriod(now, RECOUNT_MS);
    this.#roster.dropReplaced(now);
    this.#roster.dropEphemeral((member) => this.#isLongGone(member, now), now);
    this.#parts.directory.reviewUnshared(now);
    this.#noteSeen(now);
    this.#unreachable.update(now);
    if (!this.#views.recount(now)) return;
    // Send the list before trimming it. The neighbours then switch mode too, which they must before they agree to drop
    // links.
    this.#exchange.tellAll(now);
    this.#roster.trim(this.#views.mesh, now);
  }

  /** Persists the last-seen times of recently seen peers, so that a restart does not change how long they have been away. */
  #noteSeen(now: number): void {
    if (now < this.#notedAt + NOTED_MS) return;
    const since = this.#notedAt;
    this.#notedAt = now;
    for (const peerId of this.#linked) this.#roster.see(peerId, now);
    for (const member of this.#roster.members()) {
      if (member.seenMs > since) this.#book.changed(member.peerId, this.#views.mesh, now);
    }
  }

  #relink(now: number): void {
    const open = this.#parts.links().open();
    this.#linked = new Set(open.flatMap(({ peerId }) => peerId ?? []));
    this.#roster.setAlone(open.length === 0, now);
  }

  #learned(peerId: PeerId, fresh: readonly string[], now: number): void {
    for (const url of fresh) this.#parts.directory.add(url, { configured: false, peerId, now });
    const isEphemeral = this.#roster.isEphemeral(peerId);
    for (const url of this.#roster.get(peerId)?.urls ?? []) {
      const target = this.#parts.directory.get(url);
      // An address may have passed to another peer, which late news of the former one must not hide.
      if (target === undefined || (isEphemeral && (target.peerId ?? peerId) !== peerId)) continue;
      if (isEphemeral || fresh.includes(url)) target.isEphemeral = isEphemeral;
    }
    if (fresh.length > 0) this.#book.changed(peerId, this.#views.mesh, now);
  }

  #forgotten({ peerId, urls }: Member, now: number): void {
    this.#release(urls);
    this.#book.changed(peerId, this.#views.mesh, now);
  }

  /** Stops dialling addresses that a member has lost, except those that another member has too. */
  #release(urls: readonly string[]): void {
    const { directory } = this.#parts;
    for (const url of urls) {
      const holders = this.#named(url);
      const target = directory.get(url);
      if (holders.length === 0) directory.remove(url);
      else if (target?.peerId !== undefined && !holders.includes(target.peerId)) target.peerId = holders.at(-1);
    }
  }
}
