/** Compares two replicas in one process. Unequal roots do not say which is behind, and a follower may stay ahead. */
import { equalBytes } from "@yarrow/protocol";
import type { DocumentKey, NodePath } from "@yarrow/protocol";
import type { Catalog } from "../catalog/catalog.ts";
import type { Entry } from "../catalog/entry.ts";
import type { Isolation } from "../quarantine/isolation.ts";
import type { SetTree } from "../set-tree/set-tree.ts";
import type { Store } from "../store.ts";

export interface ComparedReplica {
  readonly store: Store;
  readonly tree: SetTree;
  readonly catalog: Catalog;
  readonly isolation: Isolation;
  readonly now: number;
}

/** The name of a document in which `source` has changes that `target` lacks. It reads only documents that differ. */
export function firstMissing(target: ComparedReplica, source: ComparedReplica): string | undefined {
  for (const key of differingKeys(target.tree, source.tree, "")) {
    const name = source.store.readDocumentByKey(key)?.name;
    if (name === undefined) continue;
    const [ours, theirs] = [entryOf(target, name), entryOf(source, name)];
    if (ours === undefined || theirs === undefined || !covers(ours, theirs)) return name;
  }
  return undefined;
}

function* differingKeys(target: SetTree, source: SetTree, path: NodePath): Generator<DocumentKey> {
  const items = source.items(path);
  if (items === undefined) {
    const sums = target.children(path);
    for (const [digit, sum] of source.children(path).entries())
      if (!equalBytes(sum, sums[digit]!)) yield* differingKeys(target, source, path + digit.toString(16));
    return;
  }
  for (const { key, digest } of items) {
    const own = target.itemOf(key);
    if (own === undefined || !equalBytes(own, digest)) yield key;
  }
}

/** Undefined if the document cannot be read. */
function entryOf({ catalog, isolation, now }: ComparedReplica, name: string): Entry | undefined {
  let entry: Entry | undefined;
  isolation.guard(name, now, () => (entry = catalog.entry(name, now)));
  return entry;
}

function covers(ours: Entry, { incarnation, fence, lattice }: Entry): boolean {
  if (!fence.isSubsetOf(ours.fence)) return false;
  if (ours.incarnation !== incarnation) return ours.incarnation > incarnation;
  return ours.lattice.covers({ clocks: lattice.stateVector, deletes: lattice.deletes });
}
