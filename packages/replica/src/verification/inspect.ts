/**
 * Read-only inspection of a store, independent of any replica running on it. Simulations and checks use it, because
 * they must neither trust the replica's memory nor warm its caches.
 */
import type { ClusterId, DocumentKey } from "@yarrow/protocol";
import { toHex } from "@yarrow/protocol";
import type { Entry } from "../catalog/entry.ts";
import { loadEntry } from "../catalog/entry-loader.ts";
import { readStored } from "../catalog/stored-updates.ts";
import { absorb } from "../document/lattice/absorb.ts";
import type { ClocksAndDeletes, Contribution } from "../document/lattice/contribution.ts";
import { decodeFence, fenceDigest } from "../document/fences/fence.ts";
import type { Fingerprint, FingerprintKey } from "../document/lattice/fingerprint.ts";
import { createFingerprint, createFingerprintKey, digestDocument } from "../document/lattice/fingerprint.ts";
import { fromBytes, sumContribution, toBytes } from "../document/lattice/fingerprint.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { scanUpdate } from "../document/encoding/scan-update.ts";
import { MERGED_LIMITS } from "../document/encoding/update-limits.ts";
import { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, Store } from "../store.ts";
import { checkDocument } from "../quarantine/local-check.ts";

/** Records read at a time. */
const PAGE = 1_024;

export interface InspectedDocument {
  readonly row: DocumentRow;
  readonly fence: ReadonlySet<number>;
  /** Clocks reached and ranges deleted. */
  readonly clocks: Contribution["clocks"];
  readonly deletes: Contribution["deletes"];
  readonly pendingBytes: number;
  /**
   * Bytes of pending updates that could be at least partly accepted. Anything but 0 means that the replica overlooked
   * them.
   */
  readonly readyBytes: () => number;
  /** A description of any unreadable data. */
  readonly damage: string | undefined;
  /** All stored Yjs V1 updates of the current incarnation, oldest first. */
  readonly parts: () => Uint8Array[];
  /** As at the end of a Yjs update. */
  readonly deleteSet: () => Uint8Array;
  /** True if this document includes the whole contribution. */
  readonly covers: (contribution: ClocksAndDeletes) => boolean;
}

/** Reads one store and never writes to it. Results reflect the store at the time of each call. */
export class Inspector {
  readonly #store: Store;
  readonly #key: FingerprintKey;

  constructor(store: Store, clusterId: ClusterId) {
    this.#store = store;
    this.#key = createFingerprintKey(clusterId);
  }

  /** Returns undefined if the document has never existed. */
  document(name: string): InspectedDocument | undefined {
    const { entry, damage } = loadEntry(this.#store, this.#key, name);
    const { row, lattice } = entry;
    if (row === undefined) return undefined;
    return {
      row,
      fence: entry.fence,
      clocks: lattice.stateVector,
      deletes: lattice.deletes,
      pendingBytes: entry.pendingBytes,
      readyBytes: () => readyBytes(entry, this.#key),
      damage,
      parts: () => readStored(this.#store, row).parts,
      deleteSet: () => lattice.encodeDeleteSet(),
      covers: (contribution) => lattice.covers(contribution),
    };
  }

  /** Lists every inconsistency between records, checkpoints, the set tree and the log. Reads every row. */
  complaints(): string[] {
    const complaints: string[] = [];
    const tree = new SetTree(this.#store, this.#key, Number.MAX_SAFE_INTEGER);
    for (const row of this.#rows()) {
      const { lattice } = loadEntry(this.#store, this.#key, row.name).entry;
      if (toHex(toBytes(lattice.recomputeFingerprint())) !== toHex(row.fingerprint)) {
        complaints.push(`${row.name}: its checkpoint and later rows do not match its recorded fingerprint`);
      }
      const problem = checkDocument(this.#store, tree, this.#key, row);
      if (problem !== undefined) complaints.push(`${row.name}: ${problem.what}`);
    }
    return complaints;
  }

  /** The set's 16-byte fingerprint, recomputed from the document records instead of the tree. */
  sum(): Uint8Array {
    const sum: Fingerprint = createFingerprint();
    for (const row of this.#rows()) {
      if (row.incarnation === 0 || row.fence === undefined) continue;
      const fence = fenceDigest(this.#key, decodeFence(row.fence));
      const digest = digestDocument(this.#key, row.incarnation, fence, fromBytes(row.fingerprint));
      const contribution = sumContribution(this.#key, row.key, digest);
      for (let lane = 0; lane < sum.length; lane++) sum[lane] = (sum[lane] as number) + (contribution[lane] as number);
    }
    return toBytes(sum);
  }

  *#rows(): Iterable<DocumentRow> {
    let after: DocumentKey | "" = "";
    for (;;) {
      const page = this.#store.listDocumentsByKey(after, PAGE);
      yield* page;
      if (page.length < PAGE) return;
      after = page[page.length - 1]!.key;
    }
  }
}

function readyBytes({ lattice, pending }: Entry, key: FingerprintKey): number {
  let bytes = 0;
  for (const { segment } of pending) {
    const copy = Lattice.decode(lattice.encode(), key);
    const { accepted, remainder } = absorb(copy, scanUpdate(segment.update, MERGED_LIMITS));
    if (accepted !== undefined || remainder === undefined) bytes += segment.update.length;
  }
  return bytes;
}
