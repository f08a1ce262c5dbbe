/**
 * Whether this peer is cut off: it knows another writer, has configured peers, and hears from no other writer. It is
 * judged from the traffic that links have anyway. An office without configured peers is therefore never cut off, however
 * many of its sites are away.
 */
import type { ReplicaConfig } from "../config.ts";
import type { Link } from "../links/link.ts";
import type { StatusParts } from "../status.ts";
import type { SiteList } from "./site-list.ts";

type CutOffParts = Pick<StatusParts, "links" | "directory" | "membership" | "roles" | "lag">;

export class CutOff {
  readonly #sites: SiteList;
  readonly #startedAt: number;
  /** A link carries a ping in each interval, and a link that has ended is dialled again sooner. */
  readonly #breakMsMax: number;
  /** When the links to writers that have ended fell silent. */
  #lostAt = 0;

  constructor(sites: SiteList, { pingIntervalMs }: ReplicaConfig, now: number) {
    this.#sites = sites;
    this.#startedAt = now;
    this.#breakMsMax = 2 * pingIntervalMs;
  }

  linkEnded(link: Link, now: number): void {
    this.#lostAt = Math.max(this.#lostAt, writerHeardAt(link, now));
  }

  /** When another writer was last heard from. Undefined unless this peer is cut off. */
  since(parts: CutOffParts, now: number): number | undefined {
    const { links, lag } = parts;
    const onLinks = links.open().map((link) => writerHeardAt(link, now));
    const heardAt = Math.max(this.#lostAt, lag.writerHeardAt(now), ...onLinks);
    const isShortBreak = now - Math.max(heardAt, this.#startedAt) < this.#breakMsMax;
    if (isShortBreak || !this.#expectsWriter(parts)) return undefined;
    return Math.floor(heardAt || this.#heardBeforeStart());
  }

  #expectsWriter({ directory, membership, roles }: CutOffParts): boolean {
    const others = directory.targets().filter(({ trouble }) => trouble?.code !== "YARROW_LINK_SELF");
    if (!others.some(({ configured }) => configured)) return false;
    // After a restart, the roster takes every peer for a writer.
    const known = membership.roles();
    for (const { peerId, role } of this.#sites.all()) if (role !== undefined) known.set(peerId, role);
    return roles.role === "follower" || known.values().some((role) => role === "writer");
  }

  #heardBeforeStart(): number {
    const earlier = [...this.#sites.all()].filter(({ role, seenAt }) => role === "writer" && seenAt < this.#startedAt);
    return Math.max(0, ...earlier.map(({ seenAt }) => seenAt)) || this.#startedAt;
  }
}

/** 0 for a link to a follower. An idle metered link counts as heard. */
function writerHeardAt(link: Link, now: number): number {
  return link.announced?.role === "writer" ? Math.min(now, link.silentSince) : 0;
}
