/**
 * The dial scheduler: decides which addresses this peer dials, and when. In a full mesh, it dials every address as soon
 * as it is due. With partial views, it dials in rounds, and only as many as links are missing.
 *
 * Invariants
 * 1. With partial views, no more dials are in progress than links are missing, and unanswered rounds back off up to a
 *    cap. A peer without any link dials one address per round and makes no extra dials. During an outage it therefore
 *    dials three times per `redialMaxMs`, however many addresses it knows. When a peer declines a link, the next round
 *    comes soon, and that peer's address waits `DECLINED_WAIT_MS`.
 * 2. Configured addresses are always candidates. They are preferred when there is no link. When the view is full they
 *    are still tried occasionally, as are peers that seem to be gone. This is how a partitioned cluster reconnects.
 *    The address of a peer's invitation is treated alike for as long as it is known.
 * 3. A site dials its offices even with a full view, because they list it as away without a link. It stops when an
 *    office has dropped the link as surplus.
 */
import type { PeerId, Role, LinkPriority } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Directory, MayDial, Target } from "../addresses/directory.ts";
import { isDue, isOut } from "../addresses/directory.ts";
import type { Member, Roster } from "./roster.ts";
import type { Views } from "./views.ts";

/** Dials per round. A peer without any link makes only one. */
const ROUND_DIALS_MAX = 3;
/**
 * Rounds per `redialMaxMs` for a peer without any link, at full backoff. Some of its addresses may be permanently dead.
 */
const ALONE_ROUNDS = 3;
/** The share of those rounds that dial a configured address. */
const ALONE_GIVEN_SHARE = 1 / 3;
/** The share of the other rounds that dial a peer that seems to be gone. It may be the only one that returns. */
const ALONE_LOST_SHARE = 1 / 4;
/** After the last link ends, the first round is spread over this time, so that a thousand peers do not dial at once. */
const ALONE_SPREAD_MS = 2_000;
/** The interval between rounds that only top up a view that is already large enough. */
const FILL_MS = 5_000;
const FILL_MAX_MS = 60_000;
/** Newly joined peers that may be waiting to be dialled. */
const JOINED_MAX = 12;
/** More configured addresses than this are a list of the cluster's members, and not the offices of a site. */
const OFFICES_MAX = 3;
const NOT_AN_OFFICE: ReadonlySet<unknown> = new Set(["YARROW_LINK_SHED", "YARROW_LINK_LIMIT", "YARROW_LINK_SELF"]);

export interface DiallerParts {
  readonly config: ReplicaConfig;
  readonly random: () => number;
  readonly directory: Directory;
  readonly roster: Roster;
  readonly views: Views;
  readonly role: () => Role;
  readonly discovery: boolean;
  /** The address in this peer's own invitation. */
  readonly inviter?: string | undefined;
  readonly isCatchingUp?: () => boolean;
  /** Whether this peer is leaving and has found no writer for its data. It then dials every address. */
  readonly isSearching?: () => boolean;
  /** Whether this peer reports its health, and so can be a site. */
  readonly isReporting?: () => boolean;
  readonly isLinked: (peerId: PeerId) => boolean;
  /** Whether no link is open. */
  readonly isAlone: () => boolean;
  /** Whether dials cost money, so that a view that is large enough is neither topped up nor refreshed. */
  readonly isSaving?: () => boolean;
}

export class Dialler {
  readonly #parts: DiallerParts;
  readonly #joined = new Set<string>();
  /** Addresses that are being dialled although the view is full. */
  readonly #extra = new Set<string>();
  #rounds = 0;
  #joinedAt = 0;
  #roundAt: number;
  #probeAt: number;
  #refreshAt: number;

  constructor(parts: DiallerParts, now: number) {
    this.#parts = parts;
    this.#roundAt = now;
    this.#probeAt = now + this.#jittered(parts.config.probeMs);
    this.#refreshAt = now + this.#jittered(parts.config.refreshMs);
  }

  /** Returns the addresses to dial now. */
  take(now: number, mayDial: MayDial): string[] {
    const { directory, views } = this.#parts;
    if (views.mesh) return directory.takeDue(now, mayDial);
    const kept = this.#keepsSome ? directory.takeDue(now, mayDial, (target) => this.#keeps(target)) : [];
    const chosen = [
      ...this.#missingOffices(),
      ...this.#takeJoined(now, mayDial),
      ...this.#takeRound(now, mayDial),
      ...this.#takeExtra(now, mayDial),
    ];
    return [...kept, ...chosen.flatMap(({ url }) => directory.takeDue(now, mayDial, (target) => target.url === url))];
  }

  nextDeadline(): number {
    const { directory, views, isAlone } = this.#parts;
    if (views.mesh) return directory.nextDeadline();
    const joined = this.#joined.size > 0 ? this.#joinedAt : Number.POSITIVE_INFINITY;
    const kept = this.#keepsSome ? directory.nextAmong((target) => this.#keeps(target)) : Number.POSITIVE_INFINITY;
    const extra = isAlone() ? Number.POSITIVE_INFINITY : Math.min(this.#probeAt, this.#refreshAt);
    const offices = this.#missingOffices().flatMap((target) => (isOut(target) ? [] : target.dueAt));
    return Math.min(joined, kept, this.#roundAt, extra, ...offices);
  }

  /** Returns the priority to announce in the hello of a dial to this address. */
  wish(url: string): LinkPriority {
    const { directory, views } = this.#parts;
    const target = directory.get(url);
    if (target !== undefined && this.#keeps(target)) return "keep";
    if (views.isolated) return "join";
    // The few peers of one site have links with each other, which are no way into the rest of the cluster.
    if (
      target !== undefined &&
      this.#isEntry(target) &&
      target.trouble?.code === "YARROW_VIEW_FULL" &&
      (views.mesh || views.links().length < views.floor() || this.#missingOffices().includes(target))
    )
      return "join";
    return views.mesh || this.#extra.has(url) || views.links().length < views.floor() ? "high" : "low";
  }

  /** Queues a dial to a newly joined peer, whose `forward-join` random walk ended here. */
  join(url: string): void {
    if (this.#joined.size < JOINED_MAX) this.#joined.add(url);
  }

  /** Called when a dial to this address has ended, with any outcome. */
  done(url: string): void {
    this.#extra.delete(url);
  }

  /**
   * Called when a dialled peer has enough links and has suggested other peers. Schedules the next round soon, to try
   * them.
   */
  declined(now: number): void {
    this.#rounds = 0;
    this.#roundAt = Math.min(this.#roundAt, now + this.#jittered(this.#parts.config.redialMinMs));
  }

  linkOpened(now: number): void {
    this.#rounds = 0;
    // Extra dials become overdue while there is no link. Reschedule them, so that a thousand peers do not all make them
    // the moment the network returns.
    const { probeMs, refreshMs } = this.#parts.config;
    if (this.#probeAt < now) this.#probeAt = now + this.#jittered(probeMs);
    if (this.#refreshAt < now) this.#refreshAt = now + this.#jittered(refreshMs);
    this.#roundAt = Math.min(this.#roundAt, now + this.#jittered(this.#parts.config.redialMinMs));
  }

  linkEnded(now: number): void {
    const { config, isAlone, random } = this.#parts;
    this.#rounds = 0;
    const wait = isAlone() ? ALONE_SPREAD_MS * random() : this.#jittered(config.redialMinMs);
    this.#roundAt = Math.min(this.#roundAt, now + wait);
  }

  /** Starts a round immediately, after the operator has resumed links. */
  hurry(now: number): void {
    this.#rounds = 0;
    this.#roundAt = now;
  }

  /** Invariant 3. A peer without any link dials only in its rounds. */
  #missingOffices(): Target[] {
    const { directory, isReporting, isAlone } = this.#parts;
    const entries = isReporting?.() && !isAlone() ? directory.targets().filter((target) => this.#isEntry(target)) : [];
    if (entries.length > OFFICES_MAX) return [];
    return entries.filter((target) => !this.#leadsToLinked(target) && !NOT_AN_OFFICE.has(target.trouble?.code));
  }

  #takeJoined(now: number, mayDial: MayDial): Target[] {
    const { directory, config, views } = this.#parts;
    if (this.#joined.size === 0 || now < this.#joinedAt) return [];
    this.#joinedAt = now + this.#jittered(config.redialMinMs);
    const [url] = this.#joined;
    this.#joined.delete(url!);
    const target = directory.get(url!);
    if (target === undefined || !isDue(target, now) || mayDial(target) !== "yes") return [];
    if (views.links().length >= 2 * views.target()) return [];
    this.#extra.add(target.url);
    return [target];
  }

  #takeRound(now: number, mayDial: MayDial): Target[] {
    if (now < this.#roundAt) return [];
    const { config, views, isAlone, directory } = this.#parts;
    const out = directory.targets().filter(isOut).length;
    const links = views.links().length;
    const missing = views.target() - links - out;
    const few = links < views.floor() || views.isolated;
    const [least, most] = few ? [config.redialMinMs, config.redialMaxMs] : [FILL_MS, FILL_MAX_MS];
    const cap = isAlone() ? most / ALONE_ROUNDS : most;
    this.#roundAt = now + this.#jittered(Math.min(cap, least * 2 ** this.#rounds));
    this.#rounds = Math.min(this.#rounds + 1, 10);
    if (missing <= 0 || (!few && this.#parts.isSaving?.())) return [];
    return this.#choose(now, mayDial, few && !isAlone() ? Math.min(missing, ROUND_DIALS_MAX) : 1);
  }

  /**
   * Picks one address each of up to `count` peers at random. Without any link, one pick in three is a configured
   * address.
   */
  #choose(now: number, mayDial: MayDial, count: number): Target[] {
    const { isAlone } = this.#parts;
    const due = this.#due(now, mayDial);
    const given = due.filter((target) => this.#isEntry(target));
    const sound = due.filter((target) => this.#isEntry(target) || this.#isPassive(target, now));
    const chosen: Target[] = [];
    if (isAlone() && this.#parts.random() < ALONE_GIVEN_SHARE) chosen.push(...this.#pick(given, 1));
    const lost = isAlone() && chosen.length === 0 ? due.filter((target) => !sound.includes(target)) : [];
    if (lost.length > 0 && this.#parts.random() < ALONE_LOST_SHARE) chosen.push(...this.#pick(lost, 1));
    const rest = sound.filter((target) => !chosen.includes(target));
    chosen.push(...this.#pick(rest, count - chosen.length));
    // An isolated peer with no other candidates tries peers that seem to be gone.
    if (chosen.length === 0 && this.#parts.views.isolated) chosen.push(...this.#pick(due, count));
    return chosen;
  }

  /** Returns the dials to make although no link is missing (invariant 2). */
  #takeExtra(now: number, mayDial: MayDial): Target[] {
    const { config, roster } = this.#parts;
    const chosen: Target[] = [];
    // A peer without links dials only in its rounds, which bounds the cost of an outage.
    if (this.#parts.isAlone()) return chosen;
    if (now >= this.#probeAt) {
      this.#probeAt = now + this.#jittered(config.probeMs);
      // Awaited followers are probed too, because one may have been promoted meanwhile.
      const silent = this.#due(now, mayDial, (member) => roster.isAwaited(member)).filter((target) => {
        const member = this.#memberOf(target);
        return member === undefined ? target.configured : roster.isLost(member, now);
      });
      for (const target of this.#pick([...silent, ...this.#looks(now, mayDial)], 1)) {
        // A silent peer is only probed for liveness. One that was unreachable gets a link, which ends a partition.
        if (this.#memberOf(target)?.failed === true) this.#extra.add(target.url);
        chosen.push(target);
      }
    }
    if (now >= this.#refreshAt) {
      this.#refreshAt = now + this.#jittered(config.refreshMs);
      const due = this.#parts.isSaving?.() ? [] : this.#due(now, mayDial);
      const [swap] = this.#pick(
        due.filter((target) => target.configured || this.#isPassive(target, now)),
        1,
      );
      if (swap !== undefined) this.#extra.add(swap.url);
      if (swap !== undefined) chosen.push(swap);
    }
    return chosen;
  }

  /** Returns the due addresses that may lead to a peer that is not linked yet. */
  #due(now: number, mayDial: MayDial, alsoFollower: (member: Member) => boolean = () => false): Target[] {
    return this.#parts.directory.targets().filter((target) => {
      if (!isDue(target, now) || this.#keeps(target) || this.#leadsToLinked(target)) return false;
      // A link to a follower delivers no changes, so a peer that needs a link dials a writer.
      const member = this.#memberOf(target);
      return (target.configured || member?.role !== "follower" || alsoFollower(member)) && mayDial(target) === "yes";
    });
  }

  /** Returns the configured addresses that led to an already linked peer and are due to be probed again. */
  #looks(now: number, mayDial: MayDial): Target[] {
    return this.#parts.directory.targets().filter((target) => {
      if (!target.configured || !isDue(target, now) || this.#keeps(target)) return false;
      return mayDial(target) === "look" || (this.#leadsToLinked(target) && mayDial(target) === "yes");
    });
  }

  /** Whether the operator gave this address as the way into the cluster, directly or in an invitation. */
  #isEntry({ configured, url }: Target): boolean {
    return configured || url === this.#parts.inviter;
  }

  #leadsToLinked({ peerId }: Target): boolean {
    return peerId !== undefined && this.#parts.isLinked(peerId);
  }

  #isPassive(target: Target, now: number): boolean {
    const member = this.#memberOf(target);
    return member !== undefined && !this.#parts.roster.isLost(member, now);
  }

  #memberOf({ peerId }: Target) {
    return peerId === undefined ? undefined : this.#parts.roster.get(peerId);
  }

  /** Whether the operator asked for this specific link: in a fixed topology, as an upstream, or for catch-up. */
  #keeps({ configured }: Target): boolean {
    return (configured && this.#keepsSome) || this.#parts.isSearching?.() === true;
  }

  get #keepsSome(): boolean {
    const { discovery, role, isCatchingUp, isSearching } = this.#parts;
    return !discovery || role() === "follower" || isCatchingUp?.() === true || isSearching?.() === true;
  }

  /** Picks up to `count` targets at random, each of a different peer. */
  #pick(targets: readonly Target[], count: number): Target[] {
    const left = [...targets];
    const picked: Target[] = [];
    const peers = new Set<PeerId>();
    while (left.length > 0 && picked.length < count) {
      const [target] = left.splice(Math.floor(this.#parts.random() * left.length), 1);
      if (target!.peerId !== undefined && peers.has(target!.peerId)) continue;
      if (target!.peerId !== undefined) peers.add(target!.peerId);
      picked.push(target!);
    }
    return picked;
  }

  #jittered(ms: number): number {
    return ms * (0.5 + this.#parts.random());
  }
}
