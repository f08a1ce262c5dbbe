/**
 * The send queue of one link, with fragmentation, rate limiting and backpressure. The small messages of a batch share a
 * frame. A message larger than a frame is sent as fragments, a few at a time, so that live updates can pass in between
 * and a slow link's socket never buffers a whole document.
 *
 * With a rate limit, everything waits here except the urgent messages that keep the link alive. Fragments and small
 * messages alternate, and a fragment takes at most a quarter of a second at that rate.
 *
 * Invariants
 * 1. Messages are sent in the order in which they were queued, except urgent and fragmented ones and awareness.
 * 2. `Gossip` pushes nothing while the queue is `over` its budget. The queue therefore holds at most the budget, the
 *    replies to the other peer's requests, and one more message.
 */
import {
  assert,
  encodeFrame,
  encodeMessage,
  FRAGMENTS_IN_FLIGHT_MAX,
  LINK_FRAME_BYTES,
  LINK_FRAME_BYTES_MAX,
  LINK_MESSAGE_BYTES_MAX,
} from "@yarrow/protocol";
import { TokenBucket } from "./token-bucket.ts";

interface Transfer {
  readonly id: number;
  readonly bytes: Uint8Array;
  sent: number;
}

/** Leaves space for the fragment's header and length prefix. */
const FRAGMENT_BYTES = LINK_FRAME_BYTES - 64;
const MESSAGE_BYTES_UNCUT = LINK_FRAME_BYTES_MAX / 2;
/** Bytes that may be queued before live pushes are dropped. Higher: more memory for each slow link. */
export const WAITING_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Bytes that may be queued before the other peer's requests go unanswered. It retries after `roundTimeoutMs`. Higher:
 * more memory for a peer that does not read.
 */
export const ANSWERS_BYTES_MAX = LINK_MESSAGE_BYTES_MAX;
/**
 * With a rate limit, the budget is what the rate carries in this time, between {@link LIMITED_BYTES_MIN} and
 * {@link WAITING_BYTES_MAX}. Higher: live pushes arrive later, but fewer are dropped and need repair.
 */
const LIMITED_WAIT_MS = 2_000;
const LIMITED_BYTES_MIN = 64 * 1024;
/** Live pushes resume once the queue has drained to this share of the budget. */
const DRAINED_SHARE = 0.25;
const PIECES_PER_SECOND = 4;

export class Outgoing {
  #ready: Uint8Array[] = [];
  #readyBytes = 0;
  readonly #presence: Uint8Array[] = [];
  /** Small messages that are waiting for the rate limiter. */
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  readonly #transfers: Transfer[] = [];
  #inFlight = 0;
  #nextTransfer = 1;
  #bucket: TokenBucket | undefined;
  /** Whether a fragment goes next, rather than a small message. */
  #pieceNext = false;
  #over = false;
  #drained = false;

  /** Bytes that have not been sent yet. */
  get waitingBytes(): number {
    return this.#transfers.reduce((sum, transfer) => sum + transfer.bytes.length - transfer.sent, this.#queuedBytes);
  }

  /** The rate limit in bytes per second, if there is one. */
  get rate(): number | undefined {
    return this.#bucket?.bytesPerSecond;
  }

  /** Whether the queue is over its budget. Callers should then skip anything that anti-entropy can repair later. */
  get over(): boolean {
    return this.#over;
  }

  /** Whether a reply may be queued. A peer that keeps asking without reading eventually gets none. */
  get takesAnswers(): boolean {
    return this.#readyBytes + this.waitingBytes <= ANSWERS_BYTES_MAX;
  }

  /** Fragmented messages with ids below `left` have been sent. The next one to be queued gets the id `next`. */
  get transfers(): { readonly left: number; readonly next: number } {
    return { left: this.#transfers[0]?.id ?? this.#nextTransfer, next: this.#nextTransfer };
  }

  limit(bytesPerSecond: number | undefined, now: number): void {
    if (bytesPerSecond === this.rate) return;
    this.#bucket = bytesPerSecond === undefined ? undefined : new TokenBucket(bytesPerSecond, now);
    // Release the waiting messages first, to keep the order.
    if (bytesPerSecond === undefined) this.#releaseAll();
  }

  /** Queues one encoded message. An `urgent` message is small, keeps the link alive, and bypasses the rate limit. */
  push(message: Uint8Array, urgent = false): void {
    if (message.length > (this.#bucket === undefined ? MESSAGE_BYTES_UNCUT : this.#pieceBytes)) {
      this.#transfers.push({ id: this.#nextTransfer++, bytes: message, sent: 0 });
      if (this.#bucket === undefined) this.#sendFragments();
    } else if (urgent || this.#bucket === undefined) {
      this.#leave(message);
      this.#bucket?.takeAtMost(message.length);
    } else {
      this.#queue.push(message);
      this.#queuedBytes += message.length;
    }
    if (this.waitingBytes > this.#budget) this.#over = true;
  }

  /** Queues a `presence` message for frames of its own, which need not wait for either peer's disk. */
  pushPresence(message: Uint8Array): void {
    if (this.#bucket === undefined && message.length <= MESSAGE_BYTES_UNCUT) this.#presence.push(message);
    else this.push(message);
  }

  takePresenceFrames(): Uint8Array[] {
    return packFrames(this.#presence.splice(0));
  }

  /** Called when the other peer has acknowledged a fragment. */
  fragmentTaken(): void {
    if (this.#inFlight > 0) this.#inFlight--;
    if (this.#bucket === undefined) this.#sendFragments();
  }

  /** Returns everything that may be sent now, packed into frames. */
  takeFrames(now: number): Uint8Array[] {
    if (this.#bucket === undefined) this.#releaseAll();
    else this.#releaseAtRate(this.#bucket, now);
    if (this.#over && this.waitingBytes <= this.#budget * DRAINED_SHARE) {
      this.#over = false;
      this.#drained = true;
    }
    const frames = packFrames(this.#ready);
    this.#ready = [];
    this.#readyBytes = 0;
    return frames;
  }

  /** Returns true once after the queue has stopped being `over`. */
  takeDrained(): boolean {
    const drained = this.#drained;
    this.#drained = false;
    return drained;
  }

  /** Returns when the rate limiter will release the next message, or 0 if the queue has just drained. */
  nextDeadline(): number {
    if (this.#drained) return 0;
    const waits = this.#queue.length > 0 || this.#mayCut;
    return this.#bucket === undefined || !waits ? Number.POSITIVE_INFINITY : this.#bucket.readyAt();
  }

  get #budget(): number {
    if (this.#bucket === undefined) return WAITING_BYTES_MAX;
    const bytes = (this.#bucket.bytesPerSecond * LIMITED_WAIT_MS) / 1_000;
    return Math.min(WAITING_BYTES_MAX, Math.max(LIMITED_BYTES_MIN, bytes));
  }

  get #pieceBytes(): number {
    if (this.#bucket === undefined) return FRAGMENT_BYTES;
    return Math.min(FRAGMENT_BYTES, Math.ceil(this.#bucket.bytesPerSecond / PIECES_PER_SECOND));
  }

  get #mayCut(): boolean {
    return this.#transfers.length > 0 && this.#inFlight < FRAGMENTS_IN_FLIGHT_MAX;
  }

  #leave(message: Uint8Array): void {
    this.#ready.push(message);
    this.#readyBytes += message.length;
  }

  #releaseAll(): void {
    for (const message of this.#queue) this.#leave(message);
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#sendFragments();
  }

  #releaseAtRate(bucket: TokenBucket, now: number): void {
    let taken = 0;
    while (bucket.mayTake(now)) {
      const message = this.#queue[taken];
      if (message === undefined && !this.#mayCut) break;
      if (this.#mayCut && (this.#pieceNext || message === undefined)) {
        this.#pieceNext = false;
        bucket.take(this.#sendFragment());
        continue;
      }
      this.#pieceNext = true;
      taken++;
      this.#queuedBytes -= message!.length;
      this.#leave(message!);
      bucket.take(message!.length);
    }
    this.#queue.splice(0, taken);
  }

  #sendFragments(): void {
    while (this.#mayCut) this.#sendFragment();
  }

  /** Sends transfers one after the other, so that the receiver holds at most one incomplete message per link. */
  #sendFragment(): number {
    const transfer = this.#transfers[0];
    assert(transfer !== undefined, "a transfer is queued");
    const bytes = transfer.bytes.subarray(transfer.sent, transfer.sent + this.#pieceBytes);
    assert(bytes.length > 0, "a transfer must have data to send");
    const piece = encodeMessage({ type: "fragment", transfer: transfer.id, total: transfer.bytes.length, bytes });
    this.#leave(piece);
    transfer.sent += bytes.length;
    this.#inFlight++;
    if (transfer.sent === transfer.bytes.length) this.#transfers.shift();
    return piece.length;
  }
}

function packFrames(messages: readonly Uint8Array[]): Uint8Array[] {
  const frames: Uint8Array[] = [];
  let group: Uint8Array[] = [];
  let bytes = 0;
  for (const message of messages) {
    if (group.length > 0 && bytes + message.length > LINK_FRAME_BYTES) {
      frames.push(encodeFrame(group));
      group = [];
      bytes = 0;
    }
    group.push(message);
    bytes += message.length;
  }
  if (group.length > 0) frames.push(encodeFrame(group));
  return frames;
}
