/**
 * The link topology: a full mesh for small clusters, and the *active view* of HyParView for larger ones. A link is in
 * the views of both its peers or of neither, so a view changes only when both sides agree.
 *
 * Invariants
 * 1. Up to `meshPeersMax` peers form a full mesh. Larger clusters use partial views, until fewer than `meshPeersMax`
 *    peers have remained for a while. This hysteresis keeps one flapping or briefly silent peer from changing the
 *    topology.
 * 2. Links that the operator asked for, including a follower's configured upstream, are outside the view. They are
 *    never declined because of its size, and never dropped.
 * 3. A link is dropped only with the other peer's consent. That peer agrees only if it keeps enough links itself and,
 *    in a cluster small enough to have common neighbours, only if a third peer still connects the two.
 * 4. A view holds the links that carry changes: for a writer its links to writers, for a follower its links to its
 *    sources.
 * 5. A peer that has no other way into the cluster is never declined, so one office can serve `linksMax` sites.
 * 6. The link of a site is neither declined nor dropped, within the limit of `sites/site-list.ts`.
 *
 * Unlike in the paper, no neighbour is evicted for a newcomer. A view accepts peers that need a link more, up to twice
 * its size, and then asks its neighbours in turn whether their link can be dropped. A peer that declines a link also
 * sends unconfirmed addresses. When a thousand peers join through one address, few addresses are confirmed, and sending
 * only those made joining take 112 s instead of one.
 *
 * The alternatives are worse: full peer lists grow with the cluster, and a structured overlay is brittle under churn.
 */
import type { Disconnect, PeerId, Role } from "@yarrow/protocol";
import { VIEW_PEERS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Roster } from "./roster.ts";

/** How many upstream links a follower in a large cluster wants. */
const FEEDS_WANTED = 2;
/** How many links to followers a writer accepts at low priority. */
const FED_MAX = 12;
/** In a cluster this many times larger than `meshPeersMax`, two neighbours rarely have a neighbour in common. */
const SPARSE_FACTOR = 4;
/** The cluster returns to a mesh when the count has been low for this share of `memberHorizonMs`. */
const FEW_SHARE = 1 / 3;
/** The interval between requests to drop a link. It backs off while they have no effect. */
const SHED_MS = 1_000;
const SHED_BACKOFF_MAX = 5;
/** Only this share of the links, the oldest, may be dropped. A link that heals a partition is a new one. */
const SHED_SHARE = 0.5;

export type LinkKind = "kept" | "idle" | "member" | "feeding";

export interface ViewsParts {
  readonly config: ReplicaConfig;
  readonly random: () => number;
  readonly roster: Roster;
  readonly links: () => Links;
  readonly peerId: PeerId;
  readonly role: () => Role;
  readonly discovery: boolean;
  /** Returns the test for invariant 6. */
  readonly siteLinks?: () => ((link: Link) => boolean) | undefined;
}

export class Views {
  readonly #parts: ViewsParts;
  #mesh = true;
  #peers = 1;
  #shedAt = Number.POSITIVE_INFINITY;
  #asked = 0;
  /** When each link was last asked to be dropped. */
  readonly #askedAt = new WeakMap<Link, number>();
  /** Links that have ended soon after such a request, since the last requests were sent. */
  #agreed = 0;
  /** Since when the cluster has been small enough for a mesh, by the roster's clock. */
  #fewSince: number | undefined;

  constructor(parts: ViewsParts) {
    this.#parts = parts;
  }

  /** Whether every known address is dialled. Also true with discovery off, when only the configured ones are known. */
  get mesh(): boolean {
    return this.#mesh || !this.#parts.discovery;
  }

  /** The number of peers that seem alive, including this one. It is bounded by the size of the roster. */
  get peers(): number {
    return this.#peers;
  }

  /** Returns the links in the active view. */
  links(): Link[] {
    const kind = this.#parts.role() === "writer" ? "member" : "feeding";
    return this.#open().filter((link) => this.kindOf(link) === kind);
  }

  /** Returns how many links the view should have. */
  target(): number {
    const { role, config } = this.#parts;
    if (role() === "writer") return config.activeViewMax;
    const kept = this.#open().filter((link) => link.feedsUs && this.kindOf(link) === "kept");
    return Math.max(0, FEEDS_WANTED - kept.length);
  }

  /** Below this many links, the peer may ask another to exceed its own target. */
  floor(): number {
    return Math.ceil((this.target() * 2) / 3);
  }

  /** Whether no link carries changes to or from this peer. */
  get isolated(): boolean {
    return !this.#open().some((link) => this.kindOf(link) === "member" || link.feedsUs);
  }

  kindOf(link: Link): LinkKind {
    const { hello, own } = link;
    if (hello === undefined || own.follows || hello.follows) return "kept";
    if (link.wish === "keep") return "kept";
    if (!link.takesOurs && !link.feedsUs) return "idle";
    return own.role === "writer" && hello.role === "writer" ? "member" : "feeding";
  }

  /** Counts the live peers and chooses between a mesh and partial views. Returns true if the mode changed. */
  recount(now: number): boolean {
    const { roster, config, random, peerId } = this.#parts;
    const linked = new Set(this.#open().map((link) => link.peerId));
    // Others may report this peer itself, at an address that it does not advertise.
    const others = roster.unlinked(now).filter((member) => member.peerId !== peerId);
    this.#peers = 1 + linked.size + others.length;
    const mesh = this.#mesh ? this.#peers <= config.meshPeersMax : this.#areFew(now);
    const changed = mesh !== this.#mesh;
    this.#mesh = mesh;
    if (changed) this.#fewSince = undefined;
    if (this.#surplus().length === 0) this.#shedAt = Number.POSITIVE_INFINITY;
    else if (this.#shedAt === Number.POSITIVE_INFINITY) this.#shedAt = now + SHED_MS * (0.5 + random());
    return changed;
  }

  /** Whether a peer that dialled us and completed the handshake becomes a neighbour. */
  admits(link: Link): boolean {
    const { role } = this.#parts;
    const kind = this.kindOf(link);
    if (this.mesh || kind === "kept") return true;
    if (kind === "idle") return false;
    if (link.wish === "join" || this.#parts.siteLinks?.()?.(link)) return true;
    const same = this.#open().filter((other) => other !== link && this.kindOf(other) === kind).length;
    const target = kind === "feeding" && role() === "writer" ? FED_MAX : this.target();
    return same < (link.wish === "high" ? 2 * target : target);
  }

  /** Resets the backoff of requests to drop a link, because a link has ended. */
  ended(link: Link, now: number): void {
    if (now - (this.#askedAt.get(link) ?? Number.NEGATIVE_INFINITY) <= SHED_MS) this.#agreed++;
    this.#asked = 0;
    if (this.#shedAt === Number.POSITIVE_INFINITY) return;
    this.#shedAt = Math.min(this.#shedAt, now + SHED_MS * (0.5 + this.#parts.random()));
  }

  wake(now: number): void {
    if (now < this.#shedAt) return;
    const { random } = this.#parts;
    const surplus = this.#surplus();
    this.#shedAt = Number.POSITIVE_INFINITY;
    if (surplus.length === 0) return;
    this.#shedAt = now + SHED_MS * 2 ** this.#asked * (0.5 + random());
    this.#asked = Math.min(this.#asked + 1, SHED_BACKOFF_MAX);
    const byAge = surplus
      .filter((link) => this.#mayAsk(link, now))
      .sort((a, b) => a.openSince - b.openSince || a.id - b.id);
    const old = byAge.slice(0, Math.max(1, Math.ceil(byAge.length * SHED_SHARE)));
    // When a crowd has joined through this peer, the requests double for as long as they succeed.
    const count = Math.max(1, Math.min(2 * this.#agreed, surplus.length - 2 * this.target()));
    this.#agreed = 0;
    for (let asked = 0; asked < count && old.length > 0; asked++)
      this.#ask(old.splice(Math.floor(random() * old.length), 1)[0]!, now);
  }

  /** A peer that joined here may never find another link, so it is asked again only when its link is twice as old. */
  #mayAsk(link: Link, now: number): boolean {
    const askedAt = this.#askedAt.get(link);
    return link.wish !== "join" || askedAt === undefined || now - askedAt >= askedAt - link.openSince;
  }

  #ask(link: Link, now: number): void {
    this.#askedAt.set(link, now);
    const neighbours = this.links().flatMap(({ peerId }) =>
      peerId === undefined || peerId === link.peerId ? [] : peerId,
    );
    link.send({ type: "disconnect", neighbours: neighbours.slice(0, VIEW_PEERS_MAX) });
  }

  nextDeadline(): number {
    return this.#shedAt;
  }

  /** Handles the other peer's request to drop this link. */
  disconnect(link: Link, message: Disconnect, now: number): void {
    if (this.#spares(link, message)) {
      this.#parts.links().refuse(link, "YARROW_LINK_SHED", "both peers have enough other links", now);
    }
  }

  /**
   * Whether the cluster has stayed small enough for a mesh. A brief dip does not count, since a sample can miss a peer.
   */
  #areFew(now: number): boolean {
    const { config, roster } = this.#parts;
    const clock = roster.clock(now);
    this.#fewSince = this.#peers < config.meshPeersMax ? (this.#fewSince ?? clock) : undefined;
    return this.#fewSince !== undefined && clock - this.#fewSince >= config.memberHorizonMs * FEW_SHARE;
  }

  #spares(link: Link, { neighbours }: Disconnect): boolean {
    const { config, role } = this.#parts;
    if (this.mesh) return false;
    const kind = this.kindOf(link);
    if (kind === "kept" || kind === "idle") return kind === "idle";
    if (this.#parts.siteLinks?.()?.(link)) return false;
    const view = this.links();
    if (kind === "feeding") return role() === "writer" || view.length > this.target();
    if (view.length <= this.floor()) return false;
    if (this.#peers > config.meshPeersMax * SPARSE_FACTOR || config.passiveViewMax < this.#peers) return true;
    return view.some(({ peerId }) => peerId !== link.peerId && peerId !== undefined && neighbours.includes(peerId));
  }

  /** Returns the candidates for dropping, if this peer has more links than it wants. */
  #surplus(): Link[] {
    if (this.mesh) return [];
    const idle = this.#open().filter((link) => this.kindOf(link) === "idle");
    const view = this.links();
    if (view.length <= this.target()) return idle;
    const isSite = this.#parts.siteLinks?.();
    return [...idle, ...view.filter((link) => !isSite?.(link))];
  }

  #open(): readonly Link[] {
    return this.#parts.links().open();
  }
}
