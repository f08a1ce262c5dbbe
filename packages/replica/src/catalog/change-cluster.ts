/**
 * Moves a store to a different cluster. Documents, history and pending updates are unchanged. Fingerprints and the set
 * tree depend on the cluster id and are recomputed, and the old cluster's peers are forgotten. No replica may be
 * running on the store.
 */
import type { ClusterId, DocumentKey } from "@yarrow/protocol";
import { createConfig } from "../config.ts";
import { encodeFence } from "../document/fences/fence.ts";
import { createFingerprintKey, toBytes } from "../document/lattice/fingerprint.ts";
import { Lattice } from "../document/lattice/lattice.ts";
import { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import { Catalog } from "./catalog.ts";
import { mendDocument } from "./commit.ts";

/** Documents and leaves changed in one transaction. */
const PAGE = 256;

/**
 * Calls `onPage` after each page with the number of documents done. If it is interrupted, the store must be discarded.
 */
export function changeCluster(store: Store, clusterId: ClusterId, onPage: (documents: number) => void): void {
  const config = createConfig();
  const key = createFingerprintKey(clusterId);
  store.transaction(() => {
    store.writeClusterId(clusterId);
    // The old peers would keep rejecting a peer of another cluster.
    for (const { peerId } of store.listAddresses()) store.deleteAddress(peerId);
  });
  deleteLeaves(store);
  const tree = new SetTree(store, key, config.leafDocumentsMax);
  const catalog: Catalog = new Catalog(store, key, config, (entry, setAside) =>
    mendDocument(store, tree, key, entry, setAside),
  );
  let done = 0;
  for (let after: DocumentKey | "" = ""; ;) {
    const rows = store.listDocumentsByKey(after, PAGE);
    const entries = rows.map(({ name }) => catalog.entry(name, 0));
    // The stored fingerprints use the old cluster's key.
    for (const entry of entries) entry.lattice = Lattice.decode(entry.lattice.encode(), key);
    store.transaction(() => {
      for (const { row, fence, lattice } of entries) {
        if (row === undefined) continue;
        store.writeDocument({ ...row, fence: encodeFence(fence), fingerprint: toBytes(lattice.fingerprint) });
      }
      tree.replaceAll(
        entries.flatMap((entry) => {
          const digest = entry.digest(key);
          return digest === undefined ? [] : [{ key: entry.key, digest }];
        }),
      );
    });
    for (const { name } of rows) catalog.evict(name);
    done += rows.length;
    onPage(done);
    const last = rows.at(-1);
    if (last === undefined || rows.length < PAGE) return;
    after = last.key;
  }
}

function deleteLeaves(store: Store): void {
  for (;;) {
    const leaves = store.listBuckets(undefined, PAGE);
    store.transaction(() => {
      for (const { path } of leaves) store.deleteBucket(path);
    });
    if (leaves.length < PAGE) return;
  }
}
