/**
 * What the given replicas still have to exchange. They run in one thread, so it compares their states directly, and no
 * message in flight can be overlooked.
 *
 * A replica is owed the changes of every writer of its cluster, and those of each follower that it follows. That holds
 * without a link too, because an outage cannot be told from a link that is about to open.
 */
import { isReservedName } from "@yarrow/replica";
import type { ReplicaStatus } from "@yarrow/replica";
import type { RunningReplica } from "./replicas.ts";

export interface Site extends RunningReplica {
  /** Identifies it in an error message. */
  readonly label: string;
}

export interface Unexchanged {
  readonly lines: readonly string[];
  /** Whether the links between the replicas of some cluster do not connect them all. */
  readonly isSplit: boolean;
  /** Whether more is left than dials, which end by themselves. */
  readonly needsLinks: boolean;
}

interface Observed extends Site {
  readonly status: ReplicaStatus;
}

type LinkStatus = ReplicaStatus["links"][number];

/** Call it while no disk sync is running. */
export function unexchanged(sites: readonly Site[]): Unexchanged {
  const observed = sites.map((site) => ({ ...site, status: site.replica.status(site.clock()) }));
  const lines: string[] = [];
  const dials: string[] = [];
  let isSplit = false;
  for (const [clusterId, cluster] of Map.groupBy(observed, ({ status }) => status.clusterId)) {
    if (clusterId === undefined && sites.length > 1) {
      lines.push(...cluster.map((site) => `${site.label} has not joined a cluster${whyUnlinked(site)}`));
      isSplit = true;
      continue;
    }
    const isConnected = reachable(cluster).size === cluster.length;
    // With all links open and no discovery, writers that share only a follower never get each other's changes.
    const isFinal = isConnected && cluster.every((site) => hasFinalLinks(site, cluster));
    isSplit ||= !isConnected;
    for (const site of cluster) {
      const others = cluster.filter((other) => other !== site);
      const sources = others.filter((other) => follows(site, other) || (!isFinal && other.status.role === "writer"));
      const line = missingChanges(site, sources) ?? unfinishedLink(site, others);
      const dial = isConnected ? undefined : site.status.links.find(({ state }) => state === "connecting");
      if (line !== undefined) lines.push(`${site.label} ${line}`);
      else if (dial !== undefined) dials.push(`${site.label} is connecting to ${dial.url}`);
    }
  }
  return { lines: [...lines, ...dials], isSplit, needsLinks: lines.length > 0 };
}

function missingChanges(site: Observed, sources: readonly Observed[]): string | undefined {
  for (const source of sources) {
    if (source.status.root === site.status.root) continue;
    const name = site.replica.firstMissing(source.replica, site.clock(), source.clock());
    if (name === undefined) continue;
    const what = isReservedName(name) ? "changes" : `changes to ${JSON.stringify(name)}`;
    const why = site.store.full ? ": its disk is full" : linkTo(site, source) ? "" : whyUnlinked(site, source);
    return `lacks ${what} from ${source.label}${why}`;
  }
  return undefined;
}

/** Equal replicas also finish their handshakes, so that the caller finds them linked and ready for clients. */
function unfinishedLink(site: Observed, others: readonly Observed[]): string | undefined {
  for (const other of others) {
    const link = linkTo(site, other);
    if (link === undefined) continue;
    if (linkTo(other, site) === undefined || link.role !== other.status.role)
      return `is opening or closing its link to ${other.label}`;
    if (!link.feedsUs) continue;
    if (!link.equal && site.status.root === other.status.root) return `is comparing documents with ${other.label}`;
    if (site.replica.notYet() !== undefined) return "has not finished its initial sync";
  }
  return undefined;
}

function follows(site: Observed, other: Observed): boolean {
  const isUpstream = other.addresses.some((url) => site.options.peers.includes(url));
  return linkTo(site, other)?.feedsUs ?? (site.status.role === "follower" && isUpstream);
}

function hasFinalLinks(site: Observed, cluster: readonly Observed[]): boolean {
  const within = cluster.map((other) => linkTo(site, other));
  return !site.options.discovery && site.status.links.every((link) => within.includes(link));
}

function reachable(cluster: readonly Observed[]): Set<Observed> {
  const reached = new Set(cluster.slice(0, 1));
  for (const site of reached) for (const other of cluster) if (linkTo(site, other)) reached.add(other);
  return reached;
}

function linkTo({ status }: Observed, { replica }: Observed): LinkStatus | undefined {
  return status.links.find(({ state, peerId }) => state === "open" && peerId === replica.peerId);
}

function whyUnlinked(...ends: readonly Observed[]): string {
  const paused = ends.find(({ status }) => status.paused || status.links.some(({ state }) => state === "paused"));
  if (paused !== undefined) return `: ${paused.label} has paused links`;
  const failed = ends.flatMap(({ status }) => status.links).find(({ trouble }) => trouble !== undefined);
  return failed === undefined ? ": there is no direct link" : `: no link to ${failed.url} (${failed.trouble!.detail})`;
}
