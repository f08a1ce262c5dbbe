/** The other peers of a status, each one once, for `link list --problems` and for the metrics. */
import type { PeerStatus } from "../api/status.ts";
import type { StatusReport } from "../http/status-report.ts";

type Status = Pick<PeerStatus | StatusReport, "links" | "indirect">;
type Entry = Status["links" | "indirect"][number];

export interface Site {
  /** Undefined for an address that has never answered. */
  readonly peerId: string | undefined;
  readonly name: string | undefined;
  /** The linked peer through which it is known, if it has no link with this one. */
  readonly via: string | undefined;
  readonly isAway: boolean;
  readonly lastSeenMs: number | undefined;
  readonly health: NonNullable<Entry["health"]> | undefined;
  /** Its entry in `links` or in `indirect`. */
  readonly entry: Entry;
}

/** The address is this peer's own, or that of a peer with enough other links. */
const HARMLESS: ReadonlySet<string> = new Set(["YARROW_LINK_SELF", "YARROW_VIEW_FULL", "YARROW_LINK_SHED"]);

export function listSites({ links, indirect }: Status): Site[] {
  const sites = new Map<string, Site>();
  for (const link of links) {
    const { peerId, url, state, via, trouble, lastSeenMs } = link;
    const key = peerId ?? url ?? "";
    if (via || (state !== "open" && sites.has(key))) continue;
    const fails = Boolean(trouble) && !HARMLESS.has(trouble!.code);
    const isAway = state !== "open" && (typeof lastSeenMs === "number" ? lastSeenMs > 0 : fails);
    // The others are dials in progress, to peers that need no link.
    if (isAway || state === "open") sites.set(key, siteOf(link, isAway));
  }
  for (const entry of indirect)
    if (!sites.has(entry.peerId)) sites.set(entry.peerId, siteOf(entry, entry.lastSeenMs > 0));
  return [...sites.values()];
}

export function needsAttention({ isAway, health }: Site): boolean {
  return isAway || (health !== undefined && (health.state !== "ready" || health.problems.length > 0));
}

function siteOf(entry: Entry, isAway: boolean): Site {
  return {
    peerId: entry.peerId ?? undefined,
    name: entry.name ?? undefined,
    via: entry.via ?? undefined,
    isAway,
    lastSeenMs: entry.lastSeenMs ?? undefined,
    health: entry.health ?? undefined,
    entry,
  };
}
