/** Chooses where restored rich text is valid. An editor deletes any node that violates its schema. */
import { createHash } from "node:crypto";
import * as Y from "yjs";
import { isRowElement } from "../../diff/align-blocks.ts";
import { readFragment, readShallow } from "../../formats/read-fragment.ts";
import { findItem, itemsOf, parentOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { isText, unlessInvalid } from "../../model/nodes.ts";
import type { RichNode } from "../../model/nodes.ts";
import { CONTAINER, GROUP } from "../../schema/blocknote.ts";
import { EditorSchema } from "../../schema/editor-schema.ts";
import { isElement } from "../model/assemble.ts";
import type { Tree } from "../model/assemble.ts";
import type { Id, Shape, Step } from "../model/finding.ts";
import { richNodesOf, textOf } from "../model/render.ts";
import { leaf } from "../model/trees.ts";
import { endOf } from "./writer.ts";
import type { Position } from "./writer.ts";

/** The wrappers are written into each other, and the trees into the last. */
export interface NewBlock {
  readonly position: Position;
  readonly wrappers: readonly Tree[];
  readonly trees: readonly Tree[];
}

export class RichText {
  readonly #fragment: SharedType;
  readonly #route: readonly Step[];
  /** Undefined if the content is not in the layout of y-prosemirror. */
  readonly #schema: EditorSchema | undefined;

  /** `route` leads from the fragment to where `trees` were written. */
  constructor(fragment: SharedType, route: readonly Step[], trees: readonly Tree[], schema: string | undefined) {
    this.#fragment = fragment;
    this.#route = route;
    this.#schema = unlessInvalid(() => {
      const stored = readFragment(fragment as Y.XmlFragment);
      // The author's editor has accepted the hidden nodes, so its schema has their types.
      const hidden = nest(route.length > 0 ? route.map(treeOfStep) : isInline(trees) ? paragraph(trees) : [], trees);
      const document = { ...stored, content: [...stored.content, ...hidden.flatMap(richNodesOf)] };
      const root = fragment._item === null ? Y.findRootTypeKey(fragment) : "";
      return new EditorSchema(schema, { document, root, format: "prosemirror" });
    });
  }

  accepts({ parent, left }: Position, trees: readonly Tree[]): boolean {
    const schema = this.#schema;
    if (schema === undefined) return true;
    const holder = parent instanceof Y.XmlText ? parentOf(parent)! : parent;
    const nodes = trees.flatMap(richNodesOf);
    const earlier = new Set<unknown>();
    for (let item = holder === parent ? left : parent._item; item !== null; item = item.left) earlier.add(typeIn(item));
    const check = (node: RichNode): void => {
      if (!isText(node)) schema.checkNode(node, false);
      node.content.forEach(check);
    };
    const isValid = unlessInvalid(() => {
      const present = readShallow(holder as Y.XmlFragment);
      const at = present.content.findLastIndex(({ shared }) => earlier.has(shared)) + 1;
      schema.checkNode({ ...present, content: present.content.toSpliced(at, 0, ...nodes) }, holder === this.#fragment);
      nodes.forEach(check);
      return true;
    });
    return isValid ?? false;
  }

  /** Prefers the old position and the old kinds of blocks, and gives up as little of them as the schema requires. */
  findNewBlock(hidden: readonly Tree[]): NewBlock | undefined {
    const { positions, gone } = this.#formerPlace();
    const old = gone.map(treeOfStep);
    const text = { text: textOf({ key: null, runs: [{ trees: hidden, clues: [] }] }), formats: {} };
    // The id is a hash, because this text does not follow from the id of its first character.
    const plain: Tree[] = [leaf([hash(text.text), -1], text)];
    const list = this.#schema?.nameOf("bulletList") ?? "";
    const around = (trees: readonly Tree[]): Tree[][] => {
      const inner = isInline(trees) ? paragraph(trees) : [];
      const outers = this.#schema?.isBlockNote ? [[], [CONTAINER], [GROUP, CONTAINER]] : [[], [list]];
      return outers.map((names) => [
        ...names.map((name) => wrapper(trees[0]!.id, { type: "element", name })),
        ...inner,
      ]);
    };
    const candidates = [
      ...old.map((_, start) => ({ wrappers: old.slice(start), trees: hidden })),
      ...(old.length === 0 && this.#route.length > 0 ? [{ wrappers: [], trees: hidden }] : []),
      ...[hidden, ...unwrapped(hidden), ...(text.text === "" ? [] : [plain])].flatMap((trees) =>
        around(trees).map((wrappers) => ({ wrappers, trees })),
      ),
    ];
    for (const { wrappers, trees } of candidates) {
      const nested = nest(wrappers, trees);
      const isBare = nested.some(({ content }) => "text" in content);
      const position = positions.find((each) => isBare === each.parent instanceof Y.Text && this.accepts(each, nested));
      if (position !== undefined) return { position, wrappers, trees };
    }
    return undefined;
  }

  /** The positions from the innermost container that still exists outwards, and the steps below that container. */
  #formerPlace(): { readonly positions: Position[]; readonly gone: readonly Step[] } {
    const items = this.#route.map(({ id }) => findItem(this.#fragment.doc!, Y.createID(...id)));
    const live = items.findLastIndex((item) => item?.deleted === false);
    const [innermost, old] = [typeIn(items[live]) ?? this.#fragment, items[live + 1]];
    const positions = [old?.parent === innermost ? { parent: innermost, left: old } : endOf(innermost)];
    for (let type = innermost; type !== this.#fragment && type._item !== null; type = parentOf(type)!)
      positions.push({ parent: parentOf(type)!, left: type._item });
    const group = typeIn([...itemsOf(this.#fragment)].find(({ deleted }) => !deleted));
    if (this.#schema?.isBlockNote === true && group !== undefined) positions.push(endOf(group));
    // A new row or cell would make a table ragged.
    const isTable = (type: SharedType): boolean => [...itemsOf(type)].some((item) => isRowElement(typeIn(item)));
    return {
      positions: [...positions, endOf(this.#fragment)].filter(
        ({ parent }) => !isRowElement(parent) && !isTable(parent),
      ),
      gone: this.#route.slice(live + 1),
    };
  }
}

/** An empty container like the one of a step. The original may have moved, so its `id` attribute is not used again. */
export function treeOfStep({ id, shape, attributes }: Step): Tree {
  const entries = Object.entries(attributes).sort(([left], [right]) => (left < right ? -1 : 1));
  return {
    ...wrapper(id, shape),
    entries: entries.map(([key, old]) => {
      const value = key === "id" && typeof old === "string" ? `${hash(old).toString(16)}-${id.join("-")}` : old;
      return [key, leaf(id, { value })];
    }),
  };
}

export function withoutFormats(trees: readonly Tree[]): Tree[] {
  return trees.map((tree) => ("text" in tree.content ? { ...tree, content: { ...tree.content, formats: {} } } : tree));
}

function wrapper(id: Id, shape: Shape): Tree {
  return leaf(id, { shape });
}

/** The content of blocks that are not valid as they are, one level after another. */
function unwrapped(trees: readonly Tree[]): Tree[][] {
  const isWrapper = (tree: Tree): boolean => isElement(tree) && tree.children.length > 0 && !isInline(tree.children);
  const inner = trees.flatMap((tree) => (isWrapper(tree) ? tree.children : tree));
  return trees.some(isWrapper) ? [inner, ...unwrapped(inner)] : [];
}

/** The wrappers that inline content needs. */
function paragraph(trees: readonly Tree[]): Tree[] {
  const { id, content } = trees[0]!;
  const block = wrapper(id, { type: "element", name: "paragraph" });
  return "text" in content ? [block, wrapper(id, { type: "xml-text", name: "" })] : [block];
}

function isInline(trees: readonly Tree[]): boolean {
  return trees.some(({ content }) => "text" in content || ("shape" in content && content.shape.type === "xml-text"));
}

function nest(wrappers: readonly Tree[], trees: readonly Tree[]): readonly Tree[] {
  return wrappers.reduceRight((children, outer) => [{ ...outer, children }], trees);
}

function hash(text: string): number {
  return createHash("sha256").update(text).digest().readUIntBE(0, 6);
}
