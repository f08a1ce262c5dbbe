/**
 * Finds the documents of this peer that differ on another. Unlike a round, it leaves out what only the other side has,
 * so a job with five records does not read a tree of a million.
 */
import type { DocumentKey, NodePath, Nodes, NodesAsk, TreeItem } from "@yarrow/protocol";
import { equalBytes } from "@yarrow/protocol";
import type { SetTree } from "../set-tree/set-tree.ts";

const DIGITS = "0123456789abcdef";
/** A path of this length identifies a single document. */
const KEY_DIGITS = 16;

export class OwnDifferences {
  readonly #tree: SetTree;
  /** The nodes that are still to be requested. The last go first, which bounds the list. */
  readonly #paths: NodePath[] = [""];
  #asked: NodePath[] = [];
  /** Subtrees that are leaves on the other side, and so need no further request. */
  readonly #leaves: { readonly path: NodePath; readonly theirs: readonly TreeItem[] }[] = [];
  readonly #keys: DocumentKey[] = [];

  constructor(tree: SetTree) {
    this.#tree = tree;
  }

  /** The next request, or the last one if that is unanswered. Undefined if the descent is complete. */
  question(pathsMax: number): Pick<NodesAsk, "paths" | "sums"> | undefined {
    if (this.#asked.length === 0) this.#asked = this.#paths.splice(-pathsMax);
    if (this.#asked.length === 0) return undefined;
    const sums = this.#asked.map((path) => (this.#tree.isSplit(path) ? this.#tree.children(path) : undefined));
    return { paths: this.#asked, sums };
  }

  take({ nodes, answered }: Nodes): void {
    const asked = new Set(this.#asked);
    if (answered > 0) this.#paths.push(...this.#asked.slice(answered));
    this.#asked = [];
    for (const node of nodes) {
      const { path } = node;
      if (!asked.has(path) && (path === "" || !asked.has(path.slice(0, -1)))) continue;
      if (node.kind === "items") this.#leaves.push({ path, theirs: node.items });
      else if (path.length < KEY_DIGITS) this.#descend(path, node.sums);
    }
  }

  /** Returns the next differing document that the answers so far have shown. */
  next(): DocumentKey | undefined {
    while (this.#keys.length === 0) {
      const leaf = this.#leaves.pop();
      if (leaf === undefined) return undefined;
      this.#compare(leaf.path, leaf.theirs);
    }
    return this.#keys.pop();
  }

  #descend(path: NodePath, theirs: readonly Uint8Array[]): void {
    for (const [digit, sum] of this.#tree.children(path).entries()) {
      const child = path + digit.toString(16);
      if (!equalBytes(sum, theirs[digit]!) && this.#tree.items(child)?.length !== 0) this.#paths.push(child);
    }
  }

  #compare(path: NodePath, theirs: readonly TreeItem[]): void {
    const mine = this.#tree.items(path);
    if (mine === undefined) {
      for (const digit of DIGITS) this.#leaves.push({ path: path + digit, theirs });
      return;
    }
    for (const { key, digest } of mine) {
      if (!theirs.some((item) => item.key === key && equalBytes(item.digest, digest))) this.#keys.push(key);
    }
  }
}
