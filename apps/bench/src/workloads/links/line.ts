/** A TCP relay on loopback with a rate and a round-trip time. It carries and counts only the payload. */
import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { pause } from "../../waiting.ts";

export interface LineQuality {
  /** Kilobits per second in each direction, for all connections together. */
  readonly kbit?: number;
  readonly roundTripMs?: number;
  /** All connections break at this interval, counted from the first one. */
  readonly dropMs?: number;
}

const SEGMENT_BYTES = 1_400;
/** Timers fire late, so this much unused time carries over. */
const CARRY_MS = 20;

export class Line implements Disposable {
  readonly #server = createServer({ noDelay: true, allowHalfOpen: true });
  readonly #sockets = new Set<Socket>();
  readonly #quality: LineQuality;
  readonly #freeAt = { up: 0, down: 0 };
  #drops: NodeJS.Timeout | undefined;
  #startedAt: number | undefined;
  bytes = 0;

  private constructor(quality: LineQuality) {
    this.#quality = quality;
  }

  static async to(port: number, quality: LineQuality = {}): Promise<Line> {
    const line = new Line(quality);
    line.#server.on("connection", (near) => line.#join(near, port)).listen(0, "127.0.0.1");
    await once(line.#server, "listening");
    return line;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The time since the first connection. */
  get seconds(): number {
    return this.#startedAt === undefined ? 0 : (performance.now() - this.#startedAt) / 1_000;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#drops);
    this.#server.close();
    this.#cut();
  }

  #cut(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  #join(near: Socket, port: number): void {
    const { dropMs } = this.#quality;
    this.#startedAt ??= performance.now();
    if (dropMs !== undefined) this.#drops ??= setInterval(() => this.#cut(), dropMs);
    const far = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
    this.#carry(near, far, "up");
    this.#carry(far, near, "down");
  }

  #carry(from: Socket, to: Socket, way: "up" | "down"): void {
    const { kbit = Number.POSITIVE_INFINITY, roundTripMs = 0 } = this.#quality;
    const deliver = (action: () => void): void => void setTimeout(action, roundTripMs / 2);
    const send = async (chunk: Buffer): Promise<void> => {
      for (let at = 0; at < chunk.length && !to.destroyed; at += SEGMENT_BYTES) {
        const segment = chunk.subarray(at, at + SEGMENT_BYTES);
        const now = performance.now();
        this.#freeAt[way] = Math.max(this.#freeAt[way], now - CARRY_MS) + (8 * segment.length) / kbit;
        if (this.#freeAt[way] > now) await pause(this.#freeAt[way] - now);
        this.bytes += segment.length;
        deliver(() => to.write(segment));
      }
    };
    // TCP's own handshake takes the first round trip.
    let queue = pause(roundTripMs);
    this.#sockets.add(from);
    from.on("data", (chunk: Buffer) => (queue = queue.then(() => send(chunk))));
    from.on("end", () => void queue.then(() => deliver(() => to.end())));
    from.on("error", () => to.destroy());
  }
}
