/** One address for all peers: a headless service, a name with several addresses, a load balancer. */
import { describe, expect, it } from "vitest";
import { sweep } from "@yarrow/testing/rounds";
import { Cluster } from "./cluster.ts";
import type { Peer } from "./cluster.ts";

const NAME = "ws://all:4321";

/** Peers that were all given one name and nothing else; `announces` = each also tells where it can be dialled itself. */
function scene({ count, announces, seed = 1 }: { count: number; announces: boolean; seed?: number }) {
  const cluster = new Cluster(seed);
  let turn = seed;
  cluster.names.set(NAME, () => cluster.peers[turn++ % cluster.peers.length]);
  const peers = Array.from({ length: count }, () => cluster.add({ peers: [NAME], reachable: announces }));
  return { cluster, peers, add: () => cluster.add({ peers: [NAME], reachable: announces }) };
}

function isMesh(cluster: Cluster, peers: readonly Peer[]): boolean {
  const open = (peer: Peer) => peer.replica.status(cluster.now).links.filter(({ state }) => state === "open");
  return peers.every((peer) => new Set(open(peer).map(({ peerId }) => peerId)).size === peers.length - 1);
}

describe("one name for all peers", () => {
  it.each(
    sweep([
      [2, false],
      [3, false],
      [6, false],
      [6, true],
    ]),
  )(
    "[MEM27] %i peers that were given nothing else are all linked within a minute (announcing: %s)",
    (count, announces) => {
      for (let seed = 1; seed <= 5; seed++) {
        const { cluster, peers } = scene({ count, announces, seed });
        expect(cluster.until(() => isMesh(cluster, peers), 60_000)).toBeGreaterThan(0);
      }
    },
  );

  it("[MEM27] resolving the name again drops no link, and finds peers that start later", () => {
    const { cluster, peers, add } = scene({ count: 3, announces: false });
    cluster.until(() => isMesh(cluster, peers), 60_000);
    for (const peer of peers) peer.mark();
    cluster.run(60 * 60_000);
    for (const peer of peers) {
      expect(peer.facts("link-up")).toEqual([]);
      expect(peer.of("dial").length).toBeLessThan(30);
    }
    const late = add();
    cluster.until(() => isMesh(cluster, [...peers, late]), 60_000);
  });

  it("[MEM27] a peer's own address is probed once, and then only every few minutes", () => {
    const cluster = new Cluster();
    const first = cluster.add();
    const second = cluster.add({ peers: [first.url] });
    cluster.run(140_000);
    expect(second.of("dial")).toHaveLength(2);
    second.mark();
    cluster.run(320_000);
    expect(second.of("dial").length).toBeGreaterThan(0);
    cluster.cut(first, second);
    cluster.run(0);
    expect(isMesh(cluster, [first, second])).toBe(false);
    cluster.until(() => isMesh(cluster, [first, second]), 1_000);
  });

  it.each([true, false])("[MEM27] a site finds all peers that advertise the same name (discovery: %s)", (discovery) => {
    const cluster = new Cluster();
    const first = cluster.add({ url: NAME });
    cluster.names.set("ws://first:1", () => first);
    const second = cluster.add({ url: NAME, peers: ["ws://first:1"] });
    cluster.until(() => isMesh(cluster, [first, second]), 1_000);
    let dials = 0;
    cluster.names.set(NAME, () => (++dials <= 4 ? first : second));
    const site = cluster.add({ peers: [NAME], reachable: false, discovery });
    expect(cluster.until(() => isMesh(cluster, [first, second, site]), 30_000)).toBeGreaterThan(0);
  });

  it("[MEM27] a site finds a peer that later advertises the same name", () => {
    const cluster = new Cluster();
    const first = cluster.add({ url: NAME });
    const site = cluster.add({ peers: [NAME], reachable: false });
    cluster.run(5_000);
    cluster.names.set("ws://first:1", () => first);
    const second = cluster.add({ url: NAME, peers: ["ws://first:1"] });
    let dials = 0;
    cluster.names.set(NAME, () => (++dials <= 2 ? first : second));
    expect(cluster.until(() => isMesh(cluster, [first, second, site]), 60_000)).toBeGreaterThan(0);
  });

  it("[MEM27] a lost peer is found again through the name, and the other links stay open", () => {
    const { cluster, peers } = scene({ count: 4, announces: false });
    cluster.until(() => isMesh(cluster, peers), 60_000);
    const [a, b] = peers;
    cluster.cut(a!, b!);
    cluster.run(0);
    expect(isMesh(cluster, peers)).toBe(false);
    cluster.until(() => isMesh(cluster, peers), 30_000);
  });

  it("[MEM27] a large cluster behind one name is fully connected", () => {
    const { cluster, peers } = scene({ count: 20, announces: false });
    const reached = (): number => {
      const known = new Set([peers[0]!.replica.peerId]);
      for (const peerId of known) {
        const peer = peers.find(({ replica }) => replica.peerId === peerId)!;
        for (const link of peer.replica.status(cluster.now).links)
          if (link.state === "open" && link.peerId !== undefined) known.add(link.peerId);
      }
      return known.size;
    };
    expect(cluster.until(() => reached() === peers.length, 120_000)).toBeGreaterThan(0);
  });
});
