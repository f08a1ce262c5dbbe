/** Builds the replica's status report. It only reads state and affects no decisions. */
import type { ClusterId, PeerId, Role } from "@yarrow/protocol";
import { toHex } from "@yarrow/protocol";
import { toBase64UrlEncoded } from "lib0/buffer";
import type { CatchUp } from "./anti-entropy/link-rounds.ts";
import type { Reconciler } from "./anti-entropy/reconciler.ts";
import type { Catalog } from "./catalog/catalog.ts";
import type { Confirmations, CopiesStatus } from "./copies/confirmations.ts";
import type { Filling } from "./phase/filling.ts";
import type { CatchingUp, Readiness } from "./phase/readiness.ts";
import type { FolderPhase } from "./phase/folder-phase.ts";
import type { Gossip } from "./gossip/gossip.ts";
import type { GossipStatus } from "./gossip/plumtree.ts";
import type { Lag } from "./lag/lag.ts";
import type { LagStatus, LinkLagStatus } from "./lag/lag-status.ts";
import type { Link } from "./links/link.ts";
import type { Links } from "./links/links.ts";
import type { MergeRecord, MergeRecords } from "./anti-entropy/merge-records.ts";
import type { HighWater, RolledBack } from "./membership/high-water.ts";
import type { Directory, Target, Trouble } from "./addresses/directory.ts";
import { isOut, isVacated } from "./addresses/directory.ts";
import type { Quarantine } from "./quarantine/quarantine.ts";
import type { IndirectPeer, Membership, MembershipStatus } from "./membership/membership.ts";
import type { Roles } from "./roles.ts";
import type { SetTree } from "./set-tree/set-tree.ts";
import type { Store, StoreCounts } from "./store.ts";
import type { Subscribers } from "./step/subscribers.ts";

export interface ReplicaLinkStatus {
  readonly peerId: PeerId | undefined;
  /** The peer's public key, as `yarrow key` prints it. Undefined if the peer has not proved that it owns one. */
  readonly publicKey: string | undefined;
  /**
   * How the link is encrypted. `peers`: TLS with the two peers' own keys. `server`: TLS that ends at whichever server
   * has the address. Undefined while there is no link.
   */
  readonly protection: "peers" | "server" | "none" | undefined;
  /** Whether the other peer knows the cluster's owner, and so refuses expelled peers. Undefined while there is no link. */
  readonly checksMembers: boolean | undefined;
  /** The newest version of the peer protocol that the other side supports. */
  readonly protocol: number | undefined;
  /** The other peer's Yarrow version. Undefined while there is no link, or if it reports none. */
  readonly version: string | undefined;
  /** How long a ping has been waiting while nothing was received; 0 if none is. Undefined while there is no link. */
  readonly unansweredMs: number | undefined;
  readonly url: string | undefined;
  readonly state: "connecting" | "open" | "paused" | "waiting";
  /** Whether both peers had the same documents at the last comparison. */
  readonly equal: boolean;
  /** The time since both peers were last found equal, also on an earlier connection. Undefined if not since the start. */
  readonly lastEqualMs: number | undefined;
  /** Set if there is no direct link, but the peer with this id has links with both and passes changes on. */
  readonly via: PeerId | undefined;
  readonly rttMs: number | undefined;
  /**
   * An upper bound on how far this replica is behind that peer. A follower measures it with heartbeats from its
   * upstream peers. Otherwise it comes from digests: 0 if the last comparison was equal, else the time since the last
   * equal one. Undefined while unknown.
   */
  readonly lagMs: number | undefined;
  /** How much of that peer's last reported commits this replica lacks. Undefined if the peer does not report them. */
  readonly updatesBehind: number | undefined;
  readonly bytesBehind: number | undefined;
  /** How long ago this replica was last verified to hold everything that peer held. */
  readonly verifiedMs: number | undefined;
  /** The lag reported by that peer, if it is a follower. */
  readonly follower: LinkLagStatus["follower"];
  /** Bytes per second at which this peer may send to that one; undefined = no limit. */
  readonly limit: number | undefined;
  readonly metered: boolean;
  /** True while live updates are dropped because the send queue is full. Anti-entropy repairs them later. */
  readonly congested: boolean;
  /** Set while most documents are being fetched over this link. */
  readonly catchUp: CatchUp | undefined;
  /** Documents known to differ in the round that is under way. */
  readonly differing: number;
  /** The other side's role; undefined while there is no link. */
  readonly role: Role | undefined;
  /** `feedsUs`: this side accepts changes from the other. `takesOurs`: the other side accepts changes from this one. */
  readonly feedsUs: boolean;
  readonly takesOurs: boolean;
  /**
   * `theyHoldMore`: documents on which the other side, a follower, is ahead of this writer. `weHoldMore`: documents on
   * which this follower is ahead of the other side.
   */
  readonly theyHoldMore: number;
  readonly weHoldMore: number;
  /** The last connection error. Undefined while the link is open, and until the first attempt has finished. */
  readonly trouble: Trouble | undefined;
}

export interface ReplicaStatus {
  readonly clusterId: ClusterId | undefined;
  readonly role: Role;
  /** The role set by command, which persists across restarts. Undefined if none was ever set. */
  readonly rememberedRole: Role | undefined;
  /** Linked writers, and where they can be dialled. */
  readonly writers: readonly { readonly peerId: PeerId; readonly url: string | undefined }[];
  /** Linked followers that this peer replicates from. */
  readonly upstream: readonly { readonly peerId: PeerId; readonly url: string | undefined }[];
  /** True while the disk is full and writes are rejected. */
  readonly storeFull: boolean;
  /** Fingerprint of all documents, 32 hex digits. */
  readonly root: string;
  readonly counts: StoreCounts;
  readonly links: readonly ReplicaLinkStatus[];
  readonly indirect: readonly IndirectPeer[];
  readonly lag: LagStatus;
  readonly membership: MembershipStatus;
  readonly paused: boolean;
  /** Isolated mode: the folder is a copy that links to no peer until all links are resumed. */
  readonly apart: boolean;
  /** The stage of a new peer's initial sync. Undefined once it is complete. */
  readonly filling: Exclude<Filling["stage"], "filled"> | undefined;
  /** What catch-up is waiting for. Undefined if it is off or has ended. */
  readonly catchingUp: CatchingUp | undefined;
  readonly duplicateIdentity: boolean;
  /** Peers, possibly including this one, that restarted with older data and have not caught up yet. */
  readonly rolledBack: readonly RolledBack[];
  readonly subscribers: number;
  /** What anti-entropy recently merged from each peer. */
  readonly merged: readonly MergeRecord[];
  readonly rounds: number;
  /** Those of them that do not wait for the network. */
  readonly workingRounds: number;
  readonly work: number;
  readonly copies: CopiesStatus;
  readonly gossip: GossipStatus;
  readonly cache: { readonly entries: number; readonly bytes: number };
}

export interface StatusParts {
  readonly clusterId: ClusterId | undefined;
  readonly roles: Roles;
  readonly storeFull: boolean;
  readonly tree: SetTree;
  readonly store: Store;
  readonly links: Links;
  readonly lag: Lag;
  readonly directory: Directory;
  readonly membership: Membership;
  readonly confirmations: Confirmations;
  readonly catalog: Catalog;
  readonly reconciler: Reconciler;
  readonly merges: MergeRecords;
  readonly highWater: HighWater;
  readonly subscribers: Subscribers;
  readonly gossip: Gossip;
  readonly workQueue: number;
  readonly quarantine: Quarantine;
  readonly phase: FolderPhase;
  readonly filling: Filling;
  readonly readiness: Readiness;
  readonly now: number;
}

export function describeStatus(parts: StatusParts): ReplicaStatus {
  return {
    clusterId: parts.clusterId,
    role: parts.roles.role,
    rememberedRole: parts.roles.remembered,
    writers: parts.roles.writers(),
    upstream: parts.roles.upstream(),
    storeFull: parts.storeFull,
    root: toHex(parts.tree.root()),
    counts: withFailed(parts.store.counts(), parts.quarantine.failed(parts.now)),
    links: [...describeOpenLinks(parts), ...describeMissingLinks(parts)],
    indirect: parts.membership.indirect(),
    lag: parts.lag.describe(parts.now),
    membership: parts.membership.status(parts.now),
    paused: parts.links.paused,
    apart: parts.phase.current === "apart",
    filling: parts.filling.stage === "filled" ? undefined : parts.filling.stage,
    catchingUp: parts.readiness.status,
    duplicateIdentity: parts.links.duplicateIdentity,
    subscribers: parts.subscribers.size,
    rolledBack: parts.highWater.list(),
    merged: parts.merges.list(),
    rounds: parts.reconciler.active,
    workingRounds: parts.reconciler.working,
    work: parts.workQueue,
    copies: parts.confirmations.status(parts.now),
    gossip: parts.gossip.status(),
    cache: parts.catalog.cached,
  };
}

/** Failed documents are also quarantined, but the store does not record them. */
function withFailed(counts: StoreCounts, failed: number): StoreCounts {
  return failed === 0 ? counts : { ...counts, quarantined: counts.quarantined + failed };
}

function describeOpenLinks({ links, lag, reconciler, merges, now }: StatusParts): ReplicaLinkStatus[] {
  return links.open().map((link) => ({
    peerId: link.peerId,
    publicKey: link.proved ? `ed25519:${toBase64UrlEncoded(link.hello!.publicKey)}` : undefined,
    protection: protectionOf(link),
    checksMembers: link.checksMembers,
    protocol: link.hello?.protocolMax,
    version: link.hello?.release,
    unansweredMs: link.unansweredMs(now),
    url: link.dialled ?? link.hello?.addresses[0],
    state: "open",
    equal: link.equal,
    lastEqualMs: merges.lastEqualMs(link.peerId, now),
    via: undefined,
    rttMs: link.rttMs,
    ...lag.describeLink(link, link.peerId, now),
    ...(link.beatsIn ? {} : { lagMs: equalLagMs(link, now) }),
    limit: link.outgoing.rate,
    metered: link.metered,
    congested: link.congested,
    catchUp: reconciler.catchUp(link.id, now),
    differing: reconciler.remaining(link.id),
    role: link.hello?.role,
    feedsUs: link.feedsUs,
    takesOurs: link.takesOurs,
    theyHoldMore: link.theyHoldMore,
    weHoldMore: link.weHoldMore,
    trouble: undefined,
  }));
}

/**
 * Lists addresses and former neighbours without a link. In a large cluster, only those configured, being dialled or
 * reported as unreachable.
 */
function describeMissingLinks(parts: StatusParts): ReplicaLinkStatus[] {
  const { links, directory, membership, now } = parts;
  const open = links.open();
  const indirect = membership.indirect();
  const ownId = parts.store.readPeerId();
  const described: ReplicaLinkStatus[] = [];
  for (const target of directory.targets()) {
    // A forgotten address stays in the directory until its last dial has ended.
    if (target.isForgotten) continue;
    if (isVacated(target) && !(target.configured && parts.filling.isNew)) continue;
    if (isOwnFormerAddress(target, ownId)) continue;
    if (open.some((link) => link.leadsTo(target)) || (open.length > 0 && isSelf(target))) continue;
    const paused = links.paused || links.isPausedByName(target.url) || links.isPausedByName(target.peerId);
    // In a large cluster, a known peer without a link is normal.
    const isExpected = target.configured || membership.linksToAll || membership.isUnreachable(target.peerId);
    if (!isOut(target) && !paused && !isExpected) continue;
    const via = indirect.find(({ peerId }) => peerId === (target.peerId ?? membership.peerAt(target.url)))?.via;
    // Sites behind NAT announce addresses that no other site can reach.
    const isHarmless = !target.configured && isUnreached(target) && (via !== undefined || !isExpected);
    described.push({
      ...describeAbsent(parts, target.peerId, target.url),
      state: paused ? "paused" : isOut(target) ? "connecting" : "waiting",
      via,
      trouble: paused || isHarmless ? undefined : target.trouble,
    });
  }
  for (const peerId of membership.undiallable(now)) {
    const paused = links.paused || links.isPausedByName(peerId);
    if (!paused && !membership.linksToAll && !membership.isUnreachable(peerId)) continue;
    const via = indirect.find((one) => one.peerId === peerId)?.via;
    described.push({ ...describeAbsent(parts, peerId, undefined), state: paused ? "paused" : "waiting", via });
  }
  return described;
}

export function describeAbsent(
  { links, lag, merges, now }: Pick<StatusParts, "links" | "lag" | "merges" | "now">,
  peerId: PeerId | undefined,
  url: string | undefined,
): ReplicaLinkStatus {
  return {
    peerId,
    publicKey: undefined,
    protection: undefined,
    checksMembers: undefined,
    protocol: undefined,
    version: undefined,
    unansweredMs: undefined,
    url,
    state: "waiting",
    equal: false,
    lastEqualMs: merges.lastEqualMs(peerId, now),
    via: undefined,
    rttMs: undefined,
    ...lag.describeLink(undefined, peerId, now),
    limit: links.rateLimits.of([url, peerId]),
    metered: false,
    congested: false,
    catchUp: undefined,
    differing: 0,
    role: undefined,
    feedsUs: false,
    takesOurs: false,
    theyHoldMore: 0,
    weHoldMore: 0,
    trouble: undefined,
  };
}

function protectionOf({ key, dialled }: Link): ReplicaLinkStatus["protection"] {
  if (key !== undefined) return "peers";
  return dialled?.startsWith("wss://") === true ? "server" : "none";
}

/** Whether the last dial got no connection, as opposed to a peer's refusal. */
function isUnreached({ trouble }: Target): boolean {
  return /^(E|PROXY_)/.test(trouble?.code ?? "");
}

/** Others go on reporting it after this peer has moved. It is dialled, because a copy of this disk may run there. */
function isOwnFormerAddress(target: Target, ownId: PeerId): boolean {
  const hasNoAnswer = target.trouble === undefined || isUnreached(target);
  return !target.configured && target.peerId === ownId && hasNoAnswer;
}

/** This peer's own address is shown only while it has no links, because a shared address list includes every peer. */
function isSelf({ trouble }: Target): boolean {
  return trouble?.code === "YARROW_LINK_SELF";
}

function equalLagMs(link: Link, now: number): number | undefined {
  if (link.equal) return 0;
  return link.equalAt === undefined ? undefined : now - link.equalAt;
}
