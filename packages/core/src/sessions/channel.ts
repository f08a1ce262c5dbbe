/**
 * One session on a shared connection. To `SessionSockets` it is both the WebSocket and its socket, so such a session has
 * the same backpressure, limits and closing handshake as one with a connection of its own.
 */
import { EventEmitter } from "node:events";
import { MESSAGE } from "@yarrow/client/wire";
import type { Multiplexer } from "@yarrow/client/wire";
import { payloadOf } from "@yarrow/relay";
import { WebSocket } from "ws";
import { SESSION_FRAME_BYTES_MAX } from "../base/limits.ts";
import { UPLOAD_SMALL_BYTES, uploads } from "../base/memory/upload-budget.ts";
import type { Upload } from "../base/memory/upload-budget.ts";
import { truncateReason } from "../base/network/web-sockets.ts";
import type { Probes } from "./probes.ts";
import { CLOSE_TRY_LATER } from "./rejections.ts";

const CLOSE_ABNORMAL = 1006;

/** What has crossed a connection. Its channels take turns, so each of them is moving while these numbers grow. */
export interface Traffic {
  /** Only its growth matters: a batch can count both while it arrives and afterwards. */
  readonly bytesRead: number;
  /** The bytes that the client has made room for by reading. */
  readonly bytesSent: number;
}

export class Channel extends EventEmitter {
  readonly backsOff = true;
  readonly path: string;
  readyState: WebSocket["readyState"] = WebSocket.OPEN;
  /** Bytes that wait for the connection's window. */
  writableLength = 0;
  readonly traffic: Traffic;
  /** Those of the connection. A channel cannot be pinged, but its client's first message answers its acceptance. */
  readonly probes: Probes;
  /** The user whose share of the upload budget this channel uses. */
  user = "";
  /** False for a stock provider over HTTP. */
  isYarrowClient = false;
  readonly #id: number;
  readonly #multiplexer: Multiplexer;
  /** The fragments of the message that is arriving. Undefined after a message has exceeded the size limit. */
  #parts: Buffer[] | undefined = [];
  #partsBytes = 0;
  #upload: Upload | undefined;
  /** Undefined once the client has sent something. */
  #acceptedAt: number | undefined = performance.now();

  constructor(id: number, name: string, multiplexer: Multiplexer, traffic: Traffic, probes: Probes) {
    super();
    this.#id = id;
    this.path = encodeURIComponent(name);
    this.#multiplexer = multiplexer;
    this.traffic = traffic;
    this.probes = probes;
  }

  get bytesRead(): number {
    return this.traffic.bytesRead;
  }

  get writable(): boolean {
    return this.readyState === WebSocket.OPEN;
  }

  /** Handles a fragment from the client. Returns false if it takes its message over the size limit. */
  receive(fragment: Uint8Array, isLast: boolean): boolean {
    if (this.#parts === undefined) return true;
    if (this.#acceptedAt !== undefined) this.probes.answeredSince(this.#acceptedAt);
    this.#acceptedAt = undefined;
    this.#partsBytes += fragment.length;
    if (this.#partsBytes > SESSION_FRAME_BYTES_MAX) {
      this.#discard();
      return false;
    }
    // Copied, because a view would keep the frames of other channels in memory. So would a part of Node's pool.
    this.#parts.push(isLast ? Buffer.from(fragment) : Buffer.from(new Uint8Array(fragment).buffer));
    if (!isLast) {
      if (this.#partsBytes > UPLOAD_SMALL_BYTES) this.#charge();
      return true;
    }
    this.#upload?.complete();
    this.#upload?.release();
    this.#upload = undefined;
    const parts = this.#parts.splice(0);
    this.#partsBytes = 0;
    this.emit("message", parts.length === 1 ? parts[0] : Buffer.concat(parts), true);
    return true;
  }

  /** Sends the payload of a WebSocket frame, which is the form in which the relay builds its messages. */
  write(frame: Uint8Array): void {
    const payload = payloadOf(frame);
    this.writableLength += payload.length;
    this.#multiplexer.send(this.#id, MESSAGE, payload);
  }

  /** See `Multiplexer.overtake`. */
  overtake(message: Uint8Array): boolean {
    return this.writable && this.#multiplexer.overtake(this.#id, message);
  }

  /** Some of the written bytes have left the queue. */
  sent(bytes: number): void {
    this.writableLength -= bytes;
    if (this.writableLength === 0) this.emit("drain");
  }

  /** The connection has one heartbeat for all of its channels. */
  ping(): void {
    queueMicrotask(() => this.emit("pong"));
  }

  /** Begins the closing handshake. Messages are still received until the client has answered. */
  close(code: number, reason: string): void {
    if (this.readyState !== WebSocket.OPEN) return;
    this.readyState = WebSocket.CLOSING;
    this.#multiplexer.close(this.#id, closePayload(code, reason));
  }

  terminate(code: number = CLOSE_ABNORMAL): void {
    this.close(CLOSE_ABNORMAL, "");
    // Like a socket, it reports the close later, because the caller may be iterating over sessions.
    queueMicrotask(() => this.end(code));
  }

  /** The client has closed the channel, or the connection has ended. */
  end(code: number): void {
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.CLOSED;
    this.#discard();
    this.emit("close", code);
  }

  /** A channel cannot wait for memory without stopping the others on its connection, so its client retries instead. */
  #charge(): void {
    const refuse = (): void => {
      this.#discard();
      this.close(CLOSE_TRY_LATER, "no memory for more large messages now; try again");
      this.terminate();
    };
    this.#upload ??= uploads.begin(this.user, { resume: () => undefined, refuse });
    if (!this.#upload.grow(this.#partsBytes)) refuse();
  }

  #discard(): void {
    this.#parts = undefined;
    this.#upload?.release();
  }
}

export function closePayload(code: number, reason: string): Buffer {
  return Buffer.from(JSON.stringify([code, truncateReason(reason)]));
}
