/** Sites that can only dial out, and the office that they all dial. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import { MemoryStore } from "../../src/memory/memory-store.ts";
import { Cluster, Editor, peerIdOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";
import { isWhole, linked, Stranger } from "./views-scene.ts";

const MINUTE = 60_000;

function star(sites: number, config = {}) {
  const cluster = new Cluster();
  const office = cluster.add({ config });
  const shops = Array.from({ length: sites }, () => cluster.add({ peers: [office.url], reachable: false }));
  return { cluster, office, shops };
}

function health(peer: Peer) {
  return peer.facts("link-health").at(-1) ?? { stalled: [], refusals: [] };
}

describe("an office", () => {
  it("[NET7] accepts 1,024 sites with the default settings, and tells the next one why not", LONG, () => {
    const { cluster, office } = star(0);
    const sites = Array.from(
      { length: 1_025 },
      (_, index) => new Stranger(cluster, office, 100 + index, { wish: "join" }),
    );
    expect(linked(cluster, office)).toHaveLength(1_024);
    expect(sites.at(-1)!.code).toBe("YARROW_LINK_LIMIT");
  });

  it("[NET7] [NET11] a site beyond the limit reports the refusal, until it gets a place", () => {
    const { cluster, office, shops } = star(21, { linksMax: 20 });
    cluster.run(30_000);
    const refused = shops.filter((shop) => health(shop).refusals.length > 0);
    expect(refused.map((shop) => health(shop).refusals)).toEqual([[expect.stringContaining("limit of 20 links")]]);
    cluster.remove(shops.find((shop) => shop !== refused[0])!);
    cluster.run(30_000);
    expect(linked(cluster, refused[0]!)).toEqual([office.replica.peerId]);
    expect(health(refused[0]!).refusals).toEqual([]);
  });

  it("[NET8] bounds what it queues for all sites together, and still delivers everything", () => {
    const { cluster, office, shops } = star(6, { sendQueuesBytesMax: 300_000 });
    cluster.run(1_000);
    const fast = shops.at(-1)!;
    cluster.stalls = (_from, to) => to !== office && to !== fast;
    new Editor(cluster, office, "catalogue").type("x".repeat(200_000));
    cluster.run(100);
    expect(office.facts("push-dropped")).toHaveLength(4);
    new Editor(cluster, office, "note").type("y".repeat(5_000));
    cluster.run(100);
    expect(fast.replica.read("note", cluster.now)).toBeDefined();
    cluster.flow();
    cluster.run(3 * MINUTE);
    expect(cluster.equal).toBe(true);
  });

  it("[NET7] accepts a site whose two peers have a link with each other", () => {
    const { cluster, office } = star(14);
    cluster.names.set("ws://office:1", () => undefined);
    const till = cluster.add();
    const server = cluster.add({ peers: ["ws://office:1", till.url], reachable: false });
    cluster.run(15_000);
    expect(linked(cluster, server)).toEqual([till.replica.peerId]);
    cluster.names.set(till.url, () => undefined).set("ws://office:1", () => office);
    cluster.run(2 * MINUTE);
    expect(isWhole(cluster)).toBe(true);
  });
});

it("[NET9] two sites that cannot reach each other are healthy while both reach the office", () => {
  const { cluster, office } = star(0);
  const [a, b] = [cluster.add({ peers: [office.url] }), cluster.add({ peers: [office.url] })];
  for (const { url } of [a, b]) cluster.names.set(url, () => undefined);
  const row = () => a.replica.status(cluster.now).links.find(({ url }) => url === b.url);
  cluster.run(MINUTE);
  expect(a.replica.status(cluster.now).indirect).toEqual([{ peerId: b.replica.peerId, via: office.replica.peerId }]);
  expect(row()).toMatchObject({ state: "waiting", via: office.replica.peerId, trouble: undefined });
  cluster.remove(b);
  cluster.run(MINUTE);
  expect(row()).toMatchObject({ via: undefined, trouble: { code: "ECONNREFUSED" } });
});

it.each(["writer", "follower"] as const)("a %s with only a loopback address stays listed while it is away", (role) => {
  const { cluster, office } = star(0);
  cluster.locates = () => ({ remote: true });
  const shop = cluster.add({ url: "ws://127.0.0.1:9", peers: [office.url], role });
  const { peerId } = shop.replica;
  const rows = (peer = office) => peer.replica.status(cluster.now).links;
  cluster.run(1_000);
  expect(rows()).toMatchObject([{ peerId, state: "open" }]);
  cluster.remove(shop);
  cluster.run(10 * MINUTE);
  expect(rows()).toMatchObject([{ peerId, url: undefined, state: "waiting", lastEqualMs: expect.any(Number) }]);
  cluster.remove(office);
  const restarted = cluster.add({ store: office.store });
  expect(rows(restarted)).toMatchObject([{ peerId, url: undefined, state: "waiting" }]);
  cluster.step(restarted, { type: "forget-peer", peer: peerId });
  expect(rows(restarted)).toEqual([]);
});

it("[NET10] the time of the last equality outlasts the link", () => {
  const { cluster, office, shops } = star(1);
  cluster.run(1_000);
  const lastEqualMs = () => shops[0]!.replica.status(cluster.now).links[0]!.lastEqualMs!;
  const before = lastEqualMs();
  cluster.remove(office);
  cluster.run(MINUTE);
  expect(lastEqualMs()).toBe(before + MINUTE);
});

it("[NET3] a new peer waits for its initial sync while a slow handshake goes on", () => {
  const { cluster, office } = star(0);
  cluster.latencyMs = 7_000;
  const store = new MemoryStore({ peerId: peerIdOf(99) });
  store.transaction(() => store.writePhase("filling"));
  const shop = cluster.add({ peers: [office.url], store });
  cluster.run(MINUTE);
  expect(shop.facts("not-filled")).toEqual([]);
  expect(shop.facts("filled")).toHaveLength(1);
});

it.each([true, false])(
  "[NET11] a link that keeps dropping is reported only if documents do not get through (%s)",
  (isBlocked) => {
    const { cluster, office, shops } = star(1);
    const shop = shops[0]!;
    cluster.run(1_000);
    const carriers = ["broadcast", "documents", "documents-ask", "stream", "nodes"];
    cluster.alters = (message) => (isBlocked && carriers.includes(message.type) ? [] : message);
    new Editor(cluster, office, "prices").type("week 12");
    const flap = (minutes: number): void => {
      for (let drops = 0; drops < 3 * minutes; drops++) {
        cluster.run(20_000);
        cluster.cut(shop, office);
      }
    };
    flap(9);
    expect(health(shop).stalled).toEqual([]);
    flap(2);
    expect(health(shop).stalled).toEqual(isBlocked ? [office.replica.peerId] : []);
    expect(health(office).stalled).toEqual(isBlocked ? [shop.replica.peerId] : []);
    cluster.alters = undefined;
    flap(1);
    expect([health(shop).stalled, health(office).stalled]).toEqual([[], []]);
  },
);
