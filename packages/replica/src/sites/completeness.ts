/**
 * Whether other peers may have changes that this one lacks. A peer counts until it is forgotten or replaced: the roster
 * remembers it, and so does the list of sites, which also works without discovery.
 */
import type { PeerId, Role } from "@yarrow/protocol";
import type { Target } from "../addresses/directory.ts";
import type { ReplicaLinkStatus, StatusParts } from "../status.ts";
import type { Sites } from "./sites.ts";

type Parts = Pick<StatusParts, "links" | "directory" | "membership" | "highWater" | "roles"> & {
  readonly sites: Sites;
};

/** Whether a link is missing, or its two ends differ. `listed` are the links of the status. */
export function mayLag(parts: Parts, listed: readonly ReplicaLinkStatus[]): boolean {
  const links = listed.filter(({ trouble }) => trouble?.code !== "YARROW_LINK_SELF");
  if (links.some(({ equal }) => !equal)) return true;
  const linked = new Set(links.map(({ peerId }) => peerId));
  // A site dials this peer, so after a restart only the list of sites shows that its link is missing.
  for (const { peerId, isSite } of parts.sites.list.all()) if (isSite && !linked.has(peerId)) return true;
  const known = knownPeers(parts);
  return parts.highWater.met().some((peerId) => known.has(peerId) && !linked.has(peerId));
}

/**
 * The age of the oldest of the last comparisons with all known writers, or 0 on the only writer. Undefined unless each
 * of them is linked and was found equal. A peer or an address of unknown role counts as a writer.
 */
export function completeMs(parts: Parts, now: number): number | undefined {
  const open = parts.links.open();
  const writers = open.filter(({ hello }) => hello?.role === "writer");
  if (writers.some(({ equal }) => !equal)) return undefined;
  if (writers.length === 0 && parts.roles.role === "follower") return undefined;

  const known = knownPeers(parts);
  const linked = new Set(open.map(({ peerId }) => peerId));
  for (const [peerId, role] of known) if (role !== "follower" && !linked.has(peerId)) return undefined;

  const mayHideWriter = (target: Target): boolean =>
    target.configured &&
    !target.isEphemeral &&
    target.trouble?.code !== "YARROW_LINK_SELF" &&
    (target.peerId === undefined || known.get(target.peerId) !== "follower") &&
    !open.some((link) => link.leadsTo(target));
  if (parts.directory.targets().some(mayHideWriter)) return undefined;

  return Math.ceil(Math.max(0, ...writers.map(({ equalAt }) => now - equalAt!)));
}

export function knowsPeers(parts: Parts): boolean {
  const isConfigured = parts.directory.targets().some(({ configured }) => configured);
  return isConfigured || parts.links.open().length > 0 || knownPeers(parts).size > 0;
}

function knownPeers({ membership, sites }: Parts): Map<PeerId, Role | undefined> {
  const known = new Map<PeerId, Role | undefined>(membership.roles());
  for (const { peerId, isSite } of sites.list.all()) if (isSite && !known.has(peerId)) known.set(peerId, undefined);
  return known;
}
