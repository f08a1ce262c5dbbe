/** Why an address has no link, and addresses of peers that are gone for good. */
import { describe, expect, it } from "vitest";
import type { ReplicaConfig } from "../../src/config.ts";
import { clusterIdOf } from "../../src/document/keys.ts";
import type { Peer } from "./cluster.ts";
import { Cluster } from "./cluster.ts";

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

  it("[MEM27] an address that leads back is listed while it is all there is", () => {
    const cluster = new Cluster();
    const a = cluster.add({ url: "ws://a:1", peers: ["ws://a:1", "ws://b:1"] });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toContain("ws://a:1 waiting YARROW_LINK_SELF");
    cluster.add({ url: "ws://b:1" });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual(["ws://b:1 open"]);
  });
});

describe("a peer that has left permanently", () => {
  /** Three that are linked, of which the last has died. */
  function withDead(config: Partial<ReplicaConfig> = {}) {
    const cluster = new Cluster();
    const a = cluster.add({ config });
    const b = cluster.add({ peers: [a.url], config });
    const dead = cluster.add({ peers: [a.url], config });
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

  it("[MEM28] is forgotten after three days by peers that hear from others, and unlisted by a peer that does not", () => {
    // Days pass quicker where peers say little.
    const rare = { pingIntervalMs: 10 * MINUTE, linkSilentMs: 30 * MINUTE, digestIntervalMs: 10 * MINUTE };
    const { cluster, a, b, dead } = withDead({ ...rare, redialMaxMs: 10 * MINUTE, addressExchangeMs: 10 * MINUTE });
    cluster.run(2 * DAY);
    expect(listed(cluster, a)).toContain(`${dead.url} waiting ECONNREFUSED`);
    cluster.run(1.1 * DAY);
    for (const peer of [a, b]) expect(peer.replica.holdOf(dead.url)).toBe("unknown");
    cluster.remove(b);
    cluster.run(DAY);
    expect(listed(cluster, a)).toEqual([`${b.url} waiting ECONNREFUSED`]);
    cluster.run(2.1 * DAY);
    expect(listed(cluster, a)).toEqual([]);
    cluster.add({ store: b.store, url: b.url, peers: [] });
    cluster.run(MINUTE);
    expect(listed(cluster, a)).toEqual([`${b.url} open`]);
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
