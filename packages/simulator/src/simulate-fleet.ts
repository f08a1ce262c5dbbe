/**
 * Replaces a fleet of ephemeral peers again and again, while they write and the network splits. The rule: after a close
 * that succeeded, destroying that disk loses nothing. After one that failed, the peer starts again on its disk.
 * Then instances restart on their disks, and start behind a name that omits the lasting writer (`checkers/arrivals.ts`).
 */
import { checkArrival, isReady } from "./checkers/arrivals.ts";
import { checkConvergence, haveEqualRoots } from "./checkers/convergence.ts";
import { holds, standsOf } from "./checkers/fillings.ts";
import type { Stand } from "./checkers/fillings.ts";
import { Cluster } from "./cluster.ts";
import { edit } from "./editing.ts";
import type { SimulatedPeer } from "./peer.ts";
import type { Random } from "./random.ts";
import { violated } from "./witness.ts";

export interface FleetOptions {
  readonly seed: number;
  readonly print?: ((line: string) => void) | undefined;
}

export interface FleetReport {
  readonly handedOver: number;
  readonly failed: number;
}

const DEPLOYS = 4;
const RESTARTS = 2;
/** It lists the running instances, and the lasting writer while that runs. */
const SHARED_NAME = "ws://fleet:1";
/** In this time, a change reaches every peer of a healthy cluster. */
const SPREAD_MS = 10_000;
/** Two fleets of the largest size have partial views. */
const FLEET_SIZES = [1, 2, 2, 3, 3, 7];
const DOCUMENTS = 24;
const DEADLINE_MS = 8_000;
const HEAL_MS = 5 * 60_000;
/** Small leaves give these few documents a tree of several levels. */
const CONFIG = { leafDocumentsMax: 2, nodesPerAskMax: 2 };

/** Throws {@link Violation} if data is lost, a close fails in a healthy cluster, or a peer that has gone is remembered. */
export function simulateFleet({ seed, print }: FleetOptions): FleetReport {
  const fleet = new Fleet(new Cluster({ seed, adversarial: false, replicaConfig: CONFIG, print }));
  for (let deploy = 0; deploy < DEPLOYS; deploy++) fleet.deploy();
  for (let restart = 0; restart < RESTARTS; restart++) fleet.restart();
  fleet.startWithoutWriter();
  fleet.checkAtRest();
  return fleet.report;
}

class Fleet {
  readonly report = { handedOver: 0, failed: 0 };
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #size: number;
  readonly #lasting: SimulatedPeer | undefined;
  readonly #leaving = new Set<SimulatedPeer>();
  /** What each destroyed disk held. */
  readonly #destroyed = new Map<SimulatedPeer, readonly Stand[]>();
  #isWriting = true;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#random = cluster.random.fork();
    this.#size = this.#random.pick(FLEET_SIZES);
    const first = cluster.addPeer({ ephemeral: this.#random.chance(0.5) });
    this.#lasting = first.settings.ephemeral ? undefined : first;
    cluster.names.set(SHARED_NAME, () =>
      this.#random.pickOrNone(cluster.peers.filter(({ running, role }) => running && role === "writer")),
    );
    if (this.#random.chance(0.3)) cluster.addPeer({ role: "follower", peers: [first.settings.url] });
    this.#write();
    cluster.run(2_000);
  }

  deploy(): void {
    const cluster = this.#cluster;
    const random = this.#random;
    const old = this.#instances();
    // As from a platform's name service, each instance gets the addresses of all that are running or starting.
    const urls = Array.from({ length: this.#size }, () => `ws://instance-${random.hex(8)}:1`);
    const peers = [...cluster.peers.map(({ settings }) => settings.url), ...urls];
    const added = urls.map((url) => cluster.addPeer({ ephemeral: true, url, peers }));
    for (const peer of added) checkArrival(cluster, peer);
    // Some platforms do not wait for a successor.
    if (random.chance(0.8)) this.#awaitReady(() => added.some(isReady));
    const faultMs = random.chance(0.6) ? this.#disturb(old) : 0;
    const { failed } = this.report;
    const isTogether = random.chance(0.6);
    for (const peer of old) {
      this.#close(peer);
      if (!isTogether) cluster.run(random.between(0, 400));
    }
    cluster.runUntil(() => this.#leaving.size === 0, 2 * DEADLINE_MS);
    if (faultMs === 0 && this.report.failed > failed) violated("hand-over", "a close failed in a healthy cluster");
    cluster.run(faultMs);
    const areReady = (): boolean => this.#instances().every((peer) => old.includes(peer) || isReady(peer));
    if (!cluster.runUntil(areReady, HEAL_MS) && this.#awaitsGonePeer(peers)) this.#restartWithCurrentAddresses();
    this.#awaitReady(areReady);
  }

  /** Kills one instance or all. They start together on their disks after the others have gone on writing. */
  restart(): void {
    const cluster = this.#cluster;
    const random = this.#random;
    const lasting = this.#lasting;
    const killed = random.chance(0.5) ? this.#instances() : [random.pick(this.#instances())];
    for (const peer of killed) peer.crash(0);
    cluster.run(random.between(500, 5_000));
    const owed = lasting === undefined ? [] : standsOf(lasting.disk);
    cluster.run(SPREAD_MS);
    if (lasting !== undefined && random.chance(0.5)) this.#stopForAWhile(lasting);
    const peers = [SHARED_NAME, ...(lasting === undefined ? [] : [lasting.settings.url])];
    for (const peer of killed) cluster.removePeer(peer);
    const restarted = killed.map(({ settings, disk }) => cluster.addPeer({ ...settings, peers }, disk));
    for (const peer of restarted) checkArrival(cluster, peer, owed);
    this.#awaitReady(() => cluster.peers.every(isReady));
  }

  /** Scales to zero, and starts new instances behind the shared name while that omits the lasting writer. */
  startWithoutWriter(): void {
    const cluster = this.#cluster;
    const lasting = this.#lasting;
    if (lasting === undefined) return;
    // A fleet scales to zero when it is idle.
    this.#isWriting = false;
    cluster.run(SPREAD_MS);
    for (const peer of this.#instances()) this.#close(peer);
    cluster.runUntil(() => this.#leaving.size === 0, 2 * DEADLINE_MS);
    if (this.#instances().length > 0) violated("hand-over", "a close failed beside a healthy writer");
    const owed = standsOf(lasting.disk);
    this.#isWriting = true;
    this.#write();
    cluster.run(SPREAD_MS);
    this.#stopForAWhile(lasting);
    const added = Array.from({ length: this.#size }, () => cluster.addPeer({ ephemeral: true, peers: [SHARED_NAME] }));
    for (const peer of added) checkArrival(cluster, peer, owed);
    this.#awaitReady(() => cluster.peers.every(isReady));
  }

  checkAtRest(): void {
    const cluster = this.#cluster;
    this.#isWriting = false;
    cluster.run(1_000);
    if (!cluster.runUntil(() => haveEqualRoots(cluster.peers), HEAL_MS)) violated("views", "the fleet stays apart");
    checkConvergence(cluster.peers);
    for (const [peer, stands] of this.#destroyed) this.#checkKept(peer, stands);
    cluster.skip(2 * 24 * 3_600_000);
    cluster.run(10_000);
    const gone = new Set<unknown>([...this.#destroyed.keys()].map(({ disk }) => disk.store.readPeerId()));
    for (const peer of cluster.peers) {
      const listed = [...peer.replica!.status(peer.now()).links, ...peer.disk.store.listAddresses()];
      if ([...peer.unreachable, ...listed.map(({ peerId }) => peerId)].some((peerId) => gone.has(peerId)))
        violated("views", `${peer.place} still lists an ephemeral peer that has gone`);
    }
  }

  #instances(): SimulatedPeer[] {
    return this.#cluster.peers.filter(({ settings }) => settings.ephemeral);
  }

  /** Whether no peer is ready, and one of the addresses will never answer. The instances must then wait (EPH10). */
  #awaitsGonePeer(addresses: readonly string[]): boolean {
    const { peers } = this.#cluster;
    return !peers.some(isReady) && addresses.some((url) => !peers.some(({ settings }) => settings.url === url));
  }

  /** The remedy that the manual gives for that wait. */
  #restartWithCurrentAddresses(): void {
    const cluster = this.#cluster;
    const instances = this.#instances();
    const peers = cluster.peers.map(({ settings }) => settings.url);
    for (const peer of instances) cluster.removePeer(peer);
    const restarted = instances.map(({ settings, disk }) => cluster.addPeer({ ...settings, peers }, disk));
    for (const peer of restarted) checkArrival(cluster, peer);
  }

  /** Sometimes for longer than any wait that has a limit. */
  #stopForAWhile(peer: SimulatedPeer): void {
    peer.crash(0);
    this.#cluster.timeline.after(this.#random.between(1_000, 45_000), () => peer.start());
  }

  #awaitReady(condition: () => boolean): void {
    if (!this.#cluster.runUntil(condition, HEAL_MS)) violated("fillings", "a new instance never becomes ready");
  }

  /** Cuts off some peers, or fills their disks. Returns how long that lasts. */
  #disturb(old: readonly SimulatedPeer[]): number {
    const cluster = this.#cluster;
    const random = this.#random;
    const some = random.chance(0.5) ? old : cluster.peers.filter(() => random.chance(0.5));
    const others = cluster.peers.filter((peer) => !some.includes(peer));
    const ms = random.between(1_000, 12_000);
    if (random.chance(0.25)) {
      for (const { disk } of others) disk.store.setCapacityBytes(disk.store.counts().bytes);
      cluster.timeline.after(ms, () =>
        others.forEach(({ disk }) => disk.store.setCapacityBytes(Number.POSITIVE_INFINITY)),
      );
    } else {
      cluster.cut(some, others);
      if (random.chance(0.5)) for (const connection of cluster.network.all()) connection.break();
      cluster.timeline.after(ms, () => cluster.heal(some, others));
    }
    cluster.run(random.between(200, 900));
    return ms;
  }

  #close(peer: SimulatedPeer): void {
    const cluster = this.#cluster;
    const { processId } = peer;
    const stands = standsOf(peer.disk);
    this.#leaving.add(peer);
    peer.handOver(() => {
      peer.submit({ type: "closing", isNamed: false });
      cluster.timeline.after(this.#random.between(0, 30), () => {
        if (peer.processId === processId) this.#destroy(peer, stands);
      });
    });
    cluster.timeline.after(DEADLINE_MS, () => {
      if (peer.processId !== processId) return;
      this.report.failed++;
      this.#leaving.delete(peer);
      peer.crash(0);
      peer.start();
      if (peer.settings.peers.length > 0) checkArrival(cluster, peer);
    });
  }

  /** What arrived after `stands` may still be spread over its senders, so the whole disk is checked only at the end. */
  #destroy(peer: SimulatedPeer, stands: readonly Stand[]): void {
    this.report.handedOver++;
    this.#leaving.delete(peer);
    this.#cluster.removePeer(peer);
    this.#destroyed.set(peer, standsOf(peer.disk));
    this.#checkKept(peer, stands);
  }

  #checkKept(gone: SimulatedPeer, stands: readonly Stand[]): void {
    const writers = this.#cluster.peers.filter(({ role }) => role === "writer");
    const lost = stands.find((stand) => !writers.some(({ disk }) => holds(disk, stand)));
    if (lost !== undefined) violated("hand-over", `changes to ${lost.name} were lost with the disk of ${gone.place}`);
  }

  #write(): void {
    if (!this.#isWriting) return;
    const cluster = this.#cluster;
    const random = this.#random;
    cluster.timeline.after(random.exponential(100), () => this.#write());
    const peer = random.pickOrNone(
      cluster.peers.filter((one) => one.running && one.role === "writer" && !this.#leaving.has(one)),
    );
    if (peer === undefined) return;
    // One document is so busy that two peers are seldom equal.
    const name = random.chance(0.5) ? "busy" : `page-${random.between(1, DOCUMENTS)}`;
    if (random.chance(0.04)) {
      cluster.counters.deletions++;
      return cluster.deleteDocument(name, peer);
    }
    const handle =
      cluster.handles.find((one) => one.peer === peer && one.name === name) ?? cluster.openHandle(name, peer);
    edit(handle.editor);
  }
}
