/** A TCP proxy with the speed and the round trip of a device's line. It follows the global timers, real or fake. */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { onTestFinished } from "vitest";
import type { Peer } from "@yarrow/core/src/api/peer.ts";

export interface LineOptions {
  /** In each direction, for all connections together. */
  readonly kbits: number;
  readonly roundTripMs: number;
  /** What a new connection costs before its first byte leaves. The default is that of TCP and TLS 1.3. */
  readonly handshakeTrips?: number;
  /** With `http`, the line refuses WebSockets. */
  readonly transport?: "websocket" | "http";
}

export const STEP_MS = 50;
const PACKET_BYTES = 1_400;
const SOCKET_BUFFER_BYTES = 65_536;

/** One direction of one connection. */
interface Flow {
  readonly from: Socket;
  readonly to: Socket;
  readonly startsAt: number;
  waiting: Buffer;
}

export class Line {
  url = "";
  /** A dead line accepts connections and carries nothing. */
  isDead = false;
  connections = 0;
  /** The method and URL of each request. */
  readonly requests: string[] = [];
  readonly up = new Direction();
  readonly down = new Direction();
  readonly #options: LineOptions;

  static async to(peer: Pick<Peer, "url">, options: LineOptions): Promise<Line> {
    const line = new Line(options);
    const sockets = new Set<Socket>();
    const server = createServer({ noDelay: true }, (device) => {
      const far = connect({ port: Number(new URL(peer.url!).port), host: "127.0.0.1", noDelay: true });
      for (const socket of [device, far]) sockets.add(socket.on("error", () => {}));
      line.#join(device, far);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    line.url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
    let steppedAt = performance.now();
    const timer = setInterval(() => {
      const bytes = (options.kbits / 8) * (performance.now() - steppedAt);
      steppedAt = performance.now();
      if (!line.isDead) for (const direction of [line.up, line.down]) direction.carry(bytes, options.roundTripMs / 2);
    }, STEP_MS);
    onTestFinished(() => {
      clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    return line;
  }

  constructor(options: LineOptions) {
    this.#options = options;
  }

  #join(device: Socket, peer: Socket): void {
    const { roundTripMs, handshakeTrips = 2, transport } = this.#options;
    const startsAt = performance.now() + handshakeTrips * roundTripMs;
    this.connections++;
    device.on("data", (chunk) => {
      const head = chunk.toString("latin1", 0, 2_000);
      this.requests.push(...(/^[A-Z]+ \S+(?= HTTP\/1\.1\r\n)/.exec(head) ?? []));
      if (transport === "http" && /^upgrade: websocket/im.test(head)) device.destroy();
    });
    this.up.add({ from: device, to: peer, startsAt, waiting: Buffer.alloc(0) });
    this.down.add({ from: peer, to: device, startsAt, waiting: Buffer.alloc(0) });
  }
}

class Direction {
  /** The bytes that have crossed. */
  bytes = 0;
  /** The first one has the next turn. */
  readonly #flows = new Set<Flow>();
  readonly #travelling: { readonly arrivesAt: number; readonly arrive: () => void }[] = [];

  add(flow: Flow): void {
    this.#flows.add(flow);
    flow.from.on("data", (chunk) => {
      if (flow.from.destroyed) return;
      flow.waiting = Buffer.concat([flow.waiting, chunk]);
      if (flow.waiting.length > SOCKET_BUFFER_BYTES) flow.from.pause();
    });
  }

  /** Connections take turns, a packet each. */
  carry(bytes: number, delayMs: number): void {
    const now = performance.now();
    const travel = (arrive) => this.#travelling.push({ arrivesAt: now + delayMs, arrive });
    let left = Math.floor(bytes);
    for (const flow of this.#flows) {
      if (left === 0) break;
      if (flow.startsAt > now) continue;
      if (flow.to.destroyed || (flow.from.destroyed && flow.waiting.length === 0)) {
        this.#flows.delete(flow);
        travel(() => flow.to.destroySoon());
        continue;
      }
      const packet = flow.waiting.subarray(0, Math.min(left, PACKET_BYTES));
      if (packet.length === 0) continue;
      flow.waiting = flow.waiting.subarray(packet.length);
      if (flow.waiting.length <= SOCKET_BUFFER_BYTES) flow.from.resume();
      left -= packet.length;
      this.bytes += packet.length;
      travel(() => flow.to.writable && flow.to.write(packet));
      this.#flows.delete(flow);
      this.#flows.add(flow);
    }
    while (this.#travelling[0]?.arrivesAt <= now) this.#travelling.shift()!.arrive();
  }
}
