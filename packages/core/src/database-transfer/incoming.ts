/** The receiver's end of a transfer's connection: reads its frames in order, with backpressure and timeouts. */
import { on } from "node:events";
import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { TRANSFER_FRAMES_BUFFERED_MAX, TRANSFER_MS_MAX } from "./limits.ts";
import { parseMessage } from "./messages.ts";
import type { TransferMessage } from "./messages.ts";
import { BEATS_PER_STALL, watchStall } from "./stall.ts";

export type Frame = Exclude<TransferMessage, { type: "working" }> | { readonly type: "bytes"; readonly bytes: Buffer };

export class Incoming {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #frames: AsyncIterator<unknown[], undefined>;
  readonly #stallMs: number;
  readonly #deadline: NodeJS.Timeout;
  #nextPong: NodeJS.Timeout | undefined;
  /** Why the connection has ended. The first reason counts. */
  #failure: string | undefined;

  /** The WebSocket must be paused. */
  constructor(webSocket: WebSocket, socket: Socket, stallMs: number) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#stallMs = stallMs;
    // A giver that does not ask may close its socket early. A pong would then reset it, and discard the bytes under way.
    webSocket.once("ping", () => socket.on("data", () => this.#reportProgress()));
    webSocket.once("close", (_code, reason) => {
      this.#failure ??= reason.length > 0 ? `the other peer gave up: ${reason.toString()}` : "the connection was lost";
    });
    this.#frames = on(webSocket, "message", { close: ["close"], highWaterMark: TRANSFER_FRAMES_BUFFERED_MAX });
    this.#deadline = setTimeout(() => this.#fail(`it took longer than ${TRANSFER_MS_MAX} ms`), TRANSFER_MS_MAX);
    webSocket.resume();
  }

  /** Rejects if the connection ends or stalls first. */
  async next(): Promise<Frame> {
    for (;;) {
      const onStall = (): void => this.#fail(`nothing arrived for ${this.#stallMs} ms`);
      const stopWatching = watchStall(this.#socket, "data", this.#stallMs, onStall);
      const { done, value } = await this.#frames.next().finally(stopWatching);
      if (done === true) throw new Error(this.#failure);
      const [bytes, isBinary] = value as [Buffer, boolean];
      if (isBinary) return { type: "bytes", bytes };
      const message = parseMessage(bytes.toString());
      if (message.type !== "working") return message;
    }
  }

  close(): void {
    clearTimeout(this.#deadline);
    clearTimeout(this.#nextPong);
    this.#webSocket.terminate();
  }

  #reportProgress(): void {
    this.#nextPong ??= setTimeout(() => {
      this.#nextPong = undefined;
      this.#webSocket.pong();
    }, this.#stallMs / BEATS_PER_STALL);
  }

  #fail(reason: string): void {
    this.#failure ??= reason;
    this.close();
  }
}
