/**
 * Notices the links that receive bytes but no whole frame, which are slow and not silent. It polls the TCP sockets,
 * because TLS reports nothing until a record of up to 16 KiB is complete, and that takes a minute at 2.4 kbit/s.
 */
import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { tcpOf } from "./tcp.ts";

/** How often the sockets of all links are checked for bytes of an incomplete frame. */
const ARRIVALS_POLL_MS = 2_000;

export class Arrivals {
  readonly #checks = new Set<() => void>();
  readonly #pollMs: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(pollMs: number = ARRIVALS_POLL_MS) {
    this.#pollMs = pollMs;
  }

  /** Calls `heard` after each interval in which bytes but no frame arrived, until the WebSocket closes. */
  watch(webSocket: WebSocket, socket: Socket, heard: () => void): void {
    const tcp = tcpOf(socket);
    let bytes = tcp.bytesRead;
    let hasFrame = false;
    const check = (): void => {
      if (!hasFrame && tcp.bytesRead > bytes) heard();
      bytes = tcp.bytesRead;
      hasFrame = false;
    };
    this.#checks.add(check);
    this.#timer ??= setInterval(() => this.#checks.forEach((one) => one()), this.#pollMs).unref();
    // A proxy may send control frames of its own, which say nothing about the other peer.
    for (const event of ["message", "ping", "pong"]) webSocket.on(event, () => (hasFrame = true));
    webSocket.once("close", () => {
      this.#checks.delete(check);
      if (this.#checks.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    });
  }
}
