/**
 * The framing that carries many sessions, called channels, over one connection. The client and the peer both use it.
 * A client opens a channel with `OPEN` and the JSON `[name, token]`, and the peer accepts it with an empty `OPEN`.
 * Messages are those of y-websocket. Either side ends it with `CLOSE`, to which the peer adds `[code, reason]`.
 *
 * Invariants
 *
 * 1. A channel's messages arrive in order, or the channel closes. Nothing is retransmitted.
 * 2. Channels take turns, one frame each, so a large message delays no other channel by more than the window.
 * 3. At most a window of data is in transit. Without that limit, the buffers of the network would undo invariant 2.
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

/** Closes a channel whose space is not served on this connection, although a router may find it at the same address. */
export const CLOSE_OTHER_SPACE = 4521;

/** Channels on one connection. A client with more documents opens another. */
export const CHANNELS_MAX = 2_000;
/** The channel in four bytes, the kind in one, and the payload's length in two. */
export const HEADER_BYTES = 7;
export const FRAGMENT_BYTES = 32_768;
/** Unacknowledged bytes at which a sender waits. Higher: more throughput on a long path, and longer delays on a slow one. */
export const WINDOW_BYTES = 262_144;

type Frame = readonly [channel: number, kind: number, payload: Uint8Array];

export class Multiplexer {
  readonly #write: (bytes: Uint8Array<ArrayBuffer>) => void;
  readonly #handle: (...frame: Frame) => void;
  readonly #sent: ((...frame: Frame) => void) | undefined;
  /** The waiting frames of each channel. The first channel has the next turn. */
  readonly #queues = new Map<number, Frame[]>();
  #bytesInTransit = 0;
  #bytesToAcknowledge = 0;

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
    if (!this.#queues.size) queueMicrotask(() => this.#flush());
    const queue = this.#queues.get(channel) ?? [];
    this.#queues.set(channel, queue);
    let at = 0;
    while (payload.length - at > FRAGMENT_BYTES)
      queue.push([channel, PART, payload.subarray(at, (at += FRAGMENT_BYTES))]);
    queue.push([channel, kind, payload.subarray(at)]);
  }

  /** Closes a channel without waiting for the window. Its messages that do not fit into the window are dropped. */
  close(channel: number, payload: Uint8Array = new Uint8Array()): void {
    this.#flush();
    this.#queues.delete(channel);
    this.#bytesInTransit += HEADER_BYTES + payload.length;
    this.#write(encodeFrames([[channel, CLOSE, payload]]));
  }

  /** Handles a batch of frames. Returns false if it is malformed. */
  receive(bytes: Uint8Array): boolean {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    let at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      const channel = view.getUint32(at);
      const kind = bytes[at + 4]!;
      const size = HEADER_BYTES + view.getUint16(at + 5);
      const payload = bytes.subarray(at + HEADER_BYTES, (at += size));
      if (at > bytes.length || kind > ACK) return false;
      this.#handle(channel, kind, payload);
      if (kind === ACK) this.#bytesInTransit -= channel;
      else this.acknowledge(size);
    }
    queueMicrotask(() => this.#flush());
    return at === bytes.length;
  }

  /** Counts bytes as processed. A negative count holds the sender back until the same count is given again. */
  acknowledge(bytes: number): void {
    this.#bytesToAcknowledge += bytes;
    if (this.#bytesToAcknowledge < WINDOW_BYTES / 4) return;
    this.#write(encodeFrames([[this.#bytesToAcknowledge, ACK, new Uint8Array()]]));
    this.#bytesToAcknowledge = 0;
  }

  #flush(): void {
    while (this.#queues.size && this.#bytesInTransit < WINDOW_BYTES) {
      const batch: Frame[] = [];
      const limit = this.#bytesInTransit + BATCH_BYTES;
      // A channel that is inserted again is visited again, after all the others.
      for (const [channel, queue] of this.#queues) {
        if (this.#bytesInTransit >= limit) break;
        const frame = queue.shift()!;
        batch.push(frame);
        this.#bytesInTransit += HEADER_BYTES + frame[2].length;
        this.#queues.delete(channel);
        if (queue.length) this.#queues.set(channel, queue);
      }
      this.#write(encodeFrames(batch));
      for (const frame of batch) this.#sent?.(...frame);
    }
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
