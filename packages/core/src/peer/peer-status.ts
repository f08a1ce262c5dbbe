/** The status of one replica and its services. */
import { isPeerName } from "@yarrow/protocol";
import type { ReplicaStatus, SitesStatus } from "@yarrow/replica";
import { signInKeysOf } from "../auth/token-authorize.ts";
import { VERSION } from "../base/version.ts";
import type { LinkStatus, PeerStatus } from "../api/status.ts";
import { formatKey } from "../members/credentials.ts";
import { adviceFor } from "../links/link-advice.ts";
import { expendableBytes } from "../store/disk-space/expendable-files.ts";
import type { PeerContext } from "./peer-context.ts";

export function createStatusReader(running: PeerContext): () => PeerStatus {
  const { replica, clock, store } = running.parts;
  let last = replica.status(clock());
  let mark = replica.searchMark(clock());
  return () => {
    // A closed store cannot be read, so the last status is reused.
    if (!running.isOver) {
      last = replica.status(clock());
      mark = store.syncs.peek(() => replica.searchMark(clock()));
    }
    const awaitedWriters = mark.awaited.map((peerId) => ({ peerId, name: running.services.peerNames.of(peerId) }));
    return { ...describe(running, last), searchMark: { ageMs: mark.ageMs, awaitedWriters } };
  };
}

function describe(running: PeerContext, status: ReplicaStatus): PeerStatus {
  const { parts, services } = running;
  const { options, store } = parts;
  const { peerId, url } = running.peer;
  const { links, indirect } = parts.replica.sites(status, parts.clock());
  const nameOf = (other: SitesStatus["links" | "indirect"][number]): string | undefined =>
    services.peerNames.of(other.peerId) ?? (isPeerName(other.name) ? other.name : undefined);
  const { alive, deleted, pending, quarantined, bytes, logRows } = status.counts;
  return {
    peerId: peerId,
    name: options.name,
    incarnation: parts.processId,
    version: VERSION,
    appVersion: options.appVersion,
    clusterId: status.clusterId,
    publicKey: formatKey(parts.credentials.publicKey),
    role: status.role,
    rememberedRole: status.rememberedRole,
    demotion: services.features.roles.demotion.status,
    writers: writersOf(running, status),
    upstream: status.upstream,
    state: stateOf(running, status),
    url: url,
    root: services.root(),
    documents: { alive, deleted, pending, quarantined },
    conflicts: services.features.conflicts.total,
    links: links.map((link) => ({
      ...withAdvice(link),
      ...services.links.traffic.of(link.peerId, link.url),
      name: nameOf(link),
    })),
    indirect: indirect.map((other) => ({ ...other, name: nameOf(other) })),
    gossip: status.gossip,
    membership: status.membership,
    sessions: services.sessions.size,
    store: {
      bytes,
      logRows,
      synchronous: store.synchronous,
      uploadBytes: expendableBytes(store.folder),
      freeBytes: services.diskSpace.current?.freeBytes,
      totalBytes: services.diskSpace.current?.totalBytes,
    },
    copies: status.copies,
    query: services.features.queries.status,
    lag: status.lag,
    paused: status.paused,
    apart: status.apart,
    filling: status.filling,
    unsynced: !parts.replica.initialSync.isComplete,
    catchingUp: status.catchingUp,
    duplicateIdentity: status.duplicateIdentity,
    merged: status.merged,
    rolledBack: status.rolledBack,
    repairs: services.features.repairs.count,
    backup: services.features.backups.status,
    archive: parts.archive?.status,
    consumers: services.features.consumers.status,
    background: running.isOver ? [] : store.syncs.peek(() => parts.scheduler.pending(false)),
    problems: [...services.problems.all, ...options.problems()],
    members: services.members.status,
    addresses: parts.addresses,
    signInKeys: options.authorize && signInKeysOf(options.authorize),
    hasRules: options.hasRules,
  };
}

/** Lists this peer first if it is a writer. */
function writersOf({ peer, parts }: PeerContext, { role, writers }: ReplicaStatus): PeerStatus["writers"] {
  if (role === "follower") return writers;
  return [{ peerId: peer.peerId, url: parts.options.advertise?.[0] ?? peer.url }, ...writers];
}

function stateOf({ lifecycle, parts, services, arrival }: PeerContext, status: ReplicaStatus): PeerStatus["state"] {
  if (lifecycle === "starting") return "starting";
  if (lifecycle !== "ready") return "closing";
  if (parts.replica.notYet() !== undefined || status.catchingUp !== undefined) return "joining";
  if (arrival.awaitsConsumers || services.features.queries.isAwaited) return "joining";
  return parts.store.full ? "read-only" : "ready";
}

function withAdvice(link: SitesStatus["links"][number]): Omit<LinkStatus, "name" | "sentBytes" | "receivedBytes"> {
  const { trouble, via } = link;
  if (trouble === undefined) return link;
  // The network needs no repair if changes arrive through another peer, but a peer's refusal does.
  const hint = via === undefined || trouble.code.startsWith("YARROW_") ? adviceFor(trouble.code) : undefined;
  return { ...link, trouble: { ...trouble, hint } };
}
