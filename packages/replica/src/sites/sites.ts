/**
 * What an operator sees of other peers: which sites are away, and how each one is. An office only receives reports, and
 * cannot command a site.
 */
import type { ClusterId, HealthMessage, PeerId } from "@yarrow/protocol";
import { normalPeerAddress } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";
import type { Closing, ForgetPeer, SetHealth } from "../event.ts";
import type { Link } from "../links/link.ts";
import { withoutLoopback } from "../addresses/loopback.ts";
import type { Hold } from "../membership/membership.ts";
import type { ReplicaStatus, StatusParts } from "../status.ts";
import { CutOff } from "./cut-off.ts";
import { RelayedReports } from "./relayed-reports.ts";
import { Reporter } from "./reporter.ts";
import type { ReporterParts } from "./reporter.ts";
import { SiteList } from "./site-list.ts";
import type { Neighbour, SiteListParts } from "./site-list.ts";
import { describeSites } from "./site-status.ts";
import type { SitesStatus } from "./site-status.ts";

/** The longest run of a peer that can count as a finished job. */
const JOB_MS_MAX = 6 * 60 * 60_000;

type Engine = "store" | "links" | "membership" | "directory" | "filling" | "readiness";

export interface SitesParts
  extends Pick<StatusParts, Engine>, Omit<SiteListParts, Engine | "replaced">, Pick<ReporterParts, "inviter"> {
  readonly config: ReplicaConfig;
  readonly addresses: readonly string[];
  readonly metered?: boolean | undefined;
  /** The number of documents that are quarantined only in memory. */
  readonly failedDocuments: (now: number) => number;
  readonly clusterId: () => ClusterId | undefined;
}

export class Sites {
  readonly list: SiteList;
  readonly cutOff: CutOff;
  readonly #reporter: Reporter;
  readonly #relayed = new RelayedReports();
  readonly #parts: SitesParts;
  /** A peer that began empty, and has no address, name, invitation or metered line, is a job if it closes before this. */
  readonly #jobUntil: number;

  constructor(parts: SitesParts, now: number) {
    this.#parts = parts;
    const mayBeJob = parts.filling.isNew && parts.addresses.length === 0 && !parts.inviter && !parts.metered;
    this.#jobUntil = mayBeJob ? now + JOB_MS_MAX : Number.NEGATIVE_INFINITY;
    const links = () => parts.links;
    this.list = new SiteList({ ...parts, links, replaced: (former, at) => this.#replaced(former, at) });
    this.cutOff = new CutOff(this.list, parts.config, now);
    const { store, failedDocuments, clusterId, filling, readiness } = parts;
    this.#reporter = new Reporter({
      ...parts,
      links,
      sites: this.list,
      isJoining: () => clusterId() === undefined || filling.stage !== "filled" || readiness.status !== undefined,
      quarantined: (at) => store.countQuarantined() + failedDocuments(at),
    });
  }

  /** An engine that is never told its health is neither a site nor an office, and keeps no links for that purpose. */
  get isReporting(): boolean {
    return this.#reporter.isReporting;
  }

  linkOpened(link: Link, now: number): void {
    this.list.linkOpened(link, now);
    this.#reporter.checkSoon(now);
  }

  linkEnded(link: Link, now: number): void {
    this.list.linkEnded(link, now);
    this.cutOff.linkEnded(link, now);
    this.#relayed.linkEnded(link);
    this.#reporter.checkSoon(now);
  }

  take(link: Link, message: HealthMessage, now: number): void {
    if (message.type === "relayed-health") return this.#relayed.take(link, message, now);
    this.list.take(link, message, now);
    this.#reporter.checkSoon(now);
  }

  takeEvent(event: Closing | ForgetPeer | SetHealth, now: number): void {
    if (event.type === "forget-peer") this.#forget(event.peer, now);
    else if (event.type === "set-health") this.#reporter.set(event, now);
    else if (!event.isNamed && now < this.#jobUntil) this.#reporter.leave(now);
  }

  /** Returns why a peer, given by id or address, cannot be forgotten, or undefined if it can. */
  holdOf(name: string): Hold | undefined {
    const hold = this.#parts.membership.holdOf(name);
    const neighbour = this.list.get(name as PeerId);
    if (hold !== "unknown" || neighbour === undefined) return hold;
    return neighbour.isLinked ? "linked" : undefined;
  }

  /** Forgets a permanently removed peer, given by id or address. */
  #forget(name: string, now: number): void {
    if (this.holdOf(name) !== undefined) return;
    const { membership } = this.#parts;
    const peerId = normalPeerAddress(name) === undefined ? undefined : membership.peerAt(name);
    membership.forget(name, now);
    this.list.forget(peerId ?? (name as PeerId));
    this.#reporter.checkSoon(now);
  }

  describe(status: ReplicaStatus, { lag, merges }: Pick<StatusParts, "lag" | "merges">, now: number): SitesStatus {
    return describeSites(status, { ...this.#parts, lag, merges, sites: this.list, relayed: this.#relayed, now });
  }

  /** Call only while no changes are staged. */
  wake(now: number): void {
    this.list.wake(now);
    this.#reporter.wake(now);
  }

  nextDeadline(): number {
    return Math.min(this.list.nextDeadline(), this.#reporter.nextDeadline());
  }

  /** A name must not decide which addresses are dialled, so a peer that has any is left to the roster's own rule. */
  #replaced({ peerId, url, addresses }: Neighbour, now: number): void {
    if (url === undefined && withoutLoopback(addresses).length === 0) this.#parts.membership.forget(peerId, now);
  }
}
