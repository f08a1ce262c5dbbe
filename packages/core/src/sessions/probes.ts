/**
 * The pings that a connection has been sent ahead of changes, and its shortest round trip. Whatever a client sends before
 * a pong was made without the changes that followed the ping. A pong proves nothing, because a proxy may have sent it.
 */
import type { SubscriberId } from "@yarrow/replica";

/** Beyond this, a connection gets no further probes until it has answered some. */
const AWAITED_MAX = 1_024;
/** The FIN bit and the opcode of a ping. */
const FINAL_PING = 0x89;
const NUMBER_BYTES = 4;

interface Probe {
  readonly number: number;
  readonly session: SubscriberId;
  readonly position: number | undefined;
  readonly sentAt: number;
}

export class Probes {
  /** Undefined until the client has answered anything. */
  roundTripMs: number | undefined;
  /** Oldest first. */
  readonly #awaited: Probe[] = [];
  #count = 0;

  get isUnused(): boolean {
    return this.#count === 0;
  }

  /** Returns the WebSocket frame to send, if any. A probe without a position only measures the round trip. */
  next(session: SubscriberId, position?: number): Buffer | undefined {
    if (this.#awaited.length === AWAITED_MAX) return undefined;
    const number = ++this.#count % 2 ** (8 * NUMBER_BYTES);
    this.#awaited.push({ number, session, position, sentAt: performance.now() });
    const frame = Buffer.allocUnsafe(2 + NUMBER_BYTES);
    frame.writeUInt8(FINAL_PING, 0);
    frame.writeUInt8(NUMBER_BYTES, 1);
    frame.writeUInt32BE(number, 2);
    return frame;
  }

  /** A client may answer only the latest of several pings. */
  ponged(payload: Buffer): void {
    const number = payload.length === NUMBER_BYTES ? payload.readUInt32BE() : undefined;
    const answered = this.#awaited.splice(0, this.#awaited.findIndex((probe) => probe.number === number) + 1).at(-1);
    if (answered !== undefined) this.answeredSince(answered.sentAt);
  }

  /** The client has answered a message that was sent at this time. */
  answeredSince(sentAt: number): void {
    this.roundTripMs = Math.min(this.roundTripMs ?? Infinity, performance.now() - sentAt);
  }

  /** See `SessionFrame.probed`. */
  positionOf(session: SubscriberId): number | undefined {
    if (this.#awaited.length === 0 || this.roundTripMs === undefined) return undefined;
    return this.#awaited.find((probe) => probe.session === session && probe.position !== undefined)?.position;
  }
}
