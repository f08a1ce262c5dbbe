/** A bounded cache of the updates that were in transit when a link to a peer ended. Losing an entry costs only time. */
import type { Incarnation, PeerId } from "@yarrow/protocol";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";

/** Memory for interrupted updates in each direction, for all peers together. Beyond it, the oldest start over. */
export const INTERRUPTED_BYTES_MAX = 2 * DOCUMENT_BYTES_MAX;
/** The memory that an entry takes besides its bytes. */
const ENTRY_OVERHEAD_BYTES = 1024;

export interface CachedUpdate {
  readonly peerId: PeerId;
  readonly name: string;
  readonly incarnation: Incarnation;
  /** The size of the whole update, of which `bytes` is the beginning. */
  readonly total: number;
  readonly bytes: Uint8Array;
}

export class UpdateCache {
  /** Oldest first, in all three. */
  readonly #all = new Set<CachedUpdate>();
  readonly #byPeer = new Map<string, Set<CachedUpdate>>();
  readonly #byName = new Map<string, Set<CachedUpdate>>();
  #bytes = 0;

  of(peerId: PeerId): CachedUpdate[] {
    return [...(this.#byPeer.get(peerId) ?? [])];
  }

  add(update: CachedUpdate): void {
    this.#all.add(update);
    for (const [index, key] of this.#indexes(update)) index.set(key, (index.get(key) ?? new Set()).add(update));
    this.#bytes += update.bytes.length + ENTRY_OVERHEAD_BYTES;
    for (const oldest of this.#all) {
      if (this.#bytes <= INTERRUPTED_BYTES_MAX) return;
      this.delete(oldest);
    }
  }

  delete(update: CachedUpdate): void {
    if (!this.#all.delete(update)) return;
    this.#bytes -= update.bytes.length + ENTRY_OVERHEAD_BYTES;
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

  #indexes({ peerId, name }: CachedUpdate): [Map<string, Set<CachedUpdate>>, string][] {
    return [
      [this.#byPeer, peerId],
      [this.#byName, name],
    ];
  }
}
