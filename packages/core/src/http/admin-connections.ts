/**
 * The connection limit of the admin address. A connection beyond it is accepted only to be answered with 503, because
 * after a reset the caller cannot tell whether its write was stored.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { FileLimit } from "../base/files/file-limit.ts";
import { ADMIN_CONNECTIONS_MAX, ADMIN_REFUSAL_MS, ADMIN_REFUSALS_MAX } from "../base/limits.ts";
import { answerJson } from "../base/network/http-messages.ts";

const BUSY = {
  error: `the admin address already has ${ADMIN_CONNECTIONS_MAX} connections; nothing was changed`,
  code: "YARROW_PEER_BUSY",
  hint: "Send fewer requests at once, and repeat this one.",
};

export class AdminConnections {
  readonly #files: Pick<FileLimit, "admits">;
  readonly #served = new Set<Socket>();
  readonly #refused = new Set<Socket>();

  constructor(files: Pick<FileLimit, "admits"> = new FileLimit()) {
    this.#files = files;
  }

  add(socket: Socket): void {
    if (this.#served.size < ADMIN_CONNECTIONS_MAX) {
      this.#served.add(socket);
      socket.once("close", () => this.#served.delete(socket));
      return;
    }
    // A refusal must not take the file descriptors that the peer needs for its own work.
    if (this.#refused.size >= ADMIN_REFUSALS_MAX || this.#files.admits() !== "everybody") return void socket.destroy();
    this.#refused.add(socket);
    const timer = setTimeout(() => socket.destroy(), ADMIN_REFUSAL_MS).unref();
    socket.once("close", () => {
      clearTimeout(timer);
      this.#refused.delete(socket);
    });
  }

  serves({ socket }: IncomingMessage): boolean {
    return this.#served.has(socket);
  }
}

/** Answers a request beyond the limit, and closes its connection once the request has arrived. */
export function answerBusy(response: ServerResponse): void {
  response.shouldKeepAlive = false;
  answerJson(response, 503, BUSY, { "retry-after": "1" });
}
