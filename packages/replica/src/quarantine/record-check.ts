/**
 * Notices documents that have lost their record. The set tree still lists them, so this replica seems equal to the
 * others and would never fetch them. Rebuilding the tree from the records shows the difference.
 *
 * That waits for a link to a peer that can supply them. Until then, the tree is the only evidence that these documents
 * existed, which `load-check.ts` needs to keep erased content out.
 */
import type { DocumentKey, TreeItem } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import { decodeFence, fenceDigest } from "../document/fences/fence.ts";
import { digestDocument, fromBytes } from "../document/lattice/fingerprint.ts";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import type { Effect } from "../effect.ts";
import type { Links } from "../links/links.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, Store } from "../store.ts";
import { StoreFullError } from "../store.ts";

/** Records and leaves read at a time. */
const PAGE = 1_024;

export interface RecordCheckParts {
  readonly store: Store;
  readonly tree: SetTree;
  readonly catalog: Catalog;
  readonly links: Links;
  readonly emit: (effect: Effect) => void;
}

export class RecordCheck {
  readonly #parts: RecordCheckParts;
  /** The first link after a start also causes a check. */
  #isDue = true;

  constructor(parts: RecordCheckParts) {
    this.#parts = parts;
  }

  /** Describes a disagreement between the tree and the records, which is mended once a peer is linked. */
  check(): string | undefined {
    const { store, tree } = this.#parts;
    if (store.hasDocuments(tree.documents)) return undefined;
    this.#isDue = true;
    return "the set tree does not list the same documents as the records";
  }

  nextDeadline(): number {
    return Number.POSITIVE_INFINITY;
  }

  /** Call when nothing is staged. */
  wake(): void {
    this.#parts.tree.mendLeaves();
    if (!this.#isDue || !this.#parts.links.open().some(({ feedsUs }) => feedsUs)) return;
    this.mend();
    this.#isDue = false;
  }

  /** Gives up the documents that have no record. Returns false if the disk is full. Call when nothing is staged. */
  mend(): boolean {
    const { store, tree, catalog, emit } = this.#parts;
    const listed = tree.documents;
    if (store.hasDocuments(listed)) return true;
    store.checkIndexes();
    try {
      store.transaction(() => {
        store.removeOrphans();
        rebuildTree(store, tree, catalog.key);
      });
    } catch (error) {
      if (!(error instanceof StoreFullError)) throw error;
      tree.reload();
      return false;
    }
    emit({ type: "observe", fact: { kind: "tree-rebuilt", listed, stored: tree.documents } });
    return true;
  }
}

/** What a record contributes to the set tree. */
export function digestOf(key: FingerprintKey, row: DocumentRow): Uint8Array {
  const fence = fenceDigest(key, decodeFence(row.fence ?? new Uint8Array(0)));
  return digestDocument(key, row.incarnation, fence, fromBytes(row.fingerprint));
}

function rebuildTree(store: Store, tree: SetTree, key: FingerprintKey): void {
  for (let leaves = store.listBuckets(undefined, PAGE); leaves.length > 0; leaves = store.listBuckets(undefined, PAGE))
    for (const { path } of leaves) store.deleteBucket(path);
  tree.reload();
  for (let after: DocumentKey | "" = ""; ;) {
    const rows: DocumentRow[] = store.listDocumentsByKey(after, PAGE);
    const existing = rows.filter(({ incarnation }) => incarnation > 0);
    tree.replaceAll(existing.map((row): TreeItem => ({ key: row.key, digest: digestOf(key, row) })));
    if (rows.length < PAGE) return;
    after = rows.at(-1)!.key;
  }
}
