/**
 * Stands for the lattice of a small document, until something needs more than its fingerprint. The lattice of a record is
 * ten times as large as the record, and a bulk write commits hundreds without looking at them.
 */
import { scanUpdate } from "../encoding/scan-update.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";
import { absorb } from "./absorb.ts";
import type { Contribution } from "./contribution.ts";
import type { Fingerprint, FingerprintKey } from "./fingerprint.ts";
import { fingerprintOf, Lattice } from "./lattice.ts";

export class DeferredLattice {
  readonly key: FingerprintKey;
  readonly fingerprint: Fingerprint;
  /** How many clients have written to the document. */
  readonly clients: number;
  readonly #updates: readonly Uint8Array[];

  /** `updates` are all of the document's content, oldest first. */
  constructor(key: FingerprintKey, updates: readonly Uint8Array[], fingerprint: Fingerprint, clients: number) {
    this.key = key;
    this.fingerprint = fingerprint;
    this.clients = clients;
    this.#updates = updates;
  }

  /** The lattice of a document that consists of one update. `contribution` is what an empty document accepts of it. */
  static of(key: FingerprintKey, update: Uint8Array, contribution: Contribution): DeferredLattice {
    return new DeferredLattice(key, [update], fingerprintOf(key, contribution), contribution.clocks.size);
  }

  /** Fingerprints are sums, so this is right only if the document has none of the update's clients and deletions yet. */
  with(update: Uint8Array, contribution: Contribution): DeferredLattice {
    const sum = fingerprintOf(this.key, contribution);
    for (let lane = 0; lane < sum.length; lane++) sum[lane]! += this.fingerprint[lane]!;
    return new DeferredLattice(this.key, [...this.#updates, update], sum, this.clients + contribution.clocks.size);
  }

  build(): Lattice {
    const lattice = new Lattice(this.key);
    for (const update of this.#updates) absorb(lattice, scanUpdate(update, MERGED_LIMITS));
    return lattice;
  }
}
