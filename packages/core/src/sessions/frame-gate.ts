/**
 * Size limit and backpressure for the incoming frames of a client WebSocket (RFC 6455, section 5.2).
 *
 * `ws` has one fixed size limit per server, and closes the connection when a message exceeds it. A Hocuspocus
 * connection needs more: the limit rises after authentication, and an oversized message must affect only its own
 * document. The gate therefore reads frame headers before `ws` does. It shortens an oversized message to its first
 * bytes, which name the document, and discards the rest without buffering it. `ws` still validates what it receives.
 */
import { SESSION_FRAME_BYTES_MAX, UNAUTHENTICATED_FRAME_BYTES_MAX } from "../base/limits.ts";

/**
 * How a connection's messages are read.
 *
 * - `unauthenticated`: messages above the small limit are truncated.
 * - `authenticating`: reading stops at a message above the small limit, until the mode changes.
 * - `paused`: reading stops at the next frame.
 * - `shared`: messages above the document limit are truncated.
 * - `single`: messages pass unchanged, and `ws` closes the connection if one exceeds the document limit.
 */
export type ReadMode = "unauthenticated" | "authenticating" | "paused" | "shared" | "single";

interface Header {
  readonly bytes: number;
  readonly payloadBytes: number;
  readonly isFinal: boolean;
  readonly isControl: boolean;
  readonly isMasked: boolean;
}

const FINAL = 0x80;
const CONTROL = 0x08;
const MASKED = 0x80;
const MASK_BYTES = 4;
const LENGTH_16 = 126;
const LENGTH_64 = 127;
/** Bytes kept of a truncated message: enough for a document name, a session id and the message type. */
const KEPT_BYTES = 1024;

export class FrameGate {
  mode: ReadMode = "unauthenticated";
  readonly #forward: (bytes: Buffer) => void;
  /** An incomplete header, or the rest of the chunk at which reading stopped. */
  #unread: Buffer | undefined;
  /** Bytes of the current frame that are still to be forwarded, and then discarded. */
  #toForward = 0;
  #toDiscard = 0;
  /** Size so far of a fragmented message; undefined between messages. */
  #messageBytes: number | undefined;
  #isTruncated = false;
  #bufferedBytes = 0;

  constructor(forward: (bytes: Buffer) => void) {
    this.#forward = forward;
  }

  /** True while the message that `ws` is delivering is only the beginning of what the client sent. */
  get isTruncated(): boolean {
    return this.#isTruncated;
  }

  /** How much `ws` holds of a message that is not complete yet. */
  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  /** Processes unread bytes and `chunk`. Returns false if reading has stopped; call again after a change of mode. */
  push(chunk?: Buffer): boolean {
    const unread = this.#unread;
    const bytes = unread !== undefined && chunk !== undefined ? Buffer.concat([unread, chunk]) : (unread ?? chunk);
    this.#unread = undefined;
    if (bytes === undefined) return true;
    for (let at = 0; at < bytes.length;) {
      if (this.#toForward > 0) {
        const count = Math.min(this.#toForward, bytes.length - at);
        this.#toForward -= count;
        const isWhole = this.#toForward === 0 && (this.#messageBytes === undefined || this.#isTruncated);
        this.#bufferedBytes = isWhole ? 0 : this.#bufferedBytes + count;
        this.#forward(count === bytes.length ? bytes : bytes.subarray(at, at + count));
        at += count;
      } else if (this.#toDiscard > 0) {
        const count = Math.min(this.#toDiscard, bytes.length - at);
        this.#toDiscard -= count;
        at += count;
      } else {
        const header = readHeader(bytes, at);
        if (header === undefined || this.#mustWait(header)) {
          this.#unread = Buffer.from(bytes.subarray(at));
          return header === undefined;
        }
        at += this.#beginFrame(header, bytes, at);
      }
    }
    return true;
  }

  #mustWait(header: Header): boolean {
    if (this.mode === "paused") return true;
    const isDiscarded = this.#isTruncated && this.#messageBytes !== undefined;
    return this.mode === "authenticating" && !isDiscarded && this.#isTooLarge(header);
  }

  #isTooLarge({ isControl, payloadBytes }: Header): boolean {
    if (isControl || this.mode === "single") return false;
    // No document is this large, so an unauthenticated sender is left to `ws`, which closes the connection at once.
    if (this.mode === "unauthenticated" && payloadBytes > SESSION_FRAME_BYTES_MAX) return false;
    return (this.#messageBytes ?? 0) + payloadBytes > this.#limit;
  }

  get #limit(): number {
    return this.mode === "shared" ? SESSION_FRAME_BYTES_MAX : UNAUTHENTICATED_FRAME_BYTES_MAX;
  }

  /** Decides what happens to a frame. Returns the number of bytes that it consumed itself. */
  #beginFrame(header: Header, bytes: Buffer, at: number): number {
    const { payloadBytes, isControl, isFinal } = header;
    const frameBytes = header.bytes + payloadBytes;
    const before = this.#messageBytes;
    if (isControl) {
      // Control frames between fragments count, because each buffered fragment keeps its whole chunk in memory.
      if (before !== undefined) this.#messageBytes = before + frameBytes;
      this.#toForward = frameBytes;
      return 0;
    }
    const isDiscarded = this.#isTruncated && before !== undefined;
    this.#isTruncated = isDiscarded || this.#isTooLarge(header);
    this.#messageBytes = isFinal ? undefined : (before ?? 0) + payloadBytes;
    if (isDiscarded) this.#toDiscard = frameBytes;
    else if (!this.#isTruncated) this.#toForward = frameBytes;
    else {
      this.#toForward = Math.max(0, Math.min(KEPT_BYTES, this.#limit - (before ?? 0)));
      this.#toDiscard = payloadBytes - this.#toForward;
      this.#forward(finalHeader(bytes.subarray(at, at + header.bytes), header.isMasked, this.#toForward));
      return header.bytes;
    }
    return 0;
  }
}

/** Returns undefined if the header is incomplete. */
function readHeader(bytes: Buffer, at: number): Header | undefined {
  if (bytes.length - at < 2) return undefined;
  const first = bytes[at]!;
  const second = bytes[at + 1]!;
  const length = second & ~MASKED;
  const isMasked = (second & MASKED) !== 0;
  const size = 2 + (length === LENGTH_64 ? 8 : length === LENGTH_16 ? 2 : 0) + (isMasked ? MASK_BYTES : 0);
  if (bytes.length - at < size) return undefined;
  let payloadBytes = length;
  if (length === LENGTH_16) payloadBytes = bytes.readUInt16BE(at + 2);
  else if (length === LENGTH_64) payloadBytes = Number(bytes.readBigUInt64BE(at + 2));
  return { bytes: size, payloadBytes, isFinal: (first & FINAL) !== 0, isControl: (first & CONTROL) !== 0, isMasked };
}

/** Rewrites a header so that its frame ends the message after `payloadBytes`. */
function finalHeader(original: Buffer, isMasked: boolean, payloadBytes: number): Buffer {
  const length = payloadBytes < LENGTH_16 ? [payloadBytes] : [LENGTH_16, payloadBytes >> 8, payloadBytes & 0xff];
  const header = Buffer.from([original[0]! | FINAL, ...length, ...(isMasked ? original.subarray(-MASK_BYTES) : [])]);
  if (isMasked) header[1]! |= MASKED;
  return header;
}
