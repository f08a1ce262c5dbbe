/** Lets a caller that writes a document as Markdown again and again skip the blocks that have not changed. */
import { toJson } from "../../model/nodes.ts";
import type { View } from "../views.ts";

/** Returns the result of `write`, or an earlier result for the same key. */
export type BlockMemo = (key: string, write: () => string | undefined) => string | undefined;

/** Unlike `View.key`, this is comparable between conversions. `context` is all else that the Markdown depends on. */
export function blockKey(sources: readonly View[], context: readonly unknown[]): string {
  return JSON.stringify([context, sources.map(describe)]);
}

function describe({ node, isExact, type, role, roleAttrs, text, marks, children }: View): unknown {
  return isExact ? toJson(node) : [type, role, roleAttrs, text, marks.map(({ key }) => key), children.map(describe)];
}
