/** The top of a large set tree as a list of numbers, which the store keeps for the next start. */
import type { NodePath } from "@yarrow/protocol";
import type { Sum } from "./tree-node.ts";
import { TreeNode } from "./tree-node.ts";

/** The nodes at this depth are the *branches*. With two million documents, reading one takes under a millisecond. */
export const BRANCH_DEPTH = 3;
/** The count, the stamp and the four lanes of the sum. */
const NUMBERS_PER_BRANCH = 6;

/** All paths of a length, in order. */
export function pathsAt(depth: number): NodePath[] {
  return depth === 0 ? [""] : Array.from({ length: 16 ** depth }, (_, at) => at.toString(16).padStart(depth, "0"));
}

/** Undefined if a leaf lies above the branches. Such a tree is small enough to be read at each start. */
export function packBranches(root: TreeNode): number[] | undefined {
  let level: (TreeNode | undefined)[] = [root];
  for (let depth = 0; depth < BRANCH_DEPTH; depth++) {
    if (level.some((node) => node?.children === undefined)) return undefined;
    level = level.flatMap((node) => node!.children!);
  }
  return level.flatMap((node = new TreeNode()) => [node.count, node.stamp, ...node.sum]);
}

/** Returns the root of a tree whose branches are all unread. */
export function unpackBranches(numbers: readonly number[]): TreeNode {
  let at = 0;
  const build = (depth: number): TreeNode => {
    const node = new TreeNode();
    if (depth < BRANCH_DEPTH) {
      node.children = Array.from({ length: 16 }, () => build(depth + 1));
      for (const child of node.children) node.add(child!);
    } else {
      const [count, stamp, ...sum] = numbers.slice(at, (at += NUMBERS_PER_BRANCH)) as [number, number, ...Sum];
      node.add({ count, stamp, sum });
      node.isUnread = true;
    }
    return node;
  };
  return build(0);
}
