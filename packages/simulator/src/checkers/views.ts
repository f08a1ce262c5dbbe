/**
 * Checks membership when idle. Links are symmetric, peers with discovery are linked to each other, and the cluster is
 * connected. Broadcast trees are not checked here: `timeliness` covers delivery, and the gossip benchmark covers 10 to
 * 1,000 peers.
 */
import type { PeerId } from "@yarrow/protocol";
import type { Cluster } from "../cluster.ts";
import type { SimulatedPeer } from "../peer.ts";
import { violated } from "../witness.ts";

/** Longer than a link's silence timeout plus the longest dial backoff. */
const TIMEOUT_MS = 120_000;

export function checkViews(cluster: Cluster): void {
  cluster.runUntil(() => findSplit(cluster.peers) === undefined, TIMEOUT_MS);
  const split = findSplit(cluster.peers);
  if (split !== undefined) violated("views", split);
}

/** A peer and its clone share an id and count as one member. */
interface Member {
  readonly place: string;
  readonly view: Set<PeerId>;
  /** Whether discovery is on, so that it links to every peer. */
  discovers: boolean;
}

function findSplit(peers: readonly SimulatedPeer[]): string | undefined {
  const members = new Map<PeerId, Member>();
  for (const peer of peers) {
    const { disk, place, settings, replica } = peer;
    const peerId = disk.store.readPeerId();
    const member = members.getOrInsertComputed(peerId, () => ({ place, view: new Set(), discovers: true }));
    member.discovers &&= settings.discovery;
    for (const link of replica?.status(peer.now()).links ?? []) {
      if (link.state === "open" && link.peerId !== undefined) member.view.add(link.peerId);
    }
  }
  return findOneSided(members) ?? findMissing(members) ?? findCutOff(members);
}

function findOneSided(members: ReadonlyMap<PeerId, Member>): string | undefined {
  for (const [peerId, { place, view }] of members) {
    for (const otherId of view) {
      const other = members.get(otherId);
      if (other === undefined) return `${place} has a link to ${otherId}, which is not connected`;
      if (!other.view.has(peerId)) return `${place} has a link to ${other.place}, which has no link back`;
    }
  }
  return undefined;
}

/** A cluster this small must be a full mesh. */
function findMissing(members: ReadonlyMap<PeerId, Member>): string | undefined {
  const discovering = [...members].filter(([, { discovers }]) => discovers);
  for (const [, { place, view }] of discovering) {
    for (const [otherId, other] of discovering) {
      if (other.place !== place && !view.has(otherId)) return `${place} has no link to ${other.place}`;
    }
  }
  return undefined;
}

function findCutOff(members: ReadonlyMap<PeerId, Member>): string | undefined {
  const [first] = members.keys();
  const reached = new Set(first === undefined ? [] : [first]);
  for (const peerId of reached) for (const other of members.get(peerId)?.view ?? []) reached.add(other);
  for (const [peerId, { place }] of members) if (!reached.has(peerId)) return `${place} is cut off from the others`;
  return undefined;
}
