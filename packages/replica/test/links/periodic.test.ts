import { expect, it } from "vitest";
import { Cluster } from "../engine/cluster.ts";
import type { Peer } from "../engine/cluster.ts";

/** The frames that a peer sends within a minute, apart from answers. */
function periodicFrames(cluster: Cluster, peer: Peer) {
  const frames: { at: number; types: string[] }[] = [];
  cluster.loses = ({ from, messages }) => {
    const types = messages().flatMap((message) => {
      const isAnswer = message.type === "pong" || (message.type === "digest" && !message.answer);
      return isAnswer ? [] : message.type;
    });
    if (from === peer && types.length > 0) frames.push({ at: cluster.now, types });
    return false;
  };
  cluster.run(60_000);
  return frames;
}

it.each([1_300, 4_700, 9_100])("[LAG25] periodic messages share their frames after a stall of %i ms", (stallMs) => {
  const cluster = new Cluster();
  const office = cluster.add();
  cluster.run(1_700);
  cluster.add({ peers: [office.url] });
  cluster.run(23_900);
  cluster.now += stallMs;
  cluster.run(30_000);
  const frames = periodicFrames(cluster, office);
  expect(frames.filter(({ types }) => !types.includes("ping"))).toEqual([]);
  expect(frames).toHaveLength(12);
  expect(new Set(frames.flatMap(({ types }) => types))).toEqual(new Set(["ping", "digest", "shuffle-reply"]));
});

it("[LAG25] an office pings a fifth of its sites at a time, also if all have linked at once and it has stalled", () => {
  const cluster = new Cluster();
  const office = cluster.add({ discovery: false });
  for (let site = 0; site < 10; site++) cluster.add({ discovery: false, peers: [office.url] });
  cluster.run(10_000);
  cluster.now += 7_000;
  cluster.run(10_000);
  const pings = periodicFrames(cluster, office).filter(({ types }) => types.includes("ping"));
  const moments = Map.groupBy(pings, ({ at }) => at);
  expect(new Set([...moments.values()].map(({ length }) => length))).toEqual(new Set([2]));
});

it.each(["writer", "follower"] as const)("[LAG25] an office and a %s ping each other in the same moment", (role) => {
  const cluster = new Cluster();
  const office = cluster.add({ discovery: false });
  const site = cluster.add({ role, discovery: false, peers: [office.url] });
  cluster.run(30_000);
  const [ours, theirs] = [office, site].map((peer) => {
    const pings = periodicFrames(cluster, peer).filter(({ types }) => types.includes("ping"));
    return new Set(pings.map(({ at }) => at % 5_000));
  });
  expect(ours!.size).toBe(1);
  expect(theirs).toEqual(ours);
});
