/**
 * Bulk loader for restores: writes whole documents into an empty store, with their incarnations, deletions and the set
 * tree.
 */
import type { ClusterId, Incarnation } from "@yarrow/protocol";
import { Catalog } from "../catalog/catalog.ts";
import { commitChanges } from "../catalog/commit.ts";
import type { Named } from "../catalog/entry-loader.ts";
import { createConfig } from "../config.ts";
import { createFingerprintKey } from "../document/lattice/fingerprint.ts";
import { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";

/** A state of an incarnation that has ended. The update may have missing dependencies. */
export interface EndedState {
  readonly incarnation: Incarnation;
  readonly update: Uint8Array;
}

export interface WholeDocument extends Named {
  /** Odd for a live document, even for a deleted one. */
  readonly incarnation: Incarnation;
  /** Clients that wrote to deleted incarnations. */
  readonly fence: Iterable<number>;
  /** A Yjs V1 update that lists all its deletions. Undefined for a deleted document. */
  readonly update: Uint8Array | undefined;
  /** States for the document's history, in ascending order. */
  readonly ended?: readonly EndedState[];
}

export class SetWriter {
  readonly #store: Store;
  readonly #timeMs: number;
  readonly #tree: SetTree;
  readonly #catalog: Catalog;
  readonly #config = createConfig();

  /** Assigns the store to the cluster. Every row gets `timeMs` as its arrival time. */
  constructor(store: Store, clusterId: ClusterId, timeMs: number) {
    const key = createFingerprintKey(clusterId);
    this.#store = store;
    this.#timeMs = timeMs;
    this.#tree = new SetTree(store, key, this.#config.leafDocumentsMax);
    this.#catalog = new Catalog(store, key, this.#config, () => false);
    store.transaction(() => store.writeClusterId(clusterId));
  }

  /** The 16-byte fingerprint of the documents written so far. */
  root(): Uint8Array {
    return this.#tree.root();
  }

  /** Commits the documents together. Their names must be new. Errors: YARROW_UPDATE_INVALID, and those of the store. */
  write(documents: readonly WholeDocument[]): void {
    const catalog = this.#catalog;
    catalog.meet(documents, this.#timeMs);
    for (const { name, ended = [] } of documents) {
      for (const { incarnation, update } of ended) {
        const staged = catalog.staged(catalog.entry(name, this.#timeMs));
        catalog.move(staged, incarnation, []);
        staged.accept({ principal: "", source: "repair", update });
        this.#commit();
      }
    }
    for (const { name, incarnation, fence, update } of documents) {
      const staged = catalog.staged(catalog.entry(name, this.#timeMs));
      catalog.move(staged, incarnation, fence);
      if (update !== undefined) catalog.offer(staged, catalog.scan(update, "document"), "", "repair");
    }
    this.#commit();
    for (const { name } of documents) catalog.evict(name);
  }

  #commit(): void {
    const catalog = this.#catalog;
    const parts = { store: this.#store, tree: this.#tree, catalog, config: this.#config, now: this.#timeMs };
    for (const outcome of commitChanges(parts, catalog.takeStaged())) {
      if (!outcome.committed) throw outcome.error;
    }
  }
}
