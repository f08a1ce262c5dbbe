/**
 * A bounded cache of the updates that were in transit when a link to a peer ended. Losing an entry costs only time.
 *
 * When it is full, idle transfers go first, and then those that have come least far. Evicting the oldest would make
 * transfers that take turns displace each other, so that none would ever finish.
 */
import type { Incarnation, PeerId } from "@yarrow/protocol";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import type { Chunk } from "./chunk-pool.ts";
import { ChunkPool, joinChunks } from "./chunk-pool.ts";

/**
 * Memory for interrupted updates in each direction, for all peers together. Bytes that several updates have in common
 * count once. Beyond it, some transfers start over.
 */
export const INTERRUPTED_BYTES_MAX = 2 * DOCUMENT_BYTES_MAX;
/** An interrupted transfer that has not moved for this long makes way for others. */
export const INTERRUPTED_IDLE_MS = 2 * 60_000;
/** The memory that an entry takes besides its bytes. */
const ENTRY_OVERHEAD_BYTES = 1024;

export interface CachedUpdate {
  readonly peerId: PeerId;
  readonly name: string;
  readonly incarnation: Incarnation;
  /** The size of the whole update, of which the cache has the beginning. */
  readonly total: number;
  /** How many bytes the receiver is known to have, and when the transfer was last interrupted or resumed. */
  arrived: number;
  activeAt: number;
}

export class UpdateCache {
  /** Oldest first, in all three. */
  readonly #all = new Map<CachedUpdate, readonly Chunk[]>();
  readonly #byPeer = new Map<string, Set<CachedUpdate>>();
  readonly #byName = new Map<string, Set<CachedUpdate>>();
  readonly #pool = new ChunkPool();
  readonly #movedAt: (peerId: PeerId) => number;

  /** `movedAt` returns when a fragment last crossed the open link to a peer. */
  constructor(movedAt: (peerId: PeerId) => number) {
    this.#movedAt = movedAt;
  }

  of(peerId: PeerId): CachedUpdate[] {
    return [...(this.#byPeer.get(peerId) ?? [])];
  }

  /** Returns a copy. */
  bytesOf(update: CachedUpdate): Uint8Array {
    return joinChunks(this.#all.get(update) ?? []);
  }

  add(update: CachedUpdate, bytes: Uint8Array, now: number): void {
    this.#all.set(update, this.#pool.hold(bytes));
    for (const [index, key] of this.#indexes(update)) index.getOrInsertComputed(key, () => new Set()).add(update);
    for (const victim of this.#isOverLimit ? this.#evictionOrder(now) : []) if (this.#isOverLimit) this.delete(victim);
  }

  delete(update: CachedUpdate): void {
    const chunks = this.#all.get(update);
    if (chunks === undefined) return;
    this.#all.delete(update);
    this.#pool.release(chunks);
    for (const [index, key] of this.#indexes(update)) {
      const updates = index.get(key)!;
      updates.delete(update);
      if (updates.size === 0) index.delete(key);
    }
  }

  /** Deletes the updates of a document's earlier incarnations. */
  deleteBefore(name: string, incarnation: Incarnation): void {
    for (const update of this.#byName.get(name) ?? []) if (update.incarnation < incarnation) this.delete(update);
  }

  get #isOverLimit(): boolean {
    return this.#pool.bytes + this.#all.size * ENTRY_OVERHEAD_BYTES > INTERRUPTED_BYTES_MAX;
  }

  #evictionOrder(now: number): CachedUpdate[] {
    const all = [...this.#all.keys()];
    const isIdle = ({ peerId, activeAt }: CachedUpdate): boolean =>
      now - Math.max(activeAt, this.#movedAt(peerId)) >= INTERRUPTED_IDLE_MS;
    const active = all.filter((update) => !isIdle(update)).reverse();
    return [...all.filter(isIdle), ...active.sort((a, b) => a.arrived - b.arrived)];
  }

  #indexes({ peerId, name }: CachedUpdate): [Map<string, Set<CachedUpdate>>, string][] {
    return [
      [this.#byPeer, peerId],
      [this.#byName, name],
    ];
  }
}
