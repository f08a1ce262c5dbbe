/**
 * The list of known peers. In a full mesh it holds every peer. In a larger cluster it is the *passive view* of
 * HyParView (Leitão et al., 2007): a bounded sample from which lost links are replaced.
 *
 * Invariants
 * 1. A peer that is linked, or is at a configured address, is never forgotten. A peer that is removed here is removed
 *    from the directory and the address book too.
 * 2. The roster's clock stops while this peer has no link. Being cut off says nothing about the others, so they do not
 *    age.
 * 3. Only addresses that some peer has dialled successfully are passed on, so unreachable peers stay out of passive
 *    views.
 * 4. A peer that an operator has forgotten returns only once some peer has linked with it again.
 * 5. No peer is forgotten because time has passed. A former neighbour is *awaited* until it is known to have outlived
 *    the link, and is not dropped to keep the sample small. Every partition breaks a link, so a peer on each side keeps
 *    a way to the other. Only a full table drops an awaited peer (`eviction.ts`).
 * 6. An ephemeral peer is exempt from invariants 1 and 5 once it is not linked. It is dialled for as long as it may
 *    only have lost its link, and is then dropped.
 */
import type { MemberEntry, PeerId, Role } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { AddressRow } from "../store.ts";
import { chooseEvicted } from "./eviction.ts";

/** Addresses remembered per peer. */
const URLS_PER_PEER_MAX = 8;
/** How many of those addresses are passed on. */
const URLS_TOLD_MAX = 4;
/** Entries kept in addition to the passive view: peers that seem to be gone, and peers without an address. */
const LOST_MAX = 12;
const BARE_MAX = 12;
/** The share of `addressesMax` that absent peers may use. The rest stays free for peers that are running. */
const ABSENT_SHARE = 0.5;
/** Linked peers count for at most this share of it, so that a peer with many links still remembers the others. */
const LINKED_SHARE = 0.25;
/** Ids that are known to be ephemeral. They outlast their entries, because another peer may still list one unmarked. */
const EPHEMERAL_IDS_MAX = 4_096;

export interface Member {
  readonly peerId: PeerId;
  /** Ordered from oldest to newest. */
  urls: readonly string[];
  /** The address at which this process last reached it. Newer addresses do not displace it. */
  dialled?: string;
  /** Whether it advertised an address on its last link with this peer, even one that is useless here. */
  advertises?: boolean | undefined;
  role: Role;
  /** When any peer last had a link to it, as far as we know, by the roster's clock. */
  heardAt: number;
  /**
   * The same time in milliseconds since the Unix epoch. This clock also advances while this peer is cut off or stopped.
   */
  seenMs: number;
  /** When this process first heard of it, by the same clock. Undefined if it was loaded from disk. */
  readonly knownSinceMs: number | undefined;
  /** It is awaited until `heardAt` passes this time (invariant 5). */
  awaitedUntil: number;
  /** Whether this process has had news of it. Entries that were only loaded from disk are not passed on. */
  witnessed: boolean;
  /** Whether some peer has dialled it successfully. */
  reached: boolean;
  /** Whether our last dial failed, with no news of the peer since. */
  failed: boolean;
}

export type StoredMember = AddressRow & Pick<Member, "advertises">;

/** A report about a peer. */
export interface Hearsay {
  readonly peerId: PeerId;
  readonly urls: readonly string[];
  readonly role: Role;
  readonly heardAt: number;
  readonly reached: boolean;
  /** False only if the peer itself has said so. */
  readonly ephemeral?: boolean | undefined;
  /** The address at which this peer has just reached it. */
  readonly dialled?: string | undefined;
}

export interface RosterParts {
  readonly config: ReplicaConfig;
  readonly random: () => number;
  readonly isLinked: (peerId: PeerId) => boolean;
  /**
   * Whether this peer is the one currently at a configured address. Other peers may have been behind the same name
   * before.
   */
  readonly isConfigured: (url: string, peerId: PeerId) => boolean;
  readonly forgotten: (member: Member, now: number) => void;
  /** Called with addresses that a member has lost to newer ones. */
  readonly displaced?: (urls: readonly string[]) => void;
}

type Group = "linked" | "passive" | "lost" | "bare";

export class Roster {
  readonly #parts: RosterParts;
  readonly #members = new Map<PeerId, Member>();
  /** Peers that an operator has forgotten, with the time by the roster's clock. */
  readonly #forgotten = new Map<PeerId, number>();
  readonly #ephemeral = new Set<PeerId>();
  #stoodStill = 0;
  #aloneSince: number | undefined;
  readonly #startedAt: number;

  constructor(parts: RosterParts, now: number) {
    this.#parts = parts;
    this.#aloneSince = now;
    this.#startedAt = now;
  }

  get size(): number {
    return this.#members.size;
  }

  /** The clock by which members age (invariant 2). */
  clock(now: number): number {
    return (this.#aloneSince ?? now) - this.#stoodStill;
  }

  /** Call when the first link has opened or the last one has ended. */
  setAlone(alone: boolean, now: number): void {
    if (alone === (this.#aloneSince !== undefined)) return;
    if (this.#aloneSince !== undefined) this.#stoodStill += now - this.#aloneSince;
    this.#aloneSince = alone ? now : undefined;
  }

  /** Whether this process has run long enough to have news of every peer that can reach it. */
  hasListened(now: number): boolean {
    return now - this.#startedAt > this.#parts.config.memberHorizonMs;
  }

  isLinked(peerId: PeerId): boolean {
    return this.#parts.isLinked(peerId);
  }

  get(peerId: PeerId): Member | undefined {
    return this.#members.get(peerId);
  }

  members(): Member[] {
    return [...this.#members.values()];
  }

  /** Merges a report about a peer. Returns the addresses that were not known before. */
  learn(said: Hearsay, now: number): string[] {
    const { peerId, urls, role, heardAt, reached, dialled } = said;
    if (heardAt < (this.#forgotten.get(peerId) ?? Number.NEGATIVE_INFINITY)) return [];
    this.#forgotten.delete(peerId);
    if (said.ephemeral !== undefined) this.#markEphemeral(peerId, said.ephemeral);
    let member = this.#members.get(peerId);
    if (member === undefined) {
      const never = { heardAt: Number.NEGATIVE_INFINITY, awaitedUntil: Number.NEGATIVE_INFINITY };
      member = {
        peerId,
        urls: [],
        role,
        ...never,
        seenMs: now,
        knownSinceMs: now,
        witnessed: false,
        reached,
        failed: false,
      };
      this.#members.set(peerId, member);
    }
    if (heardAt > member.heardAt || !member.witnessed) {
      if (heardAt > member.heardAt) Object.assign(member, { role, failed: false });
      member.heardAt = heardAt;
      member.seenMs = now - Math.max(0, this.clock(now) - heardAt);
      member.witnessed = true;
    }
    const known = member.urls;
    const fresh = [...new Set(urls)].filter((url) => !known.includes(url));
    if (reached && urls.length > 0) member.reached = true;
    if (dialled !== undefined) member.dialled = dialled;
    member.urls = [...known, ...fresh];
    // A peer may get a new address on every restart. Keep only the newest, so that the list fits into a message.
    const excess = member.urls.length - URLS_PER_PEER_MAX;
    if (excess <= 0) return fresh;
    const displaced = member.urls.filter((url) => url !== member.dialled).slice(0, excess);
    member.urls = member.urls.filter((url) => !displaced.includes(url));
    this.#parts.displaced?.(displaced);
    return fresh.filter((url) => !displaced.includes(url));
  }

  /** Records that a link to the peer has ended. Other peers may notice the same outage later, which is not news. */
  unlink(peerId: PeerId, now: number): void {
    const member = this.#members.get(peerId);
    if (member !== undefined) member.awaitedUntil = this.clock(now) + this.#parts.config.memberHorizonMs;
  }

  /** Invariant 5. A follower without an address has no edits of its own and cannot be dialled, so it is not awaited. */
  isAwaited({ peerId, heardAt, awaitedUntil, urls, role, advertises = false }: Member): boolean {
    if (this.isEphemeral(peerId)) return false;
    return heardAt <= awaitedUntil && (urls.length > 0 || advertises || role === "writer");
  }

  isEphemeral(peerId: PeerId): boolean {
    return this.#ephemeral.has(peerId);
  }

  /** Drops the ephemeral peers that are not linked and that `hasGone` selects. */
  dropEphemeral(hasGone: (member: Member) => boolean, now: number): void {
    if (this.#ephemeral.size === 0) return;
    for (const member of this.members()) {
      const { peerId } = member;
      if (this.isEphemeral(peerId) && !this.isLinked(peerId) && hasGone(member)) this.#remove(peerId, now);
    }
  }

  /** Records that the peer is linked right now. */
  see(peerId: PeerId, now: number): void {
    const member = this.#members.get(peerId);
    if (member !== undefined) member.seenMs = now;
  }

  /**
   * Loads a stored peer, which is awaited but not passed on. It counts as just heard of, unless it `wasGone` already
   * before the restart.
   */
  restore({ peerId, urls, seenMs, advertises }: StoredMember, now: number, wasGone = false): void {
    const heardAt = this.clock(now) - (wasGone ? this.#parts.config.memberHorizonMs + 1 : 0);
    const times = { heardAt, awaitedUntil: heardAt, seenMs, knownSinceMs: undefined };
    this.#members.set(peerId, {
      peerId,
      urls,
      advertises,
      role: "writer",
      ...times,
      witnessed: false,
      reached: false,
      failed: false,
    });
  }

  /** Forgets a peer that the operator has permanently removed. */
  forget(peerId: PeerId, now: number): void {
    if (this.#forgotten.size >= this.#parts.config.addressesMax) {
      const [oldest] = this.#forgotten.keys();
      this.#forgotten.delete(oldest!);
    }
    this.#forgotten.set(peerId, this.clock(now));
    this.#remove(peerId, now);
  }

  /** Loads the marker of a forgotten peer. */
  restoreForgotten(peerId: PeerId, now: number): void {
    this.#forgotten.set(peerId, this.clock(now));
  }

  isForgotten(peerId: PeerId): boolean {
    return this.#forgotten.has(peerId);
  }

  /** Drops absent peers whose addresses have all passed to a newer peer, as happens when a disk is replaced. */
  dropReplaced(now: number): void {
    const absent = this.members().filter((member) => this.#groupOf(member, now) === "lost" && this.isGone(member, now));
    if (absent.length === 0) return;
    const running = this.members().filter((member) => this.isLinked(member.peerId) || !this.isLost(member, now));
    for (const { peerId, urls, seenMs } of absent) {
      // Peers behind different NATs may announce the same address, but then they were running at the same time.
      const newer = running.filter(({ knownSinceMs }) => knownSinceMs !== undefined && knownSinceMs >= seenMs);
      if (urls.every((url) => newer.some((other) => other.urls.includes(url)))) this.#remove(peerId, now);
    }
  }

  /** Records that a dial to the peer failed while other links were up. */
  fail(peerId: PeerId): void {
    const member = this.#members.get(peerId);
    if (member !== undefined) member.failed = true;
  }

  /** Whether a dial to the peer failed, or no link with it has been reported for a long time. */
  isLost(member: Member, now: number): boolean {
    return member.failed || this.isGone(member, now);
  }

  isGone(member: Member, now: number): boolean {
    return this.clock(now) - member.heardAt > this.#parts.config.memberHorizonMs;
  }

  /** Returns the peers that are not linked and can be dialled. */
  passive(now: number): Member[] {
    return this.members().filter((member) => this.#groupOf(member, now) === "passive");
  }

  lost(now: number): Member[] {
    return this.members().filter((member) => this.#groupOf(member, now) === "lost");
  }

  /** Returns the unlinked peers that advertised only addresses that are useless here. */
  undiallable(now: number): Member[] {
    const lasting = this.members().filter(({ peerId }) => !this.isEphemeral(peerId));
    return lasting.filter((member) => member.advertises === true && this.#groupOf(member, now) === "bare");
  }

  /** Returns the peers that seem alive and are not linked. */
  unlinked(now: number): Member[] {
    return this.members().filter((member) => !this.#parts.isLinked(member.peerId) && this.#seemsAlive(member, now));
  }

  /**
   * Builds the gossip entry for a member. It has addresses only if they are confirmed, or if `claims` allows
   * unconfirmed ones.
   */
  entry(member: Member, now: number, claims: boolean): MemberEntry {
    const { peerId, role, heardAt, reached, urls } = member;
    const linked = this.#parts.isLinked(peerId);
    const ageMs = linked ? 0 : Math.max(0, Math.round(this.clock(now) - heardAt));
    const entry = { peerId, role, ageMs, urls: reached || claims ? urls.slice(-URLS_TOLD_MAX) : [] };
    return this.isEphemeral(peerId) ? { ...entry, ephemeral: true } : entry;
  }

  /**
   * Returns the members that may be gossiped. In a `mesh` that is every live one. A cluster near the size of a mesh
   * also gossips the ids of peers that cannot be dialled. Otherwise only their neighbours would know them, and the
   * count of peers would be too low.
   */
  tellable(mesh: boolean, now: number): Member[] {
    const { config, isLinked } = this.#parts;
    const near = this.#members.size - this.#absent(now).length < 2 * config.meshPeersMax;
    return this.members().filter((member) => {
      if (isLinked(member.peerId)) return true;
      if (!member.witnessed || !this.#seemsAlive(member, now)) return false;
      return mesh || (!member.failed && (near || member.reached));
    });
  }

  /**
   * Enforces the size limits. A view evicts at random, to stay a fair sample. Otherwise the peer that has been silent
   * longest goes first, and awaited peers go last.
   */
  trim(mesh: boolean, now: number): void {
    const { addressesMax } = this.#parts.config;
    if (!mesh) this.#sample(now);
    const absentMax = Math.floor(addressesMax * ABSENT_SHARE);
    if (this.#members.size <= absentMax) return;
    this.#shrink(chooseEvicted(this.#absent(now), absentMax), 0, now);
    this.#shrink(
      this.#unlinkedByAge(() => true, now),
      addressesMax - Math.min(this.#linkedCount(), Math.floor(addressesMax * LINKED_SHARE)),
      now,
    );
  }

  #seemsAlive(member: Member, now: number): boolean {
    return this.isEphemeral(member.peerId) ? !this.isLost(member, now) : !this.isGone(member, now);
  }

  #markEphemeral(peerId: PeerId, isEphemeral: boolean): void {
    this.#ephemeral.delete(peerId);
    if (isEphemeral) this.#ephemeral.add(peerId);
    if (this.#ephemeral.size > EPHEMERAL_IDS_MAX) this.#ephemeral.delete(this.#ephemeral.values().next().value!);
  }

  /** Returns the awaited peers that seem to be gone. */
  #absent(now: number): Member[] {
    return this.members().filter(
      (member) => this.isAwaited(member) && this.isLost(member, now) && !this.isLinked(member.peerId),
    );
  }

  #sample(now: number): void {
    const { passiveViewMax } = this.#parts.config;
    const groups: { readonly [G in Group]: Member[] } = { linked: [], passive: [], lost: [], bare: [] };
    for (const member of this.#members.values())
      if (!this.isAwaited(member)) groups[this.#groupOf(member, now)].push(member);
    // Discovered followers are not dialled by writers or by other followers, so it is enough to remember a few.
    const followers = groups.passive.filter(({ role }) => role === "follower");
    const spare = Math.floor(passiveViewMax / 3);
    this.#shrink(this.shuffled(followers), groups.passive.length > passiveViewMax ? spare : followers.length, now);
    this.#shrink(this.shuffled(groups.passive.filter(({ peerId }) => this.#members.has(peerId))), passiveViewMax, now);
    this.#shrink(this.shuffled(groups.lost), LOST_MAX, now);
    this.#shrink(
      this.#unlinkedByAge((member) => groups.bare.includes(member), now),
      BARE_MAX,
      now,
    );
  }

  shuffled(members: readonly Member[]): Member[] {
    const left = [...members].sort((a, b) => (a.peerId < b.peerId ? -1 : 1));
    for (let i = left.length - 1; i > 0; i--) {
      const other = Math.floor(this.#parts.random() * (i + 1));
      [left[i], left[other]] = [left[other]!, left[i]!];
    }
    return left;
  }

  #groupOf(member: Member, now: number): Group {
    if (this.#parts.isLinked(member.peerId)) return "linked";
    if (member.urls.length === 0) return "bare";
    return this.isLost(member, now) ? "lost" : "passive";
  }

  #linkedCount(): number {
    return this.members().filter(({ peerId }) => this.#parts.isLinked(peerId)).length;
  }

  /** Sorts the peer that has been silent longest to the end. */
  #unlinkedByAge(choose: (member: Member) => boolean, now: number): Member[] {
    const chosen = this.members().filter((member) => choose(member) && !this.#parts.isLinked(member.peerId));
    const rank = (member: Member): number => (this.isAwaited(member) ? 0 : this.isGone(member, now) ? 2 : 1);
    return chosen.sort((a, b) => rank(a) - rank(b) || b.heardAt - a.heardAt);
  }

  #shrink(members: readonly Member[], max: number, now: number): void {
    for (const member of members.slice(Math.max(0, max))) {
      if (!this.#isKept(member)) this.#remove(member.peerId, now);
    }
  }

  #isKept({ peerId, urls }: Member): boolean {
    return urls.some((url) => this.#parts.isConfigured(url, peerId));
  }

  #remove(peerId: PeerId, now: number): void {
    const member = this.#members.get(peerId);
    this.#members.delete(peerId);
    if (member !== undefined) this.#parts.forgotten(member, now);
  }
}
