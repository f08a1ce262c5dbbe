/** Closes a TCP connection with a reset. */
import type { Socket } from "node:net";

/**
 * Falls back to a plain close where a reset is unsafe. Node cannot reset a socket that is shutting down, and after
 * trying it never releases the socket, so the process spins instead of exiting (seen in 24.21: `uv_shutdown` conflicts
 * with `uv_tcp_close_reset`). A socket that is still connecting would queue every call.
 */
export function resetSocket(socket: Socket): void {
  if (socket.writableEnded || socket.connecting) socket.destroy();
  else socket.resetAndDestroy();
}
