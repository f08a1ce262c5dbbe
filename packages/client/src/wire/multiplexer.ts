/**
 * The framing that carries many sessions, called channels, over one connection. The client and the peer both use it.
 * A client opens a channel with `OPEN` and the JSON `[name, token]`, and the peer accepts it with an empty `OPEN`.
 * Messages are those of y-websocket. Either side ends it with `CLOSE`, to which the peer adds `[code, reason]`.
 *
 * A client offers pacing with a third element, `1`, and the peer agrees with that byte in its `OPEN`. Both ends then answer
 * an empty `ACK`, and accept short fragments and `AHEAD`. The caller's identity (`identity.ts`) follows that byte.
 * `HttpSocket` has one channel and makes no offer, so neither end of its connection paces.
 *
 * Invariants
 *
 * 1. A channel's messages arrive in order, or the channel closes. Nothing is retransmitted. Only `AHEAD` overtakes.
 * 2. Channels take turns, one frame each, so a large message delays no other channel by more than the window.
 * 3. At most a window of data is in transit. Without that limit, the buffers of the network would undo invariant 2.
 * 4. A receiver sees nothing of a batch until all of it has arrived, so fragments and batches follow the line's speed.
 * 5. An empty `ACK` says that a transfer is under way, and asks for an acknowledgement. A sender that waits for its
 *    paced window has always asked for one.
 */
import { BATCH_BYTES } from "./limits.ts";

/** The WebSocket subprotocol that a peer selects if it accepts channels. */
export const CHANNELS_SUBPROTOCOL = "yarrow.channels.v1";

/** Frame kinds. `PART` is any fragment of a message but the last. `ACK` has a byte count in place of the channel. */
export const PART = 0;
export const MESSAGE = 1;
export const OPEN = 2;
export const CLOSE = 3;
export const ACK = 4;
/** A whole message about tokens, which has overtaken the waiting frames of all channels. It is alone in its batch. */
export const AHEAD = 5;

/** Closes a channel whose space is not served on this connection, although a router may find it at the same address. */
export const CLOSE_OTHER_SPACE = 4521;

/** Channels on one connection. A client with more documents opens another. */
export const CHANNELS_MAX = 2_000;
/** The channel in four bytes, the kind in one, and the payload's length in two. */
export const HEADER_BYTES = 7;
export const KIND_AT = 4;
export const FRAGMENT_BYTES = 32_768;
/** Unacknowledged bytes at which a sender waits. Higher: more throughput on a long path, and longer delays on a slow one. */
export const WINDOW_BYTES = 262_144;
/** The same for `AHEAD`. A peer accepts two windows in one HTTP request. */
const AHEAD_WINDOW_BYTES = 1.75 * WINDOW_BYTES;
/** The paced window is what the line carries in this time. It starts at the minimum, as that of TCP does. */
const PACED_MS = 2_000;
const PACED_BYTES_MIN = 16_384;
/** A fragment is an eighth of the paced window. */
export const FRAGMENT_BYTES_MIN = 2_048;

type Frame = readonly [channel: number, kind: number, payload: Uint8Array];

const EMPTY = new Uint8Array();

export class Multiplexer {
  /** Set once both ends have agreed on pacing. */
  declare isPaced: boolean | undefined;
  /** Set by the peer's end, with the paced windows that may be in transit. A transport that paces batches itself needs several. */
  declare peer: { readonly windows: number } | undefined;
  readonly #write: (bytes: Uint8Array<ArrayBuffer>) => void;
  readonly #handle: (...frame: Frame) => void;
  readonly #sent: ((...frame: Frame) => void) | undefined;
  /** The waiting messages of each channel. The first channel has the next turn. */
  readonly #queues = new Map<number, Frame[]>();
  #bytesInTransit = 0;
  #bytesToAcknowledge = 0;
  #pacedWindow = PACED_BYTES_MIN;
  /** The bytes in transit that count towards the paced window. They fade, so typing needs no acknowledgements for it. */
  #pacedBytes = 0;
  #measuredAt = 0;

  /** `handle` is called with each received frame, and `sent` with each frame that leaves its queue. */
  constructor(
    write: (bytes: Uint8Array<ArrayBuffer>) => void,
    handle: (...frame: Frame) => void,
    sent?: (...frame: Frame) => void,
  ) {
    this.#write = write;
    this.#handle = handle;
    this.#sent = sent;
  }

  /** Queues a message. All messages of one turn of the event loop are written together. */
  send(channel: number, kind: number, payload: Uint8Array): void {
    if (!this.#queues.size) {
      this.#pacedBytes *= this.#measure(0);
      queueMicrotask(() => this.#flush());
    }
    const queue = this.#queues.get(channel) ?? [];
    this.#queues.set(channel, queue);
    queue.push([channel, kind, payload]);
  }

  /** Sends a message as `AHEAD`. Returns false instead if it may not overtake, or a client would not have to wait. */
  overtake(channel: number, payload: Uint8Array): boolean {
    const fits = payload.length <= FRAGMENT_BYTES && this.#bytesInTransit < AHEAD_WINDOW_BYTES;
    if (!this.isPaced || !fits || (!this.peer && this.#hasRoom())) return false;
    this.#writeAlone([channel, AHEAD, payload]);
    return true;
  }

  /** Closes a channel without waiting for the window. Its messages that do not fit into the window are dropped. */
  close(channel: number, payload: Uint8Array = EMPTY): void {
    this.#flush(this.peer ? undefined : channel);
    this.#queues.delete(channel);
    this.#writeAlone([channel, CLOSE, payload]);
  }

  /** Handles a batch of frames. Returns false if it is malformed. */
  receive(bytes: Uint8Array): boolean {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    let at = 0;
    let acknowledged = 0;
    let isAsked = false;
    while (at + HEADER_BYTES <= bytes.length) {
      const channel = view.getUint32(at);
      const kind = bytes[at + KIND_AT]!;
      const size = HEADER_BYTES + view.getUint16(at + 5);
      const payload = bytes.subarray(at + HEADER_BYTES, (at += size));
      if (at > bytes.length || kind > AHEAD) return false;
      this.#handle(channel, kind, payload);
      if (kind !== ACK) this.#bytesToAcknowledge += size;
      else if (channel) acknowledged += channel;
      else isAsked = true;
    }
    this.acknowledge(0, isAsked ? FRAGMENT_BYTES_MIN : undefined);
    this.#bytesInTransit -= acknowledged;
    // The rest has faded, and says nothing about the line's speed now.
    const paced = Math.min(acknowledged, this.#pacedBytes);
    this.#pacedBytes -= paced;
    if (paced) this.#measure(paced);
    queueMicrotask(() => this.#flush());
    return at === bytes.length;
  }

  /** Counts bytes as processed. A negative count holds the sender back until the same count is given again. */
  acknowledge(bytes: number, bytesMin: number = WINDOW_BYTES / 4): void {
    this.#bytesToAcknowledge += bytes;
    if (this.#bytesToAcknowledge < bytesMin) return;
    this.#write(encodeFrames([[this.#bytesToAcknowledge, ACK, EMPTY]]));
    this.#bytesToAcknowledge = 0;
  }

  /** Updates the paced window, a moving average, with the bytes that have crossed. Returns the weight of its past. */
  #measure(bytes: number): number {
    const now = performance.now();
    const weight = PACED_MS / (PACED_MS + Math.max(now - this.#measuredAt, 0));
    this.#measuredAt = now;
    this.#pacedWindow = Math.min(Math.max((this.#pacedWindow + bytes) * weight, PACED_BYTES_MIN), WINDOW_BYTES);
    return weight;
  }

  #hasRoom(ignoresPace?: boolean): boolean {
    const fitsPace = ignoresPace || !this.isPaced || this.#pacedBytes < this.#pacedWindow * (this.peer?.windows ?? 1);
    return fitsPace && this.#bytesInTransit < WINDOW_BYTES;
  }

  /** The last edits of a `closing` channel get the whole window. Once they have left, the other channels are paced again. */
  #flush(closing?: number): void {
    while (this.#queues.size && this.#hasRoom(this.#queues.has(closing!))) {
      const batch: Frame[] = [];
      const limit = this.#bytesInTransit + Math.min(this.#pacedWindow / 4, this.peer ? Infinity : BATCH_BYTES);
      while (this.#queues.size && this.#bytesInTransit < limit) {
        const frame = this.#takeTurn();
        const size = HEADER_BYTES + frame[2].length;
        batch.push(frame);
        this.#bytesInTransit += size;
        // A request to open is acknowledged only when it is answered, and must not hold up the open channels.
        if (frame[1] !== OPEN) this.#pacedBytes += size;
      }
      // Invariant 5.
      this.#write(encodeFrames(this.#pacedBytes < PACED_BYTES_MIN / 2 ? batch : [...batch, [0, ACK, EMPTY]]));
      for (const frame of batch) this.#sent?.(...frame);
    }
  }

  #writeAlone(frame: Frame): void {
    this.#bytesInTransit += HEADER_BYTES + frame[2].length;
    this.#write(encodeFrames([frame]));
  }

  /** Takes the next frame of the first channel, and moves that channel to the end. */
  #takeTurn(): Frame {
    const [first] = this.#queues;
    const [channel, queue] = first!;
    const [, kind, payload] = queue[0]!;
    // Every client accepts short fragments. A request to open must fit into one frame.
    const size = kind === MESSAGE && (this.isPaced || this.peer) ? this.#pacedWindow >> 3 : FRAGMENT_BYTES;
    const isLast = payload.length <= size;
    if (isLast) queue.shift();
    else queue[0] = [channel, kind, payload.subarray(size)];
    this.#queues.delete(channel);
    if (queue.length) this.#queues.set(channel, queue);
    return isLast ? [channel, kind, payload] : [channel, PART, payload.subarray(0, size)];
  }
}

export function encodeFrames(frames: readonly Frame[]): Uint8Array<ArrayBuffer> {
  // Each element keeps the lowest byte of its number.
  const parts = frames.flatMap(([channel, kind, payload]) => [
    Uint8Array.of(channel >> 24, channel >> 16, channel >> 8, channel, kind, payload.length >> 8, payload.length),
    payload,
  ]);
  return concat(parts);
}

export function concat(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
