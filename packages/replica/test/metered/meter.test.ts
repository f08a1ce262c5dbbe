import { FEATURE_METERING } from "@yarrow/protocol";
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { withoutLoopback } from "../../src/addresses/loopback.ts";
import { Cluster, Editor, textOf } from "../engine/cluster.ts";
import { arrange, MINUTE_MS, traffic } from "./scene.ts";

const TEN_EXCHANGES = { ping: 10, pong: 10, digest: 20 };

describe("a metered link", () => {
  it.each([
    { asks: "dialler", expected: true },
    { asks: "acceptor", expected: true },
    { asks: "neither", expected: false },
    { asks: "dialler", local: true, expected: false },
  ])("[METER1] is agreed by both ends: %o", ({ asks, local = false, expected }) => {
    const cluster = new Cluster();
    const office = cluster.add({ metered: asks === "acceptor" });
    cluster.add({ peers: [office.url], metered: asks === "dialler" });
    cluster.locates = (peer) => ({ local: local && peer === office });
    cluster.run(1_000);
    const metered = cluster.peers.map(({ replica }) => replica.status(cluster.now).links[0]!.metered);
    expect(metered).toEqual([expected, expected]);
  });

  it("[METER1] is an ordinary link if the other end does not offer metering", () => {
    const cluster = new Cluster();
    cluster.alters = (sent) =>
      sent.type === "hello" ? { ...sent, features: sent.features & ~FEATURE_METERING } : sent;
    const site = cluster.add({ peers: [cluster.add().url], metered: true });
    expect(traffic(cluster, site, MINUTE_MS).ping).toBeGreaterThan(20);
  });

  it.each([
    ["a$b", TEN_EXCHANGES],
    ["A$b", { ...TEN_EXCHANGES, beat: 10, "lag-report": 10 }],
    ["a$B", { ...TEN_EXCHANGES, beat: 10, "lag-report": 10 }],
    ["A$B B-c", { ...TEN_EXCHANGES, beat: 10, "lag-report": 10 }],
  ])("[METER2] carries one frame each way every 50 s while idle, also with documents open: %s", (layout, expected) => {
    const { cluster } = arrange(layout, { discovery: layout.length === 3 });
    const site = cluster.peers[0]!;
    for (const peer of cluster.peers) new Editor(cluster, peer, "page", { session: true });
    cluster.run(MINUTE_MS);
    let frames = 0;
    cluster.loses = ({ from, to }) => {
      if (from === site || to === site) frames++;
      return false;
    };
    site.inbox.push({ type: "probe-links" });
    expect(traffic(cluster, site, 500_000)).toEqual(expected);
    expect(frames).toBe(20);
    expect(site.of("dial")).toHaveLength(1);
  });

  it("[METER3] carries an edit and its replica acknowledgements at once", () => {
    const { cluster, peers } = arrange("a$b c-b", { copies: { copies: 2 } });
    const editor = new Editor(cluster, peers.a!, "note", { session: true });
    cluster.run(MINUTE_MS);
    editor.type("sold");
    cluster.run(100);
    expect(textOf(peers.c!, "note", cluster.now)).toBe("sold");
    expect(editor.take().echoed).toBe(4);
  });

  it.each(["a", "b"])("[METER3] is closed 15 s after an unanswered edit at %s", (name) => {
    const { cluster, peers } = arrange("a$b");
    const sender = peers[name]!;
    cluster.loses = () => true;
    new Editor(cluster, sender, "note").type("sold");
    expect(cluster.until(() => sender.facts("link-down").length > 0, 16_000)).toBeGreaterThan(14_000);
  });

  it.each(["a", "b"])("[METER3] is closed by the idle end %s within 70 s when the other hangs", (name) => {
    const { cluster, peers } = arrange("a$b");
    cluster.peers.splice(0, 2, peers[name]!);
    cluster.run(51_000);
    expect(peers[name]!.facts("link-down")).toHaveLength(1);
  });

  it("repairs a lost push with the next exchange", () => {
    const { cluster, peers } = arrange("a$b");
    cluster.loses = () => true;
    new Editor(cluster, peers.b!, "note").type("sold");
    cluster.run(2_000);
    cluster.loses = () => false;
    cluster.run(50_000);
    expect(textOf(peers.a!, "note", cluster.now)).toBe("sold");
  });
});

describe("discovery over metered links", () => {
  function star(count: number, reachable = false) {
    const cluster = new Cluster();
    const office = cluster.add();
    const sites = Array.from({ length: count }, () => cluster.add({ peers: [office.url], metered: true, reachable }));
    for (const { url } of sites) cluster.names.set(url, () => undefined);
    cluster.run(5 * MINUTE_MS);
    return { cluster, office, sites };
  }

  it.each([3, 15, 28])("[METER2] repeats no member list with %i sites", LONG, (count) => {
    const { cluster, sites } = star(count);
    // An office with many links asks now and then whether one can be dropped.
    expect({ ...traffic(cluster, sites[0]!, 500_000), disconnect: undefined }).toEqual(TEN_EXCHANGES);
  });

  it("[METER2] a site that reconnects is told only the members that are there, and does not send them back", () => {
    const { cluster, office, sites } = star(6);
    for (const gone of sites.slice(3)) cluster.remove(gone);
    cluster.run(1_000);
    cluster.records = true;
    cluster.cut(sites[0]!, office);
    cluster.run(2_000);
    const listed = (from: unknown, to: unknown): number[] =>
      cluster.sent.flatMap(({ message, ...ends }) =>
        message.type === "shuffle-reply" && ends.from === from && ends.to === to ? message.peers.length : [],
      );
    expect(listed(office, sites[0])).toEqual([2]);
    expect(listed(sites[0], office)).toEqual([]);
  });

  it("[METER6] keeps other sites known while they run, and dials their unreachable addresses about once an hour", () => {
    const { cluster, sites } = star(2, true);
    const [site, other] = [sites[0]!, sites[1]!];
    cluster.run(70 * MINUTE_MS);
    site.mark();
    cluster.run(65 * MINUTE_MS);
    expect(site.of("dial").length).toBeOneOf([1, 2]);
    expect(site.replica.status(cluster.now).membership.peers).toBe(3);
    cluster.remove(other);
    cluster.run(7 * MINUTE_MS);
    expect(site.replica.status(cluster.now).membership.peers).toBe(2);
  });

  it("lets a member that has left age out of a ring", () => {
    const { cluster, peers, status } = arrange("a$b b$c c$a d$a", { discovery: true });
    cluster.run(MINUTE_MS);
    cluster.remove(peers.d!);
    cluster.run(8 * MINUTE_MS);
    expect(cluster.peers.map((peer) => status(peer).membership.peers)).toEqual([3, 3, 3]);
  });
});

describe("loopback addresses", () => {
  it.each([
    { remote: true, metered: false, dials: false },
    { remote: false, metered: true, dials: false },
    { remote: false, metered: false, dials: true },
  ])("[METER7] are used only if they may be from this machine: %o", ({ remote, metered, dials }) => {
    const cluster = new Cluster();
    const office = cluster.add({ url: "ws://127.0.0.1:1" });
    const beside = cluster.add({ url: "ws://localhost:2", peers: [office.url] });
    cluster.names.set("ws://office:1", () => office);
    cluster.run(1_000);
    const site = cluster.add({ url: "ws://[::1]:3", peers: ["ws://office:1"], metered });
    cluster.locates = (...ends) => ({ remote: remote && ends.includes(site) });
    cluster.run(MINUTE_MS);
    expect(cluster.linksOf(site, beside).length > 0).toBe(dials);
    expect(office.store.listAddresses().some(({ urls }) => urls.includes(site.url))).toBe(dials);
  });

  it("are recognised in every spelling", () => {
    const hosts = ["127.1", "127.8.9.10", "LOCALHOST", "a.localhost", "[0:0:0:0:0:0:0:1]", "[::ffff:127.0.0.1]"];
    const others = ["ws://127.0.0.1.example:1", "wss://localhost.example", "ws://[::11]:1", "ws://a/b.localhost"];
    const loopback = hosts.flatMap((host) => [`ws://${host}:1`, `wss://${host}/space`]);
    expect(withoutLoopback([...loopback, ...others])).toEqual(others);
  });
});
