/**
 * Sends this peer's health to its neighbours, and passes theirs on towards the office.
 *
 * Invariants
 * 1. On a link, the report about one peer is sent when it has changed, and at most once a minute. Only the news that a
 *    neighbour has left goes at once, because the receiver would otherwise take it for reachable. So does a new state
 *    that is urgent, except on a metered link.
 * 2. Reports are passed on only to *upstream* peers: the inviter, and those at configured addresses. The report of an
 *    upstream peer is never passed on, and neither is a relayed one. A shop therefore never gets another's.
 */
import type { HealthMessage, PeerId } from "@yarrow/protocol";
import { normalPeerAddress } from "@yarrow/protocol";
import type { SetHealth } from "../event.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import { nextPeriod } from "../links/periodic.ts";
import type { Directory } from "../addresses/directory.ts";
import { RELAYED_PER_LINK_MAX } from "./relayed-reports.ts";
import { cleanReport } from "./report.ts";
import type { Neighbour, SiteList } from "./site-list.ts";

const REPORT_INTERVAL_MS = 60_000;
/** The same towards a metered site, which must not pay for a problem that comes and goes at its office. */
const METERED_SITE_INTERVAL_MS = 15 * 60_000;
/** How often the reports are compared with those that were sent. */
const CHECK_MS = 5_000;
/** The same after a link has opened or ended, or a report has arrived. A crowd of them shares one check. */
const CHECK_SOON_MS = 250;
/** A peer holds back the state `joining` on a link this new, or a sync of a second would be reported for a minute. */
const JOINING_HELD_MS = 10_000;

export interface ReporterParts {
  readonly links: () => Links;
  readonly directory: Directory;
  readonly sites: SiteList;
  /** The address in this peer's invitation. */
  readonly inviter?: string | undefined;
  readonly isJoining: () => boolean;
  readonly quarantined: (now: number) => number;
}

/** What a link was last told about one peer. */
interface Told {
  readonly content: string;
  readonly isLinked: boolean;
  /** Only for this peer's own report. */
  readonly state?: string;
  readonly at: number;
}

/** Stands for this peer among the subjects of reports. */
const SELF = "";

export class Reporter {
  readonly #parts: ReporterParts;
  readonly #told = new WeakMap<Link, Map<PeerId | typeof SELF, Told>>();
  /** The part of the report that the engine does not know by itself. */
  #outer: SetHealth["health"] | undefined;
  #checkAt = Number.POSITIVE_INFINITY;
  #hasLeft = false;
  #isUrgent = false;

  constructor(parts: ReporterParts) {
    this.#parts = parts;
  }

  /** Nothing is sent before the first call. */
  set({ health, isUrgent }: SetHealth, now: number): void {
    this.#outer = health;
    this.#isUrgent = isUrgent === true;
    this.checkSoon(now);
  }

  get isReporting(): boolean {
    return this.#outer !== undefined;
  }

  /** Tells all neighbours at once that they need not list this peer when it is away. */
  leave(now: number): void {
    this.#hasLeft = true;
    for (const link of this.#parts.links().open()) this.#toldOn(link).delete(SELF);
    this.#checkAt = this.isReporting ? now : this.#checkAt;
  }

  checkSoon(now: number): void {
    if (this.#outer !== undefined) this.#checkAt = Math.min(this.#checkAt, now + CHECK_SOON_MS);
  }

  wake(now: number): void {
    if (now < this.#checkAt || this.#outer === undefined) return;
    const { links, isJoining, quarantined, sites } = this.#parts;
    const open = links().open();
    this.#checkAt = open.length === 0 ? Number.POSITIVE_INFINITY : nextPeriod(now, CHECK_MS);
    if (open.length === 0) return;
    const { isDiskFull, ...outer } = this.#outer;
    const state = isJoining() ? "joining" : isDiskFull ? "read-only" : "ready";
    // An application names its own problems, and a name that is too long would make the receiver close the link.
    const report = cleanReport({ state, ...outer, quarantined: quarantined(now) });
    const upstream = this.#upstream(open);
    const waysOut = open.filter(({ peerId }) => sites.get(peerId)?.isSite !== true);
    for (const link of open) {
      const isUpstream = upstream.links.has(link);
      if (isUpstream) this.#relay(link, upstream.peers, now);
      if (report.state === "joining" && now - link.openSince < JOINING_HELD_MS && !this.#hasLeft) {
        this.checkSoon(now);
        continue;
      }
      const depends = !this.#hasLeft && (isUpstream || (link.weDialled && waysOut.every((other) => other === link)));
      const isMeteredSite = link.metered && !depends && sites.get(link.peerId)?.isSite === true;
      const intervalMs = isMeteredSite ? METERED_SITE_INTERVAL_MS : REPORT_INTERVAL_MS;
      const told = { content: JSON.stringify([depends, report]), isLinked: true, state, at: now };
      const isUrgent = this.#isUrgent && !link.metered && this.#toldOn(link).get(SELF)?.state !== state;
      this.#tell(link, SELF, told, isUrgent ? 0 : intervalMs, { type: "health", depends, report });
    }
  }

  nextDeadline(): number {
    return this.#checkAt;
  }

  /** An address that a peer merely advertises does not make its link upstream, but does keep its report here. */
  #upstream(open: readonly Link[]): { readonly links: ReadonlySet<Link>; readonly peers: ReadonlySet<unknown> } {
    const { directory, sites } = this.#parts;
    const inviter = normalPeerAddress(this.#parts.inviter ?? "");
    const targets = directory.targets().filter(({ configured, url }) => configured || url === inviter);
    const urls = new Set<unknown>(targets.map(({ url }) => url));
    const processes = new Set(targets.map(({ processId }) => processId));
    const links = open.filter(({ dialled, processId }) => urls.has(dialled) || processes.has(processId));
    const atUrl = [...sites.all()].filter(
      ({ url, addresses }) => urls.has(url) || addresses.some((one) => urls.has(one)),
    );
    return { links: new Set(links), peers: new Set([...links, ...targets, ...atUrl].map(({ peerId }) => peerId)) };
  }

  #relay(link: Link, upstream: ReadonlySet<unknown>, now: number): void {
    const isRelayed = ({ peerId, isLinked, isSite }: Neighbour): boolean =>
      (isLinked || isSite) && !upstream.has(peerId);
    const relayed = [...this.#parts.sites.all()].filter(isRelayed).slice(0, RELAYED_PER_LINK_MAX);
    const subjects = new Set(relayed.map(({ peerId }) => peerId));
    const told = this.#toldOn(link);
    for (const [peerId, { content, at }] of told) {
      if (peerId === SELF || subjects.has(peerId)) continue;
      // The entry outlives its withdrawal by the interval, which so also holds for a neighbour that comes and goes.
      if (content === "" && now - at >= REPORT_INTERVAL_MS) told.delete(peerId);
      const withdrawal = { peerId, name: "", lastSeenMs: undefined, report: undefined, reportedMs: 0 };
      if (content !== "")
        this.#tell(link, peerId, { content: "", isLinked: false, at: now }, 0, {
          type: "relayed-health",
          ...withdrawal,
        });
    }
    for (const { peerId, name = "", isLinked, seenAt, report, reportedAt } of relayed) {
      const lastSeenMs = isLinked ? 0 : Math.max(1, Math.round(now - seenAt));
      const reportedMs = report === undefined ? 0 : Math.max(0, Math.round(now - reportedAt));
      const last = told.get(peerId);
      // A neighbour is passed on as soon as it links, and its first report must not wait for that reason.
      const isFirstReport = last?.content === JSON.stringify([name, true, undefined]);
      const intervalMs = isFirstReport || (last?.isLinked === true && !isLinked) ? 0 : REPORT_INTERVAL_MS;
      const content = JSON.stringify([name, isLinked, report]);
      const message = { type: "relayed-health", peerId, name, lastSeenMs, report, reportedMs } as const;
      this.#tell(link, peerId, { content, isLinked, at: now }, intervalMs, message);
    }
  }

  /** A message that is too early, or that a full link cannot take, is sent by a later check. */
  #tell(link: Link, subject: PeerId | typeof SELF, next: Told, intervalMs: number, message: HealthMessage): void {
    const told = this.#toldOn(link);
    const last = told.get(subject);
    if (last !== undefined && (last.content === next.content || next.at - last.at < intervalMs)) return;
    if (link.isFull()) return;
    told.set(subject, next);
    link.send(message);
  }

  #toldOn(link: Link): Map<PeerId | typeof SELF, Told> {
    return this.#told.getOrInsertComputed(link, () => new Map());
  }
}
