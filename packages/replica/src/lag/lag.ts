/**
 * Measures replication lag without synchronized clocks. Writers send heartbeats (*beats*) to their followers many times
 * a second. A follower forwards each beat immediately, replacing the sender's state with its own.
 *
 * Lag is tracked per writer as a time on the local clock: we have everything that the writer had committed by then.
 * That time only moves forward, whichever route the content took. Lag therefore adds up along chains, the fastest route
 * counts, and a ring of followers cannot make each other look fresh.
 *
 * Invariants
 * 1. The reported lag is never below the true lag, to within half the shortest round trip. It is reduced only by a
 *    beat on a whole link (`link-lag.ts`), after everything sent before that beat is committed.
 * 2. A beat never touches the disk.
 * 3. A follower that receives no beats sends none, so its own followers see their lag grow.
 * 4. The writers in a metered link's last beat count as heard while the link is open. Its follower sends beats as
 *    often as a writer does, so that peers further down go on counting them.
 */
import type { Beat, BeatWriter, LagReport, PeerId, Role } from "@yarrow/protocol";
import { BEAT_WRITERS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { MeteredBeats } from "../metered/metered-beats.ts";
import type { SearchReports } from "../searches/search-reports.ts";
import { describeReport, since } from "./lag-status.ts";
import type { LagStatus, LinkLagStatus } from "./lag-status.ts";
import type { LagMark } from "./link-lag.ts";
import { countBehind, createPeerLag, later, NOTHING, touch, worst } from "./peer-lag.ts";
import type { Behind, PeerLag } from "./peer-lag.ts";

/** Number of peers whose lag is remembered after their links close. */
const PEERS_MAX = 256;

/** After this many missed beats, the backlog counts as unknown. */
const BEATS_MISSING_MAX = 10;
/**
 * A beat is forwarded only if it advances our state by this fraction of the interval, because a writer's beats arrive
 * by several routes.
 */
const NEWS_SHARE = 0.25;

/** Our state relative to one writer. */
interface KnownWriter {
  /** We have everything that it had committed by this time. */
  asOf: number | undefined;
  heardAt: number;
}

export interface LagParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly peerId: PeerId;
  readonly role: () => Role;
  /** Schedules anti-entropy on a link that has a gap. */
  readonly suspect: (link: LinkId, now: number) => void;
  readonly searches: Pick<SearchReports, "forBeat">;
}

export class Lag {
  readonly #parts: LagParts;
  readonly metered: MeteredBeats;
  /** Least recently heard first. */
  readonly #writers = new Map<PeerId, KnownWriter>();
  readonly #peers = new Map<PeerId, PeerLag>();
  /** The writers that counted towards the lag when a beat was last heard. */
  #counted: readonly PeerId[] = [];
  #hearing = false;
  #committed = NOTHING;
  #beatDueAt = Number.POSITIVE_INFINITY;
  #beatAt = Number.NEGATIVE_INFINITY;
  /** True if a received beat has not been forwarded yet. */
  #heard = false;
  /** The as-of time in our last beat. Undefined if it was unknown. */
  #toldAsOf: number | undefined;

  constructor(parts: LagParts) {
    this.#parts = parts;
    this.metered = new MeteredBeats(parts.config);
  }

  /** Counts the changes committed on this peer. */
  committed({ updates, bytes }: Behind): void {
    this.#committed = { updates: this.#committed.updates + updates, bytes: this.#committed.bytes + bytes };
  }

  /** Sends the next beat in this step. */
  hurry(): void {
    this.#beatDueAt = 0;
  }

  /** The other side has started to follow us. Earlier commits were not sent to it, so mark a gap. */
  followed(link: Link): void {
    link.lag.deny();
    this.hurry();
  }

  /** Content is missing that could have come over any link. Marks all links as doubtful. */
  lost(now: number): void {
    for (const link of this.#parts.links.open()) {
      link.lag.doubt();
      this.#parts.suspect(link.id, now);
    }
  }

  /** Call once the changes that preceded the beat are committed. */
  takeBeat(link: Link, beat: Beat, now: number): void {
    if (!link.beatsIn) return;
    link.lag.hear(beat, now);
    this.#heard = true;
    this.#believe(link);
    if (!link.lag.whole) this.#parts.suspect(link.id, now);
  }

  /** Call when the estimate of the other side's stopwatch is new or improved. */
  timed(link: Link): void {
    if (link.beatsIn) this.#believe(link);
  }

  takeReport(link: Link, report: LagReport, now: number): void {
    if (link.beatsOut) link.lag.report = { report, at: now };
  }

  /** Records that we have everything the other side had at some time after `mark`. */
  verified(link: Link, mark: LagMark, now: number): void {
    if (link.peerId === undefined) return;
    this.#peer(link.peerId).verifiedAt = now;
    if (!link.beatsIn || link.lag.whole) return;
    link.lag.verified(mark);
    this.#believe(link);
    // Tell our followers now that we have caught up, instead of at the next beat.
    this.hurry();
  }

  /**
   * Sends the beats and reports that are due. Call last in a step, so that a beat follows all the updates it vouches
   * for.
   */
  wake(now: number): void {
    const { links, role } = this.#parts;
    const intervalMs = this.#parts.config.beatIntervalMs;
    const all = links.open().filter((link) => link.beatsOut);
    const followers = all.filter((link) => !link.metered);
    const upstreams = role() === "writer" ? [] : links.open().filter((link) => link.beatsIn);
    if (all.length > followers.length) this.#beatMetered(all, now);
    if (now >= this.metered.nextDeadline()) this.metered.sendAsk(upstreams, now);
    const originates = role() === "writer" || upstreams.some((link) => link.metered);
    const passesOn = role() !== "writer" && this.#heard && this.#isNews(intervalMs, now);
    this.#reportToUpstreams(upstreams, now);
    if (followers.length === 0) {
      this.#heard = false;
      this.#beatDueAt = Number.POSITIVE_INFINITY;
    } else if (now >= this.#beatDueAt || passesOn) {
      this.#beat(followers, now);
      // A beat that was late does not make the next one late as well.
      const next = Math.max(Math.min(this.#beatDueAt, now), now - intervalMs / 2) + intervalMs;
      this.#beatDueAt = originates ? next : Number.POSITIVE_INFINITY;
    } else if (originates) this.#beatDueAt = Math.min(this.#beatDueAt, now + intervalMs);
  }

  nextDeadline(): number {
    return Math.min(this.#beatDueAt, this.metered.nextDeadline());
  }

  /** Tells an upstream peer this follower's lag. */
  report(link: Link, now: number): void {
    link.lag.reportDueAt = now + this.#parts.config.lagReportMs;
    const others = this.#count(now).filter((peerId) => peerId !== link.peerId);
    const otherWriters =
      others.length > 0 && link.hello?.role === "writer" ? others.slice(0, BEAT_WRITERS_MAX) : undefined;
    link.send({ type: "lag-report", lagMs: this.lagMs(now), behind: this.#behind(now), otherWriters });
  }

  /** An upper bound on this replica's lag. Undefined while unknown. */
  lagMs(now: number): number | undefined {
    if (this.#parts.role() === "writer") return 0;
    return since(this.#asOf(now), now);
  }

  describe(now: number): LagStatus {
    const { role } = this.#parts;
    const counted = role() === "writer" ? [] : this.#count(now);
    const verified = [...this.#peers.values()].map(({ verifiedAt }) => verifiedAt ?? Number.NEGATIVE_INFINITY);
    const behind = this.#behind(now);
    return {
      lagMs: this.lagMs(now),
      updatesBehind: behind?.updates,
      bytesBehind: behind?.bytes,
      verifiedMs: since(Math.max(...verified), now),
      writers: counted.map((peerId) => ({ peerId, lagMs: this.#writerLagMs(peerId, now) })),
    };
  }

  /** The lag relative to one peer, which need not have an open link. */
  describeLink(link: Link | undefined, peerId: PeerId | undefined, now: number): LinkLagStatus {
    const peer = peerId === undefined ? undefined : this.#peers.get(peerId);
    const behind = link === undefined ? undefined : this.#behindOn(link, now);
    return {
      lagMs: since(peer?.asOf, now),
      updatesBehind: behind?.updates,
      bytesBehind: behind?.bytes,
      verifiedMs: since(peer?.verifiedAt, now),
      follower: link === undefined ? undefined : describeReport(link, now, this.#parts.config),
    };
  }

  /** Updates the lag estimates from a link's latest beat. */
  #believe(link: Link): void {
    const heard = link.lag.heard();
    if (heard === undefined || link.peerId === undefined || link.processId === undefined) return;
    const { beat, saidAt } = heard;
    const { whole } = link.lag;
    for (const { peerId, behindMs, silentMs } of beat.writers) {
      if (peerId === this.#parts.peerId) continue;
      const writer = this.#writer(peerId);
      writer.heardAt = Math.max(writer.heardAt, saidAt - silentMs);
      if (whole && behindMs !== undefined) writer.asOf = later(writer.asOf, saidAt - behindMs);
    }
    const peer = this.#peer(link.peerId);
    if (whole) peer.asOf = later(peer.asOf, saidAt - beat.heldMs);
    peer.behind = countBehind(peer, link, link.processId, beat);
  }

  #beat(followers: readonly Link[], now: number): void {
    this.#heard = false;
    this.#beatAt = now;
    this.#toldAsOf = this.#asOf(now);
    const paced = followers.filter((link) => {
      const pace = link.beatPace.next(this.#parts.config.beatIntervalMs, now);
      if (pace === "probe") link.probe(now);
      return pace !== "skip";
    });
    this.#sendBeats(paced, this.#tellWriters(now), now);
  }

  #beatMetered(followers: readonly Link[], now: number): void {
    const writers = this.#tellWriters(now);
    const metered = followers.filter((link) => link.metered && !link.socketCongested);
    this.#sendBeats(this.metered.takeDue(metered, writers, this.lagMs(now), now), writers, now);
  }

  #sendBeats(followers: readonly Link[], writers: readonly BeatWriter[], now: number): void {
    const behind = this.#behind(now);
    for (const link of followers) {
      // The beat would only queue behind the backlog.
      if (link.socketCongested) continue;
      const own = link.lag.tell(link.outgoing.waitingBytes > 0, now);
      const late =
        this.#parts.role() === "writer"
          ? writers.map((self) => ({ ...self, behindMs: own.heldMs }))
          : link.lag.vouchFor(writers, now);
      const progress = this.#parts.searches.forBeat(link, now);
      link.send({ type: "beat", ...own, ...this.#committed, behind, writers: late, progress });
    }
  }

  #isNews(intervalMs: number, now: number): boolean {
    const asOf = this.#asOf(now);
    // Forward without news only while a writer is heard. Otherwise its last beat would circle a ring of followers
    // forever.
    if (this.#hearing && now - this.#beatAt >= intervalMs) return true;
    return asOf !== undefined && asOf - (this.#toldAsOf ?? Number.NEGATIVE_INFINITY) >= intervalMs * NEWS_SHARE;
  }

  /** Lists the writers for a beat. If there are too many, keeps those that we are furthest behind. */
  #tellWriters(now: number): BeatWriter[] {
    const { role, peerId } = this.#parts;
    if (role() === "writer") return [{ peerId, behindMs: 0, silentMs: 0 }];
    const told = this.#count(now).map((id) => {
      const lagMs = this.#writerLagMs(id, now);
      const silentMs = Math.max(0, Math.ceil(now - (this.#writers.get(id)?.heardAt ?? now)));
      return { peerId: id, behindMs: lagMs, silentMs };
    });
    if (told.length <= BEAT_WRITERS_MAX) return told;
    const rank = ({ behindMs = Number.POSITIVE_INFINITY }: BeatWriter): number => behindMs;
    return told.sort((a, b) => rank(b) - rank(a)).slice(0, BEAT_WRITERS_MAX);
  }

  #reportToUpstreams(upstreams: readonly Link[], now: number): void {
    const isKnown = upstreams.some((link) => link.metered) && this.lagMs(now) !== undefined;
    for (const link of upstreams) {
      const isDue = link.metered
        ? this.metered.takeReportDue(link, isKnown && link.lag.whole)
        : this.#heard && now >= link.lag.reportDueAt;
      if (isDue) this.report(link, now);
    }
  }

  /**
   * The time up to which we have all commits of the counted writers. Undefined if there are none, or one is unknown.
   */
  #asOf(now: number): number | undefined {
    let asOf: number | undefined;
    for (const peerId of this.#count(now)) {
      const writer = this.#writers.get(peerId)?.asOf;
      if (writer === undefined) return undefined;
      asOf = Math.min(asOf ?? writer, writer);
    }
    return asOf;
  }

  /** The writers that count towards the lag: those heard recently, or else those heard last. */
  #count(now: number): readonly PeerId[] {
    const { links, config } = this.#parts;
    const lately = new Set<PeerId>();
    for (const link of links.open()) {
      if (!link.beatsIn) continue;
      for (const told of link.lag.heard()?.beat.writers ?? []) {
        const writer = this.#writers.get(told.peerId);
        if (writer === undefined) continue;
        if (link.metered) writer.heardAt = Math.max(writer.heardAt, now - this.metered.heldSilenceMs(told));
        if (now - writer.heardAt < config.linkSilentMs) lately.add(told.peerId);
      }
    }
    this.#hearing = lately.size > 0;
    if (this.#hearing) this.#counted = [...lately];
    return this.#counted;
  }

  #writerLagMs(peerId: PeerId, now: number): number | undefined {
    return since(this.#writers.get(peerId)?.asOf, now);
  }

  /** The backlog: what this replica lacks from its upstream peers, plus what they lack themselves. */
  #behind(now: number): Behind | undefined {
    if (this.#parts.role() === "writer") return NOTHING;
    const upstreams = this.#parts.links.open().filter((link) => link.beatsIn);
    const sums = upstreams.map((link) => {
      const here = this.#behindOn(link, now);
      const there = link.lag.heard()?.beat.behind;
      if (here === undefined || there === undefined) return undefined;
      return { updates: here.updates + there.updates, bytes: here.bytes + there.bytes };
    });
    const updates = worst(sums.map((sum) => sum?.updates));
    const bytes = worst(sums.map((sum) => sum?.bytes));
    return updates === undefined || bytes === undefined ? undefined : { updates, bytes };
  }

  #behindOn(link: Link, now: number): Behind | undefined {
    const heard = link.beatsIn ? link.lag.heard() : undefined;
    if (heard === undefined || link.peerId === undefined) return undefined;
    const { beatIntervalMs, meteredIdleMs, pingIntervalMs } = this.#parts.config;
    const overdueMs = link.metered ? meteredIdleMs + pingIntervalMs : BEATS_MISSING_MAX * beatIntervalMs;
    if (now - heard.saidAt > overdueMs) return undefined;
    return this.#peers.get(link.peerId)?.behind;
  }

  #writer(peerId: PeerId): KnownWriter {
    const writer = this.#writers.get(peerId) ?? { asOf: undefined, heardAt: Number.NEGATIVE_INFINITY };
    return touch(this.#writers, peerId, writer, BEAT_WRITERS_MAX);
  }

  #peer(peerId: PeerId): PeerLag {
    return touch(this.#peers, peerId, this.#peers.get(peerId) ?? createPeerLag(), PEERS_MAX);
  }
}
