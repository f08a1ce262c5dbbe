/** Restores content in Lexical's layout (`../model/lexical.ts`). The editor shows only nodes with a type, and text after a text node. */
import * as Y from "yjs";
import { findItem, itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { nodeTypeOf } from "../model/assemble.ts";
import type { HiddenContent, Tree } from "../model/assemble.ts";
import type { Id, Shape } from "../model/finding.ts";
import { LINE_BREAK, NODE_TYPE, isLexicalElement, isTextNode } from "../model/lexical.ts";
import { locate } from "../model/locate.ts";
import { treeOfStep } from "./rich-text.ts";
import { joinRuns, positionOf } from "./runs.ts";
import { leaf, treesOf } from "../model/trees.ts";
import type { Position, Writer } from "./writer.ts";

/** The elements that are complete with their structural properties. A link needs its URL, and a table all its cells. */
const BLOCKS = new Set<unknown>(["paragraph", "heading", "quote", "code", "list", "listitem"]);
const INLINE = new Set<unknown>(["link", "autolink", "mark"]);
const PARTS = new Set<unknown>(["listitem", "tablerow", "tablecell"]);
const TEXT_NODE = { [NODE_TYPE]: "text", __format: 0, __style: "", __mode: 0, __detail: 0 };

export function isLexical(root: SharedType, { place: { route }, runs }: HiddenContent): boolean {
  if (typeof route?.[0]?.at === "string") return false;
  const trees = [...(route ?? []).map(treeOfStep), ...runs.flatMap((run) => run.trees)];
  return (
    trees.some((tree) => shapeIn(tree) === "xml-text" && nodeTypeOf(tree) !== undefined) ||
    [...itemsOf(root)].some((item) => isLexicalElement(typeIn(item)))
  );
}

export function restoreLexical(writer: Writer, root: SharedType, { place, runs }: HiddenContent): void {
  const route = place.route ?? [];
  const { parent, gone } = locate(root, route);
  const isAlive = place.route !== null && gone.length === 0;
  const rest = runs.filter((run) => {
    const own = isAlive ? after(parent, run.trees[0]!.id) : undefined;
    const position = own ?? (run.trees.every(isInline) ? positionOf(writer, root, run, route.at(-1)?.id) : undefined);
    if (position !== undefined) insert(writer, position, run.trees);
    return position === undefined;
  });
  if (rest.length === 0) return;
  const trees = joinRuns(rest);
  const wrappers = gone.map(treeOfStep).filter((wrapper) => !isInline(wrapper));
  const isChild = place.route !== null && gone.every(({ at }) => typeof at === "number");
  if (!isChild || !wrappers.every((wrapper) => BLOCKS.has(nodeTypeOf(wrapper))))
    return insert(writer, after(root, route[0]?.id), asBlocks(trees));
  let position = after(parent, gone[0]!.id);
  for (const wrapper of wrappers) position = { parent: typeIn(writer.write(position, [wrapper])!)!, left: null };
  insert(writer, position, trees);
}

/** Makes sure that the new text, and the text that follows it, each have a text node. */
function insert(writer: Writer, { parent, left }: Position, trees: readonly Tree[]): void {
  const nearest = (start: Y.Item | null, side: "left" | "right", skipsText: boolean): Y.Item | undefined => {
    const isSkipped = ({ deleted, content }: Y.Item): boolean =>
      deleted || (skipsText && content instanceof Y.ContentString);
    let item = start;
    while (item !== null && isSkipped(item)) item = item[side];
    return item ?? undefined;
  };
  const [node, next] = [
    nearest(left, "left", true),
    nearest(left === null ? parent._start : left.right, "right", false),
  ];
  const hasNode = isTextNode(typeIn(node));
  const splits =
    hasNode && next?.content instanceof Y.ContentString && trees.some((tree) => shapeIn(tree) !== undefined);
  writer.write({ parent, left }, [...withTextNodes(trees, hasNode), ...(splits ? treesOf([node!]) : [])]);
}

function withTextNodes(trees: readonly Tree[], startsInNode: boolean): Tree[] {
  let hasNode = startsInNode;
  return trees.flatMap((tree) => {
    const [shape, hadNode] = [shapeIn(tree), hasNode];
    // A node that was restored before has lost its properties.
    if (shape === "map" && nodeTypeOf(tree) === undefined) return [];
    hasNode = shape === undefined || (shape === "map" && nodeTypeOf(tree) !== LINE_BREAK);
    if (shape === undefined) return hadNode ? tree : [nodeOf(tree.id, "map", TEXT_NODE), tree];
    if (shape !== "xml-text") return tree;
    return {
      ...(nodeTypeOf(tree) === undefined ? paragraph(tree.id) : tree),
      children: withTextNodes(tree.children, false),
    };
  });
}

/** Nodes that are valid at the top of a document. */
function asBlocks(trees: readonly Tree[]): Tree[] {
  if (trees.length > 0 && trees.every(isInline)) return [{ ...paragraph(trees[0]!.id), children: trees }];
  const lines = Map.groupBy(trees, isInline);
  const blocks = (lines.get(false) ?? []).flatMap((tree) =>
    PARTS.has(nodeTypeOf(tree)) ? asBlocks(tree.children) : tree,
  );
  return lines.has(true) ? [...asBlocks(lines.get(true)!), ...blocks] : blocks;
}

/** After the item with this id, or else at the end. */
function after(parent: SharedType, id: Id | undefined): Position {
  const old = id && findItem(parent.doc!, Y.createID(...id));
  return { parent, left: old?.parent === parent ? old : ([...itemsOf(parent)].at(-1) ?? null) };
}

function paragraph(id: Id): Tree {
  return nodeOf(id, "xml-text", { [NODE_TYPE]: "paragraph" });
}

function nodeOf(id: Id, type: Shape["type"], properties: Record<string, unknown>): Tree {
  const entries = Object.entries(properties).map(([key, value]) => [key, leaf(id, { value })] as const);
  return { ...leaf(id, { shape: { type, name: "" } }), entries };
}

function isInline(tree: Tree): boolean {
  return shapeIn(tree) !== "xml-text" || INLINE.has(nodeTypeOf(tree));
}

function shapeIn({ content }: Tree): Shape["type"] | undefined {
  return "shape" in content ? content.shape.type : undefined;
}
