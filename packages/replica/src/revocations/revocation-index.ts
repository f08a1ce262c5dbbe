/**
 * A set tree of only the revocation documents, in memory. It is built at the first link. Deleted documents stay in it,
 * so that a peer which still has one learns that it need not send it.
 */
import type { DocumentKey, NodePath } from "@yarrow/protocol";
import type { Entry } from "../catalog/entry.ts";
import { createFingerprint, sumContribution, toBytes } from "../document/lattice/fingerprint.ts";
import type { FingerprintKey, SumContribution } from "../document/lattice/fingerprint.ts";
import { REVOCATIONS_PREFIX, isRevocationsName } from "../document/names/reserved-names.ts";
import type { Store } from "../store.ts";
import { digestOf } from "../quarantine/record-check.ts";

interface Item {
  readonly key: DocumentKey;
  readonly name: string;
  readonly contribution: SumContribution;
}

export class RevocationIndex {
  readonly #store: Store;
  readonly #key: () => FingerprintKey;
  /** Sorted by key. */
  #items: Item[] | undefined;
  #sum: Uint8Array | undefined;

  constructor(store: Store, key: () => FingerprintKey) {
    this.#store = store;
    this.#key = key;
  }

  /** The sum of all documents; undefined if there are none. */
  get sum(): Uint8Array | undefined {
    if (this.#load().length > 0) this.#sum ??= this.sumUnder("");
    return this.#sum;
  }

  /** All zeros for an empty range. */
  sumUnder(path: NodePath): Uint8Array {
    const sum = createFingerprint();
    for (const { contribution } of this.#under(path)) {
      for (const [lane, value] of contribution.entries()) sum[lane]! += value;
    }
    return toBytes(sum);
  }

  namesUnder(path: NodePath): string[] {
    return this.#under(path).map(({ name }) => name);
  }

  /** Call when a document has been committed, or rebuilt after damage. */
  changed(entry: Entry): void {
    const items = this.#items;
    if (items === undefined || !isRevocationsName(entry.name)) return;
    const digest = entry.digest(this.#key());
    if (digest === undefined) return;
    const at = firstFrom(items, entry.key);
    items.splice(at, items[at]?.key === entry.key ? 1 : 0, this.#itemOf(entry, digest));
    this.#sum = undefined;
  }

  #under(path: NodePath): Item[] {
    const items = this.#load();
    // "g" follows every hex digit.
    return items.slice(firstFrom(items, path), firstFrom(items, `${path}g`));
  }

  #load(): Item[] {
    this.#items ??= this.#store
      .listDocuments({ prefix: REVOCATIONS_PREFIX, limit: Number.MAX_SAFE_INTEGER, include: "all" })
      .map((row) => this.#itemOf(row, digestOf(this.#key(), row)))
      .sort((one, other) => (one.key < other.key ? -1 : 1));
    return this.#items;
  }

  #itemOf({ key, name }: Pick<Item, "key" | "name">, digest: Uint8Array): Item {
    return { key, name, contribution: sumContribution(this.#key(), key, digest) };
  }
}

/** The position of the first item whose key is not below `key`. */
function firstFrom(items: readonly Item[], key: string): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (items[middle]!.key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
