/**
 * Recomputes every fingerprint and checkpoint, and the set tree, from the rows that a repair has saved. As with a single
 * damaged row, updates whose dependencies were lost become pending, and anti-entropy then fetches the rest.
 */
import type { ClusterId, DocumentKey, TreeItem } from "@yarrow/protocol";
import { createConfig } from "../config.ts";
import { decodeFence } from "../document/fences/fence.ts";
import { createFingerprintKey, toBytes } from "../document/lattice/fingerprint.ts";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { SetTree } from "../set-tree/set-tree.ts";
import type { DocumentRow, Store } from "../store.ts";
import { rebuildEntry } from "./entry-loader.ts";
import { Entry } from "./entry.ts";

/** Documents in one transaction. Only one of them is in memory at a time. */
const PAGE = 256;

/**
 * Decides from what the damaged file said whether a document has lost nothing. `digest` is its new item in the set tree,
 * which also covers the incarnation and the fence.
 */
export type IsWhole = (row: DocumentRow, fingerprint: Uint8Array, digest: Uint8Array | undefined) => boolean;

/**
 * Quarantines the documents that are not whole. The store must have no set tree yet, and no replica may be running on
 * it. If this is interrupted, the store must be discarded.
 */
export function rebuildSet(store: Store, clusterId: ClusterId, isWhole: IsWhole): void {
  const key = createFingerprintKey(clusterId);
  const tree = new SetTree(store, key, createConfig().leafDocumentsMax);
  for (let after: DocumentKey | "" = ""; ;) {
    const rows = store.listDocumentsByKey(after, PAGE);
    tree.begin();
    store.transaction(() => tree.replaceAll(rows.flatMap((row) => rebuild(store, key, row, isWhole))));
    if (rows.length < PAGE) return;
    after = rows.at(-1)!.key;
  }
}

function rebuild(store: Store, key: FingerprintKey, row: DocumentRow, isWhole: IsWhole): TreeItem[] {
  const fence = row.fence ?? new Uint8Array();
  const entry = new Entry({ ...row, row, fence: decodeFence(fence), lattice: new Lattice(key) });
  entry.pending = store
    .readPending(row.id)
    .flatMap(({ id, segment }) => (segment === undefined ? [] : { id, segment }));
  rebuildEntry(store, key, entry, (_, write) => {
    write();
    return true;
  });
  const fingerprint = toBytes(entry.lattice.fingerprint);
  const digest = entry.digest(key);
  const flags = isWhole(row, fingerprint, digest) ? { isFenceLost: false } : { quarantined: true };
  store.writeDocument({ ...entry.row!, ...flags, fence, fingerprint }, true);
  return digest === undefined ? [] : [{ key: row.key, digest }];
}
