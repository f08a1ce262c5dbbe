/**
 * A simulated network with TCP-like connections. Frames arrive in order, with a separate delay for each pair of hosts,
 * until the connection breaks and loses what is in transit. A partition holds frames back. They continue when it heals,
 * unless one end has closed by then.
 *
 * In adversarial mode, frames between peers are also lost, duplicated and reordered, which TCP never does. A frame
 * with a fragment or about revocations is only lost together with its connection, and no later frame overtakes it,
 * because the protocol relies on their order.
 */
import { REVOCATIONS_ROUND, decodeFrame } from "@yarrow/protocol";
import type { Message } from "@yarrow/protocol";
import { REVOCATIONS_PREFIX } from "@yarrow/replica";
import { Traffic } from "./checkers/traffic.ts";
import type { Counters } from "./counters.ts";
import type { LineSettings } from "./line.ts";
import { Line } from "./line.ts";
import type { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

/** The name of a host: a peer or a browser. */
export type HostName = string;

/** Callbacks for one end of a connection. `note` is metadata that the sender attached for the checkers. */
export interface Listener {
  readonly frame: (bytes: Uint8Array, note: number) => void;
  readonly closed: (code: number) => void;
  /** Called for each packet that does not complete its frame. */
  readonly heard?: () => void;
  readonly congested?: () => void;
  readonly drained?: () => void;
}

const NEAR_MS = [1, 3] as const;
const FAR_MS = [5, 80] as const;
const SATELLITE_MS = [200, 600] as const;

/** The RFC 6455 code for a connection that broke without a close frame. */
export const ABNORMAL = 1006;

interface Item {
  readonly bytes: Uint8Array | undefined;
  readonly note: number;
  readonly code: number;
  /** Set in adversarial mode if the frame must keep its place. */
  readonly needsOrder?: boolean;
}

export interface NetworkOptions {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly counters: Counters;
  readonly adversarial: boolean;
}

export class Network {
  readonly timeline: Timeline;
  readonly random: Random;
  readonly counters: Counters;
  adversarial: boolean;
  /** Counts frames between peers. */
  readonly traffic = new Traffic();
  /** Called for every frame between peers. */
  overhear: ((bytes: Uint8Array, from: HostName, to: HostName) => void) | undefined;
  /** Called for every frame that is sent twice. */
  duplicated: ((bytes: Uint8Array, from: HostName, to: HostName) => void) | undefined;
  /** One-way cuts: "from>to". */
  readonly #cuts = new Map<string, number>();
  readonly #delays = new Map<string, number>();
  readonly #lines = new Map<string, Line>();
  readonly #connections = new Set<Connection>();

  constructor({ timeline, random, counters, adversarial }: NetworkOptions) {
    this.timeline = timeline;
    this.random = random;
    this.counters = counters;
    this.adversarial = adversarial;
  }

  connect(from: HostName, to: HostName, betweenPeers: boolean): Connection {
    const connection = new Connection(this, from, to, betweenPeers);
    this.#connections.add(connection);
    return connection;
  }

  /** Makes all traffic between two hosts use a line with these settings. */
  addLine(one: HostName, other: HostName, settings: LineSettings): Line {
    const line = new Line(settings);
    this.#lines.set(`${one}>${other}`, line).set(`${other}>${one}`, line);
    return line;
  }

  line(from: HostName, to: HostName): Line | undefined {
    return this.#lines.size === 0 ? undefined : this.#lines.get(`${from}>${to}`);
  }

  /** Breaks all connections on a line, including those that are being set up. */
  dropLine(one: HostName, other: HostName): void {
    this.line(one, other)?.drop();
    for (const connection of this.between(one, other)) connection.break();
  }

  isCut(from: HostName, to: HostName): boolean {
    return this.#cuts.has(`${from}>${to}`);
  }

  /** Cuts one direction. Cuts of the same direction add up. */
  cut(from: HostName, to: HostName): void {
    const key = `${from}>${to}`;
    this.#cuts.set(key, (this.#cuts.get(key) ?? 0) + 1);
  }

  heal(from: HostName, to: HostName): void {
    const key = `${from}>${to}`;
    const left = (this.#cuts.get(key) ?? 0) - 1;
    if (left > 0) {
      this.#cuts.set(key, left);
      return;
    }
    this.#cuts.delete(key);
    for (const connection of [...this.#connections]) connection.release();
  }

  healAll(): void {
    this.#cuts.clear();
    for (const connection of [...this.#connections]) connection.release();
  }

  /** Connections between two places, in either direction. */
  between(one: HostName, other: HostName): Connection[] {
    return [...this.#connections].filter(
      ({ from, to }) => (from === one && to === other) || (from === other && to === one),
    );
  }

  all(): Connection[] {
    return [...this.#connections];
  }

  /** The delay of one frame, in milliseconds. */
  delay(from: HostName, to: HostName): number {
    const key = from < to ? `${from}>${to}` : `${to}>${from}`;
    const base = this.#delays.getOrInsertComputed(key, () => {
      const kind = this.random.between(1, 10);
      const [least, most] = kind <= 5 ? NEAR_MS : kind <= 9 ? FAR_MS : SATELLITE_MS;
      return this.random.between(least, most);
    });
    return base + (this.random.chance(0.2) ? this.random.exponential(base) : 0);
  }

  forget(connection: Connection): void {
    this.#connections.delete(connection);
  }
}

/** One direction of a connection. */
interface Way {
  readonly from: HostName;
  readonly to: HostName;
  listener: Listener | undefined;
  lastArrival: number;
  /** When the last frame that must keep its place arrives. No later frame arrives earlier. */
  barrierAt: number;
  bytesWaiting: number;
  congested: boolean;
  /** Frames held back by a partition or a paused reader. */
  readonly held: Item[];
  /** In the order of sending. A duplicated frame makes two trips. */
  readonly underWay: Set<{ readonly item: Item }>;
  reading: boolean;
  closed: boolean;
}

export class Connection {
  readonly from: HostName;
  readonly to: HostName;
  readonly #network: Network;
  readonly #ways: readonly [Way, Way];
  /** Above this many bytes in transit in one direction, the sender gets backpressure. */
  budgetBytes = Number.POSITIVE_INFINITY;
  #broken = false;
  #breaksInFrame = false;
  readonly betweenPeers: boolean;

  constructor(network: Network, from: HostName, to: HostName, betweenPeers: boolean) {
    this.betweenPeers = betweenPeers;
    this.from = from;
    this.to = to;
    this.#network = network;
    this.#ways = [createWay(from, to), createWay(to, from)];
  }

  get open(): boolean {
    return !this.#broken && !this.#ways[0].closed && !this.#ways[1].closed;
  }

  /** True while something holds frames back. */
  get stalled(): boolean {
    return this.#ways.some((way) => way.held.length > 0 || !this.#passes(way));
  }

  /** Sets the listener for one end. Side 0 is the caller. */
  listen(side: 0 | 1, listener: Listener): void {
    this.#ways[1 - side]!.listener = listener;
  }

  send(side: 0 | 1, bytes: Uint8Array, note = 0): void {
    const way = this.#ways[side];
    if (this.#broken || way.closed) return;
    this.#account(way, bytes.length, side);
    const { random, counters } = this.#network;
    if (this.betweenPeers) {
      this.#network.traffic.note(this.#network.timeline.now, way.from, way.to, bytes.length);
      this.#network.overhear?.(bytes, way.from, way.to);
    }
    const adversarial = this.#network.adversarial && this.betweenPeers;
    const needsOrder = adversarial && decodeFrame(bytes).some(reliesOnOrder);
    if (adversarial && random.chance(0.01)) {
      // Fragments have no offsets, because TCP loses one only together with all that follow it.
      if (needsOrder) return this.#breakInFrame(way);
      counters.framesDropped++;
      this.#account(way, -bytes.length, side);
      return;
    }
    if (this.#breaksInFrame) return this.#breakInFrame(way);
    const item = { bytes, note, code: 0, needsOrder };
    const isDisturbed = (): boolean => adversarial && random.chance(0.02) && !needsOrder;
    this.#schedule(way, side, item, isDisturbed());
    if (isDisturbed()) {
      counters.framesDuplicated++;
      this.#network.duplicated?.(bytes, way.from, way.to);
      this.#account(way, bytes.length, side);
      this.#schedule(way, side, item, true);
    }
  }

  /** Closes cleanly, after all frames already sent. */
  close(side: 0 | 1, code: number): void {
    const way = this.#ways[side];
    if (this.#broken || way.closed) return;
    way.closed = true;
    this.#schedule(way, side, { bytes: undefined, note: 0, code }, false);
    // The closing side receives nothing more.
    this.#ways[1 - side]!.listener = undefined;
  }

  /** Breaks the connection and loses frames in transit. Each end notices when it can. `gone` is a side that crashed. */
  break(gone?: 0 | 1): void {
    if (this.#broken) return;
    this.#network.counters.brokenConnections++;
    this.#broken = true;
    if (gone !== undefined) this.#ways[1 - gone]!.listener = undefined;
    let told = false;
    for (const side of [0, 1] as const) {
      const way = this.#ways[side];
      way.held.length = 0;
      way.closed = true;
      way.lastArrival = this.#network.timeline.now;
      if (way.listener === undefined) continue;
      told = true;
      this.#schedule(way, side, { bytes: undefined, note: 0, code: ABNORMAL }, false);
    }
    if (!told) this.#network.forget(this);
  }

  /** Breaks the connection in the middle of the next frame, which is lost. */
  breakInNextFrame(): void {
    this.#breaksInFrame = true;
  }

  #breakInFrame(way: Way): void {
    const { timeline, counters } = this.#network;
    counters.midFrameCuts++;
    this.#breaksInFrame = false;
    const breaksAt = timeline.now + Math.floor(this.#network.delay(way.from, way.to) / 2);
    timeline.at(breaksAt, () => this.break());
    // The frames that follow the lost one are lost too.
    way.lastArrival = Math.max(way.lastArrival, breaksAt);
    way.barrierAt = way.lastArrival;
  }

  /** Pauses or resumes a reader. Frames queue up while it is paused. */
  setReading(side: 0 | 1, reading: boolean): void {
    const way = this.#ways[1 - side]!;
    way.reading = reading;
    if (reading) this.release();
  }

  /** Delivers held frames that are no longer blocked. */
  release(): void {
    for (const side of [0, 1] as const) {
      const way = this.#ways[side];
      if (way.held.length === 0 || !this.#passes(way)) continue;
      // Later frames that are still under way start again too, or they would overtake the held ones.
      const items = [...way.held.splice(0), ...Array.from(way.underWay, ({ item }) => item)];
      way.underWay.clear();
      way.lastArrival = this.#network.timeline.now;
      for (const item of items) this.#schedule(way, side, item, false);
    }
  }

  #schedule(way: Way, side: 0 | 1, item: Item, outOfOrder: boolean): void {
    const { timeline, counters } = this.#network;
    const packets = this.#network.line(way.from, way.to)?.carry(way.from, item.bytes?.length ?? 0, timeline.now) ?? [];
    let arrival = packets.pop() ?? timeline.now + this.#network.delay(way.from, way.to);
    for (const time of packets) {
      timeline.at(time, () => {
        if (!this.#broken && this.#passes(way)) way.listener?.heard?.();
      });
    }
    if (outOfOrder) {
      counters.framesReordered++;
      arrival = Math.max(arrival + this.#network.random.between(1, 400), way.barrierAt);
    } else {
      arrival = Math.max(arrival, way.lastArrival);
      way.lastArrival = arrival;
      if (item.needsOrder) way.barrierAt = arrival;
    }
    const trip = { item };
    way.underWay.add(trip);
    timeline.at(arrival, () => {
      if (!way.underWay.delete(trip)) return;
      // What was under way when the connection broke is lost.
      if (!this.#broken || item.code === ABNORMAL) this.#arrive(way, side, item);
    });
  }

  #arrive(way: Way, side: 0 | 1, item: Item): void {
    if (way.held.length > 0 || !this.#passes(way)) {
      way.held.push(item);
      return;
    }
    const { listener } = way;
    if (item.bytes !== undefined) {
      this.#account(way, -item.bytes.length, side);
      listener?.frame(item.bytes, item.note);
      return;
    }
    way.listener = undefined;
    this.#network.forget(this);
    this.#ways[1 - side]!.closed = true;
    way.closed = true;
    listener?.closed(item.code);
  }

  #passes(way: Way): boolean {
    return way.reading && !this.#network.isCut(way.from, way.to);
  }

  #account(way: Way, bytes: number, side: 0 | 1): void {
    way.bytesWaiting += bytes;
    // The sender's listener is on the opposite direction.
    const sender = this.#ways[1 - side]!.listener;
    if (!way.congested && way.bytesWaiting > this.budgetBytes) {
      way.congested = true;
      sender?.congested?.();
    } else if (way.congested && way.bytesWaiting <= this.budgetBytes / 16) {
      way.congested = false;
      sender?.drained?.();
    }
  }
}

function createWay(from: HostName, to: HostName): Way {
  return {
    from,
    to,
    listener: undefined,
    lastArrival: 0,
    barrierAt: 0,
    bytesWaiting: 0,
    congested: false,
    held: [],
    underWay: new Set(),
    reading: true,
    closed: false,
  };
}

function reliesOnOrder(message: Message): boolean {
  if (message.type === "fragment" || message.type === "deflated") return true;
  if (message.type === "broadcast") return message.name.startsWith(REVOCATIONS_PREFIX);
  if (message.type === "documents") return message.documents.some(({ name }) => name.startsWith(REVOCATIONS_PREFIX));
  return "round" in message && message.round === REVOCATIONS_ROUND;
}
