/**
 * The set tree: a Merkle-style radix tree over document keys, whose nodes hold additive hashes. Two replicas find their
 * differences by comparing the 16-byte roots, then the children of each differing node, down to single documents. It
 * follows the additive trees of Riak's active anti-entropy.
 *
 * A node has 16 children, and its path is the hex prefix of the keys under it. A leaf stores its documents in one row
 * and splits above `leafDocumentsMax`, so the depth adapts to the number of documents. Peers may split at different
 * sizes, because a path's sum does not depend on the structure under it.
 *
 * Invariants
 * 1. A node's sum is the sum, per 32-bit lane, of the contributions of all documents whose keys start with its path.
 * 2. Only leaves have rows, and every document is in exactly one. Empty leaves other than the root have no row, and
 *    need no node.
 * 3. Memory stays consistent with the store: `rollback` undoes every `replace` since `begin`.
 * 4. A large tree starts from its cached branches (`branches.ts`), and reads the leaves of each at its first use. The
 *    leaves always overrule the cache, and no sum is compared with another peer's before `confirm`.
 *
 * A change adds a delta to five nodes. By comparison, a Merkle search tree rehashes a path for each change, and
 * range-based reconciliation reads the whole set for a fingerprint. A set sketch would be one more structure to
 * maintain. It would save bytes when little differs (a level costs about 0.5 KB per difference), and could be added in
 * front without changing the tree. Nodes point to their children, because a map by path caused six cache misses per
 * change.
 */
import type { DocumentKey, NodePath, TreeItem } from "@yarrow/protocol";
import { assert } from "@yarrow/protocol";
import type { FingerprintKey } from "../document/lattice/fingerprint.ts";
import { addPackedContribution, digestDocument, fromBytes } from "../document/lattice/fingerprint.ts";
import { decodeFence, fenceDigest } from "../document/fences/fence.ts";
import type { BranchCache, BucketRow, Store } from "../store.ts";
import { tryTransaction } from "../store.ts";
import { BRANCH_DEPTH, packBranches, pathsAt, unpackBranches } from "./branches.ts";
import { ITEM_BYTES, findItem, itemCount, keyAt, putItems, unpackItems } from "./bucket.ts";
import type { Sum, Totals } from "./tree-node.ts";
import { addSum, digitAt, subtract, sumBytes, TreeNode, zeroSum } from "./tree-node.ts";

const KEY_DIGITS = 16;
const PAGE = 1024;
const CHANGES_AT_ONCE = 256;
const HEX_DIGITS = "0123456789abcdef";

/** A node's previous state, for rollback. */
interface Saved extends Totals {
  readonly node: TreeNode;
  readonly isUnread: boolean;
  readonly children: (TreeNode | undefined)[] | undefined;
}

/** The changes of one batch below one leaf. */
interface LeafChanges {
  readonly path: NodePath;
  /** From the root to the leaf. */
  readonly nodes: readonly TreeNode[];
  readonly items: TreeItem[];
}

export class SetTree {
  readonly #store: Store;
  readonly #leafDocumentsMax: number;
  #key: FingerprintKey;
  readonly #cache: BranchCache | undefined;
  #root = new TreeNode();
  #isConfirmed = true;
  /** Leaves that were found damaged and are not yet written again. */
  readonly #damaged = new Set<NodePath>();
  /** Counts the calls of `begin`. A node whose `savedIn` equals it has already been saved. */
  #epoch = 1;
  /** The undo log since `begin`: the previous state of changed nodes, and the slots of new ones. */
  #saved: Saved[] = [];
  #added: { readonly children: (TreeNode | undefined)[]; readonly digit: number }[] = [];

  constructor(store: Store, key: FingerprintKey, leafDocumentsMax: number, cache?: BranchCache) {
    this.#store = store;
    this.#key = key;
    this.#leafDocumentsMax = leafDocumentsMax;
    this.#cache = cache;
    let isLoaded = false;
    const saved = cache?.attach(() => (isLoaded ? packBranches(this.#root) : undefined));
    if (saved === undefined) this.reload();
    else {
      this.#root = unpackBranches(saved.branches);
      this.#isConfirmed = false;
      if (!saved.isSealed) this.confirm();
    }
    isLoaded = true;
    this.mendLeaves();
  }

  /** Compares the cached branches with the stored leaves, and reads those that differ. Only the first call does so. */
  confirm(): void {
    if (this.#isConfirmed) return;
    for (let depth = 0; depth < BRANCH_DEPTH; depth++)
      if (pathsAt(depth).some((path) => this.#store.readBucket(path) !== undefined)) return this.reload();
    for (const path of pathsAt(BRANCH_DEPTH))
      if (this.#nodesTo(path).at(-1)!.stamp !== (this.#cache!.readStamp(path) | 0)) this.#readBranch(path);
    this.#isConfirmed = true;
  }

  /** Writes the damaged leaves again. Call outside a transaction. */
  mendLeaves(): void {
    for (const path of this.#damaged) {
      this.#damaged.delete(path);
      const row = this.#store.readBucket(path);
      if (row === undefined || row.items !== undefined) continue;
      // On a full disk the leaf is rebuilt on every read, and saved with its next change.
      tryTransaction(this.#store, () => this.#store.writeBucket({ path, items: this.#itemsFromDocuments(path) }));
    }
  }

  /** Replaces the key of an empty tree (a blank peer has adopted its cluster). */
  rekey(key: FingerprintKey): void {
    assert(this.documents === 0, "only an empty set can change its key");
    this.#key = key;
  }

  /** Rebuilds all sums from the store. A damaged leaf is rebuilt from its documents. */
  reload(): void {
    this.#root = new TreeNode();
    this.#isConfirmed = true;
    this.begin();
    let after: NodePath | undefined;
    for (;;) {
      const rows = this.#store.listBuckets(after, PAGE);
      for (const row of rows) this.#loadLeaf(row, this.#root, 0);
      if (rows.length < PAGE) return;
      after = rows[rows.length - 1]!.path;
    }
  }

  /** Number of documents, tombstones included. */
  get documents(): number {
    return this.#root.count;
  }

  /** The 16-byte fingerprint of the whole set. */
  root(): Uint8Array {
    return sumBytes(this.#root.sum);
  }

  begin(): void {
    this.#epoch++;
    this.#saved = [];
    this.#added = [];
  }

  rollback(): void {
    for (const { node, ...state } of this.#saved) Object.assign(node, state);
    for (const { children, digit } of this.#added) children[digit] = undefined;
    this.begin();
  }

  /** Sets a document's digest. Call inside the store's transaction. */
  replace(key: DocumentKey, digest: Uint8Array): void {
    this.replaceAll([{ key, digest }]);
  }

  /**
   * Sets the digests of many distinct documents, batching reads and writes per leaf. Call inside the store's
   * transaction.
   */
  replaceAll(changes: readonly TreeItem[]): void {
    // Work in chunks: a leaf splits only after each chunk, and inserting into an oversized leaf moves all later items.
    for (let from = 0; from < changes.length; from += CHANGES_AT_ONCE) {
      this.#replaceSome(changes.slice(from, from + CHANGES_AT_ONCE));
    }
  }

  #replaceSome(changes: readonly TreeItem[]): void {
    const byLeaf = new Map<TreeNode, LeafChanges>();
    for (const change of changes) {
      const nodes = this.#descendToLeaf(change.key);
      const leaf = nodes[nodes.length - 1]!;
      const others = byLeaf.get(leaf);
      if (others !== undefined) others.items.push(change);
      else byLeaf.set(leaf, { path: change.key.slice(0, nodes.length - 1), nodes, items: [change] });
    }
    for (const leaf of byLeaf.values()) this.#replaceInLeaf(leaf);
  }

  #replaceInLeaf({ path, nodes, items: changes }: LeafChanges): void {
    const row = this.#store.readBucket(path);
    const before = row === undefined ? new Uint8Array(0) : (row.items ?? this.#itemsFromDocuments(path));
    const sum = zeroSum();
    const items = putItems(before, changes, (bytes, at, sign) =>
      addPackedContribution(sum, this.#key, bytes, at, sign),
    );
    const leaf = nodes[nodes.length - 1]!;
    const stamp = this.#stampOf(path, items) - (row === undefined ? 0 : this.#stampOf(path, before));
    // The records from which a damaged leaf was rebuilt already have these changes, so `before` is not what was summed.
    const change =
      row !== undefined && row.items === undefined
        ? subtract(this.#totalsOf(path, items), leaf)
        : { sum, count: itemCount(items) - itemCount(before), stamp };
    this.#addTo(nodes, change);
    if (this.#mustSplit(path, items)) this.#split(path, nodes, items);
    else this.#store.writeBucket({ path, items });
  }

  /** The sums of the 16 children of a node, whether or not it is split here. */
  children(path: NodePath): Uint8Array[] {
    const { node, leaf } = this.#find(path);
    const sums = Array.from(HEX_DIGITS, zeroSum);
    if (leaf === undefined) node?.children?.forEach((child, digit) => child && addSum(sums[digit]!, child.sum));
    else {
      const items = this.#bytesOfLeaf(leaf);
      for (let i = 0; i < itemCount(items); i++) {
        const key = keyAt(items, i);
        if (!key.startsWith(path)) continue;
        const digit = path.length < KEY_DIGITS ? digitAt(key, path.length) : 0;
        addPackedContribution(sums[digit]!, this.#key, items, i * ITEM_BYTES, 1);
      }
    }
    return sums.map(sumBytes);
  }

  /** Number of documents under a path. Reads the store if the path lies inside a leaf. */
  count(path: NodePath): number {
    const exact = this.#nodesTo(path)[path.length];
    if (exact !== undefined) return exact.count;
    const { node, leaf } = this.#find(path);
    return leaf === undefined || leaf === path ? (node?.count ?? 0) : this.#itemsOfLeaf(leaf, path).length;
  }

  /** True for an inner node. */
  isSplit(path: NodePath): boolean {
    return this.#find(path).leaf === undefined;
  }

  /** The documents under a path that is at or inside a leaf. Undefined for an inner node. */
  items(path: NodePath): TreeItem[] | undefined {
    const { leaf } = this.#find(path);
    return leaf === undefined ? undefined : this.#itemsOfLeaf(leaf, path);
  }

  /** A document's digest in the tree. */
  itemOf(key: DocumentKey): Uint8Array | undefined {
    const { leaf } = this.#find(key);
    return leaf === undefined ? undefined : findItem(this.#bytesOfLeaf(leaf), key);
  }

  /** Number of nodes in memory, for tests. It visits all of them. */
  get size(): number {
    return countNodes(this.#root);
  }

  #itemsOfLeaf(leaf: NodePath, path: NodePath): TreeItem[] {
    return unpackItems(this.#bytesOfLeaf(leaf)).filter((item) => item.key.startsWith(path));
  }

  #bytesOfLeaf(leaf: NodePath): Uint8Array {
    const row = this.#store.readBucket(leaf);
    return row === undefined ? new Uint8Array(0) : (row.items ?? this.#itemsFromDocuments(leaf));
  }

  /** Replaces what memory has of a branch with its stored leaves. A rollback undoes this too. */
  #readBranch(path: NodePath): void {
    const read = new TreeNode();
    for (const row of this.#cache!.listLeaves(path)) this.#loadLeaf(row, read, BRANCH_DEPTH);
    const nodes = this.#nodesTo(path);
    const branch = nodes.at(-1)!;
    this.#addTo(nodes, subtract(read, branch));
    branch.children = read.children;
    branch.isUnread = false;
  }

  /** The nodes from the root towards a path, as far as they are in memory. */
  #nodesTo(path: NodePath): TreeNode[] {
    const nodes = [this.#root];
    for (let depth = 0; depth < path.length; depth++) {
      const child = nodes[depth]!.children?.[digitAt(path, depth)];
      if (child === undefined) break;
      nodes.push(child);
    }
    return nodes;
  }

  /** Recomputes a leaf's items from its documents' records. */
  #itemsFromDocuments(path: NodePath): Uint8Array {
    let items: Uint8Array = new Uint8Array(0);
    const first = path.padEnd(KEY_DIGITS, "0") as DocumentKey;
    const rows = [this.#store.readDocumentByKey(first)].filter((row) => row !== undefined);
    for (let after = first; ;) {
      const page = this.#store.listDocumentsByKey(after, PAGE);
      rows.push(...page.filter((row) => row.key.startsWith(path)));
      if (page.length < PAGE || !page[page.length - 1]!.key.startsWith(path)) break;
      after = page[page.length - 1]!.key;
    }
    for (const row of rows) {
      if (row.incarnation === 0) continue;
      const fence = fenceDigest(this.#key, decodeFence(row.fence ?? new Uint8Array(0)));
      const digest = digestDocument(this.#key, row.incarnation, fence, fromBytes(row.fingerprint));
      items = putItems(items, [{ key: row.key, digest }], () => {});
    }
    return items;
  }

  /** Resolves a path. `leaf` is the leaf at or above it, or undefined for an inner node. An empty leaf has no node. */
  #find(path: NodePath): { readonly node: TreeNode | undefined; readonly leaf: NodePath | undefined } {
    let node: TreeNode | undefined = this.#root;
    for (let depth = 0; ; depth++) {
      if (node?.isUnread === true) this.#readBranch(path.slice(0, depth));
      if (node?.children === undefined) {
        return { node: depth === path.length ? node : undefined, leaf: path.slice(0, depth) };
      }
      if (depth === path.length) return { node, leaf: undefined };
      node = node.children[digitAt(path, depth)];
    }
  }

  /** The nodes from the root to a key's leaf. Creates the leaf if needed, because the caller always inserts into it. */
  #descendToLeaf(key: DocumentKey): TreeNode[] {
    const nodes = [this.#root];
    let node = this.#root;
    for (let depth = 0; node.children !== undefined; depth++) {
      const digit = digitAt(key, depth);
      node = node.children[digit] ?? this.#addChild(node.children, digit);
      if (node.isUnread) this.#readBranch(key.slice(0, depth + 1));
      nodes.push(node);
    }
    return nodes;
  }

  #addChild(children: (TreeNode | undefined)[], digit: number): TreeNode {
    const node = new TreeNode();
    children[digit] = node;
    this.#added.push({ children, digit });
    return node;
  }

  #mustSplit(path: NodePath, items: Uint8Array): boolean {
    return itemCount(items) > this.#leafDocumentsMax && path.length < KEY_DIGITS;
  }

  /** Turns the leaf at the end of `nodes` into an inner node. Of the totals, only the stamps change. */
  #split(path: NodePath, nodes: readonly TreeNode[], items: Uint8Array): void {
    const node = nodes[nodes.length - 1]!;
    this.#restamp(nodes, -this.#stampOf(path, items));
    this.#store.deleteBucket(path);
    node.children = emptyChildren();
    let start = 0;
    for (let digit = 0; digit < HEX_DIGITS.length; digit++) {
      let end = start;
      while (end < itemCount(items) && digitAt(keyAt(items, end), path.length) === digit) end++;
      if (end > start) {
        const part = items.slice(start * ITEM_BYTES, end * ITEM_BYTES);
        this.#writeLeaf(path + HEX_DIGITS[digit]!, nodes, this.#addChild(node.children, digit), part);
      }
      start = end;
    }
  }

  #writeLeaf(path: NodePath, above: readonly TreeNode[], node: TreeNode, items: Uint8Array): void {
    node.add(this.#totalsOf(path, items));
    this.#restamp(above, node.stamp);
    if (this.#mustSplit(path, items)) this.#split(path, [...above, node], items);
    else this.#store.writeBucket({ path, items });
  }

  /** Adds a stored leaf to the subtree whose top is at the given depth. */
  #loadLeaf({ path, items }: BucketRow, top: TreeNode, topDepth: number): void {
    if (items === undefined) this.#damaged.add(path);
    const totals = this.#totalsOf(path, items ?? this.#itemsFromDocuments(path));
    for (let node = top, depth = topDepth; ; depth++) {
      node.add(totals);
      if (depth === path.length) return;
      node.children ??= emptyChildren();
      node = node.children[digitAt(path, depth)] ??= new TreeNode();
    }
  }

  #totalsOf(path: NodePath, items: Uint8Array): Totals {
    return { sum: sumOf(this.#key, items), count: itemCount(items), stamp: this.#stampOf(path, items) };
  }

  #stampOf(path: NodePath, items: Uint8Array): number {
    return (this.#cache?.stampOf(path, items) ?? 0) | 0;
  }

  #restamp(nodes: readonly TreeNode[], stamp: number): void {
    this.#addTo(nodes, { sum: zeroSum(), count: 0, stamp });
  }

  #addTo(nodes: readonly TreeNode[], change: Totals): void {
    for (const node of nodes) {
      this.#save(node);
      node.add(change);
    }
  }

  #save(node: TreeNode): void {
    if (node.savedIn === this.#epoch) return;
    node.savedIn = this.#epoch;
    const { sum, count, stamp, children, isUnread } = node;
    this.#saved.push({ node, sum, count, stamp, children, isUnread });
  }
}

function countNodes({ children = [] }: TreeNode): number {
  return children.reduce((count, child) => count + (child === undefined ? 0 : countNodes(child)), 1);
}

function emptyChildren(): (TreeNode | undefined)[] {
  return Array.from<TreeNode | undefined>({ length: HEX_DIGITS.length });
}

function sumOf(key: FingerprintKey, items: Uint8Array): Sum {
  const sum = zeroSum();
  for (let at = 0; at < items.length; at += ITEM_BYTES) addPackedContribution(sum, key, items, at, 1);
  return sum;
}
