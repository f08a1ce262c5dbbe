/**
 * Compares a document that was just loaded with its record and its item in the set tree. A page that the disk did not
 * write keeps older rows with valid checksums, so a loss shows only where two tables disagree.
 */
import { equalBytes } from "@yarrow/protocol";
import { equalFingerprints, fromBytes } from "../document/lattice/fingerprint.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";
import { StoreFullError } from "../store.ts";
import type { Entry } from "./entry.ts";
import { MISSING_ROWS } from "./stored-updates.ts";

/** Returns a description of any damage that needs a rebuild. An outdated item of the tree is simply replaced. */
export function checkLoaded(store: Store, tree: SetTree, entry: Entry): string | undefined {
  const { row } = entry;
  const lattice = entry.deferred ?? entry.lattice;
  const item = tree.itemOf(entry.key);
  if (row === undefined) {
    if (item === undefined || store.readDocumentByKey(entry.key) !== undefined) return undefined;
    // The document has existed and lost its record, so it may have been erased.
    store.checkIndexes();
    entry.isFenceLost = true;
    return undefined;
  }
  if (!equalFingerprints(lattice.fingerprint, fromBytes(row.fingerprint))) return MISSING_ROWS;
  const digest = entry.digest(lattice.key);
  if (digest === undefined || (item !== undefined && equalBytes(item, digest))) return undefined;
  tree.begin();
  try {
    store.transaction(() => tree.replace(entry.key, digest));
  } catch (error) {
    tree.rollback();
    if (!(error instanceof StoreFullError)) throw error;
  }
  return undefined;
}
