/**
 * Persists discovered peer addresses, so that after a restart any one reachable address is enough to rejoin the
 * cluster.
 */
import type { PeerId } from "@yarrow/protocol";
import { normalPeerAddress } from "@yarrow/protocol";
import type { Store } from "../store.ts";
import { StoreFullError } from "../store.ts";
import type { Roster, StoredMember } from "./roster.ts";

/**
 * The minimum interval between writes with partial views. A view changes constantly, and an older one is just as
 * useful.
 */
const VIEW_WRITE_MS = 60_000;
/** Stored for a peer that has no address, because an empty list marks a forgotten peer. It is not a valid address. */
const NO_ADDRESS = "";
/** The same for a peer on another machine that advertised only loopback addresses. */
const ONLY_LOOPBACK = "only loopback";

export class AddressBook {
  readonly #store: Store;
  readonly #roster: Roster;
  readonly #changed = new Set<PeerId>();
  #writeAt = Number.POSITIVE_INFINITY;
  #writtenAt = Number.NEGATIVE_INFINITY;

  constructor(store: Store, roster: Roster) {
    this.#store = store;
    this.#roster = roster;
  }

  /** Returns the stored peers. Restores the newest `markersMax` markers of forgotten peers, and deletes the others. */
  load(markersMax: number, now: number): StoredMember[] {
    const rows = this.#store.listAddresses().sort((a, b) => a.seenMs - b.seenMs);
    const markers = rows.filter(({ urls }) => urls.length === 0);
    for (const [index, { peerId }] of markers.entries()) {
      if (index < markers.length - markersMax) this.changed(peerId, true, now);
      else this.#roster.restoreForgotten(peerId, now);
    }
    const peers = rows.filter(({ urls }) => urls.length > 0);
    return peers.map((row) => ({
      ...row,
      advertises: row.urls.includes(ONLY_LOOPBACK),
      urls: row.urls.flatMap((url) => normalPeerAddress(url) ?? []),
    }));
  }

  /** Schedules a write for a peer that has changed or was forgotten. */
  changed(peerId: PeerId, mesh: boolean, now: number): void {
    this.#changed.add(peerId);
    this.#writeAt = Math.min(this.#writeAt, mesh ? now : Math.max(now, this.#writtenAt + VIEW_WRITE_MS));
  }

  /** Call only while no changes are staged. */
  wake(now: number): void {
    if (now < this.#writeAt) return;
    this.#writeAt = Number.POSITIVE_INFINITY;
    this.#writtenAt = now;
    try {
      this.#store.transaction(() => {
        for (const peerId of this.#changed) this.#write(peerId, now);
      });
      this.#changed.clear();
    } catch (error) {
      if (!(error instanceof StoreFullError)) throw error;
      // Only known peers are retried, which bounds the set while the disk stays full.
      for (const peerId of this.#changed)
        if (this.#roster.get(peerId) === undefined && !this.#roster.isForgotten(peerId)) this.#changed.delete(peerId);
      this.#writeAt = now + VIEW_WRITE_MS;
    }
  }

  nextDeadline(): number {
    return this.#writeAt;
  }

  #write(peerId: PeerId, now: number): void {
    const member = this.#roster.get(peerId);
    const seenMs = Math.floor(member?.seenMs ?? now);
    // A row without addresses marks the peer as forgotten, so that it is not relearned from peers that still remember
    // it.
    if (this.#roster.isForgotten(peerId)) this.#store.writeAddress({ peerId, urls: [], seenMs });
    else if (this.#roster.isEphemeral(peerId)) this.#store.deleteAddress(peerId);
    else if (member !== undefined && member.urls.length > 0)
      this.#store.writeAddress({ peerId, urls: member.urls, seenMs });
    else if (member?.advertises === true) this.#store.writeAddress({ peerId, urls: [ONLY_LOOPBACK], seenMs });
    else if (member?.role === "writer" && (this.#roster.isLinked(peerId) || this.#roster.isAwaited(member)))
      this.#store.writeAddress({ peerId, urls: [NO_ADDRESS], seenMs });
    else this.#store.deleteAddress(peerId);
  }
}
