/**
 * Checks that deleted content never returns, and that nothing is deleted without a request.
 *
 * 1. A peer whose fence includes a client accepts nothing from that client into a later incarnation.
 * 2. A peer that ends an incarnation fences every client whose edits it has delivered in it.
 * 3. A document is deleted only on a peer where that was requested.
 * 4. A disk's incarnations and fences only grow, unless it legitimately lost data.
 * 5. A disk holds no row from before the last erasure it knows of.
 *
 * A deletion cannot fence a client that it does not know. If two partitioned peers delete the same document, each
 * fences the clients it knew. Until they reconnect, a tab known only to the other peer is let in. That is counted, not
 * forbidden.
 */
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";
import type { DocumentRow } from "@yarrow/replica";
import type { Counters } from "../counters.ts";
import type { SimulatedPeer } from "../peer.ts";
import type { Deliver, Witness, Writing } from "../witness.ts";
import { violated } from "../witness.ts";
import { contributionOf } from "./contributions.ts";
import { fenceOf } from "./fence.ts";

/** The clients whose edits a peer delivered in the latest incarnation for which it delivered any. */
interface Shown {
  readonly incarnation: Incarnation;
  readonly clients: Set<number>;
}

interface Seen {
  /** The document's row before and after the last step that wrote it. */
  before: DocumentRow | undefined;
  row: DocumentRow;
  pending: number;
}

export class Deletions implements Witness {
  readonly #counters: Counters;
  readonly #highest = new Map<string, Incarnation>();
  /** The latest incarnation in which a client was accepted, by name and client. */
  readonly #accepted = new Map<string, Map<number, Incarnation>>();
  readonly #seen = new Map<SimulatedPeer, Map<string, Seen>>();

  readonly #shown = new Map<SimulatedPeer, Map<string, Shown>>();

  constructor(counters: Counters) {
    this.#counters = counters;
  }

  written(peer: SimulatedPeer, names: readonly string[], { asked }: Writing): void {
    for (const name of names) {
      const { store } = peer.disk;
      const row = store.readDocument(name);
      if (row === undefined) continue;
      const ofPeer = this.#ofPeer(peer);
      const seen = ofPeer.get(name);
      const pending = store.readPending(row.id).length;
      this.#checkFenced(peer, name, row);
      const left = store.incarnationBefore(row.id, lastErasure(row.incarnation));
      if (left > 0)
        violated("deletions", `${peer.place} keeps rows of incarnation ${left} of ${name}, which was erased`);
      if (seen !== undefined) this.#compare(peer, name, seen, row, pending);
      ofPeer.set(name, { before: seen?.row, row, pending });
      this.#rise(peer, name, row.incarnation, asked);
    }
  }

  shown(peer: SimulatedPeer, { name, incarnation, update }: Deliver): void {
    const accepted = this.#accepted.getOrInsertComputed(name, () => new Map());
    const shown = this.#shownBy(peer, name, incarnation);
    for (const client of contributionOf(update).clocks.keys()) {
      shown.clients.add(client);
      const last = accepted.get(client);
      if (last !== undefined && last >= incarnation) continue;
      accepted.set(client, incarnation);
      if (last === undefined) continue;
      if (fenceOf(this.#ofPeer(peer).get(name)?.before).has(client)) {
        violated(
          "deletions",
          `${peer.place} took client ${client}, dead since incarnation ${last}, into ${incarnation} of ${name}`,
        );
      }
    }
  }

  /** Called when the peer's disk was replaced or lost its last transactions. */
  lost(peer: SimulatedPeer): void {
    this.#seen.delete(peer);
    this.#shown.delete(peer);
  }

  #shownBy(peer: SimulatedPeer, name: string, incarnation: Incarnation): Shown {
    const ofPeer = this.#shown.getOrInsertComputed(peer, () => new Map());
    let shown = ofPeer.get(name);
    if (shown?.incarnation !== incarnation) ofPeer.set(name, (shown = { incarnation, clients: new Set() }));
    return shown;
  }

  #checkFenced(peer: SimulatedPeer, name: string, row: DocumentRow): void {
    const shown = this.#shown.get(peer)?.get(name);
    if (shown === undefined || shown.incarnation >= row.incarnation) return;
    const fence = fenceOf(row);
    for (const client of shown.clients) {
      if (fence.has(client)) continue;
      violated(
        "deletions",
        `${peer.place} ended incarnation ${shown.incarnation} of ${name} and did not fence client ${client}`,
      );
    }
    this.#shown.get(peer)?.delete(name);
  }

  #ofPeer(peer: SimulatedPeer): Map<string, Seen> {
    return this.#seen.getOrInsertComputed(peer, () => new Map());
  }

  #compare(peer: SimulatedPeer, name: string, seen: Seen, row: DocumentRow, pending: number): void {
    if (row.incarnation < seen.row.incarnation) {
      violated(
        "deletions",
        `${peer.place} went back from incarnation ${seen.row.incarnation} to ${row.incarnation} of ${name}`,
      );
    }
    if (row.incarnation === seen.row.incarnation && pending < seen.pending) this.#counters.pendingResolved++;
    if (row.fence === seen.row.fence) return;
    const fence = fenceOf(row);
    for (const client of fenceOf(seen.row)) {
      if (!fence.has(client)) violated("deletions", `${peer.place} forgot that client ${client} of ${name} is dead`);
    }
  }

  #rise(peer: SimulatedPeer, name: string, incarnation: Incarnation, asked: ReadonlySet<string>): void {
    const highest = this.#highest.get(name) ?? 0;
    if (incarnation <= highest) return;
    this.#highest.set(name, incarnation);
    if (isAlive(incarnation)) {
      if (incarnation > 1) this.#counters.recreations++;
      return;
    }
    this.#counters.deletions++;
    if (!asked.has(name))
      violated("deletions", `${peer.place} deleted ${name} (incarnation ${incarnation}) without a request`);
  }
}
