/** The simulated cluster: peers, disks, tabs, embedded handles, the network and the checkers. */
import type { ClusterId, PeerId } from "@yarrow/protocol";
import type { RelayConfig } from "@yarrow/relay";
import { clusterIdOf } from "@yarrow/replica";
import type { DocumentRow, ReplicaConfig } from "@yarrow/replica";
import { Browser } from "./browser.ts";
import { Authorship } from "./checkers/authorship.ts";
import { CopiesChecker } from "./checkers/copies.ts";
import { Fillings } from "./checkers/fillings.ts";
import { Deletions } from "./checkers/deletions.ts";
import { Durability } from "./checkers/durability.ts";
import { Ledger } from "./checkers/ledger.ts";
import { Monotony } from "./checkers/monotony.ts";
import { Origins } from "./checkers/origins.ts";
import { Refusals } from "./checkers/refusals.ts";
import { Revocations } from "./checkers/revocations.ts";
import { Timeliness } from "./checkers/timeliness.ts";
import { createCounters } from "./counters.ts";
import { Disk } from "./disk.ts";
import { Embedded } from "./embedded.ts";
import { Network } from "./network.ts";
import { SimulatedPeer } from "./peer.ts";
import type { PeerSettings } from "./peer-settings.ts";
import type { World } from "./world.ts";
import { Random } from "./random.ts";
import { Timeline } from "./timeline.ts";
import { Trace } from "./trace.ts";
import type { Witness } from "./witness.ts";

export interface ClusterOptions {
  readonly seed: number;
  readonly adversarial: boolean;
  readonly replicaConfig: Partial<ReplicaConfig>;
  readonly relayConfig?: Partial<RelayConfig>;
  readonly linkBudgetBytes?: number;
  readonly severe?: boolean;
  readonly print?: ((line: string) => void) | undefined;
}

const CLUSTER_ID: ClusterId = clusterIdOf("simulation");
/** One in this many deletions is an erasure. */
const ERASED_OF = 5;

export class Cluster {
  readonly timeline = new Timeline();
  readonly counters = createCounters();
  readonly random: Random;
  readonly severe: boolean;
  readonly trace: Trace;
  readonly network: Network;
  readonly clusterId = CLUSTER_ID;
  readonly peers: SimulatedPeer[] = [];
  /** Names that several peers share. Each dial asks which peer it reaches. */
  readonly names = new Map<string, () => SimulatedPeer | undefined>();
  readonly browsers: Browser[] = [];
  readonly handles: Embedded[] = [];
  readonly ledger: Ledger;
  readonly authorship = new Authorship();
  readonly deletions = new Deletions(this.counters);
  readonly monotony = new Monotony();
  readonly copies: CopiesChecker;
  readonly origins = new Origins();
  readonly refusals: Refusals;
  readonly timeliness = new Timeliness();
  readonly #world: World;
  #places = 0;

  constructor(options: ClusterOptions) {
    this.random = new Random(options.seed);
    this.severe = options.severe ?? false;
    this.trace = new Trace(options.print);
    const { timeline, counters } = this;
    this.network = new Network({ timeline, counters, random: this.random.fork(), adversarial: options.adversarial });
    this.ledger = new Ledger(() => this.peers.map(({ disk }) => disk));
    this.copies = new CopiesChecker({ timeline, counters, peers: () => this.peers, browsers: () => this.browsers });
    this.refusals = new Refusals(timeline, counters);
    const { ledger, authorship, deletions, monotony, copies, origins, refusals } = this;
    const fillings = new Fillings(() => this.peers);
    this.network.duplicated = (bytes, from, to) => fillings.duplicated(bytes, from, to);
    const witnesses: Witness[] = [
      ledger,
      authorship,
      deletions,
      monotony,
      copies,
      new Revocations(),
      origins,
      refusals,
      fillings,
      new Durability(),
    ];
    this.#world = {
      timeline,
      network: this.network,
      trace: this.trace,
      counters,
      witnesses,
      clusterId: CLUSTER_ID,
      replicaConfig: options.replicaConfig,
      relayConfig: options.relayConfig ?? {},
      peerAt: (url) => this.names.get(url)?.() ?? this.peers.find((peer) => peer.settings.url === url),
      linkBudgetBytes: options.linkBudgetBytes ?? Number.POSITIVE_INFINITY,
      severe: this.severe,
    };
  }

  /** Adds a peer, on a blank disk unless one is given, and starts it. */
  addPeer(settings: Partial<PeerSettings> = {}, disk?: Disk): SimulatedPeer {
    const number = this.#places++;
    const peerId = this.random.hex(32) as PeerId;
    const peer = new SimulatedPeer(this.#world, this.random.fork(), disk ?? Disk.blank(peerId, CLUSTER_ID), {
      place: `peer-${number}`,
      url: `ws://peer-${number}:1`,
      durability: "full",
      peers: [],
      discovery: true,
      role: "writer",
      ...settings,
    });
    this.peers.push(peer);
    peer.start();
    return peer;
  }

  /** Removes a peer and its disk permanently. */
  removePeer(peer: SimulatedPeer): void {
    peer.crash(0);
    this.peers.splice(this.peers.indexOf(peer), 1);
    for (const browser of this.browsers) if (browser.peer === peer) browser.peer = this.random.pick(this.peers);
    this.forgive(peer);
  }

  /** Replaces a stopped peer's disk with an empty one. */
  replaceDisk(peer: SimulatedPeer): void {
    peer.disk = Disk.blank(this.random.hex(32) as PeerId, CLUSTER_ID);
    this.forgive(peer);
  }

  /** Tells the checkers that this peer's disk has legitimately lost data. */
  forgive(peer: SimulatedPeer): void {
    for (const witness of this.#world.witnesses) witness.lost?.(peer);
  }

  /** Records an update that a writer outside the cluster sends to a peer that accepts it. */
  own(client: number, { name, incarnation }: Pick<DocumentRow, "name" | "incarnation">, update: Uint8Array): void {
    this.origins.wroteElsewhere(name, incarnation, update);
    const writer = this.peers.find(({ mayWrite }) => mayWrite);
    for (const witness of this.#world.witnesses) {
      witness.wrote?.(client, name, update);
      if (writer !== undefined) witness.offered?.(writer, client, Number.MAX_SAFE_INTEGER);
    }
  }

  openTab(
    name: string,
    peer: SimulatedPeer,
    options: { stubborn?: boolean; roams?: boolean; rich?: boolean; budgetBytes?: number } = {},
  ): Browser {
    let first: SimulatedPeer | undefined = peer;
    const random = this.random.fork();
    const browser = new Browser({
      world: this.#world,
      random,
      place: `tab-${this.#places++}`,
      name,
      stubborn: options.stubborn ?? false,
      rich: options.rich ?? this.severe,
      roams: options.roams ?? false,
      budgetBytes: options.budgetBytes ?? Number.POSITIVE_INFINITY,
      chooseWriter: () => random.pickOrNone(this.peers.filter(({ role, running }) => running && role === "writer")),
      choosePeer: () => {
        const chosen = first ?? random.pick(this.peers);
        first = undefined;
        return chosen;
      },
    });
    this.browsers.push(browser);
    return browser;
  }

  closeTab(browser: Browser): void {
    browser.close();
    this.browsers.splice(this.browsers.indexOf(browser), 1);
  }

  openHandle(name: string, peer: SimulatedPeer): Embedded {
    const handle = new Embedded({
      world: this.#world,
      random: this.random.fork(),
      peer,
      name,
      closed: (gone) => void this.handles.splice(this.handles.indexOf(gone), 1),
    });
    this.handles.push(handle);
    return handle;
  }

  closeHandle(handle: Embedded): void {
    if (handle.closed) return;
    handle.close();
    this.handles.splice(this.handles.indexOf(handle), 1);
  }

  /** Deletes a document, or occasionally erases it. */
  deleteDocument(name: string, peer: SimulatedPeer): void {
    const isErasure = this.counters.deletions % ERASED_OF === ERASED_OF - 1;
    peer.submit({ type: "delete", by: "peer", request: peer.nextId(), name, ...(isErasure ? { forGood: true } : {}) });
  }

  run(ms: number): void {
    this.timeline.runUntil(this.timeline.now + ms);
  }

  /** Moves every clock forward at once, also those of the peers that start later. */
  skip(ms: number): void {
    this.timeline.skippedMs += ms;
    for (const peer of this.peers) peer.leap(ms);
  }

  /** Runs until the condition holds. Returns false on timeout. */
  runUntil(condition: () => boolean, withinMs: number): boolean {
    const end = this.timeline.now + withinMs;
    while (!condition()) {
      if (this.timeline.now >= end) return false;
      this.run(500);
    }
    return true;
  }

  /** Cuts two groups of peers off from each other, in both directions. */
  cut(one: readonly SimulatedPeer[], other: readonly SimulatedPeer[]): void {
    this.#eachPair(one, other, (from, to) => this.network.cut(from, to));
  }

  heal(one: readonly SimulatedPeer[], other: readonly SimulatedPeer[]): void {
    this.#eachPair(one, other, (from, to) => this.network.heal(from, to));
  }

  #eachPair(
    one: readonly SimulatedPeer[],
    other: readonly SimulatedPeer[],
    action: (from: string, to: string) => void,
  ): void {
    for (const left of one) {
      for (const right of other) {
        action(left.place, right.place);
        action(right.place, left.place);
      }
    }
  }
}
