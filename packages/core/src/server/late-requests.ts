/**
 * Lets a peer that is asked to stop answer the requests that have just arrived. A proxy cannot pass those to another
 * peer any more, so a rolling restart would otherwise fail them. An older request is a long poll or a slow upload, and
 * does not delay the stop. The exception is a proxy's write that has arrived completely, which on a busy machine can
 * take longer, and which the proxy must not repeat.
 */
import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { nextTurn, sleep } from "../base/time/background.ts";
import { LATE_WRITE_MS } from "../base/limits.ts";
import { performance } from "../base/time/performance.ts";

const POLL_MS = 5;
/** In a longer turn of the event loop, connections are likely to have arrived since the port was polled. */
const QUIET_TURN_MS = 0.2;

export class LateRequests {
  /** The latest request of each connection. It has no response while it is still being received. */
  readonly #latest = new Map<Socket, { readonly sinceMs: number; readonly response: ServerResponse | undefined }>();
  readonly #waitMs: number;
  #connections = 0;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  add(socket: Socket, response?: ServerResponse): void {
    if (response === undefined) this.#connections++;
    if (!socket.destroyed) this.#latest.set(socket, { sinceMs: performance.now(), response });
  }

  delete(socket: Socket): void {
    this.#latest.delete(socket);
  }

  get hasUnanswered(): boolean {
    const youngMs = performance.now() - this.#waitMs;
    return [...this.#latest.values()].some(
      ({ sinceMs, response }) => sinceMs > youngMs && response?.headersSent !== true,
    );
  }

  /**
   * Resolves after a short turn of the event loop without a new connection. Closing a port resets the connections that
   * wait to be accepted, although their requests have been sent, and Node accepts only one in each turn.
   */
  async accepted(): Promise<void> {
    const deadline = performance.now() + this.#waitMs;
    // The current turn may already have polled the port.
    await nextTurn();
    while (performance.now() < deadline) {
      const [before, beganMs] = [this.#connections, performance.now()];
      await nextTurn();
      if (this.#connections === before && performance.now() - beganMs < QUIET_TURN_MS) return;
    }
  }

  async answered(isBehindProxy: boolean): Promise<void> {
    // Open connections can keep bringing new requests.
    const deadline = performance.now() + this.#waitMs;
    const writeDeadline = performance.now() + LATE_WRITE_MS;
    while (this.hasUnanswered && performance.now() < deadline) await sleep(POLL_MS);
    if (!isBehindProxy) return;
    const writes = [...this.#latest.values()].map(({ response }) => response);
    while (writes.some(isRunningWrite) && performance.now() < writeDeadline) await sleep(POLL_MS);
  }
}

function isRunningWrite(response: ServerResponse | undefined): boolean {
  if (response === undefined || response.headersSent || response.destroyed) return false;
  const { complete, method, url = "" } = response.req;
  const isLongPoll = /[?&]waitMs=/.test(url);
  return complete && method !== "GET" && !isLongPoll;
}
