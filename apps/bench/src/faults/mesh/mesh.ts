/**
 * A simulated cluster whose peers dial each other, or are linked in a given topology. It runs the production engine in
 * one process, with in-memory stores and a simulated clock and network. It is deterministic and scales to a thousand
 * peers.
 */
import type { PeerId, ProcessId } from "@yarrow/protocol";
import type { Effect, Event } from "@yarrow/replica";
import { clusterIdOf, doWork, Replica } from "@yarrow/replica";
import { MemoryStore } from "@yarrow/replica/memory";
import { MeshTime } from "./mesh-time.ts";
import type { Topology } from "./mesh-topology.ts";

/** The time to notice a lost link of a topology and dial a replacement. */
const REPLACE_MS = 200;
const LATENCY_MIN_MS = 10;
const LATENCY_MAX_MS = 90;
/** A dial times out after this long when the network is down, as in production. */
const DIAL_TIMEOUT_MS = 5_000;
export const STARTED_AT = 1_000_000;

interface Wire {
  readonly from: SimulatedPeer;
  readonly to: SimulatedPeer;
  readonly toLink: number;
  readonly latencyMs: number;
  /** When the last frame arrives. Later frames must not overtake it. */
  lastAt: number;
}

export interface SimulatedPeer {
  readonly index: number;
  readonly url: string;
  readonly replica: Replica;
  readonly wires: Map<number, Wire>;
  /** The links that this peer considers open, and the peer at the other end of each. */
  readonly open: Map<number, SimulatedPeer>;
  inbox: Event[];
  wakeAt: number;
  alive: boolean;
  /** The number of dials in the current second, and which second that is. */
  dials: number;
  dialSecond: number;
}

export interface DialCounts {
  /** The most dials by one peer in one second. */
  perPeerMax: number;
  /** Dials by all peers, per second. */
  readonly bySecond: Map<number, number>;
}

export interface MeshWatcher {
  /** Called for every frame sent, including lost ones. */
  sent(from: SimulatedPeer, to: SimulatedPeer, frame: Uint8Array): void;
  /** Called for every frame delivered. */
  arrived(from: SimulatedPeer, to: SimulatedPeer, frame: Uint8Array): void;
  /** Called for the effects that a peer emits after a commit. */
  effect(peer: SimulatedPeer, effect: Effect, now: number): void;
}

export class Mesh {
  readonly time = new MeshTime();
  readonly peers: SimulatedPeer[] = [];
  /** While true, the network delivers nothing. */
  down = false;
  /** The share of frames that are lost. */
  loss = 0;
  /** The share by which a frame's latency may deviate from that of its link. */
  jitter = 0;
  dials: DialCounts = { perPeerMax: 0, bySecond: new Map() };
  readonly #random: () => number;
  readonly #byUrl = new Map<string, SimulatedPeer>();
  readonly #busy = new Set<SimulatedPeer>();
  readonly #watcher: MeshWatcher | undefined;
  #topology: Topology | undefined;
  #nextLink = 1;

  constructor(random: () => number, watcher?: MeshWatcher) {
    this.#random = random;
    this.#watcher = watcher;
  }

  /** Starts peers that do not dial. The topology links them, and replaces the links that they lose. */
  startLinked(count: number, topology: Topology): void {
    this.#topology = topology;
    for (let index = 0; index < count; index++) this.start(index, { peers: [], reachable: false });
    for (const [a, b] of topology.links) this.#join(this.peers[a]!, this.peers[b]!, this.#drawLatency());
  }

  /** Starts a peer. If it is not `reachable`, it has no address and cannot be dialled. */
  start(index: number, options: { readonly peers: readonly string[]; readonly reachable: boolean }): SimulatedPeer {
    const url = urlOf(index);
    const replica = new Replica({
      store: new MemoryStore({ peerId: index.toString(16).padStart(32, "0") as PeerId }),
      random: this.#random,
      processId: index.toString(16).padStart(16, "0") as ProcessId,
      clusterId: clusterIdOf("mesh"),
      addresses: options.reachable ? [url] : [],
      peers: options.peers,
      discovery: this.#topology === undefined,
      now: STARTED_AT + this.time.now,
    });
    const peer: SimulatedPeer = {
      ...{ index, url, replica, wires: new Map(), open: new Map(), inbox: [] },
      ...{ wakeAt: Number.POSITIVE_INFINITY, alive: true, dials: 0, dialSecond: 0 },
    };
    this.peers.push(peer);
    if (options.reachable) this.#byUrl.set(url, peer);
    this.#busy.add(peer);
    return peer;
  }

  run(ms: number): void {
    const until = this.time.now + ms;
    this.#stepBusy();
    while (this.time.step(until)) this.#stepBusy();
  }

  /** Stops peers and their links immediately, like killed processes. */
  kill(peers: readonly SimulatedPeer[]): void {
    for (const peer of peers) peer.alive = false;
    for (const peer of peers) {
      for (const link of peer.wires.keys()) this.#end(peer, link);
      this.#busy.delete(peer);
    }
  }

  clearDials(): void {
    this.dials = { perPeerMax: 0, bySecond: new Map() };
  }

  /** One step per peer is enough, because frames never arrive in the instant they are sent. */
  #stepBusy(): void {
    const busy = [...this.#busy];
    this.#busy.clear();
    for (const peer of busy) this.#step(peer);
  }

  /** Queues an event for a peer at the current time. */
  give(peer: SimulatedPeer, event: Event): void {
    if (!peer.alive) return;
    peer.inbox.push(event);
    this.#busy.add(peer);
  }

  #step(peer: SimulatedPeer): void {
    if (!peer.alive) return;
    const { replica, inbox } = peer;
    peer.inbox = [];
    for (const effect of replica.step(inbox, STARTED_AT + this.time.now)) this.#perform(peer, effect);
    const due = Math.max(Math.ceil(replica.nextDeadline() - STARTED_AT), this.time.now + 1);
    if (due >= peer.wakeAt && peer.wakeAt > this.time.now) return;
    peer.wakeAt = due;
    if (due === Number.POSITIVE_INFINITY) return;
    this.time.at(due, () => {
      if (peer.wakeAt !== due) return;
      peer.wakeAt = Number.POSITIVE_INFINITY;
      if (peer.alive) this.#busy.add(peer);
    });
  }

  #perform(peer: SimulatedPeer, effect: Effect): void {
    switch (effect.type) {
      case "dial":
        return this.#dial(peer, effect.url);
      case "send": {
        const wire = peer.wires.get(effect.link);
        if (wire !== undefined) for (const frame of effect.frames) this.#carry(wire, frame);
        return;
      }
      case "close-link":
        return this.#end(peer, effect.link);
      case "work":
        return this.time.at(this.time.now + 1, () =>
          this.give(peer, { type: "work-done", work: effect.work, result: doWork(effect.job) }),
        );
      case "observe": {
        const { fact } = effect;
        if (fact.kind === "link-up") peer.open.set(fact.link, peer.wires.get(fact.link)!.to);
        else if (fact.kind === "link-down") peer.open.delete(fact.link);
        return this.#watcher?.effect(peer, effect, this.time.now);
      }
      default:
        return this.#watcher?.effect(peer, effect, this.time.now);
    }
  }

  #dial(peer: SimulatedPeer, url: string): void {
    this.#countDial(peer);
    const other = this.#byUrl.get(url);
    const latencyMs = this.#drawLatency();
    const fail = (afterMs: number): void =>
      this.time.at(this.time.now + afterMs, () =>
        this.give(peer, { type: "dial-failed", url, code: "ETIMEDOUT", reason: "no answer" }),
      );
    if (this.down) return fail(DIAL_TIMEOUT_MS);
    this.time.at(this.time.now + 2 * latencyMs, () => {
      if (!peer.alive) return;
      if (this.down) return fail(DIAL_TIMEOUT_MS);
      if (other === undefined || !other.alive) return fail(0);
      this.#join(peer, other, latencyMs, url);
    });
  }

  #drawLatency(): number {
    return LATENCY_MIN_MS + this.#random() * (LATENCY_MAX_MS - LATENCY_MIN_MS);
  }

  #join(peer: SimulatedPeer, other: SimulatedPeer, latencyMs: number, dialled?: string): void {
    const [here, there] = [this.#nextLink++, this.#nextLink++];
    peer.wires.set(here, { from: peer, to: other, toLink: there, latencyMs, lastAt: 0 });
    other.wires.set(there, { from: other, to: peer, toLink: here, latencyMs, lastAt: 0 });
    this.give(peer, { type: "link-opened", link: here, dialled });
    this.give(other, { type: "link-opened", link: there, dialled: undefined });
  }

  #replaceLink(peer: SimulatedPeer): void {
    if (!peer.alive) return;
    const linked = new Set([...peer.wires.values()].map(({ to }) => to.index));
    const other = this.#topology?.replace(peer.index, linked, (index) => this.peers[index]!.alive);
    if (other !== undefined) this.#join(peer, this.peers[other]!, this.#drawLatency());
  }

  #countDial(peer: SimulatedPeer): void {
    const { dials } = this;
    const second = Math.floor(this.time.now / 1_000);
    if (peer.dialSecond !== second) Object.assign(peer, { dialSecond: second, dials: 0 });
    dials.perPeerMax = Math.max(dials.perPeerMax, ++peer.dials);
    dials.bySecond.set(second, (dials.bySecond.get(second) ?? 0) + 1);
  }

  /** Closes one end of a link. The other end is notified, unless the network is down. */
  #end(peer: SimulatedPeer, link: number): void {
    const wire = peer.wires.get(link);
    if (wire === undefined) return;
    peer.wires.delete(link);
    peer.open.delete(link);
    this.give(peer, { type: "link-closed", link, reason: "closed" });
    if (this.down) return;
    wire.lastAt = Math.max(wire.lastAt, this.time.now + wire.latencyMs);
    this.time.at(wire.lastAt, () => {
      if (!wire.to.wires.delete(wire.toLink)) return;
      this.give(wire.to, { type: "link-closed", link: wire.toLink, reason: "the other side is gone" });
      if (this.#topology !== undefined) this.time.at(this.time.now + REPLACE_MS, () => this.#replaceLink(wire.to));
    });
  }

  #carry(wire: Wire, frame: Uint8Array): void {
    const { from, to, toLink } = wire;
    this.#watcher?.sent(from, to, frame);
    if (this.down || (this.loss > 0 && this.#random() < this.loss)) return;
    const deviation = this.jitter === 0 ? 0 : this.jitter * (2 * this.#random() - 1);
    wire.lastAt = Math.max(wire.lastAt, this.time.now + wire.latencyMs * (1 + deviation));
    this.time.at(wire.lastAt, () => {
      if (this.down || !to.alive || !to.wires.has(toLink)) return;
      this.#watcher?.arrived(from, to, frame);
      this.give(to, { type: "link-frame", link: toLink, bytes: frame });
    });
  }
}

export function urlOf(index: number): string {
  return `ws://peer-${index}:1`;
}
