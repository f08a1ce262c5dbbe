/**
 * What a document holds, as a join-semilattice: the clock each client has reached, and the ranges deleted. Two
 * replicas with equal lattices hold the same document. It advances with each accepted update, before any merging, and
 * needs no Y.Doc.
 *
 * Invariants
 * 1. It only grows: clocks by maximum, ranges by union.
 * 2. No client stands at clock 0, and no client has an empty set of ranges.
 * 3. The fingerprint equals a recomputation from the two sets at any time.
 */
import { Contribution, decodeClocksAndDeletes, encodeClocksAndDeletes } from "./contribution.ts";
import { encodeDeleteSet } from "./delete-set.ts";
import { addDeletes, addState, createFingerprint, type Fingerprint, type FingerprintKey } from "./fingerprint.ts";
import { type FlatRanges, Ranges } from "./ranges.ts";
import { encodeStateVector } from "./state-vector.ts";

// What a cache should count for the parts of a lattice; measured on Node 24, rounded up.
const LATTICE_BYTES = 400;
const CLIENT_BYTES = 56;
const DELETED_CLIENT_BYTES = 200;
const RANGE_BYTES = 20;

/** Used within one call. */
const scratch: Fingerprint = createFingerprint();

export class Lattice {
  readonly key: FingerprintKey;
  readonly stateVector = new Map<number, number>();
  readonly deletes = new Map<number, Ranges>();
  readonly #fingerprint: Fingerprint = createFingerprint();
  /** Clients whose clocks moved since the fingerprint was asked for, with where they stood: of a batch only the end is hashed. */
  #moved: Map<number, number> | undefined;
  /** Running lane 0 of each client's deletes: what a peer compares before it sends a client's ranges. Missing after `restore`, until asked for. */
  readonly #deleteDigests = new Map<number, number>();
  #rangeCount = 0;

  constructor(key: FingerprintKey) {
    this.key = key;
  }

  /** Throws YARROW_STORE_CORRUPT for bytes that `encode` does not write. */
  static decode(bytes: Uint8Array, key: FingerprintKey): Lattice {
    const stored = new Contribution();
    decodeClocksAndDeletes(bytes, "YARROW_STORE_CORRUPT", stored.clocks, stored.deletes);
    const lattice = new Lattice(key);
    lattice.join(stored);
    return lattice;
  }

  /** The same where the fingerprint is recorded: to hash every deleted range is a good part of opening a long text. */
  static restore(bytes: Uint8Array, key: FingerprintKey, fingerprint: Fingerprint): Lattice {
    const lattice = new Lattice(key);
    decodeClocksAndDeletes(bytes, "YARROW_STORE_CORRUPT", lattice.stateVector, lattice.deletes);
    for (const ranges of lattice.deletes.values()) lattice.#rangeCount += ranges.size;
    lattice.#fingerprint.set(fingerprint);
    return lattice;
  }

  get fingerprint(): Fingerprint {
    for (const [client, clock] of this.#moved ?? []) {
      addState(this.#fingerprint, this.key, client, clock, this.stateVector.get(client) ?? 0);
    }
    this.#moved = undefined;
    return this.#fingerprint;
  }

  /** See contribution.ts. Deterministic: equal lattices, equal bytes. */
  encode(): Uint8Array {
    return encodeClocksAndDeletes(this.stateVector, this.deletes);
  }

  /** In Yjs's encoding. */
  encodeStateVector(): Uint8Array {
    return encodeStateVector(this.stateVector);
  }

  /** As at the end of a Yjs update; `filter` picks clients. */
  encodeDeleteSet(filter?: (client: number) => boolean): Uint8Array {
    return encodeDeleteSet(this.deletes, filter);
  }

  /** Rough size in memory, in bytes. O(1). */
  get byteSize(): number {
    const clients = this.stateVector.size * CLIENT_BYTES + this.deletes.size * DELETED_CLIENT_BYTES;
    return LATTICE_BYTES + clients + this.#rangeCount * RANGE_BYTES;
  }

  /** Everyone who ever wrote in the document, in no particular order. */
  clientIds(): number[] {
    return [...this.stateVector.keys()];
  }

  /** 32 bits over a client's deleted ranges; 0 when it has none. O(1), but for the first time after `restore`. */
  clientDeleteDigest(client: number): number {
    const ranges = this.deletes.get(client);
    if (ranges === undefined) return 0;
    let digest = this.#deleteDigests.get(client);
    if (digest === undefined) {
      const sum = createFingerprint();
      addAllDeletes(sum, this.key, client, ranges.view());
      this.#deleteDigests.set(client, (digest = sum[0] as number));
    }
    return digest === 0 ? 1 : digest;
  }

  /** Takes in a contribution and says whether it brought anything new. */
  join(contribution: Contribution): boolean {
    let advanced = false;
    for (const [client, clock] of contribution.clocks) {
      if (this.advance(client, clock)) advanced = true;
    }
    for (const [client, ranges] of contribution.deletes) {
      if (this.#joinDeletes(client, ranges)) advanced = true;
    }
    return advanced;
  }

  /** The same for the clock of one client. */
  advance(client: number, clock: number): boolean {
    const before = this.stateVector.get(client) ?? 0;
    if (clock <= before) return false;
    this.#moved ??= new Map();
    if (!this.#moved.has(client)) this.#moved.set(client, before);
    this.stateVector.set(client, clock);
    return true;
  }

  /** True when a replica with this lattice holds all of it. */
  covers(contribution: Contribution): boolean {
    for (const [client, clock] of contribution.clocks) {
      if (clock > (this.stateVector.get(client) ?? 0)) return false;
    }
    for (const [client, ranges] of contribution.deletes) {
      if (ranges.size > 0 && this.deletes.get(client)?.containsAll(ranges) !== true) return false;
    }
    return true;
  }

  /** The fingerprint computed anew from the two sets; for checks. */
  recomputeFingerprint(): Fingerprint {
    const fingerprint = createFingerprint();
    for (const [client, clock] of this.stateVector) addState(fingerprint, this.key, client, 0, clock);
    for (const [client, ranges] of this.deletes) addAllDeletes(fingerprint, this.key, client, ranges.view());
    return fingerprint;
  }

  #joinDeletes(client: number, ranges: Ranges): boolean {
    if (ranges.size === 0) return false;
    let known = this.deletes.get(client);
    if (known === undefined) this.deletes.set(client, (known = Ranges.empty()));
    const sizeBefore = known.size;
    const added = known.addAll(ranges);
    if (added.length === 0) return false;
    this.#rangeCount += known.size - sizeBefore;
    const sum = scratch.fill(0);
    addAllDeletes(sum, this.key, client, added);
    for (let lane = 0; lane < sum.length; lane++) {
      this.#fingerprint[lane] = (this.#fingerprint[lane] as number) + (sum[lane] as number);
    }
    const digest = sizeBefore === 0 ? 0 : this.#deleteDigests.get(client);
    if (digest !== undefined) this.#deleteDigests.set(client, (digest + (sum[0] as number)) >>> 0);
    return true;
  }
}

function addAllDeletes(fingerprint: Fingerprint, key: FingerprintKey, client: number, ranges: FlatRanges): void {
  for (let index = 0; index < ranges.length; index += 2) {
    addDeletes(fingerprint, key, client, ranges[index] as number, ranges[index + 1] as number);
  }
}
