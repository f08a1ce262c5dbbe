/** Peers on slow, distant and dropping lines. All times are simulated. */
import { decodeFrame } from "@yarrow/protocol";
import { describe, expect, test } from "vitest";
import { LONG, sweep } from "@yarrow/testing/rounds";
import type { SimulatedPeer } from "../src/peer.ts";
import { simulateLine, simulateStar } from "../src/simulate-line.ts";
import { FAST_LINE, Star } from "../src/star.ts";

const HOUR_MS = 3_600_000;
const SATELLITE = { kbit: 256, rttMs: 200 };

function pair(settings = {}) {
  const star = new Star(1);
  const site = star.addSite(FAST_LINE, settings);
  star.converge(10_000);
  return { star, site, office: star.office, cluster: star.cluster, line: star.lineOf(site) };
}

const statusOf = (peer: SimulatedPeer) => peer.replica!.status(peer.now());
const sizeOf = (peer: SimulatedPeer, name: string) => {
  const row = peer.disk.store.readDocument(name);
  return row === undefined ? 0 : row.headBytes + row.tailBytes;
};
const namesOf = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}/${index}`);

function msUntil({ cluster }: Star, condition: () => boolean): number {
  const start = cluster.timeline.now;
  while (!condition() && cluster.timeline.now - start < HOUR_MS) cluster.run(10);
  return cluster.timeline.now - start;
}

describe("a steady line", () => {
  test.each(
    sweep([
      { kbit: 2.4, rttMs: 5_000, role: "follower" },
      { kbit: 2.4, rttMs: 5_000, role: "writer" },
      { kbit: 2.4, rttMs: 20, role: "follower" },
      { kbit: 2.4, rttMs: 300, role: "writer" },
      { kbit: 7, rttMs: 300, role: "follower" },
      { kbit: 16, rttMs: 1_800, role: "follower" },
      { kbit: 32, rttMs: 5_000, role: "writer" },
    ]),
  )("[LINE1, LINE2] carries five minutes of content within ten, on one link: %o", LONG, ({ role, ...settings }) => {
    const { star, site, office, cluster } = pair({ role });
    star.outage(site, settings, () => star.write(office, "report", (settings.kbit * 300_000) / 8));
    msUntil(star, () => statusOf(site).links[0]?.state === "open");
    const [connection] = cluster.network.all();
    expect(msUntil(star, () => star.isEqual)).toBeLessThan(600_000);
    cluster.run(300_000);
    for (const name of namesOf("note", 10)) {
      cluster.run(7_000);
      star.write(office, name, "short");
      expect(msUntil(star, () => star.isEqual)).toBeLessThan(20_000);
    }
    expect(connection!.open).toBe(true);
  });

  test.each([false, true])(
    "[LINE1] keeps its link when one fragment suddenly outlasts every timeout (metered: %s)",
    LONG,
    (metered) => {
      const { star, site, cluster, line } = pair({ metered });
      star.write(site, "first", 500_000);
      cluster.run(600_000);
      const [connection] = cluster.network.all();
      line.settings = { kbit: 2.4, rttMs: 300 };
      star.write(site, "second", 100_000);
      star.converge(500_000);
      expect(connection!.open).toBe(true);
    },
  );
});

describe.each(["site", "office"] as const)("a backlog at the %s", (holder) => {
  function scene() {
    const both = pair();
    return { ...both, from: both[holder], to: holder === "site" ? both.office : both.site };
  }

  test("[LINE3] arrives smallest first", LONG, () => {
    const { star, site, from, to } = scene();
    const notes = namesOf("note", 300);
    star.outage(site, SATELLITE, () => {
      star.write(from, "survey", 400_000);
      star.write(from, "chart", 100_000);
      star.write(to, "manual", 400_000);
      for (const name of notes) star.write(from, name, "short");
    });
    expect(msUntil(star, () => notes.every((name) => to.incarnationOf(name) > 0))).toBeLessThan(6_000);
    msUntil(star, () => sizeOf(to, "chart") > 0);
    expect([to.incarnationOf("survey"), from.incarnationOf("manual")]).toEqual([0, 0]);
    star.converge(60_000);
  });

  test.each(sweep(["edited", "unchanged", "pushed", "pushed and edited", "restarted"]))(
    "[LINE4] crosses a dropping line about once: one large value, %s",
    LONG,
    (kind) => {
      const { star, site, from, to, cluster, line } = scene();
      const write = () => star.write(from, "survey", 1_000_000);
      star.outage(site, SATELLITE, kind.includes("pushed") ? () => {} : write);
      cluster.run(3_000);
      if (kind.includes("pushed")) write();
      for (let second = 1; second < 120 && sizeOf(to, "survey") < 1_000_000; second++) {
        cluster.run(1_000);
        if (kind.includes("edited")) star.write(from, "survey", "edit");
        if (second % 10 !== 0) continue;
        star.drop(site);
        if (kind !== "restarted") continue;
        from.crash(0);
        from.start();
      }
      star.converge(20_000);
      cluster.run(30_000);
      expect(line.drops).toBeGreaterThan(3);
      expect(line.bytes).toBeLessThan(1_300_000);
    },
  );

  test.each([false, true])("[LINE5] is no longer kept once it is erased: %s", (isErased) => {
    const { star, site, from, to, cluster } = scene();
    star.write(from, "survey", "title");
    star.converge(5_000);
    star.outage(site, SATELLITE, () => star.write(from, "survey", 300_000));
    cluster.run(6_000);
    const types = new Set<string>();
    cluster.network.overhear = (bytes) => decodeFrame(bytes).forEach(({ type }) => types.add(type));
    star.outage(site, SATELLITE, () => {
      if (isErased) to.submit({ type: "delete", by: "peer", request: to.nextId(), name: "survey", forGood: true });
    });
    star.converge(20_000);
    expect(types.has("kept")).toBe(!isErased);
  });
});

test("[LINE10] sites on dropping lines fetch a large, edited document about once each", LONG, () => {
  const star = new Star(1);
  const { office, cluster } = star;
  const [count, bytes] = [8, 10_000_000];
  const sites = Array.from({ length: count }, () => star.addSite());
  star.converge(10_000);
  for (const site of sites) site.submit({ type: "pause-links", peer: undefined, paused: true });
  cluster.run(5_000);
  star.write(office, "catalogue", bytes);
  for (const site of sites) Object.assign(star.lineOf(site), { settings: { kbit: 4_000, rttMs: 20 }, bytes: 0 });
  const isServed = (site: SimulatedPeer) => sizeOf(site, "catalogue") > bytes;
  // The sites take turns, so that each gets another state of the document.
  for (let second = 0; second < 5 * count && !sites.every(isServed); second++) {
    const site = sites[second % count]!;
    if (second < count) site.submit({ type: "pause-links", peer: undefined, paused: false });
    else star.drop(site);
    cluster.run(1_000);
    star.write(office, "catalogue", "edit");
  }
  expect(sites.filter(isServed).length).toBe(count);
  for (const site of sites) expect(star.lineOf(site).bytes).toBeLessThan(1.3 * bytes);
});

test.each([0, 3_400])(
  "[LINE11] many small documents keep streaming over short connections (a first one of %i ms)",
  LONG,
  (firstMs) => {
    const star = new Star(1);
    const { office, cluster } = star;
    for (const name of namesOf("order", 1_500)) star.write(office, name, 250);
    const ship = star.addSite({ kbit: 2_000, rttMs: 600 }, { metered: true });
    for (const name of namesOf("log", 20)) star.write(ship, name, "position");
    for (const ms of [firstMs, 6_000, 6_000, 6_000].filter((ms) => ms > 0)) {
      cluster.run(ms);
      star.drop(ship);
    }
    expect(statusOf(ship).counts.alive).toBeGreaterThan(1_450);
    star.converge(20_000);
  },
);

describe("slow links", () => {
  test("[LINE6] do not delay the catch-up of a fast one", LONG, () => {
    const [alone, beside] = [0, 4].map((count) => {
      const star = new Star(1);
      // The office drives the rounds with the sites that have a higher process id.
      const [shop, ...ships] = Array.from({ length: 1 + count }, () => {
        const site = star.addSite();
        while (site.processId! < star.office.processId!) {
          site.crash(0);
          site.start();
        }
        return site;
      });
      star.converge(10_000);
      for (const ship of ships) star.outage(ship, { kbit: 16, rttMs: 20 }, () => star.write(ship, ship.place, 200_000));
      star.outage(shop!, FAST_LINE, () => star.write(shop!, "sale", "one lamp"));
      expect(statusOf(star.office).rounds).toBe(count);
      return msUntil(star, () => sizeOf(star.office, "sale") > 0);
    });
    expect(beside).toBeLessThanOrEqual(2 * alone!);
  });

  test("[LINE6] give up their key ranges to a fast one", LONG, () => {
    const { star, site: neighbour, office, cluster } = pair({ dialsOnly: false });
    for (const name of namesOf("order", 300)) star.write(office, name, 1_000);
    const site = star.addSite({ kbit: 16, rttMs: 600 }, { discovery: false });
    cluster.network.addLine(site.place, neighbour.place, FAST_LINE);
    msUntil(star, () => statusOf(site).counts.alive > 0);
    expect(star.isEqual).toBe(false);
    site.submit({ type: "set-peers", peers: [office.settings.url, neighbour.settings.url] });
    expect(msUntil(star, () => star.isEqual)).toBeLessThan(3_000);
  });
});

test.each([
  { kbit: 100_000, rttMs: 200, isCompressed: true },
  { kbit: 256, rttMs: 0, isCompressed: true },
  { ...FAST_LINE, isCompressed: false },
])("[LINE7] only a slow or distant line is compressed: %o", ({ isCompressed, ...settings }) => {
  const { star, site, office, line } = pair();
  const text = namesOf("order", 20_000).join();
  star.outage(site, settings, () => star.write(office, "orders", text));
  star.converge(60_000);
  if (isCompressed) expect(line.bytes).toBeLessThan(text.length / 3);
  else expect(line.bytes).toBeGreaterThan(text.length);
});

// Seed 10 has postponed documents in many leaves, and connections that end before all of them are found.
// In seed 69, a broad round reaches its first content just before each drop. Seed 133 has a follower at 2.4 kbit/s.
test.each([2, 3, 4, 5, 6, 7, 9, 10, 69, 133])(
  "[LINE9] peers converge over connections that carry only a few fragments, seed %i",
  LONG,
  (seed) => {
    expect(() => simulateLine({ seed })).not.toThrow();
  },
);

test("an office serves more sites than a view holds", LONG, () => {
  expect(() => simulateStar({ seed: 1, sites: 150 })).not.toThrow();
});
