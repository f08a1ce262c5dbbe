/** The peers that a verification should have compared with, and has not. */
import type { VerifyReport } from "@yarrow/replica";
import type { MissingPeer } from "../api/spaces.ts";
import type { PeerStatus } from "../api/status.ts";

/** `status` is from just before the verification, so one of its open links may have closed in between. */
export function missingPeers(status: PeerStatus, report: VerifyReport): MissingPeer[] {
  const compared = new Set<string | null>(report.peers.map(({ peerId }) => peerId));
  return expectedPeers(status).filter(({ peerId }) => !compared.has(peerId));
}

/** Every link and address, and the writers that are members of the cluster but have no known address. */
function expectedPeers({ peerId: own, publicKey, role, links, members, membership }: PeerStatus): MissingPeer[] {
  const addresses = links.map(({ peerId = null, name = null, url = null, state, trouble, via }) => {
    const fallback = via === undefined ? "not connected" : `no direct link; changes pass through peer ${via}`;
    const reason = state === "paused" ? "the link is paused" : (trouble?.detail ?? fallback);
    return { peerId, name, url, reason };
  });
  // Only the writers of a full mesh are all expected to link with each other.
  if (role !== "writer" || membership.mode !== "mesh") return addresses;
  const listed = new Set([own, ...links.map(({ peerId }) => peerId)]);
  // A space whose folder was replaced has a new peer id, but is still the member with its key.
  const keys = new Set([publicKey, ...links.map((link) => link.publicKey)]);
  const others = members.known.filter(
    (one) => one.standing === "writer" && !listed.has(one.peerId) && !keys.has(one.publicKey),
  );
  return [
    ...addresses,
    ...others.map(({ peerId, name = null }) => ({ peerId, name, url: null, reason: "not connected" })),
  ];
}
