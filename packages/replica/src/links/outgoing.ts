/**
 * The send queue of one link, with priorities, fragmentation, rate limiting and backpressure. Messages wait in four
 * lanes, and a faster lane overtakes a slower one:
 *
 * - *first*: revocations, which no later message may overtake.
 * - *live*: keystrokes and control messages. Only those and the rate limit delay them.
 * - *medium*: changes that fit into one fragment.
 * - *bulk*: anti-entropy, and messages that are sent as several fragments.
 *
 * All but *live* also wait for the window (`send-window.ts`), so that a slow link's backlog stays here and not in the
 * socket. On a link that keeps up, nothing waits and nothing is reordered.
 *
 * Invariants
 * 1. A message never overtakes an earlier one of its own or a faster lane, or an earlier change of its document.
 *    Anti-entropy therefore sees every change that was pushed before it, and does not send it again. Only urgent
 *    messages and awareness bypass the lanes.
 * 2. No lane starves: it gets a turn once the others have sent a fragment's worth of bytes.
 * 3. `Gossip` pushes nothing into a lane that is over its budget. A lane therefore holds at most twice the budget, the
 *    replies to the other peer's requests, and one more message.
 * 4. Only one message is sent in fragments at a time, so the receiver holds at most one incomplete message.
 * 5. Messages that are queued during a hold leave after it, and after all revocations that were queued until then.
 */
import {
  encodeFrame,
  encodeMessage,
  LINK_FRAME_BYTES,
  LINK_FRAME_BYTES_MAX,
  LINK_MESSAGE_BYTES_MAX,
} from "@yarrow/protocol";
import type { Deflater } from "./compression.ts";
import { Lane } from "./lane.ts";
import { Line } from "./line.ts";
import { SendWindow } from "./send-window.ts";
import { TokenBucket } from "./token-bucket.ts";

/**
 * What a message is, which decides its lane. `urgent` messages are small, keep the link alive and bypass the rate limit.
 * `repair` is anti-entropy. A message about one document gives its name.
 */
export type Traffic = "urgent" | "revocations" | "control" | "repair" | { readonly name: string };

/** A change up to this size is a live edit, which overtakes larger ones on a slow link. */
export const LIVE_BYTES_MAX = 1024;
/** A change up to this size overtakes a large transfer even on a line whose fragments are smaller. */
const MEDIUM_BYTES_MIN = 3 * 1024;
/** Leaves space for the fragment's header and length prefix. */
const FRAGMENT_BYTES = LINK_FRAME_BYTES - 64;
const MESSAGE_BYTES_UNCUT = LINK_FRAME_BYTES_MAX / 2;
/** Bytes that may be queued in a lane before pushes to it are dropped. Higher: more memory for each slow link. */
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
  /** Set if both peers have offered compression. */
  deflater: Deflater | undefined;
  /** Messages that leave with this step: those already packed into frames, then the others. */
  #frames: Uint8Array[] = [];
  #ready: Uint8Array[] = [];
  #readyBytes = 0;
  readonly #presence: Uint8Array[] = [];
  #presenceLeads = false;
  readonly #first = new Lane();
  readonly #live = new Lane();
  readonly #medium = new Lane();
  readonly #bulk = new Lane();
  /** Fastest first. */
  readonly #lanes = [this.#first, this.#live, this.#medium, this.#bulk];
  readonly #window: SendWindow;
  /** Bytes of the slower lanes sent since the last fragment. The next fragment's acknowledgement covers them. */
  #uncoveredBytes = 0;
  #nextOrder = 1;
  /** The position in the queue at which the current hold began. */
  #heldFrom: number | undefined;
  #transfer = 0;
  #bucket: TokenBucket | undefined;
  #drained = false;

  constructor(line: Line = new Line()) {
    this.#window = new SendWindow(line);
  }

  /** About what the link carries in one round trip and half a second. */
  get windowBytes(): number {
    return Math.min(this.#window.bytes, this.rate ?? Number.POSITIVE_INFINITY);
  }

  /** The messages of which the other peer may have only a part. */
  get unfinished(): Uint8Array[] {
    const { head, sent } = this.#bulk;
    return [...new Set([...this.#window.messages, ...(sent > 0 ? [head!.bytes] : [])])];
  }

  /** Bytes that have not been sent yet. */
  get waitingBytes(): number {
    return this.#first.bytes + this.#live.bytes + this.#medium.bytes + this.#bulk.bytes;
  }

  /** The part of {@link waitingBytes} that is about revocations. */
  get revocationBytes(): number {
    return this.#first.bytes;
  }

  /** The rate limit in bytes per second, if there is one. */
  get rate(): number | undefined {
    return this.#bucket?.bytesPerSecond;
  }

  /** Whether any lane is over its budget. */
  get over(): boolean {
    return this.#live.isOver || this.#medium.isOver || this.#bulk.isOver;
  }

  /** Whether a reply may be queued. A peer that keeps asking without reading eventually gets none. */
  get takesAnswers(): boolean {
    return this.#readyBytes + this.waitingBytes <= ANSWERS_BYTES_MAX;
  }

  /** Positions in the queue: the bulk lane has sent everything below `left`, and the next message gets `next`. */
  get transfers(): { readonly left: number; readonly next: number } {
    return { left: this.#bulk.head?.order ?? this.#nextOrder, next: this.#nextOrder };
  }

  /** False if the message's lane is over its budget. Callers then skip what anti-entropy can repair later. */
  takes(bytes: number, traffic: Traffic): boolean {
    const own = this.#laneOf(bytes, traffic);
    const lane = this.#behindDocument(own, traffic);
    return lane === own ? !lane.isOver : lane.followingBytes <= this.#budget;
  }

  /** Whether a message about this document waits for the window. */
  holds(name: string): boolean {
    return this.#medium.holds(name) || this.#bulk.holds(name);
  }

  /** Invariant 5. */
  hold(): void {
    this.#heldFrom ??= this.#nextOrder++;
  }

  endHold(): void {
    this.#heldFrom = undefined;
    this.#releaseUnlimited();
  }

  assumeFast(): void {
    this.#window.assumeFast();
  }

  limit(bytesPerSecond: number | undefined, now: number): void {
    if (bytesPerSecond === this.rate) return;
    this.#bucket = bytesPerSecond === undefined ? undefined : new TokenBucket(bytesPerSecond, now);
    this.#releaseUnlimited();
  }

  /** Queues one encoded message. */
  push(bytes: Uint8Array, traffic: Traffic = "control"): void {
    const own = this.#laneOf(bytes.length, traffic);
    const lane = this.#behindDocument(own, traffic);
    const isClear = this.#bucket === undefined && this.waitingBytes === 0 && this.#heldFrom === undefined;
    if (lane === this.#live && (traffic === "urgent" || isClear)) {
      this.#leave(bytes);
      this.#bucket?.takeAtMost(bytes.length);
      return;
    }
    const name = typeof traffic === "string" ? undefined : traffic.name;
    const order = lane === this.#first && this.#heldFrom !== undefined ? this.#heldFrom : this.#nextOrder++;
    lane.push({ order, bytes, name, follows: lane !== own });
    this.#releaseUnlimited();
    if (lane.bytes > this.#budget) lane.isOver = true;
  }

  /** Queues a `presence` message for frames of its own, which need not wait for either peer's disk. */
  pushPresence(message: Uint8Array): void {
    if (this.#bucket === undefined && message.length <= MESSAGE_BYTES_UNCUT) this.#presence.push(message);
    else {
      this.#presenceLeads = this.#presence.length > 0;
      this.push(message);
    }
  }

  /** Whether the presence frames must leave before the step's other frames, which may hold a later `presence`. */
  get presenceLeads(): boolean {
    return this.#presenceLeads;
  }

  takePresenceFrames(): Uint8Array[] {
    if (this.#presence.length === 0) return [];
    this.#presenceLeads = false;
    return packFrames(this.#presence.splice(0));
  }

  /** Called when the other peer has acknowledged a fragment. */
  fragmentTaken(transfer: number, now: number): void {
    this.#window.acknowledged(transfer, now);
    this.#releaseUnlimited();
  }

  /** Called when the other peer has answered a message that was sent at `time`. */
  arrivedBefore(time: number): void {
    this.#window.arrivedBefore(time);
    this.#releaseUnlimited();
  }

  /** Returns everything that may be sent now, packed into frames. */
  takeFrames(now: number): Uint8Array[] {
    while (this.#bucket?.mayTake(now) === true) {
      const lane = this.#nextLane();
      if (lane === undefined) break;
      this.#bucket.take(this.#sendFrom(lane));
    }
    this.#window.flushed(now);
    for (const lane of this.#lanes) {
      if (!lane.isOver || lane.bytes > this.#budget * DRAINED_SHARE) continue;
      lane.isOver = false;
      this.#drained = true;
    }
    this.#endFrame();
    const frames = this.#frames;
    this.#frames = [];
    this.#readyBytes = 0;
    return frames;
  }

  /** Returns true once after a lane has stopped being over its budget. */
  takeDrained(): boolean {
    const drained = this.#drained;
    this.#drained = false;
    return drained;
  }

  /** Returns when the rate limiter will release the next message, or 0 if a lane has just drained. */
  nextDeadline(): number {
    if (this.#drained) return 0;
    if (this.#bucket === undefined || this.#nextLane() === undefined) return Number.POSITIVE_INFINITY;
    return this.#bucket.readyAt();
  }

  get #budget(): number {
    if (this.#bucket === undefined) return WAITING_BYTES_MAX;
    const bytes = (this.#bucket.bytesPerSecond * LIMITED_WAIT_MS) / 1_000;
    return Math.min(WAITING_BYTES_MAX, Math.max(LIMITED_BYTES_MIN, bytes));
  }

  /** The size of a fragment. With a rate limit, it takes at most a quarter of a second. */
  get #pieceBytes(): number {
    return Math.min(FRAGMENT_BYTES, this.#window.fragmentBytes, this.#ratePieceBytes ?? FRAGMENT_BYTES);
  }

  get #ratePieceBytes(): number | undefined {
    return this.#bucket && Math.min(FRAGMENT_BYTES, Math.ceil(this.#bucket.bytesPerSecond / PIECES_PER_SECOND));
  }

  #laneOf(bytes: number, traffic: Traffic): Lane {
    if (traffic === "revocations") return this.#first;
    if (traffic === "repair") return this.#bulk;
    // Control messages stay whole if they can, because the handshake accepts no fragments.
    if (typeof traffic === "string")
      return bytes > (this.#ratePieceBytes ?? MESSAGE_BYTES_UNCUT) ? this.#bulk : this.#live;
    if (bytes <= LIVE_BYTES_MAX) return this.#live;
    return bytes <= Math.max(MEDIUM_BYTES_MIN, this.#pieceBytes) ? this.#medium : this.#bulk;
  }

  /** The slowest lane that holds the message's document, if that is slower than its own. */
  #behindDocument(own: Lane, traffic: Traffic): Lane {
    if (typeof traffic === "string" || this.waitingBytes === 0) return own;
    return this.#lanes.findLast((lane) => lane === own || lane.holds(traffic.name))!;
  }

  /** The lane whose turn it is. Undefined if all are empty or wait for the window. */
  #nextLane(): Lane | undefined {
    let next: Lane | undefined;
    let oldest = this.#heldFrom ?? Number.POSITIVE_INFINITY;
    for (const lane of this.#lanes) {
      const { head } = lane;
      if (head === undefined || head.order > oldest) continue;
      oldest = head.order;
      if (lane !== this.#live && !this.#window.isOpen) continue;
      if (this.#isDivisible(lane) && !this.#mayFragment(lane)) continue;
      if (next === undefined || lane.passedBytes >= Math.max(this.#pieceBytes, next.passedBytes)) next = lane;
    }
    return next;
  }

  /** Whether the lane's next message may take several fragments. Revocations normally come in slices that do not. */
  #isDivisible(lane: Lane): boolean {
    return lane === this.#bulk || (lane === this.#first && lane.head!.bytes.length > MEDIUM_BYTES_MIN);
  }

  /** Invariant 4. */
  #mayFragment(lane: Lane): boolean {
    return lane.sent > 0 || (this.#first.sent === 0 && this.#bulk.sent === 0);
  }

  #releaseUnlimited(): void {
    if (this.#bucket !== undefined) return;
    for (let lane = this.#nextLane(); lane !== undefined; lane = this.#nextLane()) this.#sendFrom(lane);
  }

  /** Sends a lane's next message or fragment, and returns its size. */
  #sendFrom(lane: Lane): number {
    const bytes = lane === this.#live ? lane.take(Number.POSITIVE_INFINITY) : this.#takeWindowed(lane);
    for (const other of this.#lanes) {
      other.passedBytes = other === lane || other.head === undefined ? 0 : other.passedBytes + bytes.length;
    }
    this.#leave(bytes);
    // A frame is received whole, so a fragment ends its frame. Its acknowledgement would otherwise wait for later ones.
    if (lane !== this.#live && this.#uncoveredBytes === 0) this.#endFrame();
    return bytes.length;
  }

  /** Takes the next message or fragment of a lane that waits for the window. */
  #takeWindowed(lane: Lane): Uint8Array {
    const message = lane.head!.bytes;
    const [offset, total, pieceBytes] = [lane.sent, message.length, this.#pieceBytes];
    const mayFragment = this.#mayFragment(lane);
    const plainBytes = Math.min(FRAGMENT_BYTES, Math.floor(pieceBytes * (this.deflater?.ratio ?? 1)));
    const bytes = lane.take(this.#isDivisible(lane) ? plainBytes : total);
    const deflated = mayFragment ? this.deflater?.deflate(message, offset, bytes.length) : undefined;
    this.#uncoveredBytes += (deflated ?? bytes).length;
    // Only fragments are acknowledged. In a run of whole messages, one is sent as a fragment now and then.
    const isWhole = bytes.length === total && deflated === undefined;
    if (!mayFragment || (isWhole && this.#uncoveredBytes < Math.max(MEDIUM_BYTES_MIN, pieceBytes))) return bytes;
    const transfer = offset === 0 ? ++this.#transfer : this.#transfer;
    this.#window.sent(message, transfer, this.#uncoveredBytes);
    this.#uncoveredBytes = 0;
    if (deflated === undefined) return encodeMessage({ type: "fragment", transfer, total, bytes });
    return encodeMessage({ type: "deflated", transfer, total, length: bytes.length, bytes: deflated });
  }

  #endFrame(): void {
    if (this.#ready.length === 0) return;
    this.#frames.push(...packFrames(this.#ready));
    this.#ready = [];
  }

  #leave(message: Uint8Array): void {
    this.#ready.push(message);
    this.#readyBytes += message.length;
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
