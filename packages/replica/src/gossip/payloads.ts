/**
 * A cache of recently forwarded broadcasts, for peers that request them. It is bounded by age and size.
 *
 * A busy peer keeps tens of thousands of keystrokes here. They are copied into shared blocks, because a buffer of its own
 * would take several times the size of each.
 */
import type { Broadcast, ProcessId } from "@yarrow/protocol";
import { assert, decodeMessage } from "@yarrow/protocol";
import type { ReplicaConfig } from "../config.ts";

const BLOCK_BYTES = 16 * 1024;
/** A larger broadcast keeps its own buffer. */
const COPIED_BYTES_MAX = 1024;
const NO_BLOCK = new Uint8Array();

interface Origin {
  readonly id: ProcessId;
  readonly byOrdinal: Map<number, Payload>;
}

interface Payload {
  readonly origin: Origin;
  readonly ordinal: number;
  readonly block: Uint8Array;
  readonly start: number;
  readonly length: number;
  readonly at: number;
  /** The next newer payload of any origin. */
  next: Payload | undefined;
}

export class Payloads {
  readonly #config: ReplicaConfig;
  readonly #origins = new Map<ProcessId, Origin>();
  #oldest: Payload | undefined;
  #newest: Payload | undefined;
  #block = NO_BLOCK;
  #blockUsed = 0;
  #bytes = 0;
  #trimAt = Number.POSITIVE_INFINITY;

  constructor(config: ReplicaConfig) {
    this.#config = config;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Keeps an encoded broadcast. The caller must not change its bytes afterwards. */
  add(id: ProcessId, ordinal: number, bytes: Uint8Array, now: number): void {
    const origin = this.#origins.getOrInsertComputed(id, () => ({ id, byOrdinal: new Map() }));
    if (origin.byOrdinal.has(ordinal)) return;
    const { length } = bytes;
    const isCopied = length <= COPIED_BYTES_MAX;
    const start = isCopied ? this.#copy(bytes) : 0;
    const payload = { origin, ordinal, block: isCopied ? this.#block : bytes, start, length, at: now, next: undefined };
    origin.byOrdinal.set(ordinal, payload);
    if (this.#newest === undefined) this.#oldest = payload;
    else this.#newest.next = payload;
    this.#newest = payload;
    this.#bytes += length;
    if (this.#trimAt === Number.POSITIVE_INFINITY) this.#trimAt = now + this.#config.payloadsMs;
    this.#evict(now);
  }

  /**
   * Returns a broadcast with its age increased by the time it was cached. Undefined if it has expired or was evicted.
   */
  get(origin: ProcessId, ordinal: number, now: number): Broadcast | undefined {
    const payload = this.#find(origin, ordinal);
    if (payload === undefined || this.#isOld(payload, now)) return undefined;
    const { block, start, length, at } = payload;
    const message = decodeMessage(block.subarray(start, start + length));
    assert(message?.type === "broadcast", "only broadcasts are kept");
    return { ...message, ageMs: message.ageMs + Math.round(now - at) };
  }

  /** Whether the broadcast was cached at or before `time`. */
  isFrom(origin: ProcessId, ordinal: number, time: number): boolean {
    return (this.#find(origin, ordinal)?.at ?? Number.POSITIVE_INFINITY) <= time;
  }

  wake(now: number): void {
    if (now < this.#trimAt) return;
    this.#evict(now);
    this.#trimAt = this.#oldest === undefined ? Number.POSITIVE_INFINITY : now + this.#config.payloadsMs;
  }

  /** When to evict next. Expired entries are never returned, even before that. */
  nextDeadline(): number {
    return this.#trimAt;
  }

  #find(origin: ProcessId, ordinal: number): Payload | undefined {
    return this.#origins.get(origin)?.byOrdinal.get(ordinal);
  }

  /** Returns the position of the copy in the current block. */
  #copy(bytes: Uint8Array): number {
    if (this.#blockUsed + bytes.length > this.#block.length) {
      this.#block = new Uint8Array(BLOCK_BYTES);
      this.#blockUsed = 0;
    }
    const start = this.#blockUsed;
    this.#block.set(bytes, start);
    this.#blockUsed += bytes.length;
    return start;
  }

  #evict(now: number): void {
    for (let payload = this.#oldest; payload !== undefined; payload = this.#oldest) {
      if (!this.#isOld(payload, now) && this.#bytes <= this.#config.payloadsBytesMax) return;
      const { origin, ordinal, length } = payload;
      this.#oldest = payload.next;
      // Until a full collection, garbage in V8's old generation keeps alive all that it refers to.
      payload.next = undefined;
      origin.byOrdinal.delete(ordinal);
      if (origin.byOrdinal.size === 0) this.#origins.delete(origin.id);
      this.#bytes -= length;
    }
    this.#newest = undefined;
    this.#block = NO_BLOCK;
  }

  #isOld({ at }: Payload, now: number): boolean {
    return now - at > this.#config.payloadsMs;
  }
}
