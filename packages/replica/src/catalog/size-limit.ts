/**
 * Decides whether a local edit fits into its document. The limit stops growth, and nothing else: a merge can take a
 * document past it, and its users must still be able to reconnect and to make it smaller.
 *
 * 1. Only structs that the document lacks count, so an edit without any always fits. Deleting can split items, but what
 *    that adds is bounded by the content that there is to delete.
 * 2. An edit that also deletes gets credit for a lower bound of what it frees, unless the peer keeps deleted content.
 */
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import { cutFromClocks } from "../document/updates/cut-from-clocks.ts";
import type { DeleteSet } from "../document/encoding/delete-set.ts";
import type { Lattice } from "../document/lattice/lattice.ts";
import { LargeValues } from "../document/encoding/large-values.ts";
import { Ranges } from "../document/encoding/ranges.ts";
import type { ScannedUpdate } from "../document/encoding/scan-update.ts";
import type { ArrivalSequence, Store } from "../store.ts";
import type { Entry } from "./entry.ts";

/** The most that one deleted range can add: the headers of two more items, and its entry in the delete set. */
const RANGE_BYTES_MAX = 64;
const NO_DELETES = Uint8Array.of(0);

export class SizeLimit {
  readonly #store: Store;
  readonly #keepsDeleted: boolean;
  /** Kept while the entry is cached, so that repeated attempts do not each read a full document. */
  readonly #largeValues = new WeakMap<Entry, { readonly sequence: ArrivalSequence; readonly values: LargeValues }>();

  constructor(store: Store, keepsDeleted: boolean) {
    this.#store = store;
    this.#keepsDeleted = keepsDeleted;
  }

  /** Returns undefined if the update fits into a document of that stored size. */
  refusal(entry: Entry, storedBytes: number, update: ScannedUpdate): YarrowError | undefined {
    if (storedBytes + update.bytes.length <= DOCUMENT_BYTES_MAX) return undefined;
    const { stateVector } = entry.lattice;
    if (update.sections.every(({ client, end }) => end <= (stateVector.get(client) ?? 0))) return undefined;
    const added = cutFromClocks(update, stateVector, NO_DELETES).length;
    const excess = Math.min(added, storedBytes + added - DOCUMENT_BYTES_MAX);
    if (excess <= 0 || this.#frees(entry, update, excess)) return undefined;
    return new YarrowError(
      "YARROW_DOCUMENT_TOO_LARGE",
      `document ${JSON.stringify(entry.name)} would grow to ${storedBytes + added} bytes; the limit is ${DOCUMENT_BYTES_MAX}`,
    );
  }

  #frees(entry: Entry, update: ScannedUpdate, bytes: number): boolean {
    const deletes = newDeletes(entry.lattice, update);
    if (this.#keepsDeleted || deletes.size === 0) return false;
    let freed = 0;
    // Every clock holds at least one byte.
    for (const ranges of deletes.values()) {
      const flat = ranges.view();
      for (let index = 0; index < flat.length; index += 2) freed += flat[index + 1]! - flat[index]! - RANGE_BYTES_MAX;
    }
    return freed >= bytes || freed + (this.#largeValuesOf(entry)?.extraBytesIn(deletes) ?? 0) >= bytes;
  }

  /** Only the head is searched, because an edit that does not fit waits for a compaction first. */
  #largeValuesOf(entry: Entry): LargeValues | undefined {
    const { row, incarnation } = entry;
    const header = row && this.#store.readSnapshotHeader(row.id, incarnation, "head");
    if (row === undefined || header === undefined) return undefined;
    const known = this.#largeValues.get(entry);
    if (known?.sequence === header.sequence) return known.values;
    const update = this.#store.readSnapshot(row.id, incarnation, "head")?.update;
    if (update === undefined) return undefined;
    const values = new LargeValues(update);
    this.#largeValues.set(entry, { sequence: header.sequence, values });
    return values;
  }
}

/** The content of the document that the update deletes, and that was not deleted before. */
function newDeletes({ stateVector, deletes: known }: Lattice, update: ScannedUpdate): DeleteSet {
  const deletes = new Map<number, Ranges>();
  for (const { client, ranges } of update.deletes) {
    const { below } = Ranges.from(ranges).split(stateVector.get(client) ?? 0);
    const fresh = below.minus(known.get(client) ?? Ranges.empty());
    if (fresh.length > 0) deletes.set(client, Ranges.from(fresh));
  }
  return deletes;
}
