/** Small clusters with metered links, written as text. */
import type { Peer, Sent } from "../engine/cluster.ts";
import { Cluster } from "../engine/cluster.ts";

export const MINUTE_MS = 60_000;

/**
 * `"a$b c-b"` means that a dials b over a metered link, and c dials b over a local one. Peers with a capital letter are
 * followers.
 */
export function arrange(layout: string, options: Parameters<Cluster["add"]>[0] = {}) {
  const cluster = new Cluster();
  const links = layout.split(" ");
  const peers: Record<string, Peer> = {};
  const urlOf = (name: string): string => `ws://${name.toLowerCase()}:1`;
  const nameOf = (peer: Peer): string => Object.keys(peers).find((name) => peers[name] === peer)!;
  for (const name of new Set(layout.match(/\w/g))) {
    peers[name] = cluster.add({
      url: urlOf(name),
      peers: links.filter((link) => link.startsWith(name)).map((link) => urlOf(link[2]!)),
      role: name === name.toLowerCase() ? "writer" : "follower",
      metered: layout.includes(`${name}$`),
      discovery: false,
      ...options,
    });
  }
  // Only the side that accepts has a proof, as between the peers of two users.
  cluster.locates = (peer, other) => ({ local: links.includes(`${nameOf(other)}-${nameOf(peer)}`) });
  cluster.latencyMs = 20;
  cluster.run(20_000);
  cluster.records = true;
  const status = (peer: Peer) => peer.replica.status(cluster.now);
  /** Ends a link permanently. */
  const sever = (from: Peer, to: Peer) => cluster.step(from, { type: "pause-links", peer: to.url, paused: true });
  return { cluster, peers, status, sever };
}

/** Runs the cluster, and counts the messages to and from a peer by type. */
export function traffic(cluster: Cluster, peer: Peer, ms: number): Record<string, number> {
  cluster.records = true;
  cluster.sent.length = 0;
  cluster.run(ms);
  const counts: Record<string, number> = {};
  const concerns = ({ from, to }: Sent): boolean => from === peer || to === peer;
  for (const { message } of cluster.sent.filter(concerns)) counts[message.type] = (counts[message.type] ?? 0) + 1;
  return counts;
}
