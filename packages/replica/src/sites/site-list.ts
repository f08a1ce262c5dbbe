/**
 * Remembers each neighbour's last link and last health report, so that an office can list the sites that are away. The
 * roster cannot do that: it is a bounded sample, and drops peers that it has no reason to dial.
 *
 * Invariants
 * 1. A *site* is a neighbour whose way into the cluster is this peer. It says so in its report. Until then, that is
 *    inferred from its hello.
 * 2. A site stays listed until it is forgotten, is replaced by its new disk, or loses its configured address. Neither
 *    time nor hearsay removes it, because a peer that was cut off passes on old news as fresh.
 * 3. Only the end of its link shows that a site is away, so partial views keep that link. Beyond `KEPT_LINKS_MAX`, a
 *    site that has enough other links loses it, and leaves the list.
 * 4. An ephemeral peer is no site. It is known only while it is linked, and is never stored.
 */
import type { Health, HealthReport, PeerId, Role } from "@yarrow/protocol";
import type { Credentials } from "../links/credentials.ts";
import type { Link } from "../links/link.ts";
import type { Links } from "../links/links.ts";
import type { Directory } from "../addresses/directory.ts";
import { StoreFullError } from "../store.ts";
import { cleanReport } from "./report.ts";
import { findReplaced } from "./replacement.ts";

/** Neighbours that are remembered. Beyond this, one that is no site is dropped, or else the site away longest. */
const NEIGHBOURS_MAX = 4_096;
/** Sites whose links are kept although they have others. It bounds the load on the seed of a large cluster. */
const KEPT_LINKS_MAX = 256;
/** A peer that stays linked this long after its configured address was removed is not being decommissioned. */
const DECOMMISSION_MS = 10 * 60_000;
/** Advertised addresses remembered per neighbour. */
const ADDRESSES_KEPT_MAX = 4;
/** How often the time is stored while sites are linked. After a crash, their absence counts from that time. */
const NOTE_MS = 10 * 60_000;
/** A changed report is stored this much later, so that a neighbour cannot keep the disk busy with reports. */
const REPORT_WRITE_MS = 1_000;
const FULL_DISK_RETRY_MS = 60_000;

/** A present or former neighbour. Times are in milliseconds since the Unix epoch. */
export interface Neighbour {
  readonly peerId: PeerId;
  /** As that peer told it. It is not validated. */
  name: string | undefined;
  /** The address at which this peer last dialled it. */
  url: string | undefined;
  /** The addresses that it advertised, even those that are useless here. */
  addresses: readonly string[];
  /** The address under which this peer was last configured to dial it, whichever side dialled. */
  configuredUrl?: string | undefined;
  /** Its role on its latest link. */
  role?: Role | undefined;
  isSite: boolean;
  isEphemeral?: true | undefined;
  isLinked: boolean;
  /** When its first link opened. */
  readonly firstAt: number;
  /** When its latest link opened or, once that has ended, last carried a byte. */
  seenAt: number;
  report: HealthReport | undefined;
  reportedAt: number;
}

export interface NeighbourStore {
  /** `notedAt` is the time of the last write. */
  read(): { readonly neighbours: readonly Neighbour[]; readonly notedAt: number };
  /** Writes in one transaction, and deletes the entries that are undefined. Throws StoreFullError. */
  write(changes: ReadonlyMap<PeerId, Neighbour | undefined>, now: number): void;
}

export interface SiteListParts {
  readonly peerId: PeerId;
  readonly peerName?: string;
  readonly links: () => Links;
  readonly directory: Directory;
  readonly credentials?: Credentials | undefined;
  /** If omitted, the list lasts only as long as the process. */
  readonly neighbours?: NeighbourStore | undefined;
  /** Called when a site has returned with a new disk, and so with a new id. */
  readonly replaced: (former: Neighbour, now: number) => void;
}

export class SiteList {
  readonly #parts: SiteListParts;
  readonly #known = new Map<PeerId, Neighbour>();
  readonly #changed = new Map<PeerId, Neighbour | undefined>();
  /** Whether a peer may have replaced another since the last search: it is new, or has left and may have a successor. */
  #mayBeReplaced = false;
  #newestAt = 0;
  #peersChangedAt = 0;
  #writeAt = Number.POSITIVE_INFINITY;

  constructor(parts: SiteListParts) {
    this.#parts = parts;
    const { neighbours = [], notedAt = 0 } = parts.neighbours?.read() ?? {};
    for (const neighbour of neighbours.slice(0, NEIGHBOURS_MAX)) {
      this.#known.set(neighbour.peerId, neighbour);
      neighbour.report &&= cleanReport(neighbour.report);
      if (!neighbour.isLinked) continue;
      // The last process ended without closing this link. The correction is stored before `notedAt` moves on.
      Object.assign(neighbour, { isLinked: false, seenAt: Math.max(neighbour.seenAt, notedAt) });
      this.#changed.set(neighbour.peerId, neighbour);
    }
    for (const neighbour of this.#known.values()) this.#dropIfRemoved(neighbour);
  }

  get(peerId: PeerId | undefined): Readonly<Neighbour> | undefined {
    return peerId && this.#known.get(peerId);
  }

  all(): Iterable<Readonly<Neighbour>> {
    return this.#known.values();
  }

  /** Returns a test for invariant 3. A configured peer needs no link, because dials show whether it is away. */
  keptLinks(): (link: Link) => boolean {
    const isKept = ({ peerId }: Link): boolean => {
      const neighbour = this.get(peerId);
      return neighbour?.isSite === true && neighbour.configuredUrl === undefined;
    };
    return this.#parts.links().open().filter(isKept).length <= KEPT_LINKS_MAX ? isKept : () => false;
  }

  /** Call when the configured addresses have been replaced. */
  peersChanged(now: number): void {
    this.#peersChangedAt = now;
    for (const neighbour of this.#known.values()) {
      if (neighbour.isLinked) this.#noteConfigured(neighbour);
      else this.#dropIfRemoved(neighbour);
    }
  }

  linkOpened(link: Link, now: number): void {
    const { peerId, hello } = link;
    if (peerId === undefined || hello === undefined || peerId === this.#parts.peerId) return;
    const neighbour = this.#known.get(peerId) ?? this.#add(peerId, now);
    const seemsToDepend = hello.wish === "join" || hello.wish === "keep" || hello.follows || link.metered;
    neighbour.isSite = this.#mayBeSite(link) && (neighbour.isSite || (!link.weDialled && seemsToDepend));
    neighbour.isLinked = true;
    neighbour.role = hello.role;
    neighbour.isEphemeral = link.isEphemeral || undefined;
    neighbour.seenAt = now;
    this.#mayBeReplaced ||= neighbour.firstAt === now;
    neighbour.url = link.dialled ?? neighbour.url;
    neighbour.addresses = link.advertised.slice(0, ADDRESSES_KEPT_MAX);
    this.#noteConfigured(neighbour);
    this.#store(neighbour, now);
  }

  named(link: Link, name: string): void {
    const neighbour = this.#known.get(link.peerId!);
    if (neighbour === undefined || neighbour.name === name) return;
    neighbour.name = name;
    this.#mayBeReplaced = true;
    this.#store(neighbour, 0);
  }

  take(link: Link, { depends, report }: Health, now: number): void {
    const neighbour = this.#known.get(link.peerId!);
    if (neighbour === undefined) return;
    neighbour.isSite = depends && this.#mayBeSite(link);
    neighbour.report = cleanReport(report);
    neighbour.reportedAt = now;
    this.#store(neighbour, now + REPORT_WRITE_MS);
  }

  /** The peer is no longer a site, as when its link was declined or dropped because it has enough others. */
  spared(peerId: PeerId): void {
    const neighbour = this.#known.get(peerId);
    if (neighbour?.isSite !== true) return;
    neighbour.isSite = false;
    this.#store(neighbour, 0);
  }

  linkEnded(link: Link, now: number): void {
    const neighbour = link.announced && this.#known.get(link.announced.peerId);
    const open = this.#parts.links().open();
    // A link that replaces this one may still be declined, and then ends without a call.
    if (neighbour === undefined || open.some(({ announced }) => announced?.peerId === neighbour.peerId)) return;
    neighbour.isLinked = false;
    neighbour.seenAt = link.heardAt;
    this.#mayBeReplaced ||= this.#newestAt > neighbour.seenAt;
    this.#dropIfRemoved(neighbour);
    this.#store(neighbour, now);
    // The status will never list this peer, so its times are of no use.
    const isUnlisted = !neighbour.isSite && neighbour.url === undefined && !link.advertises;
    if (isUnlisted || link.isEphemeral) this.forget(neighbour.peerId);
  }

  /** It does nothing while the peer is linked. */
  forget(peerId: PeerId): void {
    if (this.#known.get(peerId)?.isLinked !== false) return;
    this.#known.delete(peerId);
    this.#changed.set(peerId, undefined);
    this.#writeAt = 0;
  }

  /** Call only while no changes are staged. */
  wake(now: number): void {
    if (now < this.#writeAt) return;
    if (this.#mayBeReplaced) this.#dropReplaced(now);
    this.#keepStaying(now);
    try {
      this.#parts.neighbours?.write(this.#changed, now);
      this.#changed.clear();
      const hasLinkedSite = [...this.#known.values()].some(({ isSite, isLinked }) => isSite && isLinked);
      this.#writeAt = hasLinkedSite && this.#parts.neighbours ? now + NOTE_MS : Number.POSITIVE_INFINITY;
    } catch (error) {
      if (!(error instanceof StoreFullError)) throw error;
      // This bounds the changes while the disk stays full. A dropped deletion only lets an entry return at a restart.
      for (const [peerId, neighbour] of this.#changed)
        if (neighbour === undefined && this.#changed.size > 2 * NEIGHBOURS_MAX) this.#changed.delete(peerId);
      this.#writeAt = now + FULL_DISK_RETRY_MS;
    }
  }

  nextDeadline(): number {
    return this.#writeAt;
  }

  /** A follower without an address may be a script that never returns, unless the cluster admits only members. */
  #mayBeSite(link: Link): boolean {
    if (link.isEphemeral) return false;
    const isMember = link.proved && (this.#parts.credentials?.statements?.digest().length ?? 0) > 0;
    return link.hello?.role === "writer" || link.advertises || isMember;
  }

  #noteConfigured(neighbour: Neighbour): void {
    const { peerId, url, addresses } = neighbour;
    const configuredUrl = [url ?? "", ...addresses].find((address) => {
      const target = this.#parts.directory.get(address);
      return target?.configured === true && (target.peerId ?? peerId) === peerId;
    });
    if (configuredUrl === undefined || configuredUrl === neighbour.configuredUrl) return;
    neighbour.configuredUrl = configuredUrl;
    this.#store(neighbour, 0);
  }

  #isRemoved({ configuredUrl }: Neighbour): boolean {
    return configuredUrl !== undefined && this.#parts.directory.get(configuredUrl)?.configured !== true;
  }

  /** Call it for a peer that is away. An operator who takes its address out of the settings does not expect it back. */
  #dropIfRemoved(neighbour: Neighbour): void {
    if (this.#isRemoved(neighbour)) this.spared(neighbour.peerId);
  }

  #keepStaying(now: number): void {
    for (const neighbour of this.#known.values()) {
      if (!neighbour.isLinked || !this.#isRemoved(neighbour)) continue;
      if (now - Math.max(neighbour.seenAt, this.#peersChangedAt) < DECOMMISSION_MS) continue;
      neighbour.configuredUrl = undefined;
      this.#store(neighbour, now);
    }
  }

  #add(peerId: PeerId, now: number): Neighbour {
    if (this.#known.size >= NEIGHBOURS_MAX) {
      const away = [...this.#known.values()].filter(({ isLinked }) => !isLinked);
      const [dropped] = away.sort((a, b) => Number(a.isSite) - Number(b.isSite) || a.seenAt - b.seenAt);
      if (dropped !== undefined) this.forget(dropped.peerId);
    }
    const unknown = { name: undefined, url: undefined, addresses: [], report: undefined, reportedAt: 0 };
    const neighbour = { peerId, ...unknown, isSite: false, isLinked: true, firstAt: now, seenAt: now };
    this.#known.set(peerId, neighbour);
    this.#newestAt = now;
    return neighbour;
  }

  #dropReplaced(now: number): void {
    this.#mayBeReplaced = false;
    const known = [...this.#known.values()].filter(({ isEphemeral }) => !isEphemeral);
    if (known.every(({ isLinked }) => isLinked)) return;
    for (const former of findReplaced(known, this.#parts.peerName)) {
      this.forget(former.peerId);
      this.#parts.replaced(former, now);
    }
  }

  #store(neighbour: Neighbour, dueAt: number): void {
    this.#changed.set(neighbour.peerId, neighbour.isEphemeral ? undefined : neighbour);
    this.#writeAt = Math.min(this.#writeAt, dueAt);
  }
}
