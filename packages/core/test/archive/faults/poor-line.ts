/** A TCP proxy on loopback, as the line to a bucket. */
import { once } from "node:events";
import net from "node:net";
import { onTestFinished } from "vitest";

/** All connections share this speed while the line is slow: 256 kbit/s. */
const SLOW_BYTES_PER_MS = 32;
/** The share of packets at which a failing line drops its connection, before or after the store has acted. */
const DROPPED_SHARE = 0.2;

export class PoorLine {
  endpoint;
  /** Sees each packet to the store, before the line's state applies to it. */
  onRequest = () => {};
  #state = "good";
  #freeAtMs = 0;
  readonly #random;
  readonly #sockets = new Set();

  static async to(endpoint, random) {
    const line = new PoorLine(random);
    const server = net.createServer({ noDelay: true }, (near) => line.#connect(near, Number(new URL(endpoint).port)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => {
      server.close();
      line.#dropAll();
    });
    line.endpoint = `http://127.0.0.1:${server.address().port}`;
    return line;
  }

  constructor(random) {
    this.#random = random;
  }

  /** `good`, `slow`, `silent` or `failing`. Connections do not survive a silence. */
  become(state) {
    if (this.#state === "silent" && state !== "silent") this.#dropAll();
    this.#state = state;
  }

  #connect(near, port) {
    const far = net.connect({ port, host: "127.0.0.1", noDelay: true });
    near.on("data", (packet) => this.onRequest(packet.toString("latin1")));
    this.#carry(near, far);
    this.#carry(far, near);
  }

  #carry(from, to) {
    this.#sockets.add(from);
    let delivered = Promise.resolve();
    from.on("error", () => undefined);
    from.on("close", () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    from.on("data", (packet) => {
      if (this.#state === "silent") return;
      if (this.#state === "failing" && this.#random.chance(DROPPED_SHARE)) return void from.destroy();
      const passed = this.#state === "slow" ? this.#pass(packet.length) : undefined;
      delivered = Promise.all([delivered, passed]).then(() => void to.write(packet));
    });
  }

  #pass(bytes) {
    this.#freeAtMs = Math.max(this.#freeAtMs, performance.now()) + bytes / SLOW_BYTES_PER_MS;
    return new Promise((resolve) => setTimeout(resolve, Math.max(0, this.#freeAtMs - performance.now())));
  }

  #dropAll() {
    for (const socket of this.#sockets) socket.destroy();
  }
}
