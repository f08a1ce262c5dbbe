/**
 * Notices the links that receive bytes but no whole frame, which are slow and not silent. It polls the TCP sockets,
 * because TLS reports nothing until a record of up to 16 KiB is complete, and that takes a minute at 2.4 kbit/s.
 */
import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { onInterval } from "../base/time/shared-timer.ts";
import { tcpOf } from "./tcp.ts";

/** How often the sockets of all links are checked for bytes of an incomplete frame. */
const ARRIVALS_POLL_MS = 2_000;

/** Calls `heard` after each interval in which bytes but no frame arrived, until the WebSocket closes. */
export function watchArrivals(
  webSocket: WebSocket,
  socket: Socket,
  heard: () => void,
  pollMs: number = ARRIVALS_POLL_MS,
): void {
  const tcp = tcpOf(socket);
  let bytes = tcp.bytesRead;
  let hasFrame = false;
  const check = (): void => {
    if (!hasFrame && tcp.bytesRead > bytes) heard();
    bytes = tcp.bytesRead;
    hasFrame = false;
  };
  // A proxy may send control frames of its own, which say nothing about the other peer.
  for (const event of ["message", "ping", "pong"]) webSocket.on(event, () => (hasFrame = true));
  webSocket.once("close", onInterval(pollMs, check));
}
