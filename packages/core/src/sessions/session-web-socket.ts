/**
 * A client's WebSocket, with the limits that apply from the upgrade on: before authentication, as one session, or
 * shared by many documents. It accepts only small messages until {@link SessionWebSocket.read} says otherwise. A
 * large message counts against the upload budget while it arrives.
 */
import type { Duplex, Writable } from "node:stream";
import { nextTurn } from "../base/time/background.ts";
import { CLOSE_TIMEOUT_MS, SESSION_ANSWERS_UNREAD_MAX, SESSION_BUFFER_BYTES_MAX } from "../base/limits.ts";
import { inTurn } from "../base/concurrency/turns.ts";
import { UPLOAD_SMALL_BYTES, uploads } from "../base/memory/upload-budget.ts";
import type { Upload, UploadRefusal } from "../base/memory/upload-budget.ts";
import { WebSocket } from "../base/network/ws-library.ts";
import { FrameGate } from "./frame-gate.ts";
import type { ReadMode } from "./frame-gate.ts";
import { Probes } from "./probes.ts";
import { CLOSE_TOO_LARGE, CLOSE_TRY_LATER } from "./rejections.ts";

export class SessionWebSocket extends WebSocket {
  /** True for a bridge's session, which represents all clients of the other server. */
  isBridge = false;
  /** The document name as it was written in the URL path. */
  path: string | undefined;
  /** The client backs off by itself after a rejection, so the peer never delays one. */
  backsOff = false;
  /** The user whose share of the upload budget this connection uses. */
  user = "";
  /** Resolves when the engine has stored the messages received so far. */
  committed: () => Promise<void> = nextTurn;
  /** Called with the size of each chunk that leaves a message incomplete. */
  arriving: ((bytes: number) => void) | undefined;
  readonly probes: Probes = new Probes();
  #unreadAnswers = 0;
  #unreadBytes = 0;
  #gate: FrameGate | undefined;
  /** Reading is paused by the gate (`#isStopped`) or by the upload budget (`#isWaiting`). */
  #isStopped = false;
  #isWaiting = false;
  #upload: Upload | undefined;

  constructor(...given: unknown[]) {
    super(...(given as ConstructorParameters<typeof WebSocket>));
    // An invalid frame can arrive before a session has taken over, and an unhandled error would crash the process.
    this.on("error", () => undefined);
    this.once("open", () => {
      this.#installGate();
      this.#paceEnd();
    });
    this.on("message", () => this.#endUpload());
    this.on("pong", (payload) => this.probes.ponged(payload));
    this.once("close", () => this.#upload?.release());
  }

  /** True during a `message` event if the message exceeded the size limit and only its beginning was kept. */
  get isTruncated(): boolean {
    return this.#gate?.isTruncated === true;
  }

  get readMode(): ReadMode {
    return this.#gate?.mode ?? "unauthenticated";
  }

  /** Changes how messages are read. Messages that were held back may be delivered before this returns. */
  read(mode: ReadMode): void {
    if (this.#gate === undefined) return;
    this.#gate.mode = mode;
    if (!this.#isStopped) return;
    this.#isStopped = false;
    if (!this.#isWaiting) this.resume();
    this.#push(this.#gate);
  }

  /** Sends a message that bypasses the relay's backpressure. A client that keeps asking and never reads is cut off. */
  answer(message: Uint8Array): void {
    this.#unreadAnswers = this.bufferedAmount === 0 ? 0 : this.#unreadAnswers + 1;
    this.#unreadBytes = this.bufferedAmount === 0 ? 0 : this.#unreadBytes + message.length;
    if (this.#unreadAnswers > SESSION_ANSWERS_UNREAD_MAX || this.#unreadBytes > SESSION_BUFFER_BYTES_MAX)
      this.terminate();
    else this.send(message);
  }

  /** Sends 4413 where `ws` would send 1009, which providers would retry forever. */
  override close(code?: number, reason?: string | Buffer): void {
    if (code === 1009) super.close(CLOSE_TOO_LARGE, "frame too large");
    else super.close(code, reason);
  }

  /** `ws` has no public hook between the socket and its parser, so this wraps the parser's `write`. */
  #installGate(): void {
    const receiver = (this as unknown as { readonly _receiver: Writable })._receiver;
    const write = receiver.write.bind(receiver);
    const gate = new FrameGate((bytes) => void (receiver.writable && write(bytes)));
    this.#gate = gate;
    // The parser is synchronous without compression, so it never needs backpressure of its own.
    receiver.write = (chunk: Buffer): boolean => {
      this.#push(gate, chunk);
      return true;
    };
  }

  /** Tearing down a socket costs far more than noticing its end, so the listener of `ws` waits for its turn. */
  #paceEnd(): void {
    const socket = (this as unknown as { readonly _socket: Duplex })._socket;
    const onEnd = socket.listeners("end").at(-1) as () => void;
    socket.off("end", onEnd).on("end", () => inTurn(() => socket.destroyed || onEnd.call(socket)));
  }

  #push(gate: FrameGate, chunk?: Buffer): void {
    if (!gate.push(chunk)) {
      this.#isStopped = true;
      this.pause();
    }
    if (chunk !== undefined && gate.bufferedBytes > 0) this.arriving?.(chunk.length);
    if (gate.bufferedBytes <= UPLOAD_SMALL_BYTES || this.readyState === WebSocket.CLOSED) return;
    this.#upload ??= uploads.begin(this.user, { resume: () => this.#resume(), refuse: (why) => this.#refuse(why) });
    if (this.#upload.grow(gate.bufferedBytes)) return;
    this.#isWaiting = true;
    this.pause();
  }

  /** The message keeps its memory until it is stored. Otherwise messages would pile up behind a busy disk. */
  #endUpload(): void {
    const upload = this.#upload;
    if (upload === undefined) return;
    this.#upload = undefined;
    upload.complete();
    void this.committed().then(() => upload.release());
    this.#resume();
  }

  #resume(): void {
    this.#isWaiting = false;
    if (!this.#isStopped) this.resume();
  }

  /** Reading stays paused, so the client's close frame never arrives. Providers reconnect and send the update again. */
  #refuse(why: UploadRefusal): void {
    this.#isWaiting = true;
    this.pause();
    const reason =
      why === "stalled" ? "a large message stalled while others were waiting" : "no memory for more large messages now";
    this.close(CLOSE_TRY_LATER, `${reason}; try again`);
    setTimeout(() => this.terminate(), CLOSE_TIMEOUT_MS).unref();
  }
}
