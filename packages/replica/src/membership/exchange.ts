/**
 * Peer discovery by gossip. In a full mesh, every peer sends all the peers it knows. With partial views, peers exchange
 * samples along random walks and announce newcomers along other walks, as in HyParView.
 */
import type { ForwardJoin, Hello, MemberEntry, PeerId, Role, Shuffle, ShuffleReply } from "@yarrow/protocol";
import { normalPeerAddress, VIEW_PEERS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";
import { isEphemeral } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { LinkTimers, nextPeriod } from "../links/periodic.ts";
import { HeldMembers } from "../metered/held-members.ts";
import type { Roster } from "./roster.ts";
import type { Views } from "./views.ts";

/**
 * The length of a random walk, and the remaining length at which a peer remembers the newcomer (ARWL and PRWL in the
 * paper).
 */
const WALK = 6;
const WALK_LEFT_TO_REMEMBER = 3;
/** How many neighbours, and how many other peers, a shuffle carries. */
const SWAP_ACTIVE = 3;
const SWAP_PASSIVE = 4;
/** How many peers are sent to a new neighbour, or to a peer whose link is declined. */
const TOLD_ON_OPEN = 16;

export interface ExchangeParts {
  readonly config: ReplicaConfig;
  readonly random: () => number;
  readonly roster: Roster;
  readonly views: Views;
  readonly links: () => Links;
  readonly peerId: PeerId;
  readonly role: () => Role;
  readonly discovery: boolean;
  /** This peer's own addresses, which are ignored when others report them. */
  readonly addresses: readonly string[];
  /** Called after news of a peer, with those of its addresses that were unknown before. */
  readonly learned: (peerId: PeerId, fresh: readonly string[], now: number) => void;
  /** Asks for a newly joined peer to be dialled. */
  readonly join: (url: string) => void;
}

export class Exchange {
  readonly #parts: ExchangeParts;
  readonly #held: HeldMembers;
  readonly #lists: LinkTimers;
  #tellAt: number;
  #shuffleAt: number;

  constructor(parts: ExchangeParts, now: number) {
    this.#parts = parts;
    this.#held = new HeldMembers(parts.config);
    this.#lists = new LinkTimers(parts.config.addressExchangeMs);
    this.#tellAt = nextPeriod(now, parts.config.addressExchangeMs);
    this.#shuffleAt = now + parts.config.shuffleMs * (0.5 + parts.random());
  }

  linkOpened(link: Link, now: number): void {
    const { hello, dialled } = link;
    if (hello === undefined) return;
    const urls = [...new Set([...hello.addresses, ...(dialled === undefined ? [] : [dialled])])];
    const heardAt = this.#parts.roster.clock(now);
    this.#learn(
      [{ ...hello, urls, heardAt, reached: dialled !== undefined, dialled, ephemeral: link.isEphemeral }],
      now,
    );
    this.tell(link, now);
    if (hello.wish === "join" && dialled === undefined) this.#announce(link, now);
  }

  /** Called when a dialled peer has sent its hello, whether or not a link results. */
  answered(url: string, hello: Hello, now: number): void {
    const heardAt = this.#parts.roster.clock(now);
    this.#learn([{ ...hello, urls: [url], heardAt, reached: true, dialled: url, ephemeral: isEphemeral(hello) }], now);
  }

  linkEnded(link: Link, now: number): void {
    const { announced } = link;
    this.#held.linkEnded(link);
    if (announced === undefined) return;
    this.#parts.roster.unlink(announced.peerId, now);
    const heardAt = this.#parts.roster.clock(now);
    this.#learn([{ ...announced, urls: [], heardAt, reached: false, ephemeral: link.isEphemeral }], now);
  }

  /**
   * Sends known peers to a neighbour, or to a peer whose link is `declined`. A declined peer also gets unconfirmed
   * addresses: it needs a link now, and when a thousand peers join at once, few addresses have been confirmed. It will
   * test them itself, and passes on only those that it reached.
   */
  tell(link: Link, now: number, declined = false): void {
    const { roster, views, discovery } = this.#parts;
    if (!discovery) return;
    if (link.metered && !declined) return this.#tellMetered([link], now);
    const { mesh } = views;
    // In a mesh, the list includes the receiver's own peer id, because another process may have the same id.
    const known = roster.shuffled(roster.tellable(mesh, now));
    const others = known.filter(({ peerId }) => mesh || peerId !== link.peerId);
    if (others.length === 0) return;
    const told = others.slice(0, mesh ? VIEW_PEERS_MAX : TOLD_ON_OPEN);
    const peers = told.map((member) => roster.entry(member, now, mesh || declined));
    link.send({ type: "shuffle-reply", path: [], peers });
  }

  tellAll(now: number): void {
    for (const link of this.#parts.links().open()) if (!link.metered) this.tell(link, now);
  }

  takeForwardJoin(link: Link, { peer, walk }: ForwardJoin, now: number): void {
    const { discovery, peerId, join } = this.#parts;
    if (!discovery || peer.peerId === peerId) return;
    const next = walk > 0 ? this.#choose([link.peerId, peer.peerId]) : undefined;
    if (next !== undefined) {
      if (walk === WALK_LEFT_TO_REMEMBER) this.#takeEntries([peer], now, false);
      return next.send({ type: "forward-join", peer, walk: Math.min(walk, WALK) - 1 });
    }
    if (this.#isLinked(peer.peerId)) return;
    this.#takeEntries([peer], now, false);
    for (const url of peer.urls.slice(-1)) join(url);
  }

  takeShuffle(link: Link, { walk, path, peers }: Shuffle, now: number): void {
    const { discovery, roster, peerId } = this.#parts;
    // Drop the message if its return path does not lead over this link.
    if (!discovery || path.length === 0 || path.length > WALK || path.at(-1) !== link.peerId) return;
    const next = walk > 0 && path.length < WALK ? this.#choose(path) : undefined;
    if (next !== undefined) {
      return next.send({ type: "shuffle", walk: Math.min(walk, WALK) - 1, path: [...path, peerId], peers });
    }
    const answer = roster.shuffled(this.#swappable(now)).slice(0, peers.length);
    link.send({
      type: "shuffle-reply",
      path: path.slice(0, -1),
      peers: answer.map((one) => roster.entry(one, now, false)),
    });
    this.#takeEntries(peers, now, true);
  }

  takeShuffleReply(link: Link, { path, peers }: ShuffleReply, now: number): void {
    if (!this.#parts.discovery) return;
    const back = path.at(-1);
    if (back === undefined && link.metered) return this.#takeEntries(this.#held.take(link, peers), now, true);
    // A reply on a link that is not open yet comes from a peer that is about to decline, and has unconfirmed addresses.
    if (back === undefined) return this.#takeEntries(peers, now, link.state.kind === "open");
    const next = this.#parts
      .links()
      .open()
      .find((other) => other.peerId === back);
    next?.send({ type: "shuffle-reply", path: path.slice(0, -1), peers });
  }

  wake(now: number): void {
    const { config, views } = this.#parts;
    if (now >= this.#tellAt) {
      this.#tellAt = nextPeriod(now, config.addressExchangeMs);
      for (const members of this.#held.lists()) this.#takeEntries(members, now, true);
      const metered = this.#parts
        .links()
        .open()
        .filter((link) => link.metered);
      this.#tellMetered(metered, now);
    }
    for (const link of this.#lists.takeDue(this.#parts.links().open(), now)) if (views.mesh) this.tell(link, now);
    if (now >= this.#shuffleAt) {
      this.#shuffleAt = now + config.shuffleMs * (0.5 + this.#parts.random());
      if (!views.mesh) this.#shuffle(now);
    }
  }

  nextDeadline(): number {
    return Math.min(this.#tellAt, this.#parts.views.mesh ? this.#lists.nextDeadline() : this.#shuffleAt);
  }

  #tellMetered(links: readonly Link[], now: number): void {
    const { roster, views, discovery } = this.#parts;
    if (links.length === 0 || !discovery) return;
    const members = roster.shuffled(roster.tellable(views.mesh, now));
    const all = new Map(members.map((member) => [member.peerId, roster.entry(member, now, views.mesh)]));
    for (const link of links) {
      const peers = this.#held.tell(link, all, now);
      if (peers !== undefined) link.send({ type: "shuffle-reply", path: [], peers });
    }
  }

  #shuffle(now: number): void {
    const { roster, peerId } = this.#parts;
    const link = this.#choose([]);
    if (link === undefined) return;
    const told = roster.shuffled(this.#swappable(now)).filter((member) => member.peerId !== link.peerId);
    const active = told.filter((member) => this.#isLinked(member.peerId)).slice(0, SWAP_ACTIVE);
    const passive = told.filter((member) => !this.#isLinked(member.peerId)).slice(0, SWAP_PASSIVE);
    const peers = [...active, ...passive].map((member) => roster.entry(member, now, false));
    link.send({ type: "shuffle", walk: WALK - 1, path: [peerId], peers });
  }

  #swappable(now: number) {
    return this.#parts.roster.tellable(false, now);
  }

  /** Announces a newly joined peer along one random walk per neighbour. */
  #announce(link: Link, now: number): void {
    const { views, roster, role } = this.#parts;
    const { hello } = link;
    if (views.mesh || hello === undefined || hello.addresses.length === 0) return;
    if (role() !== "writer" || hello.role !== "writer") return;
    const member = roster.get(hello.peerId);
    if (member === undefined) return;
    const peer = roster.entry(member, now, true);
    const others = views.links().filter((other) => other !== link && !other.metered);
    // Each walk ends in a dial, so a peer with hundreds of links uses only the newest.
    for (const other of others.slice(-2 * views.target())) other.send({ type: "forward-join", peer, walk: WALK });
  }

  #takeEntries(peers: readonly MemberEntry[], now: number, reached: boolean): void {
    const { roster, config } = this.#parts;
    const clock = roster.clock(now);
    const recent = peers.filter(({ ageMs }) => ageMs <= config.memberHorizonMs);
    this.#learn(
      recent.map((peer) => ({ ...peer, heardAt: clock - peer.ageMs, reached: reached && !this.#parts.views.mesh })),
      now,
    );
  }

  #learn(said: readonly Parameters<Roster["learn"]>[0][], now: number): void {
    const { roster, views, discovery, addresses, learned, peerId } = this.#parts;
    if (!discovery) return;
    for (const one of said) {
      // Another process may run on a copy of our disk, with our peer id. It is dialled like any other, and so detected.
      const urls = one.urls.flatMap((url) => normalPeerAddress(url) ?? []).filter((url) => !addresses.includes(url));
      if (urls.length === 0 && one.peerId === peerId) continue;
      learned(one.peerId, roster.learn({ ...one, urls }, now), now);
    }
    roster.trim(views.mesh, now);
  }

  /** Picks a random neighbour that is not in `except`. Random walks stay off metered links. */
  #choose(except: readonly (PeerId | undefined)[]): Link | undefined {
    const open = this.#parts.links().open();
    const links = open.filter((link) => !link.metered && !except.includes(link.peerId));
    return links[Math.floor(this.#parts.random() * links.length)];
  }

  #isLinked(peerId: PeerId): boolean {
    return this.#parts
      .links()
      .open()
      .some((link) => link.peerId === peerId);
  }
}
