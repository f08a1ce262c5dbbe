/**
 * Measures replication lag without synchronized clocks. Writers send heartbeats (*beats*) to their followers, and
 * `beats.ts` decides when. A follower passes on what is new in a beat, replacing the sender's state with its own.
 *
 * Lag is tracked per writer as a time on the local clock: we have everything that the writer had committed by then.
 * That time only moves forward, whichever route the content took. Lag therefore adds up along chains, the fastest route
 * counts, and a ring of followers cannot make each other look fresh.
 *
 * Invariants
 * 1. The reported lag is never below the true lag, to within half the shortest round trip. It is reduced only by a
 *    beat on a whole link (`link-lag.ts`), after everything sent before that beat is committed.
 * 2. A beat never touches the disk.
 * 3. A follower's beats state its own lag, so without beats from upstream its followers see their lag grow.
 * 4. The writers in a metered link's last beat count as heard while the link is open.
 */
import type { Beat, BeatAsk, BeatWriter, LagReport, PeerId, Role } from "@yarrow/protocol";
import { BEAT_WRITERS_MAX, METERED_HOPS_MAX } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { LinkId } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { SearchReports } from "../searches/search-reports.ts";
import { BeatAsks } from "./beat-asks.ts";
import { Beats } from "./beats.ts";
import { describeReport, idleIntervalMs, since } from "./lag-status.ts";
import type { LagStatus, LinkLagStatus } from "./lag-status.ts";
import type { LagMark } from "./link-lag.ts";
import { countBehind, createPeerLag, later, NOTHING, touch, worst } from "./peer-lag.ts";
import type { Behind, PeerLag } from "./peer-lag.ts";

/** Number of peers whose lag is remembered after their links close. */
const PEERS_MAX = 256;

/** The shortest time between two requests for a beat that may cross a metered link, however many readers wait. */
const ASK_INTERVAL_MS = 100;
/** A beat that leaves a larger lag is from a peer that is behind itself, and says nothing about the lines. */
const DELAY_MS_MAX = 2_500;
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
  /** How long it had been silent when an unmetered link last brought news of it, and until when no more is expected. */
  held: { readonly silentMs: number; readonly until: number } | undefined;
}

export interface LagParts {
  readonly config: ReplicaConfig;
  readonly links: Links;
  readonly peerId: PeerId;
  readonly role: () => Role;
  /** Schedules anti-entropy on a link that has a gap. */
  readonly suspect: (link: LinkId, now: number) => void;
  readonly searches: Pick<SearchReports, "forBeat" | "takeNews">;
}

export class Lag {
  readonly #parts: LagParts;
  readonly #beats: Beats;
  /** The requests of readers that wait, and those that must not cost traffic on a metered link. */
  readonly asks: BeatAsks = new BeatAsks({ sparesMetered: false, intervalMs: ASK_INTERVAL_MS });
  readonly unmeteredAsks: BeatAsks;
  /** Least recently heard first. */
  readonly #writers = new Map<PeerId, KnownWriter>();
  readonly #peers = new Map<PeerId, PeerLag>();
  /** The writers that counted towards the lag when a beat was last heard. */
  #counted: readonly PeerId[] = [];
  #committed = NOTHING;
  /** Whether a beat has been taken into account in this step. */
  #heard = false;
  /** The result of `#asOf` after the last such step. */
  #lastAsOf = Number.NEGATIVE_INFINITY;
  #delayMs = 0;
  /** The metered links whose last report said that this follower lacks nothing. */
  readonly #reportedCurrent = new WeakSet<Link>();
  #reportAt = Number.POSITIVE_INFINITY;

  constructor(parts: LagParts) {
    this.#parts = parts;
    this.#beats = new Beats(parts.config);
    this.unmeteredAsks = new BeatAsks({ sparesMetered: true, intervalMs: parts.config.beatIntervalMs / 2 });
  }

  /** The lag just after it last fell, which is how long a beat takes from the writers to here. */
  get delayMs(): number {
    return this.#delayMs;
  }

  get hasUnmeteredUpstream(): boolean {
    return this.#parts.links.open().some((link) => link.beatsIn && !link.metered);
  }

  /** Counts the changes committed on this peer. */
  committed({ updates, bytes }: Behind): void {
    this.#committed = { updates: this.#committed.updates + updates, bytes: this.#committed.bytes + bytes };
  }

  /** The other side has started to follow us. Earlier commits were not sent to it, so mark a gap. */
  followed(link: Link): void {
    link.lag.deny();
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
    this.#believe(link, now);
    if (!link.lag.whole) this.#parts.suspect(link.id, now);
  }

  /** Call when the estimate of the other side's stopwatch is new or improved. */
  timed(link: Link, now: number): void {
    if (link.beatsIn) this.#believe(link, now);
  }

  /** Passes the request on to all upstream peers, because the lag depends on every writer. */
  takeAsk(link: Link, { maxLagMs, hops, sparesMetered }: BeatAsk, now: number): void {
    if (!link.beatsOut) return;
    const { needs } = link.lag;
    needs.asked = { at: needs.asked?.at ?? now, maxLagMs: Math.max(maxLagMs, needs.asked?.maxLagMs ?? 0) };
    if (hops > 0 && link.own.role === "follower")
      (sparesMetered ? this.unmeteredAsks : this.asks).add(maxLagMs, hops - 1);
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
    this.#believe(link, now);
  }

  /**
   * Sends the beats and reports that are due. Call last in a step, so that a beat follows all the updates it vouches
   * for.
   */
  wake(now: number): void {
    const { links, role, searches } = this.#parts;
    const upstreams = role() === "writer" ? [] : links.open().filter((link) => link.beatsIn);
    this.asks.sendDue(upstreams, now);
    this.unmeteredAsks.sendDue(upstreams, now);
    if (this.#heard) this.#noteProgress(upstreams, now);
    this.#reportToUpstreams(upstreams, now);
    // A beat would only queue behind a backlog.
    const followers = links.open().filter((link) => link.beatsOut && !link.socketCongested);
    for (const link of followers) if (searches.takeNews(link, now)) link.lag.needs.newsAt = now;
    this.#sendBeats(followers, now);
  }

  nextDeadline(): number {
    const askAt = Math.min(this.asks.nextDeadline(), this.unmeteredAsks.nextDeadline());
    return Math.min(this.#beats.nextDeadline(), askAt, this.#reportAt);
  }

  /** Tells an upstream peer this follower's lag. */
  report(link: Link, now: number): void {
    link.lag.reportDueAt = now + this.#parts.config.lagReportMs;
    link.lag.isReportOwed = false;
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

  /** On a follower: when a writer was last heard from, also through other followers. It is `now` while one counts as heard. */
  writerHeardAt(now: number): number {
    const writers = this.#count(now).flatMap((peerId) => this.#writers.get(peerId) ?? []);
    const isHeard = writers.some((writer) => heldSilenceMs(writer, now) < this.#parts.config.linkSilentMs);
    return isHeard ? now : Math.max(0, ...writers.map(({ heardAt }) => heardAt));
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
      follower: link === undefined ? undefined : describeReport(link, this.lagMs(now), now, this.#parts.config),
    };
  }

  /** Updates the lag estimates from a link's latest beat. */
  #believe(link: Link, now: number): void {
    const { links, config } = this.#parts;
    const heard = link.lag.heard();
    if (heard === undefined || link.peerId === undefined || link.processId === undefined) return;
    const { beat, saidAt } = heard;
    const { whole } = link.lag;
    const newsMs = config.beatIntervalMs * NEWS_SHARE;
    let isNews = false;
    for (const { peerId, behindMs, silentMs } of beat.writers) {
      if (peerId === this.#parts.peerId) continue;
      const writer = this.#writer(peerId);
      const heardAt = saidAt - silentMs;
      if (heardAt >= writer.heardAt + newsMs) {
        isNews = true;
        if (!link.metered) writer.held = { silentMs, until: saidAt + idleIntervalMs(link, config) };
      }
      writer.heardAt = Math.max(writer.heardAt, heardAt);
      if (!whole || behindMs === undefined) continue;
      if (writer.asOf === undefined || saidAt - behindMs >= writer.asOf + newsMs) isNews = true;
      writer.asOf = later(writer.asOf, saidAt - behindMs);
    }
    this.#heard = true;
    // Another peer's health checks can cause such news, so it is not worth a metered link's traffic.
    if (isNews) for (const other of links.open()) if (!other.metered) other.lag.needs.newsAt = now;
    const peer = this.#peer(link.peerId);
    if (whole) peer.asOf = later(peer.asOf, saidAt - beat.heldMs);
    peer.behind = countBehind(peer, link, link.processId, beat);
  }

  /** A follower reports when its lag has fallen, and after every beat while it is behind. */
  #noteProgress(upstreams: readonly Link[], now: number): void {
    this.#heard = false;
    const asOf = this.#asOf(now) ?? Number.NEGATIVE_INFINITY;
    const hasAdvanced = asOf > this.#lastAsOf;
    this.#lastAsOf = asOf;
    if (hasAdvanced) this.#delayMs = Math.min(DELAY_MS_MAX, now - asOf);
    for (const link of upstreams)
      if (hasAdvanced || now - asOf > idleIntervalMs(link, this.#parts.config)) link.lag.isReportOwed = true;
  }

  #sendBeats(followers: readonly Link[], now: number): void {
    if (followers.length === 0) return this.#beats.rest();
    const { linkSilentMs } = this.#parts.config;
    const held = this.#tellWriters((writer) => heldSilenceMs(writer, now), now);
    const counted = held.filter(({ silentMs }) => silentMs + this.#meteredSilenceMs < linkSilentMs);
    const due = this.#beats.takeDue(followers, { writers: counted, lagMs: this.lagMs(now) }, now);
    if (due.length === 0) return;
    const behind = this.#behind(now);
    const current = this.#tellWriters(({ heardAt }) => now - heardAt, now);
    for (const link of due) {
      // The other end of a metered link keeps a silence until the next beat, so it must not include the wait for ours.
      const writers = link.metered ? held : current;
      const own = link.lag.tell(link.outgoing.waitingBytes > 0, now);
      const late =
        this.#parts.role() === "writer"
          ? writers.map((self) => ({ ...self, behindMs: own.heldMs }))
          : link.lag.vouchFor(writers, now);
      const progress = this.#parts.searches.forBeat(link, now);
      link.send({ type: "beat", ...own, ...this.#committed, behind, writers: late, progress });
    }
  }

  /** Lists the writers for a beat. If there are too many, keeps those that we are furthest behind. */
  #tellWriters(silenceMs: (writer: KnownWriter) => number, now: number): BeatWriter[] {
    const { role, peerId } = this.#parts;
    if (role() === "writer") return [{ peerId, behindMs: 0, silentMs: 0 }];
    const told = this.#count(now).map((id) => {
      const lagMs = this.#writerLagMs(id, now);
      const writer = this.#writers.get(id);
      const silentMs = writer === undefined ? 0 : Math.max(0, Math.ceil(silenceMs(writer)));
      return { peerId: id, behindMs: lagMs, silentMs };
    });
    if (told.length <= BEAT_WRITERS_MAX) return told;
    const rank = ({ behindMs = Number.POSITIVE_INFINITY }: BeatWriter): number => behindMs;
    return told.sort((a, b) => rank(b) - rank(a)).slice(0, BEAT_WRITERS_MAX);
  }

  #reportToUpstreams(upstreams: readonly Link[], now: number): void {
    const isKnown = upstreams.some((link) => link.metered) && this.lagMs(now) !== undefined;
    this.#reportAt = Number.POSITIVE_INFINITY;
    for (const link of upstreams) {
      const { whole, isReportOwed, reportDueAt } = link.lag;
      if (link.metered) this.#reportChange(link, isKnown && whole, now);
      else if (isReportOwed && now >= reportDueAt) this.report(link, now);
      else if (isReportOwed) this.#reportAt = Math.min(this.#reportAt, reportDueAt);
    }
  }

  /** Between the exchanges of a metered link, a follower reports only that it has fallen behind or caught up. */
  #reportChange(link: Link, isCurrent: boolean, now: number): void {
    if (isCurrent === this.#reportedCurrent.has(link)) return;
    if (isCurrent) this.#reportedCurrent.add(link);
    else this.#reportedCurrent.delete(link);
    this.report(link, now);
  }

  /** What each metered link adds to a writer's silence, so that a ring of followers cannot keep a dead writer alive. */
  get #meteredSilenceMs(): number {
    return this.#parts.config.linkSilentMs / (METERED_HOPS_MAX + 1);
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
        if (link.metered) writer.heardAt = Math.max(writer.heardAt, now - told.silentMs - this.#meteredSilenceMs);
        if (heldSilenceMs(writer, now) < config.linkSilentMs) lately.add(told.peerId);
      }
    }
    if (lately.size > 0) this.#counted = [...lately];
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
    if (now - heard.saidAt > idleIntervalMs(link, this.#parts.config)) return undefined;
    return this.#peers.get(link.peerId)?.behind;
  }

  #writer(peerId: PeerId): KnownWriter {
    const writer = this.#writers.get(peerId) ?? { asOf: undefined, heardAt: Number.NEGATIVE_INFINITY, held: undefined };
    return touch(this.#writers, peerId, writer, BEAT_WRITERS_MAX);
  }

  #peer(peerId: PeerId): PeerLag {
    return touch(this.#peers, peerId, this.#peers.get(peerId) ?? createPeerLag(), PEERS_MAX);
  }
}

/** How long a writer has been silent, not counting the usual wait for its next beat. */
function heldSilenceMs({ heardAt, held }: KnownWriter, now: number): number {
  const silentMs = now - heardAt;
  return held !== undefined && now < held.until ? Math.min(held.silentMs, silentMs) : silentMs;
}
