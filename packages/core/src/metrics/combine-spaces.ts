/**
 * Combines the statuses of a process's spaces, so that the metrics without a `space` label, and the alerts on them,
 * cover every space. Counts are summed, and ages and flags are those of the worst space.
 */
import type { PeerStatus } from "../api/status.ts";

/** `host` already has the totals of documents, sessions, storage and problems. Its other fields cover no space. */
export function combineSpaces(host: PeerStatus, spaces: readonly PeerStatus[]): PeerStatus {
  if (spaces.length === 0) return host;
  // Without a cluster, the host has no documents of its own, and its fields are placeholders.
  const all = host.clusterId === undefined ? spaces : [host, ...spaces];
  const any = (is: (status: PeerStatus) => boolean): boolean => all.some(is);
  const copies = all.map((status) => status.copies);
  const lags = all.map(({ lag }) => lag);
  return {
    ...host,
    state: host.state === "ready" && any(({ state }) => state === "read-only") ? "read-only" : host.state,
    // Links without a peer id are counted, but get no series of their own, of which there would be too many.
    links: [...host.links, ...spaces.flatMap(({ links }) => links.map((link) => ({ ...link, peerId: undefined })))],
    paused: any(({ paused }) => paused),
    duplicateIdentity: any(({ duplicateIdentity }) => duplicateIdentity),
    rolledBack: all.flatMap(({ rolledBack }) => rolledBack),
    copies: {
      ...(copies.find(({ state }) => state === "degraded") ?? copies[0]!),
      waiting: {
        edits: sum(copies, ({ waiting }) => waiting.edits),
        documents: sum(copies, ({ waiting }) => waiting.documents),
        oldestMs: Math.max(...copies.map(({ waiting }) => waiting.oldestMs)),
      },
    },
    lag: {
      ...host.lag,
      lagMs: highest(lags.map(({ lagMs }) => lagMs)),
      updatesBehind: highest(lags.map(({ updatesBehind }) => updatesBehind)),
      bytesBehind: highest(lags.map(({ bytesBehind }) => bytesBehind)),
    },
    query: combineQueries(all.map(({ query }) => query)),
    backup: combineBackups(all.map(({ backup }) => backup)),
    archive: combineArchives(all.flatMap(({ archive }) => archive ?? [])),
    consumers: ["webhook", "@store"].flatMap((group) => combineGroup(all, group)),
  };
}

/** Only the spaces whose index has been used count. */
function combineQueries(queries: readonly PeerStatus["query"][]): PeerStatus["query"] {
  const ready = queries.filter(({ state }) => state === "ready").toSorted((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0));
  return queries.find(({ state }) => state === "failing" || state === "building") ?? ready[0] ?? queries[0]!;
}

function combineBackups(backups: readonly PeerStatus["backup"][]): PeerStatus["backup"] {
  const lasts = backups.flatMap(({ last }) => last ?? []).toSorted((a, b) => a.takenMs - b.takenMs);
  return {
    ...backups[0]!,
    running: backups.find(({ running }) => running !== undefined)?.running,
    last: lasts[0] && { ...lasts[0], bytes: sum(lasts, ({ bytes }) => bytes) },
    taken: sum(backups, ({ taken }) => taken),
    failures: sum(backups, ({ failures }) => failures),
  };
}

function combineArchives(archives: readonly NonNullable<PeerStatus["archive"]>[]): PeerStatus["archive"] {
  if (archives[0] === undefined) return undefined;
  return {
    ...archives[0],
    behindMs: Math.max(...archives.map(({ behindMs }) => behindMs)),
    waitingRows: sum(archives, ({ waitingRows }) => waitingRows),
    written: {
      objects: sum(archives, ({ written }) => written.objects),
      bytes: sum(archives, ({ written }) => written.bytes),
    },
  };
}

function combineGroup(all: readonly PeerStatus[], name: string): PeerStatus["consumers"] {
  const members = all.flatMap(({ consumers }) => consumers.filter(({ group }) => group === name));
  return members.slice(0, 1).map((first) => ({
    ...first,
    behindMs: Math.max(...members.map(({ behindMs }) => behindMs)),
    waiting: sum(members, ({ waiting }) => waiting),
    delivered: sum(members, ({ delivered }) => delivered),
    failures: sum(members, ({ failures }) => failures),
  }));
}

/** Undefined if any value is unknown, because the result would then be no upper bound. */
function highest(values: readonly (number | undefined)[]): number | undefined {
  return values.every((value) => value !== undefined) ? Math.max(...values) : undefined;
}

function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}
