/**
 * Simulates random stalls and partitions in a chain of followers, among writes, idle times and requests for a beat. The
 * reported lag must never be below the true one, and a measurement must show a healed chain as fresh.
 */
import { checkLag } from "../src/checkers/lag.ts";
import type { SimulatedPeer } from "../src/peer.ts";
import type { LineOptions } from "../src/simulate-line.ts";
import { Star } from "../src/star.ts";
import { violated } from "../src/witness.ts";

const FOLLOWERS = 4;
const TURNS = 150;
const SAMPLES_PER_TURN = 10;
/** The lines are fast and symmetric, so only rounding and the time of a step can shorten the lag. */
const ERROR_MS_MAX = 10;
/** Longer than the longest stall, and than the wait before a lost link is dialled again. */
const HEALING_MS = 60_000;
/** Longer than a commit and a frame take together. */
const DRAINING_MS = 200;
/** Longer than a request takes to the writer and back. */
const MEASURING_MS = 400;

/** Returns how many samples found a follower that lacked a write. Throws {@link Violation}. */
export function simulateStalls({ seed, print }: LineOptions): number {
  const star = new Star(seed, print);
  const { cluster, office, random } = star;
  const followers: SimulatedPeer[] = [];
  while (followers.length < FOLLOWERS) {
    const upstream = followers.at(-1) ?? office;
    const follower = cluster.addPeer({ role: "follower", discovery: false, peers: [upstream.settings.url] });
    cluster.network.addLine(follower.place, upstream.place, { kbit: 100_000, rttMs: random.pick([2, 20, 60]) });
    followers.push(follower);
  }
  star.converge(HEALING_MS);
  const writtenAt = new Map<string, number>();
  let behind = 0;
  for (let turn = 0; turn < TURNS; turn++) {
    act(star, followers, writtenAt);
    const sampleMs = random.pick([1, 10, 100, 700]);
    const latest = [...writtenAt.keys()].at(-1);
    for (let sample = 0; sample < SAMPLES_PER_TURN; sample++) {
      cluster.run(sampleMs);
      for (const follower of followers) checkLag(follower, writtenAt, cluster.timeline.now, ERROR_MS_MAX);
      if (latest !== undefined) behind += followers.filter((follower) => follower.incarnationOf(latest) === 0).length;
    }
  }
  heal(star);
  cluster.run(HEALING_MS);
  star.converge(0);
  checkMeasurement(star, followers.at(-1)!);
  return behind;
}

function act(star: Star, followers: readonly SimulatedPeer[], writtenAt: Map<string, number>): void {
  const { cluster, office, random } = star;
  const hop = random.between(0, FOLLOWERS - 1);
  const upstream = followers[hop - 1] ?? office;
  const follower = followers[hop]!;
  const maxLagMs = random.pick([0, 300, 3_000]);
  switch (
    random.pick(["write", "write", "write", "stall", "cut", "drop", "heal", "heal", "measure", "wait"] as const)
  ) {
    case "write": {
      const name = `item/${writtenAt.size}`;
      star.write(office, name, random.pick([20, 100_000]));
      return void writtenAt.set(name, cluster.timeline.now);
    }
    case "stall":
      return random.pick([upstream, follower]).pause(random.pick([50, 2_000, 20_000]));
    case "cut":
      if (random.chance(0.5)) return cluster.network.cut(upstream.place, follower.place);
      return cluster.cut([upstream], [follower]);
    case "drop":
      return cluster.network.dropLine(follower.place, upstream.place);
    case "heal":
      return heal(star);
    case "measure":
      return follower.submit({ type: "measure-lag", request: follower.nextId(), maxLagMs });
    case "wait":
      return follower.submit({ type: "await-fresh", request: follower.nextId(), maxLagMs, timeoutMs: 2_000 });
  }
}

/** A healed network sends the held frames again, and frames that are under way would overtake them, unlike in TCP. */
function heal({ cluster }: Star): void {
  for (const peer of cluster.peers) peer.pause(DRAINING_MS);
  cluster.run(DRAINING_MS);
  cluster.network.healAll();
}

function checkMeasurement({ cluster }: Star, follower: SimulatedPeer): void {
  follower.submit({ type: "measure-lag", request: follower.nextId(), maxLagMs: 0 });
  cluster.run(MEASURING_MS);
  const lagMs = follower.replica?.lagMs(follower.now());
  if (lagMs === undefined || lagMs > MEASURING_MS) violated("lag", `a healed chain has a measured lag of ${lagMs} ms`);
}
