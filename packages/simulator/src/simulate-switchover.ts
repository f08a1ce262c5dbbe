/**
 * Moves the writer's role along a tree of followers, over slow lines, while peers are killed, lines drop and disks fill up.
 * The rule: a peer that has confirmed a demotion has all that the demoted peer had. The old disk is then destroyed.
 */
import { checkConvergence, haveEqualRoots } from "./checkers/convergence.ts";
import { holds, standsOf } from "./checkers/fillings.ts";
import type { Stand } from "./checkers/fillings.ts";
import { edit } from "./editing.ts";
import type { SimulatedPeer } from "./peer.ts";
import type { LineOptions } from "./simulate-line.ts";
import { Star } from "./star.ts";
import { violated } from "./witness.ts";

export interface SwitchoverReport {
  readonly confirmed: number;
  readonly unconfirmed: number;
}

const SWITCHOVERS = 3;
const FOLLOWERS = 3;
const DOCUMENTS = 40;
const FAULT_MS_MAX = 40_000;
const WAIT_MS_MAX = 10 * 60_000;

/** Throws {@link Violation} if data is lost, or if a demotion stays unconfirmed in a healthy cluster. */
export function simulateSwitchovers({ seed, print }: LineOptions): SwitchoverReport {
  const run = new Switchovers(new Star(seed, print));
  for (let count = 0; count < SWITCHOVERS; count++) run.switchOver();
  return run.report;
}

class Switchovers {
  readonly report = { confirmed: 0, unconfirmed: 0 };
  readonly #star: Star;
  #writer: SimulatedPeer;

  constructor(star: Star) {
    this.#star = star;
    this.#writer = star.office;
    this.#arrangeFollowers();
  }

  switchOver(): void {
    const { cluster, random } = this.#star;
    const old = this.#writer;
    const isDisturbed = random.chance(0.6);
    this.#write();
    const stands = standsOf(old.disk);
    if (isDisturbed) this.#disturb();
    let confirmed = this.#demote(stands);
    if (confirmed === undefined && isDisturbed) {
      this.report.unconfirmed++;
      cluster.run(FAULT_MS_MAX);
      this.#await("a follower never links again", () => this.#neighbours().every((peer) => isLinked(old, peer)));
      confirmed = this.#demote(stands);
    }
    if (confirmed === undefined) violated("switchover", "a demotion is unconfirmed in a healthy cluster");
    this.report.confirmed++;
    cluster.removePeer(old);
    this.#await("a killed peer never starts", () => cluster.peers.every(({ running }) => running));
    this.#writer = random.pick(confirmed);
    this.#await("a promotion never succeeds", () => this.#promote());
    this.#arrangeFollowers();
    for (const peer of cluster.peers) checkHolds(peer, stands);
  }

  /** A full disk refuses the new role. */
  #promote(): boolean {
    if (this.#writer.role === "writer") return true;
    this.#writer.setRole("writer");
    return false;
  }

  /** Returns the linked peers if all have confirmed. */
  #demote(stands: readonly Stand[]): SimulatedPeer[] | undefined {
    const { cluster } = this.#star;
    const old = this.#writer;
    const confirmed = new Set<SimulatedPeer>();
    old.setRole("follower");
    while (old.running && !old.idle) cluster.run(1);
    this.#await("a demotion never ends", () => {
      const demotion = old.replica?.demotion;
      for (const { peerId, state } of demotion?.peers ?? []) {
        const peer = cluster.peers.find(({ disk }) => disk.store.readPeerId() === peerId)!;
        if (state !== "confirmed" || confirmed.has(peer)) continue;
        checkHolds(peer, stands);
        confirmed.add(peer);
      }
      return demotion?.state !== "sending";
    });
    return old.replica?.demotion?.state === "confirmed" ? [...confirmed] : undefined;
  }

  /** Leaves a backlog of insertions, removals and deleted documents. */
  #write(): void {
    const { cluster, random } = this.#star;
    const writer = this.#writer;
    for (let count = random.between(5, 60); count > 0; count--) {
      const name = `page-${random.between(1, DOCUMENTS)}`;
      this.#star.write(writer, name, random.pick([20, 800, 800, 3_000, 20_000]));
      if (!random.chance(0.1)) continue;
      cluster.counters.deletions++;
      cluster.deleteDocument(name, writer);
      while (!writer.idle) cluster.run(1);
    }
    const handle = cluster.openHandle("typed", writer);
    while (!handle.attached) cluster.run(1);
    for (let count = 0; count < 20; count++) edit(handle.editor);
    while (!writer.idle) cluster.run(1);
    handle.close();
    cluster.handles.splice(cluster.handles.indexOf(handle), 1);
  }

  /** The fault begins during the demotion, and is over after {@link FAULT_MS_MAX}. */
  #disturb(): void {
    const { cluster, random } = this.#star;
    const old = this.#writer;
    const neighbour = random.pick(this.#neighbours());
    const startMs = random.between(1, 1_000);
    const endMs = random.between(startMs + 1, FAULT_MS_MAX);
    const during = (begin: () => void, end: () => void): void => {
      cluster.timeline.after(startMs, () => {
        if (!cluster.peers.includes(old)) return;
        begin();
        cluster.timeline.after(endMs - startMs, end);
      });
    };
    switch (random.pick(["kill", "kill", "drop", "full disk"] as const)) {
      case "kill": {
        const victim = random.pick([old, neighbour, random.pick(cluster.peers)]);
        return during(
          () => victim.crash(0),
          () => victim.start(),
        );
      }
      case "drop":
        return during(
          () => cluster.network.dropLine(neighbour.place, old.place),
          () => undefined,
        );
      case "full disk": {
        const { store } = neighbour.disk;
        return during(
          () => store.setCapacityBytes(store.counts().bytes),
          () => store.setCapacityBytes(Number.POSITIVE_INFINITY),
        );
      }
    }
  }

  /** Restarts each follower behind the writer or an earlier follower, and replaces the destroyed peer. */
  #arrangeFollowers(): void {
    const { cluster, random } = this.#star;
    const kept = cluster.peers.filter((peer) => peer !== this.#writer);
    for (const peer of kept) cluster.removePeer(peer);
    for (let index = 0; index < FOLLOWERS; index++) {
      const upstream = random.pick(cluster.peers);
      const settings = { role: "follower", discovery: false, peers: [upstream.settings.url] } as const;
      const follower = cluster.addPeer(settings, kept[index]?.disk);
      const line = { kbit: random.pick([64, 256, 1_000]), rttMs: random.pick([10, 80, 400]) };
      cluster.network.addLine(follower.place, upstream.place, line);
    }
    const isSettled = (): boolean =>
      haveEqualRoots(cluster.peers) && this.#neighbours().every((peer) => isLinked(peer, this.#writer));
    this.#await("the followers never catch up", isSettled);
    cluster.run(FAULT_MS_MAX);
    checkConvergence(cluster.peers);
  }

  #neighbours(): SimulatedPeer[] {
    return this.#star.cluster.peers.filter(({ settings }) => settings.peers.includes(this.#writer.settings.url));
  }

  #await(failure: string, condition: () => boolean): void {
    if (!this.#star.cluster.runUntil(condition, WAIT_MS_MAX)) violated("switchover", failure);
  }
}

function isLinked(peer: SimulatedPeer, other: SimulatedPeer): boolean {
  return other.replica !== undefined && peer.replica?.helloOf(other.replica.peerId)?.processId === other.processId;
}

function checkHolds(peer: SimulatedPeer, stands: readonly Stand[]): void {
  const lost = stands.find((stand) => !holds(peer.disk, stand));
  if (lost !== undefined)
    violated("switchover", `${peer.place} lacks changes to ${lost.name} after a confirmed demotion`);
}
