/** How peers of a larger cluster hear of each other. */
import type { Message } from "@yarrow/protocol";
import { decodeFrame } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { Cluster, peerIdOf } from "./cluster.ts";
import { QUICK, Stranger, inViews, isSymmetric, isWhole, linked, pass } from "./views-scene.ts";

describe("random walks", () => {
  const URL = "ws://joined:1";
  const joiner = { peerId: peerIdOf(700), role: "writer", ageMs: 0, urls: [URL] } as const;

  it("a joining peer is announced on every link of the view except its own", () => {
    const { cluster, peer, strangers } = inViews(4);
    const stranger = new Stranger(cluster, peer, 700, { wish: "join", addresses: [URL] });
    for (const one of strangers)
      expect(one.heard("forward-join")).toEqual([{ type: "forward-join", peer: joiner, walk: 6 }]);
    expect(stranger.heard("forward-join")).toEqual([]);
    for (const [number, hello] of [
      [701, { wish: "high", addresses: ["ws://x:1"] }],
      [702, { wish: "join" }],
    ] as const) {
      new Stranger(cluster, peer, number, hello);
      for (const one of strangers) expect(one.heard("forward-join").length).toBe(1);
    }
  });

  it.each([
    [6, 5],
    [1, 0],
    [16, 5],
  ])("a join with %i hops left is forwarded on one other link, with %i", (walk, left) => {
    const { peer, strangers } = inViews(4);
    strangers[0]!.say({ type: "forward-join", peer: joiner, walk });
    expect(strangers.flatMap((one) => one.heard("forward-join"))).toEqual([
      { type: "forward-join", peer: joiner, walk: left },
    ]);
    expect(strangers[0]!.heard("forward-join")).toEqual([]);
    expect(peer.of("dial").filter(({ url }) => url === URL)).toEqual([]);
  });

  it("the last peer of a walk dials the joining peer, although its view is full", () => {
    const { cluster, peer, strangers } = inViews(6);
    strangers[0]!.say({ type: "forward-join", peer: joiner, walk: 0 });
    peer.inbox.length = 0;
    expect(peer.of("dial").filter(({ url }) => url === URL).length).toBe(1);
    cluster.step(peer, { type: "link-opened", link: 950, dialled: URL });
    const [hello] = peer
      .of("send")
      .flatMap(({ link, frames }) => (link === 950 ? frames.flatMap((one) => decodeFrame(one)) : []));
    expect(hello).toMatchObject({ type: "hello", wish: "high" });
  });

  it("a peer that is already a neighbour is not dialled", () => {
    const { cluster, peer, strangers } = inViews(4);
    strangers[0]!.say({ type: "forward-join", peer: { ...joiner, peerId: peerIdOf(101) }, walk: 0 });
    cluster.run(1_000);
    expect(peer.of("dial").filter(({ url }) => url === URL)).toEqual([]);
  });

  it("a shuffle is forwarded with its return path, and the last peer replies with as many entries as it received", () => {
    const { peer, strangers } = inViews(4);
    const [from, ...others] = strangers as [Stranger, ...Stranger[]];
    const peers = [joiner, { ...joiner, peerId: peerIdOf(701), urls: [] }];
    from.say({ type: "shuffle", walk: 2, path: [peerIdOf(5), peerIdOf(100)], peers });
    expect(others.flatMap((one) => one.heard("shuffle"))).toEqual([
      { type: "shuffle", walk: 1, path: [peerIdOf(5), peerIdOf(100), peer.replica.peerId], peers },
    ]);
    const before = from.heard("shuffle-reply").length;
    from.say({ type: "shuffle", walk: 0, path: [peerIdOf(5), peerIdOf(100)], peers });
    const [answer] = from.heard("shuffle-reply").slice(before);
    expect(answer).toMatchObject({ path: [peerIdOf(5)] });
    expect(answer!.peers.length).toBe(2);
  });

  it.each([
    ["no way back", []],
    ["a way back over somebody else", [peerIdOf(100), peerIdOf(101)]],
    ["a way too long", Array.from({ length: 7 }, () => peerIdOf(100))],
  ])("a shuffle with %s is dropped", (_, path) => {
    const { strangers } = inViews(4);
    const heard = (): number =>
      strangers.flatMap((one) => [...one.heard("shuffle"), ...one.heard("shuffle-reply")]).length;
    const before = heard();
    strangers[0]!.say({ type: "shuffle", walk: 0, path, peers: [joiner] });
    expect(heard()).toBe(before);
  });

  it("a shuffle reply follows the return path hop by hop", () => {
    const { strangers } = inViews(4);
    const before = strangers[1]!.heard("shuffle-reply").length;
    strangers[0]!.say({ type: "shuffle-reply", path: [peerIdOf(5), peerIdOf(101)], peers: [joiner] });
    expect(strangers[1]!.heard("shuffle-reply").slice(before)).toEqual([
      { type: "shuffle-reply", path: [peerIdOf(5)], peers: [joiner] },
    ]);
  });

  it("a peer in a large cluster starts a shuffle every 30 s, with three neighbours and four other peers", () => {
    const { cluster, peer, strangers } = inViews(6);
    const begun = (): Message[] => strangers.flatMap((one) => one.heard("shuffle"));
    peer.mark();
    pass(cluster, strangers, 45_000);
    expect(begun().length).toBeGreaterThan(0);
    for (const message of begun()) {
      expect(message).toMatchObject({ walk: 5, path: [peer.replica.peerId] });
      const { peers } = message as Extract<Message, { type: "shuffle" }>;
      expect(peers.filter(({ ageMs }) => ageMs === 0).length).toBe(3);
      expect(peers.length).toBeLessThanOrEqual(7);
    }
  });
});

describe("peers that cannot be dialled, and partitions", () => {
  const SMALL = { ...QUICK, meshPeersMax: 4, activeViewMax: 3, passiveViewMax: 8, probeMs: 2_000, refreshMs: 10_000 };

  it("[MEM19] they join through one address, and are in no peer's list of peers to dial", () => {
    const cluster = new Cluster(3);
    const first = cluster.add({ config: SMALL });
    for (let i = 0; i < 7; i++) cluster.add({ config: SMALL, peers: [first.url] });
    const hidden = Array.from({ length: 4 }, () =>
      cluster.add({ config: SMALL, peers: [first.url], reachable: false }),
    );
    cluster.run(40_000);
    expect(isWhole(cluster) && isSymmetric(cluster)).toBe(true);
    for (const peer of hidden) {
      expect(linked(cluster, peer).length).toBeGreaterThan(0);
      const rows = cluster.peers.flatMap(({ store }) => store.listAddresses());
      expect(rows.filter(({ peerId }) => peerId === peer.replica.peerId)).toEqual([]);
    }
  });

  it("two partitions join when a configured address that was unreachable comes up", LONG, () => {
    const cluster = new Cluster(4);
    const away = "ws://away:1";
    const first = cluster.add({ config: SMALL });
    for (let i = 0; i < 6; i++) cluster.add({ config: SMALL, peers: [first.url, away] });
    cluster.run(20_000);
    expect(isWhole(cluster)).toBe(true);
    cluster.add({ config: SMALL, url: away });
    for (let i = 0; i < 5; i++) cluster.add({ config: SMALL, peers: [away] });
    cluster.until(() => isWhole(cluster), 15_000);
    cluster.run(40_000);
    expect(isWhole(cluster) && isSymmetric(cluster)).toBe(true);
  });
});
