/**
 * Simulates a chain of followers behind a writer. The followers first catch up at the same time, over lines of
 * different speeds, and then serve viewers of a document that several users edit concurrently. Finally one of
 * them gets a rate limit, and bursts of writes that exceed it.
 */
import type { Browser } from "./browser.ts";
import { checkLag } from "./checkers/lag.ts";
import { edit } from "./editing.ts";
import type { SimulatedPeer } from "./peer.ts";
import type { LineOptions } from "./simulate-line.ts";
import { Star } from "./star.ts";
import { violated } from "./witness.ts";

const FOLLOWERS = 3;
const CATCH_UP_MS_MAX = 300_000;
/** Shorter than the interval of beats. */
const SAMPLE_MS = 10;
/** Longer than a follower waits for a reader's content to arrive from upstream. */
const VERDICT_MS = 7_000;
const FRESH_MS = 2_000;
const EDITING_ROUNDS = 3;
const BURSTS = 2;
const BURST_SAMPLE_MS = 100;
const BOARD = "board";

/** Throws {@link Violation}. */
export function simulateChain({ seed, print }: LineOptions): void {
  const star = new Star(seed, print);
  const { cluster, office, random } = star;
  const followers: SimulatedPeer[] = [];
  while (followers.length < FOLLOWERS) {
    const upstream = followers.at(-1) ?? office;
    const follower = cluster.addPeer({ role: "follower", discovery: false, peers: [upstream.settings.url] });
    const line = { kbit: random.pick([256, 2_000, 100_000]), rttMs: random.pick([2, 20, 80]) };
    cluster.network.addLine(follower.place, upstream.place, line);
    followers.push(follower);
  }
  star.converge(60_000);
  catchUp(star, followers);
  watch(star, followers);
  burst(star, followers);
}

function catchUp(star: Star, followers: readonly SimulatedPeer[]): void {
  const { cluster, office, random } = star;
  const stopped = followers.slice(0, random.between(1, FOLLOWERS));
  for (const follower of stopped) follower.crash(0);
  const writtenAt = new Map<string, number>();
  const write = (bytes: number): void => {
    const name = `item/${writtenAt.size}`;
    star.write(office, name, bytes);
    writtenAt.set(name, cluster.timeline.now);
  };
  const bytes = random.pick([200, 1_500, 5_000]);
  for (let count = random.pick([10, 40, 150]); count > 0; count--) write(bytes);
  cluster.run(10_000);
  for (const follower of stopped) follower.start();
  const end = cluster.timeline.now + CATCH_UP_MS_MAX;
  while (!star.isEqual && cluster.timeline.now < end) {
    cluster.run(SAMPLE_MS);
    if (random.chance(0.01)) write(20);
    for (const follower of followers) checkLag(follower, writtenAt, cluster.timeline.now);
  }
  awaitFresh(star, followers);
}

/** Small documents fill the limited link's queue, and the large ones that follow no longer fit into it. */
function burst(star: Star, followers: readonly SimulatedPeer[]): void {
  const { cluster, office, random } = star;
  const hop = random.between(0, FOLLOWERS - 1);
  const bytesPerSecond = random.pick([4_096, 8_192]);
  (followers[hop - 1] ?? office).submit({ type: "limit-link", peer: followers[hop]!.settings.url, bytesPerSecond });
  const writtenAt = new Map<string, number>();
  const write = (count: number, bytes: number): void => {
    for (let index = 0; index < count; index++) {
      const name = `burst/${writtenAt.size}`;
      star.write(office, name, bytes);
      writtenAt.set(name, cluster.timeline.now);
    }
  };
  const sample = (durationMs: number): void => {
    const end = cluster.timeline.now + durationMs;
    while (!star.isEqual && cluster.timeline.now < end) {
      cluster.run(BURST_SAMPLE_MS);
      for (const follower of followers) checkLag(follower, writtenAt, cluster.timeline.now);
    }
  };
  for (let round = 0; round < BURSTS; round++) {
    write(random.between(20, 60), 800);
    sample(random.between(1_000, 4_000));
    write(random.between(1, 2), 80_000);
    sample(CATCH_UP_MS_MAX);
    awaitFresh(star, followers);
  }
}

function awaitFresh(star: Star, followers: readonly SimulatedPeer[]): void {
  const { cluster } = star;
  star.converge(0);
  const isFresh = (peer: SimulatedPeer): boolean =>
    (peer.replica?.status(peer.now()).lag.lagMs ?? Infinity) <= FRESH_MS;
  if (!cluster.runUntil(() => followers.every(isFresh), 30_000))
    violated("lag", "a follower that has caught up is not fresh");
}

function watch(star: Star, followers: readonly SimulatedPeer[]): void {
  const { cluster, office, random } = star;
  const viewers = followers.map((follower) => cluster.openTab(BOARD, follower));
  for (let round = 0; round < EDITING_ROUNDS; round++) {
    const authors: Browser[] = [office, office, office].map((peer) => cluster.openTab(BOARD, peer, { rich: true }));
    cluster.runUntil(() => authors.every(({ attached }) => attached), 60_000);
    for (const author of authors) {
      const { text } = author.editor;
      text.format(0, text.length, { bold: random.pick([true, null]) });
      for (let count = 0; count < 15; count++) edit(author.editor);
      // An author who stayed would make the same deletions as the viewers, and have them stored.
      cluster.closeTab(author);
    }
    cluster.run(VERDICT_MS);
    for (const viewer of viewers) viewer.reconnect();
    cluster.run(VERDICT_MS);
    if (cluster.counters.tabsRefused > 0) violated("viewers", `a follower has refused a viewer in round ${round}`);
  }
}
