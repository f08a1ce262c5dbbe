/** Why an address has no link, and addresses of peers that are gone for good. */
import { describe, expect, it } from "vitest";
import { clusterIdOf } from "../../src/document/names/keys.ts";
import type { Peer } from "./cluster.ts";
import { Cluster, peerIdOf } from "./cluster.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

function listed(cluster: Cluster, peer: Peer): string[] {
  return peer.replica
    .status(cluster.now)
    .links.map(({ url, state, trouble }) => [url, state, trouble?.code].filter((part) => part !== undefined).join(" "));
}

describe("why there is no link", () => {
  it("[LNK20] is reported for each configured address, once per reason and not per dial", () => {
    const cluster = new Cluster();
    const a = cluster.add({ peers: ["ws://away:1"] });
    cluster.run(10 * MINUTE);
    expect(a.of("dial").length).toBeGreaterThan(20);
    expect(a.facts("no-link")).toEqual([
      { kind: "no-link", url: "ws://away:1", configured: true, code: "ECONNREFUSED", detail: "nobody there" },
    ]);
    expect(listed(cluster, a)).toEqual(["ws://away:1 waiting ECONNREFUSED"]);
    const stranger = cluster.add({ url: "ws://away:1", clusterId: clusterIdOf("another") });
    cluster.run(10 * MINUTE);
    expect(a.facts("no-link").map(({ code }) => code)).toEqual(["ECONNREFUSED", "YARROW_CLUSTER_MISMATCH"]);
    cluster.remove(stranger);
    cluster.run(10 * MINUTE);
    expect(
      a
        .facts("no-link")
        .map(({ code }) => code)
        .slice(2),
    ).toEqual(["ECONNREFUSED"]);
    cluster.add({ url: "ws://away:1" });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual(["ws://away:1 open"]);
  });

  it("[LNK20] a pause by the other side counts as a reason, but a local pause does not", () => {
    const cluster = new Cluster();
    const b = cluster.add({ discovery: false });
    const a = cluster.add({ peers: [b.url], discovery: false });
    cluster.run(1_000);
    cluster.step(b, { type: "pause-links", peer: undefined, paused: true });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual([`${b.url} waiting YARROW_LINK_PAUSED`]);
    cluster.step(b, { type: "pause-links", peer: undefined, paused: false });
    cluster.run(5_000);
    cluster.step(a, { type: "pause-links", peer: undefined, paused: true });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual([`${b.url} paused`]);
    expect(a.facts("no-link")).toMatchObject([
      { code: "YARROW_LINK_PAUSED", detail: "the remote peer reports: links of this peer are paused" },
    ]);
  });

  it("[MEM27] a peer's own address is listed only while it has no link", () => {
    const cluster = new Cluster();
    const a = cluster.add({ url: "ws://a:1", peers: ["ws://a:1", "ws://b:1"] });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toContain("ws://a:1 waiting YARROW_LINK_SELF");
    cluster.add({ url: "ws://b:1" });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual(["ws://b:1 open"]);
  });

  it("[MEM27] a peer that has moved does not list its former address", () => {
    const cluster = new Cluster();
    const before = cluster.add({ url: "ws://a:1" });
    cluster.add({ url: "ws://b:1", peers: [before.url] });
    cluster.run(MINUTE);
    cluster.remove(before);
    const moved = cluster.add({ url: "ws://a:2", store: before.store, peers: ["ws://b:1"] });
    cluster.run(MINUTE);
    expect(moved.of("dial").map(({ url }) => url)).toContain("ws://a:1");
    expect(listed(cluster, moved)).toEqual(["ws://b:1 open"]);
  });
});

describe("a peer that has left permanently", () => {
  /** Three that are linked, of which the last has died. */
  function withDead() {
    const cluster = new Cluster();
    const a = cluster.add();
    const b = cluster.add({ peers: [a.url] });
    const dead = cluster.add({ peers: [a.url] });
    cluster.run(10_000);
    cluster.remove(dead);
    cluster.run(10_000);
    return { cluster, a, b, dead };
  }

  it.each(["address", "peer id"])(
    "[MEM28] is forgotten by its %s, even if other peers announce it, and after a restart",
    (by) => {
      const { cluster, a, b, dead } = withDead();
      expect(listed(cluster, a)).toContain(`${dead.url} waiting ECONNREFUSED`);
      const name = by === "address" ? dead.url : dead.replica.peerId;
      expect(a.replica.holdOf(name)).toBeUndefined();
      cluster.step(a, { type: "forget-peer", peer: name });
      cluster.run(10 * MINUTE);
      expect(listed(cluster, a)).toEqual([`${b.url} open`]);
      expect(a.replica.holdOf(name)).toBe("unknown");
      cluster.remove(a);
      const again = cluster.add({ store: a.store, url: a.url });
      cluster.run(10 * MINUTE);
      expect(listed(cluster, again)).toEqual([`${b.url} open`]);
    },
  );

  it("[MEM28] is no longer listed once it is forgotten, even while a dial waits for its address", () => {
    const { cluster, a, b, dead } = withDead();
    // Stepping only this peer leaves the dial's failure in its inbox.
    for (let steps = 0; steps < 1_000 && !listed(cluster, a).includes(`${dead.url} connecting ECONNREFUSED`); steps++) {
      cluster.now += 100;
      cluster.step(a);
    }
    expect(listed(cluster, a)).toEqual([`${b.url} open`, `${dead.url} connecting ECONNREFUSED`]);
    cluster.step(a, { type: "forget-peer", peer: dead.url });
    expect(listed(cluster, a)).toEqual([`${b.url} open`]);
  });

  it("[MEM28] but linked again when it comes back", () => {
    const { cluster, a, dead } = withDead();
    cluster.step(a, { type: "forget-peer", peer: dead.url });
    cluster.run(MINUTE);
    cluster.add({ store: dead.store, url: dead.url });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toContain(`${dead.url} open`);
  });

  it("[MEM28] one that is linked, or was configured, is kept", () => {
    const { cluster, a, b } = withDead();
    expect(a.replica.holdOf(b.url)).toBe("linked");
    expect(a.replica.holdOf(b.replica.peerId)).toBe("linked");
    expect(a.replica.holdOf("ws://never:1")).toBe("unknown");
    cluster.remove(a);
    cluster.run(10_000);
    expect(b.replica.holdOf(a.url)).toBe("configured");
    expect(b.replica.holdOf(a.replica.peerId)).toBe("configured");
    cluster.step(b, { type: "forget-peer", peer: a.url });
    expect(listed(cluster, b)).toContain(`${a.url} waiting ECONNREFUSED`);
  });

  const reported = (peer: Peer) =>
    peer
      .facts("unreachable")
      .at(-1)
      ?.peers.map(({ peerId }) => peerId) ?? [];

  /** Lets days pass at once. The links that time out meanwhile come back. */
  function pass(cluster: Cluster, ms: number): void {
    cluster.now += ms;
    cluster.run(4 * MINUTE);
  }

  it("[MEM28, MEM31] is listed and reported, also after a restart, until it returns or is forgotten", () => {
    const { cluster, a, b, dead } = withDead();
    pass(cluster, 50 * MINUTE);
    expect(reported(a)).toEqual([]);
    pass(cluster, 10 * MINUTE);
    expect(reported(a)).toEqual([dead.replica.peerId]);
    pass(cluster, 200 * DAY);
    cluster.remove(a);
    const again = cluster.add({ store: a.store, url: a.url });
    cluster.run(10_000);
    for (const peer of [again, b]) {
      expect(listed(cluster, peer)).toContain(`${dead.url} waiting ECONNREFUSED`);
      expect(reported(peer)).toEqual([dead.replica.peerId]);
    }
    cluster.step(b, { type: "forget-peer", peer: dead.url });
    expect(reported(b)).toEqual([]);
    cluster.add({ store: dead.store, url: dead.url });
    cluster.run(MINUTE);
    expect(reported(again)).toEqual([]);
  });

  it("[MEM31] without an address is reported if it is a writer, also after a restart", () => {
    const cluster = new Cluster();
    const a = cluster.add();
    const gone = (["writer", "follower"] as const).map((role) =>
      cluster.add({ peers: [a.url], reachable: false, role }),
    );
    cluster.run(10_000);
    for (const peer of gone) cluster.remove(peer);
    cluster.run(1_000);
    pass(cluster, DAY);
    cluster.remove(a);
    const again = cluster.add({ store: a.store, url: a.url });
    pass(cluster, DAY);
    for (const peer of [a, again]) expect(reported(peer)).toEqual([gone[0]!.replica.peerId]);
  });

  it("[MEM31] is not reported once a new peer has taken its address, which is still dialled", () => {
    const { cluster, a, dead } = withDead();
    const successor = cluster.add({ url: dead.url });
    cluster.run(MINUTE);
    pass(cluster, DAY);
    expect(a.replica.holdOf(dead.replica.peerId)).toBe("unknown");
    cluster.remove(successor);
    cluster.run(MINUTE);
    pass(cluster, DAY);
    expect(reported(a)).toEqual([successor.replica.peerId]);
    expect(listed(cluster, a)).toContain(`${dead.url} waiting ECONNREFUSED`);
  });

  it("learned addresses are bounded; those of the operator are not", () => {
    const cluster = new Cluster();
    const peers = Array.from({ length: 9 }, (_, i) => `ws://given-${i}:1`);
    const a = cluster.add({ peers, config: { addressesMax: 6 } });
    for (let i = 0; i < 10; i++) {
      const visitor = cluster.add({ peers: [a.url] });
      cluster.run(1_000);
      cluster.remove(visitor);
    }
    expect(listed(cluster, a).filter((line) => line.includes("given")).length).toBe(9);
    expect(listed(cluster, a).length).toBeLessThanOrEqual(9 + 6);
    expect(a.store.listAddresses().length).toBeLessThanOrEqual(6);
  });

  it("[MEM12] peers that left long ago do not make a restarted peer use partial views", () => {
    const cluster = new Cluster();
    const a = cluster.add();
    a.store.transaction(() => {
      for (let i = 0; i < 20; i++)
        a.store.writeAddress({ peerId: peerIdOf(100 + i), urls: [`ws://gone-${i}:1`], seenMs: i * DAY });
    });
    cluster.remove(a);
    cluster.now += 20 * DAY;
    const again = cluster.add({ store: a.store, url: a.url });
    cluster.run(1_000);
    expect(again.replica.status(cluster.now).membership.mode).toBe("mesh");
  });

  it("[MEM28] a peer's former address is not a missing link", () => {
    const cluster = new Cluster();
    const a = cluster.add();
    const b = cluster.add({ peers: [a.url] });
    cluster.run(10_000);
    cluster.remove(b);
    cluster.add({ store: b.store, url: "ws://moved:1", peers: [a.url] });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual(["ws://moved:1 open"]);
  });
});
