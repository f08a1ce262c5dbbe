/**
 * The deadline of a congested session, which starts again whenever its client is seen to read. The system takes up to
 * megabytes from a socket at once, and some runtimes do not show it, so a large backlog also gets more time.
 */
import type { Socket } from "node:net";
import { SESSION_DRAIN_BYTES_PER_SECOND, SESSION_DRAIN_MS, SESSION_READING_MS } from "../base/limits.ts";
import { tcpOf } from "../links/tcp.ts";
import { Channel } from "./channel.ts";
import { isSending } from "./delivery-timer.ts";

export interface DrainListener {
  readonly reading: () => void;
  readonly expired: () => void;
}

export class DrainDeadline {
  readonly #deadline: NodeJS.Timeout;
  readonly #check: NodeJS.Timeout;

  constructor(socket: Socket | Channel, { reading, expired }: DrainListener) {
    const waitMs = SESSION_DRAIN_MS + (socket.writableLength / SESSION_DRAIN_BYTES_PER_SECOND) * 1_000;
    let before = bytesTakenFrom(socket);
    let elapsedMs = 0;
    this.#deadline = setTimeout(expired, waitMs);
    this.#check = setInterval(() => {
      const taken = bytesTakenFrom(socket);
      elapsedMs += SESSION_READING_MS;
      if (!isSending(taken - before, elapsedMs)) return;
      before = taken;
      elapsedMs = 0;
      this.#deadline.refresh();
      reading();
    }, SESSION_READING_MS);
  }

  stop(): void {
    clearTimeout(this.#deadline);
    clearInterval(this.#check);
  }
}

/** A socket's own `writableLength` changes only when a whole write is done. */
function bytesTakenFrom(socket: Socket | Channel): number {
  if (socket instanceof Channel) return socket.traffic.bytesSent;
  const { _handle: handle } = tcpOf(socket) as { _handle?: { bytesWritten: number; writeQueueSize?: number } | null };
  return handle?.writeQueueSize === undefined ? 0 : handle.bytesWritten - handle.writeQueueSize;
}
