/**
 * Checks that followers originate nothing. Every struct, deletion and incarnation on a follower's disk must first have
 * been written by some writer, and its fences may contain only clients that a writer accepted.
 */
import type { Incarnation } from "@yarrow/protocol";
import { Contribution, Ranges } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import type { SimulatedPeer } from "../peer.ts";
import type { Witness, Writing } from "../witness.ts";
import { violated } from "../witness.ts";
import { contributionOf } from "./contributions.ts";
import { fenceOf } from "./fence.ts";

/** What the writers have stored for one document name. */
interface Origin {
  highest: Incarnation;
  readonly clients: Set<number>;
  readonly written: Map<Incarnation, Contribution>;
}

export class Origins implements Witness {
  readonly #origins = new Map<string, Origin>();
  /** The number of follower rows checked. */
  checked = 0;

  written(peer: SimulatedPeer, names: readonly string[], { originates }: Writing): void {
    const { disk } = peer;
    for (const row of disk.store.readChanges(disk.seenSequence, Number.MAX_SAFE_INTEGER)) {
      disk.seenSequence = row.sequence;
      for (const { update } of row.segments ?? []) {
        const contribution = contributionOf(update);
        if (originates) this.#take(row.name, row.incarnation, contribution);
        else this.#check(peer, row.name, row.incarnation, contribution);
      }
    }
    for (const name of names) {
      const row = disk.store.readDocument(name);
      if (row === undefined) continue;
      if (originates) this.#takeRecord(peer, row);
      else this.#checkRecord(peer, row);
    }
  }

  /** Records an update from a writer outside the cluster. A follower may receive it before any other peer. */
  wroteElsewhere(name: string, incarnation: Incarnation, update: Uint8Array): void {
    this.#take(name, incarnation, contributionOf(update));
  }

  #of(name: string): Origin {
    return this.#origins.getOrInsertComputed(name, () => ({
      highest: 0,
      clients: new Set(),
      written: new Map(),
    }));
  }

  #take(name: string, incarnation: Incarnation, contribution: Contribution): void {
    const { clients, written } = this.#of(name);
    for (const client of contribution.clocks.keys()) clients.add(client);
    const known = written.get(incarnation);
    if (known === undefined) written.set(incarnation, contribution);
    else known.join(contribution);
  }

  /** A writer's pending updates count too, because it may integrate them after becoming a follower. */
  #takeRecord({ disk }: SimulatedPeer, row: DocumentRow): void {
    const origin = this.#of(row.name);
    origin.highest = Math.max(origin.highest, row.incarnation);
    for (const client of fenceOf(row)) origin.clients.add(client);
    for (const { segment } of disk.store.readPending(row.id)) {
      if (segment !== undefined) this.#take(row.name, row.incarnation, contributionOf(segment.update));
    }
  }

  #check({ place }: SimulatedPeer, name: string, incarnation: Incarnation, brought: Contribution): void {
    this.checked++;
    const written = this.#of(name).written.get(incarnation) ?? new Contribution();
    for (const [client, clock] of brought.clocks) {
      if (clock <= (written.clocks.get(client) ?? 0)) continue;
      violated(
        "origins",
        `${place}, a follower, has clock ${clock} of client ${client} in ${name}, and no writer had it`,
      );
    }
    for (const [client, ranges] of brought.deletes) {
      if (Ranges.from(ranges.minus(written.deletes.get(client) ?? Ranges.empty())).size === 0) continue;
      violated("origins", `${place}, a follower, deletes of client ${client} in ${name} what no writer has deleted`);
    }
  }

  #checkRecord({ place }: SimulatedPeer, row: DocumentRow): void {
    const { highest, clients } = this.#of(row.name);
    if (row.incarnation > highest) {
      violated(
        "origins",
        `${place}, a follower, has incarnation ${row.incarnation} of ${row.name}; writers ${highest}`,
      );
    }
    for (const client of fenceOf(row)) {
      if (!clients.has(client)) violated("origins", `${place}, a follower, fences client ${client} in ${row.name}`);
    }
  }
}
