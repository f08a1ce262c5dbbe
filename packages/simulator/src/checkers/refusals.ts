/**
 * Checks that rejected writes leave no trace. An edit that was never sent to a writer, or to a peer promoted soon
 * afterwards, must not be on any disk, not even as a pending update.
 */
import * as Y from "yjs";
import type { Counters } from "../counters.ts";
import type { SimulatedPeer } from "../peer.ts";
import type { Timeline } from "../timeline.ts";
import type { Witness } from "../witness.ts";
import { violated } from "../witness.ts";

/** Longer than a frame can take to reach a peer, including partitions and pauses. */
const UNDERWAY_MS = 300_000;

interface Offer {
  clock: number;
  at: number;
}

export class Refusals implements Witness {
  readonly #timeline: Timeline;
  readonly #counters: Counters;
  /** The highest clock of each client that may be stored anywhere. */
  readonly #granted = new Map<number, number>();
  readonly #refused = new Map<SimulatedPeer, Map<number, Offer>>();

  constructor(timeline: Timeline, counters: Counters) {
    this.#timeline = timeline;
    this.#counters = counters;
  }

  offered(peer: SimulatedPeer, client: number, clock: number): void {
    if (peer.mayWrite) return this.#grant(client, clock);
    if (clock <= (this.#granted.get(client) ?? 0)) return;
    this.#counters.writesRefused++;
    this.#refused.getOrInsertComputed(peer, () => new Map()).set(client, { clock, at: this.#timeline.now });
  }

  promoted(peer: SimulatedPeer): void {
    for (const [client, { clock, at }] of this.#refused.get(peer) ?? []) {
      if (this.#timeline.now - at <= UNDERWAY_MS) this.#grant(client, clock);
    }
    this.#refused.delete(peer);
  }

  check({ disk, place }: SimulatedPeer): void {
    const { store, inspector } = disk;
    for (const { name, id } of store.listDocuments({ limit: Number.MAX_SAFE_INTEGER, include: "alive" })) {
      for (const [client, clock] of inspector.document(name)?.clocks ?? [])
        this.#checkClock(place, name, client, clock);
      for (const { segment } of store.readPending(id)) {
        if (segment === undefined) continue;
        for (const [client, clock] of Y.parseUpdateMeta(segment.update).to)
          this.#checkClock(place, name, client, clock);
      }
    }
  }

  #checkClock(place: string, name: string, client: number, clock: number): void {
    const granted = this.#granted.get(client) ?? 0;
    if (clock <= granted) return;
    violated(
      "refusals",
      `${place} has clock ${clock} of client ${client} in ${name}; no writer was sent more than ${granted}`,
    );
  }

  #grant(client: number, clock: number): void {
    if (clock > (this.#granted.get(client) ?? 0)) this.#granted.set(client, clock);
  }
}
