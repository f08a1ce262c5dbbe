/**
 * Adds the sites that are away, and all health reports, to the replica's status. No decision of the engine depends on
 * a report.
 */
import type { HealthReport, PeerId } from "@yarrow/protocol";
import type { IndirectPeer } from "../membership/membership.ts";
import type { ReplicaLinkStatus, ReplicaStatus, StatusParts } from "../status.ts";
import { describeAbsent } from "../status.ts";
import type { Relayed, RelayedReports } from "./relayed-reports.ts";
import type { Neighbour, SiteList } from "./site-list.ts";

/** Another peer's last report of its health. */
export interface PeerHealth extends HealthReport {
  /** The time since the report arrived. A peer reports only changes, so a healthy peer's report may be old. */
  readonly reportedMs: number;
}

interface Seen {
  /** It is not validated. */
  readonly name: string | undefined;
  /** The time since the peer was last linked. It is 0 only while it is linked. */
  readonly lastSeenMs: number | undefined;
  readonly health: PeerHealth | undefined;
}

export interface SitesStatus {
  readonly links: readonly (ReplicaLinkStatus & Seen)[];
  readonly indirect: readonly (IndirectPeer & Seen & { readonly lastSeenMs: number })[];
}

export interface SiteStatusParts extends Pick<
  StatusParts,
  "links" | "lag" | "merges" | "membership" | "directory" | "now"
> {
  readonly peerId: PeerId;
  readonly sites: SiteList;
  readonly relayed: RelayedReports;
}

const ENOUGH_LINKS: ReadonlySet<string> = new Set(["YARROW_VIEW_FULL", "YARROW_LINK_SHED"]);

export function describeSites(status: ReplicaStatus, parts: SiteStatusParts): SitesStatus {
  const { sites, now } = parts;
  const relayed = parts.relayed.latest();
  const vias = new Map(status.indirect.map(({ peerId, via }) => [peerId, via]));
  for (const [peerId, { link, leftAt }] of relayed) {
    const isReached = leftAt === undefined && link.feedsUs && sites.get(peerId)?.isLinked !== true;
    if (isReached && !vias.has(peerId)) vias.set(peerId, link.peerId!);
  }
  const links = withAwaySites(status.links, vias, parts).map((link) => {
    const neighbour = sites.get(link.peerId);
    const via = link.via ?? (link.peerId && vias.get(link.peerId));
    // The report from before the link was lost must not contradict the current one in `indirect`.
    const isOutdated = via !== undefined && relayed.get(link.peerId!)?.report !== undefined;
    const health = isOutdated ? undefined : healthOf(neighbour, now);
    return { ...link, via, name: neighbour?.name, lastSeenMs: lastSeenMs(link, parts), health };
  });
  const direct = new Set(
    links.flatMap(({ peerId, via, lastSeenMs: ms }) => (!via && ms !== undefined ? [peerId] : [])),
  );
  const indirect = [...new Set([...vias.keys(), ...relayed.keys()])]
    .filter((peerId) => peerId !== parts.peerId && !direct.has(peerId))
    .sort()
    .map((peerId) => describeIndirect(peerId, vias.get(peerId), relayed.get(peerId), now));
  return { links, indirect };
}

function withAwaySites(
  links: readonly ReplicaLinkStatus[],
  vias: ReadonlyMap<PeerId, PeerId>,
  parts: SiteStatusParts,
): ReplicaLinkStatus[] {
  const away = [...parts.sites.all()].filter(({ isLinked }) => !isLinked).sort((a, b) => a.seenAt - b.seenAt);
  // After a restart, the directory does not know which peer is at a configured address until that peer answers.
  const byUrl = new Map(away.map(({ url, peerId }) => [url, peerId]));
  const known = links.map((link) => (link.peerId || !link.url ? link : { ...link, peerId: byUrl.get(link.url) }));
  const listed = new Set(known.map(({ peerId }) => peerId));
  const missing = away.filter(({ peerId, isSite }) => isSite && !listed.has(peerId) && !vias.has(peerId));
  const describe = ({ peerId }: Neighbour): ReplicaLinkStatus => ({
    ...describeAbsent(parts, peerId, undefined),
    state: parts.links.paused || parts.links.isPausedByName(peerId) ? "paused" : "waiting",
  });
  return [...known, ...missing.map(describe)];
}

function lastSeenMs({ peerId, url, state, trouble }: ReplicaLinkStatus, parts: SiteStatusParts): number | undefined {
  const { sites, membership, directory, now } = parts;
  const neighbour = sites.get(peerId);
  if (state === "open" || neighbour?.isLinked === true) return 0;
  // In a large cluster, a former neighbour needs no link, unless it is at a configured address and fails to answer.
  const fails =
    directory.get(url ?? "")?.configured === true && trouble !== undefined && !ENOUGH_LINKS.has(trouble.code);
  const isExpected = neighbour?.isSite === true || fails || membership.linksToAll || membership.isUnreachable(peerId);
  const seenAt = neighbour?.seenAt ?? membership.leftAt(peerId);
  return isExpected && seenAt !== undefined ? since(seenAt, now) : undefined;
}

function describeIndirect(
  peerId: PeerId,
  via: PeerId | undefined,
  relayed: Relayed | undefined,
  now: number,
): SitesStatus["indirect"][number] {
  const leftAt = via === undefined ? relayed?.leftAt : undefined;
  return {
    peerId,
    via: via ?? relayed!.link.peerId!,
    name: relayed?.name,
    lastSeenMs: leftAt === undefined ? 0 : since(leftAt, now),
    health: healthOf(relayed, now),
  };
}

function healthOf(source: Pick<Neighbour, "report" | "reportedAt"> | undefined, now: number): PeerHealth | undefined {
  return source?.report && { ...source.report, reportedMs: Math.max(0, Math.round(now - source.reportedAt)) };
}

function since(at: number, now: number): number {
  return Math.max(1, Math.round(now - at));
}
