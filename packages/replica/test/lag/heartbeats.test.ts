import { describe, expect, it } from "vitest";
import { Cluster, Editor } from "../engine/cluster.ts";
import type { Peer } from "../engine/cluster.ts";
import { Chain, measure } from "./truth.ts";

function lagOf(cluster: Cluster, peer: Peer) {
  return peer.replica.status(cluster.now).lag;
}

function beats(cluster: Cluster, from: Peer, to: Peer): number {
  return cluster.sent.filter((sent) => sent.from === from && sent.to === to && sent.message.type === "beat").length;
}

/** What a peer shows of a linked follower. */
function seen(cluster: Cluster, at: Peer, of: Peer) {
  return at.replica.status(cluster.now).links.find(({ peerId }) => peerId === of.replica.peerId)?.follower;
}

describe("heartbeats", () => {
  it("[LAG21] are sent only to followers, once for each ping while all is idle, and write nothing", () => {
    const { cluster, writer, followers } = new Chain(2, 0);
    const [first, second] = followers as [Peer, Peer];
    const other = cluster.add({ peers: [writer.url], discovery: false });
    cluster.run(20_000);
    cluster.records = true;
    for (const peer of cluster.peers) peer.mark();
    cluster.run(60_000);
    // One with each pong. Further down, the beat from upstream is news as well.
    expect(beats(cluster, writer, first)).toBe(12);
    expect(beats(cluster, first, second)).toBe(24);
    expect(beats(cluster, writer, other) + beats(cluster, other, writer)).toBe(0);
    expect(beats(cluster, first, writer) + beats(cluster, second, first)).toBe(0);
    for (const peer of cluster.peers) expect(peer.facts("committed")).toEqual([]);
  });

  it("[LAG21] go with a lone change at once, and at most every 30 ms with a busy writer's", () => {
    const chain = new Chain(2, 0);
    const { cluster, writer, followers } = chain;
    const [first, second] = followers as [Peer, Peer];
    cluster.run(20_500);
    cluster.records = true;
    chain.run(1, 1);
    expect([chain.trueMs(second), chain.saidMs(second)]).toEqual([0, 1]);
    cluster.run(100);
    cluster.sent.length = 0;
    chain.run(300, 5, false);
    expect([beats(cluster, writer, first), beats(cluster, first, second)]).toEqual([10, 10]);
  });

  it("[LINE2] are a round trip apart on a long line, however busy the writer is", () => {
    const chain = new Chain(1, 250);
    const { cluster, writer, followers } = chain;
    cluster.run(20_000);
    cluster.records = true;
    chain.run(4_000, 20, false);
    // One more may answer a ping.
    expect(beats(cluster, writer, followers[0]!)).toBeOneOf([8, 9]);
  });

  it("are not sent if there are no followers", () => {
    const cluster = new Cluster();
    const a = cluster.add();
    cluster.add({ peers: [a.url] });
    cluster.run(100);
    cluster.records = true;
    cluster.run(1_000);
    expect(cluster.sent.filter(({ message }) => message.type === "beat")).toEqual([]);
  });

  it("a link that skipped a broadcast counts as lagging until a later round has repaired it", () => {
    const chain = new Chain(2, 2);
    const { cluster, writer, followers } = chain;
    const [first] = followers as [Peer, Peer];
    chain.run(400, 10, false);
    const [link] = cluster.linksOf(writer, first);
    cluster.step(writer, { type: "link-congested", link: link! });
    chain.run(300, 10);
    expect(chain.trueMsMax).toBeGreaterThan(250);
    cluster.step(writer, { type: "link-drained", link: link! });
    chain.run(400, 10);
    expect(chain.trueMs(first)).toBeLessThan(20);
    // The first writes after it drained wait at the follower for those that were dropped: half a dozen ms for the round.
    expect(chain.worst.errorMs).toBeLessThanOrEqual(50);
  });

  it("updates that could not be committed count as missing, although they were received", () => {
    const chain = new Chain(1, 2);
    const { cluster, followers } = chain;
    const [first] = followers as [Peer];
    chain.run(400, 10, false);
    first.store.failNext("full", 2);
    chain.run(5, 5);
    expect(first.facts("commit-failed")).toHaveLength(1);
    // Before the next round at the soonest.
    chain.run(95, 0);
    const said = chain.saidMs(first) ?? 0;
    expect(said).toBeGreaterThan(100);
    chain.run(1_500, 0, false);
    expect(chain.trueMs(first)).toBe(0);
    expect(measure(cluster, first).lagMs).toBeLessThanOrEqual(50);
    expect(cluster.equal).toBe(true);
  });

  it("a repair that is too large to forward counts as missing downstream until it is requested", () => {
    const chain = new Chain(3, 2, { config: { repairPushBytesMax: 10 } });
    const { cluster, writer, followers } = chain;
    chain.run(400, 10, false);
    for (const paused of [true, false]) {
      cluster.step(writer, { type: "pause-links", peer: undefined, paused });
      chain.run(600, 10);
    }
    expect(chain.followers.map((follower) => chain.trueMs(follower) < 20)).toEqual([true, true, true]);
    expect(followers.map((follower) => (chain.saidMs(follower) ?? 999) <= 50)).toEqual([true, true, true]);
    expect(chain.worst.errorMs).toBeLessThanOrEqual(50);
  });

  it("[LAG5] the fastest path to a writer counts, and a ring of followers does not hide lag", () => {
    const cluster = new Cluster();
    cluster.latencyMs = 2;
    const writer = cluster.add({ discovery: false });
    const urls = [2, 3, 4].map((number) => `ws://peer-${number}:1`);
    const ring = [0, 1, 2].map((at) =>
      cluster.add({ role: "follower", discovery: false, peers: [writer.url, urls[(at + 1) % 3]!] }),
    );
    new Editor(cluster, writer, "n").type("x");
    cluster.run(2_000);
    for (const peer of ring) expect(measure(cluster, peer).lagMs).toBeLessThanOrEqual(50);
    const cutAt = cluster.now;
    cluster.step(writer, { type: "pause-links", peer: undefined, paused: true });
    cluster.records = true;
    cluster.run(20_000);
    for (const peer of ring) {
      const { lagMs = 0, writers } = lagOf(cluster, peer);
      expect(Math.abs(lagMs - (cluster.now - cutAt))).toBeLessThanOrEqual(50);
      expect(writers.map(({ peerId }) => peerId)).toEqual([writer.replica.peerId]);
    }
    // Nor does the last word go round for ever.
    cluster.sent.length = 0;
    cluster.run(5_000);
    const count = (type: string) => cluster.sent.filter(({ message }) => message.type === type).length;
    expect(count("beat")).toBeLessThanOrEqual(count("ping"));
  });

  it("[LAG5] a lost writer does not count while another writer is reachable", () => {
    const cluster = new Cluster();
    const one = cluster.add({ discovery: false });
    const two = cluster.add({ discovery: false, peers: [one.url] });
    const follower = cluster.add({ role: "follower", discovery: false, peers: [one.url, two.url] });
    cluster.run(1_000);
    expect(lagOf(cluster, follower).writers).toHaveLength(2);
    cluster.remove(one);
    cluster.run(1_000);
    expect(lagOf(cluster, follower).writers.map(({ peerId }) => peerId)).toEqual([two.replica.peerId]);
    expect(measure(cluster, follower).lagMs).toBeLessThanOrEqual(50);
    cluster.remove(two);
    cluster.run(1_000);
    expect(lagOf(cluster, follower).lagMs).toBeGreaterThanOrEqual(1_000);
  });

  it("the lag in updates and bytes is counted across a partition, and is unknown while no heartbeat arrives", () => {
    const chain = new Chain(2, 2);
    const { cluster, writer, followers } = chain;
    const [first, second] = followers as [Peer, Peer];
    chain.run(400, 10, false);
    expect(lagOf(cluster, second)).toMatchObject({ updatesBehind: 0, bytesBehind: 0 });
    cluster.stalls = (from, to) => from === writer && to === first;
    chain.run(6_100, 100, false);
    expect(lagOf(cluster, first)).toMatchObject({ updatesBehind: undefined, bytesBehind: undefined });
    cluster.flow();
    chain.run(100, 10, false);
    expect(lagOf(cluster, first)).toMatchObject({ updatesBehind: 0, bytesBehind: 0 });
    for (const paused of [true, false]) {
      cluster.step(writer, { type: "pause-links", peer: undefined, paused });
      if (paused) chain.run(1_000, 10, false);
    }
    cluster.loses = ({ messages }) => messages().some(({ type }) => type === "nodes");
    chain.run(1_000, 0, false);
    const { updatesBehind = 0, bytesBehind = 0 } = lagOf(cluster, first);
    expect(updatesBehind).toBe(100);
    expect(bytesBehind).toBeGreaterThan(100 * 10);
    expect(lagOf(cluster, second)).toMatchObject({ updatesBehind, bytesBehind });
    expect(lagOf(cluster, second).lagMs).toBeGreaterThan(1_000);
  });

  it("a broadcast carries its age, to which each hop adds its transit time", () => {
    const chain = new Chain(4, 5);
    chain.run(600, 10, false);
    for (const peer of chain.followers) peer.mark();
    chain.run(200, 10, false);
    const ages = chain.followers.map((peer) => peer.facts("broadcast-received").map(({ ageMs }) => ageMs));
    for (const [at, seen] of ages.entries()) {
      expect(seen.length).toBeGreaterThan(15);
      for (const age of seen) expect(Math.abs(age - 5 * (at + 1))).toBeLessThanOrEqual(at + 1);
    }
  });

  it.each([
    ["once a second while the writer is busy", 20, [9, 10, 11]],
    ["once for each ping while it is idle", 0, [2]],
  ])("[LAG24] a follower reports its lag upstream %s", (_, everyMs, counts) => {
    const chain = new Chain(2, 2);
    const { cluster, writer, followers } = chain;
    const [first, second] = followers as [Peer, Peer];
    cluster.run(20_000);
    cluster.records = true;
    chain.run(5_000, everyMs, false);
    expect(cluster.sent.filter(({ message }) => message.type === "lag-report").length).toBeOneOf(counts);
    expect(seen(cluster, writer, first)?.lagMs).toBeLessThanOrEqual(50);
    expect(seen(cluster, writer, first)?.updatesBehind).toBe(0);
    expect(seen(cluster, first, second)?.lagMs).toBeLessThanOrEqual(everyMs > 0 ? 50 : 5_050);
    expect(seen(cluster, first, writer)).toBeUndefined();
  });

  it("[LAG24] a writer shows an idle follower as fresh, and one that misses a change as behind", () => {
    const chain = new Chain(1, 2);
    const { cluster, writer, followers } = chain;
    cluster.run(20_000);
    for (let sample = 0; sample < 20; sample++, cluster.run(500))
      expect(seen(cluster, writer, followers[0]!)?.lagMs).toBeLessThanOrEqual(50);
    cluster.stalls = (from) => from === writer;
    chain.write();
    cluster.run(3_000);
    expect(seen(cluster, writer, followers[0]!)?.lagMs).toBeGreaterThanOrEqual(2_000);
  });
});
