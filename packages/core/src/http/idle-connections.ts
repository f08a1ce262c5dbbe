/** Closes a keep-alive connection only if it is really idle. */
import type { Socket } from "node:net";
import { setImmediate } from "../base/time/background.ts";

/**
 * A listener for an HTTP server's `timeout`. Timers run before sockets are read, so on a busy thread Node would reset a
 * connection whose next request has already arrived, and the caller could not tell whether its write was stored.
 */
export function closeIfIdle(socket: Socket): void {
  const { bytesRead } = socket;
  setImmediate(() => {
    if (socket.bytesRead === bytesRead) socket.destroy();
    // Bytes that complete no request must not keep the connection open. A request has set the timeout to 0.
    else socket.setTimeout(socket.timeout ?? 0);
  });
}
