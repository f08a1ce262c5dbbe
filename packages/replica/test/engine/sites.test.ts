/** What an office knows of its sites: which are away, and what each reports. */
import { describe, expect, it } from "vitest";
import { LONG } from "@yarrow/testing/rounds";
import type { Neighbour } from "../../src/index.ts";
import { findReplaced } from "../../src/sites/replacement.ts";
import { Cluster, peerIdOf } from "./cluster.ts";
import type { Peer } from "./cluster.ts";
import { Stranger } from "./views-scene.ts";

const MINUTE = 60_000;
const WELL = { problems: [], freePercent: 35, isDiskFull: false, repairs: 0 };
const REPORT = { state: "ready", problems: [], freePercent: 35, repairs: 0, quarantined: 0 };

class Fleet extends Cluster {
  start(options: Parameters<Cluster["add"]>[0] = {}): Peer {
    const peer = this.add(options);
    this.report(peer, {});
    return peer;
  }

  shop(office: Peer, options: Parameters<Cluster["add"]>[0] = {}): Peer {
    return this.start({ peers: [office.url], reachable: false, ...options });
  }

  report(peer: Peer, health: object): void {
    this.step(peer, { type: "set-health", health: { ...WELL, ...health } });
  }

  seenBy({ replica }: Peer) {
    return replica.sites(replica.status(this.now), this.now);
  }

  entryOf(other: Peer, peer: Peer) {
    return this.seenBy(peer).links.find(({ peerId }) => peerId === other.replica.peerId);
  }

  away(peer: Peer) {
    const away = this.seenBy(peer).links.filter(({ lastSeenMs = 0, via }) => lastSeenMs > 0 && via === undefined);
    return [...new Set(away.map(({ peerId }) => String(peerId)))].sort();
  }

  reportsTo(to: Peer) {
    return this.sent.flatMap((sent) => (sent.to === to && sent.message.type.endsWith("health") ? sent.message : []));
  }
}

const idsOf = (peers: Peer[]) => peers.map(({ replica }) => replica.peerId);

/** Keeps only copies, as a disk does. */
function createDisk() {
  const rows = new Map<string, Neighbour>();
  let notedAt = 0;
  return {
    read: () => ({ neighbours: structuredClone([...rows.values()]), notedAt }),
    write: (changes, now) => {
      notedAt = now;
      for (const [peerId, row] of changes) {
        if (row === undefined) rows.delete(peerId);
        else rows.set(peerId, structuredClone(row));
      }
    },
  };
}

describe("a site that is away", () => {
  it("[SITE1] is listed with its last report among more than 12 peers, also after a crash of the office", () => {
    const fleet = new Fleet();
    const options = { neighbours: createDisk(), url: "ws://office:1" };
    const office = fleet.start(options);
    const shops = Array.from({ length: 16 }, () => fleet.shop(office, { metered: true }));
    fleet.report(shops[0]!, { problems: ["backup"] });
    fleet.run(MINUTE);
    expect(office.replica.status(fleet.now).membership.mode).toBe("views");
    for (const shop of shops.slice(0, 3)) fleet.remove(shop);
    fleet.run(25 * MINUTE);
    expect(fleet.away(office)).toEqual(idsOf(shops.slice(0, 3)));

    fleet.remove(office);
    fleet.remove(shops[3]!);
    const restarted = fleet.start({ ...options, store: office.store });
    fleet.run(2 * MINUTE);
    expect(fleet.away(restarted)).toEqual(idsOf(shops.slice(0, 4)));
    const minutes = (shop: Peer) => Math.floor(fleet.entryOf(shop, restarted)!.lastSeenMs! / MINUTE);
    expect(minutes(shops[0]!)).toBe(27);
    expect(minutes(shops[3]!)).toBeLessThanOrEqual(12);
    expect(fleet.entryOf(shops[0]!, restarted)).toMatchObject({ state: "waiting", health: { problems: ["backup"] } });
  });

  it("[SITE1] is listed beside hundreds of others, until it is forgotten", () => {
    const fleet = new Fleet();
    const neighbours = createDisk();
    const office = fleet.start({ neighbours });
    const sites = Array.from({ length: 300 }, (_, index) => new Stranger(fleet, office, 100 + index, { wish: "join" }));
    fleet.step(office, ...sites.map(({ link }) => ({ type: "link-closed", link, reason: "cut" }) as const));
    expect(fleet.away(office)).toHaveLength(300);
    for (const number of [100, 399]) {
      expect(office.replica.holdOf(peerIdOf(number))).toBeUndefined();
      fleet.step(office, { type: "forget-peer", peer: peerIdOf(number) });
    }
    expect(fleet.away(fleet.start({ neighbours, store: office.store }))).toHaveLength(298);
  });

  it("[SITE1] is not listed if it is a follower without an address", () => {
    const fleet = new Fleet();
    const office = fleet.start({ discovery: false });
    const [script, screen] = [false, true].map((reachable) => fleet.shop(office, { role: "follower", reachable }));
    fleet.run(MINUTE);
    for (const follower of [script!, screen!]) fleet.remove(follower);
    fleet.run(MINUTE);
    expect(fleet.away(office)).toEqual(idsOf([screen!]));
  });

  it("[SITE1] is not confused with a peer that has other ways into a large cluster", LONG, () => {
    const fleet = new Fleet();
    const seed = fleet.start();
    const others = Array.from({ length: 15 }, () => fleet.start({ peers: [seed.url] }));
    fleet.run(MINUTE);
    for (const other of others.slice(0, 4)) {
      fleet.remove(other);
      fleet.start({ peers: [seed.url], store: other.store, url: other.url });
    }
    fleet.run(8 * MINUTE);
    expect(fleet.peers.flatMap((peer) => fleet.away(peer))).toEqual([]);
  });

  it("[SITE1] is listed although it has enough other links, also after restarts at both ends", () => {
    const fleet = new Fleet();
    const options = { neighbours: createDisk(), url: "ws://office:1" };
    let office = fleet.start(options);
    const shops = Array.from({ length: 16 }, () => fleet.start({ peers: [office.url] }));
    const unlinked = () => idsOf(shops.filter((shop) => fleet.entryOf(shop, office)?.state !== "open"));
    fleet.run(MINUTE);
    expect([office.replica.status(fleet.now).membership.mode, unlinked()]).toEqual(["views", []]);

    for (const peer of [office, shops[0]!]) fleet.remove(peer);
    fleet.run(MINUTE);
    office = fleet.start({ ...options, store: office.store });
    shops[0] = fleet.start({ peers: [office.url], store: shops[0]!.store, url: shops[0]!.url });
    fleet.run(MINUTE);
    expect(unlinked()).toEqual([]);
    for (const shop of shops.slice(0, 3)) fleet.remove(shop);
    fleet.run(MINUTE);
    expect(fleet.away(office)).toEqual(idsOf(shops.slice(0, 3)));
  });

  it("[SITE1] is listed if it had links with its tills before it reached an office with many sites", LONG, () => {
    const fleet = new Fleet();
    const office = fleet.start();
    for (let count = 0; count < 14; count++) fleet.shop(office);
    const server = fleet.start();
    const tills = Array.from({ length: 7 }, () => fleet.start({ peers: [server.url] }));
    fleet.run(10_000);
    fleet.step(server, { type: "set-peers", peers: [office.url] });
    fleet.run(3 * MINUTE);
    for (const peer of [server, ...tills]) fleet.remove(peer);
    fleet.run(MINUTE);
    expect(fleet.away(office)).toEqual(idsOf([server]));
  });

  it.each([
    [256, false],
    [257, true],
  ])("[SITE1] is asked to drop its link only beyond the limit: %i sites", (length, isAsked) => {
    const fleet = new Fleet();
    const office = fleet.start();
    const sites = Array.from({ length }, (_, index) => new Stranger(fleet, office, 100 + index, { wish: "join" }));
    fleet.run(10_000);
    expect(sites.some((site) => site.heard("disconnect").length > 0)).toBe(isAsked);
  });

  it.each([
    ["after it has stopped", undefined, false],
    ["just before it stops", MINUTE, false],
    ["long before it stops", 21 * MINUTE, true],
  ])("[SITE8] has its address removed from the settings %s", (_, staysMs, isListed) => {
    for (const restarts of [true, false]) {
      const fleet = new Fleet();
      const peers = ["ws://pod-0:1", "ws://pod-1:1", "ws://pod-2:1"];
      const options = { neighbours: createDisk(), discovery: false, url: peers[0], peers };
      let office = fleet.start(options);
      const pods = peers.slice(1).map((url) => fleet.start({ discovery: false, url, peers }));
      const shop = fleet.shop(office, { discovery: false });
      fleet.run(MINUTE);
      for (const peer of staysMs ? [shop] : [shop, ...pods]) fleet.remove(peer);
      if (restarts) {
        fleet.remove(office);
        office = fleet.start({ ...options, peers: [office.url], store: office.store });
      } else fleet.step(office, { type: "set-peers", peers: [office.url] });
      fleet.run(staysMs ?? 0);
      for (const pod of staysMs ? pods : []) fleet.remove(pod);
      fleet.run(MINUTE);
      expect(fleet.away(office)).toEqual(idsOf(isListed ? [...pods, shop] : [shop]));
    }
  });

  it("[SITE2] is replaced by a new peer with its name", () => {
    const fleet = new Fleet();
    const office = fleet.start({ peerName: "office" });
    const [first, second] = ["shop-1", "shop-2"].map((peerName) => fleet.shop(office, { peerName }));
    fleet.run(MINUTE);
    for (const shop of [first!, second!]) fleet.remove(shop);
    fleet.run(MINUTE);
    fleet.shop(office, { peerName: "shop-1" });
    fleet.run(MINUTE);
    expect(fleet.away(office)).toEqual(idsOf([second!]));
  });

  const old = { name: "shop", addresses: ["ws://a:1"], isLinked: false, firstAt: 0, seenAt: 10 };
  const fresh = { ...old, isLinked: true, firstAt: 20, seenAt: 20 };
  const elsewhere = { addresses: ["ws://b:1"] };
  it.each([
    ["has its name and another address", [old, { ...fresh, ...elsewhere }], true],
    ["has its address and another name", [old, { ...fresh, name: "other" }], false],
    [
      "answers where it was dialled",
      [old, { ...fresh, name: "other" }].map((one) => ({ ...one, url: "ws://a:1" })),
      true,
    ],
    ["ran at the same time", [old, { ...fresh, firstAt: 5 }], false],
    ["has its address, and a name that many have", [old, fresh, { ...fresh, ...elsewhere }], true],
    ["has a name and an address that many have", [old, fresh, { ...fresh, firstAt: 0 }], false],
    [
      "has only its common host name",
      [old, { ...fresh, ...elsewhere }].map((one) => ({ ...one, name: "localhost" })),
      false,
    ],
    [
      "has only the office's host name",
      [old, { ...fresh, ...elsewhere }].map((one) => ({ ...one, name: "office" })),
      false,
    ],
  ])("[SITE2] and a new peer that %s", (_, namesakes, isReplaced) => {
    expect(findReplaced(namesakes, "office")).toEqual(isReplaced ? [namesakes[0]] : []);
  });
});

describe("a health report", () => {
  it("[SITE3] is sent when it has changed, and at most once a minute", () => {
    const fleet = new Fleet();
    fleet.records = true;
    const office = fleet.start();
    const shop = fleet.shop(office, { metered: true });
    fleet.run(60 * MINUTE);
    expect(fleet.reportsTo(office)).toEqual([{ type: "health", depends: true, report: REPORT }]);
    expect(fleet.reportsTo(shop)).toHaveLength(1);

    for (let repairs = 1; repairs <= 60; repairs++) {
      for (const peer of [shop, office]) fleet.report(peer, { repairs, isDiskFull: true });
      fleet.run(5_000);
    }
    expect(fleet.reportsTo(office)).toHaveLength(1 + 5);
    expect(fleet.reportsTo(shop)).toHaveLength(1 + 1);
    fleet.run(MINUTE);
    expect(fleet.entryOf(shop, office)).toMatchObject({ lastSeenMs: 0, health: { state: "read-only", repairs: 60 } });
  });

  it("[SITE3] is missing for a site that has sent none, which is still listed", () => {
    const fleet = new Fleet();
    const office = fleet.start({ discovery: false });
    new Stranger(fleet, office, 100, { wish: "keep" });
    fleet.run(10_000);
    fleet.run(MINUTE);
    expect(fleet.seenBy(office).links).toMatchObject([{ peerId: peerIdOf(100), state: "waiting", health: undefined }]);
  });

  it("[SITE4] keeps the words of later releases, and nothing that is not a word", () => {
    const fleet = new Fleet();
    const office = fleet.start();
    const site = new Stranger(fleet, office, 100);
    const problems = ["flux-capacitor", "<b>x</b>", "\u001b[2J", "x".repeat(33), ""];
    const report = { ...REPORT, state: 'a"\n', problems, freePercent: 900 };
    const relayed = { type: "relayed-health", name: "", lastSeenMs: 0, reportedMs: 0, report } as const;
    site.say({ type: "health", depends: true, report });
    site.say(...Array.from({ length: 1_100 }, (_, index) => ({ ...relayed, peerId: peerIdOf(200 + index) })));
    const { links, indirect } = fleet.seenBy(office);
    for (const { health } of [links[0]!, indirect[0]!])
      expect(health).toMatchObject({ state: "other", problems: ["flux-capacitor", "other"], freePercent: 100 });
    expect(indirect).toHaveLength(1_024);
    site.say({ type: "health", depends: true, report: { ...REPORT, problems: Array(65).fill("x") } });
    expect(site.code).toBe("YARROW_FRAME_INVALID");
  });
});

describe("a shop's server", () => {
  function chain() {
    const fleet = new Fleet();
    fleet.records = true;
    const office = fleet.start({ discovery: false });
    const server = fleet.start({ discovery: false, peers: [office.url] });
    const till = fleet.start({ discovery: false, peers: [server.url], peerName: "till-1" });
    return { fleet, office, server, till };
  }

  it("[SITE5] passes its tills' reports to the office for one hop, and says when a till is away", () => {
    const { fleet, office, server, till } = chain();
    const other = fleet.shop(office, { discovery: false });
    fleet.shop(till, { discovery: false });
    fleet.report(till, { problems: ["disk-space"] });
    fleet.run(2_000);
    const listed = { peerId: till.replica.peerId, via: server.replica.peerId, name: "till-1" };
    const health = { problems: ["disk-space"] };
    expect(fleet.seenBy(office).indirect).toMatchObject([{ ...listed, lastSeenMs: 0, health }]);
    expect(fleet.entryOf(till, office)).toBeUndefined();
    for (const peer of [other, till]) expect(fleet.seenBy(peer).indirect).toEqual([]);

    fleet.remove(till);
    fleet.run(2_000);
    expect(fleet.seenBy(office).indirect).toMatchObject([{ ...listed, health }]);
    expect(fleet.seenBy(office).indirect[0]!.lastSeenMs).toBeGreaterThanOrEqual(2_000);
    fleet.step(server, { type: "forget-peer", peer: till.replica.peerId });
    fleet.run(2_000);
    expect(fleet.seenBy(office).indirect).toEqual([]);
  });

  it("[SITE5] stops reporting a neighbour whose second link has replaced the first and was then declined", () => {
    const fleet = new Fleet();
    const office = fleet.start({ discovery: false });
    const server = fleet.start({ peers: [office.url] });
    const [first] = Array.from(
      { length: 14 },
      (_, index) => new Stranger(fleet, server, 100 + index, { wish: "join" }),
    );
    first!.say({ type: "health", depends: false, report: REPORT });
    fleet.run(2_000);
    expect(fleet.seenBy(office).indirect).toHaveLength(14);
    const second = new Stranger(fleet, server, 200, { peerId: peerIdOf(100), processId: "0000000000000064" });
    fleet.run(2_000);
    expect([first!.open, second.code]).toEqual([false, "YARROW_VIEW_FULL"]);
    expect(fleet.seenBy(office).indirect).toHaveLength(13);
  });

  it("[SITE5] passes reports to its inviter, whose address is not configured", () => {
    const fleet = new Fleet();
    const office = fleet.start();
    const first = fleet.add({ peers: [office.url] });
    fleet.run(1_000);
    fleet.remove(first);
    const server = fleet.start({ store: first.store, url: first.url, inviter: office.url });
    fleet.shop(server, { discovery: false });
    fleet.run(MINUTE);
    expect(fleet.seenBy(office).indirect).toMatchObject([{ health: REPORT }]);
  });

  it("[SITE5] is not told of the other shops by an office that dials them all", () => {
    const fleet = new Fleet();
    fleet.records = true;
    const shops = [1, 2].map(() => fleet.start({ discovery: false }));
    fleet.start({ discovery: false, peers: shops.map(({ url }) => url) });
    fleet.run(2 * MINUTE);
    expect(shops.flatMap((shop) => fleet.reportsTo(shop).map(({ type }) => type))).toEqual(["health", "health"]);
  });

  it("[SITE5] does not speak for a till that has its own link with the office", () => {
    const { fleet, office, server, till } = chain();
    fleet.step(till, { type: "set-peers", peers: [server.url, office.url] });
    fleet.run(2 * MINUTE);
    expect(fleet.entryOf(till, office)).toMatchObject({ state: "open", health: REPORT });
    expect(fleet.seenBy(office).indirect).toEqual([]);

    fleet.step(till, { type: "set-peers", peers: [server.url] });
    fleet.run(MINUTE);
    expect([fleet.away(office), fleet.seenBy(office).indirect.length]).toEqual([[], 1]);
  });
});
