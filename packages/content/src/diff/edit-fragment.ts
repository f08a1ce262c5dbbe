/**
 * Makes stored rich text equal to new content with a small edit, in which every block keeps its identity:
 *
 * 1. Blocks are aligned level by level. Equal ones are left alone, similar ones are edited in place, and one that moves
 *    among its siblings is copied and then edited.
 * 2. New blocks are created. One that equals a removed block anywhere in the document is a copy of it.
 * 3. The text of all changed blocks is aligned at once, so that comments follow a passage into another block.
 *
 * A copy has everything that the format leaves out, such as comments and ids. All other changes are made in the order of
 * the document. That order decides the edit's bytes, and so its client id.
 */
import * as Y from "yjs";
import { alignBlocks, alignColumns, isInRow, isRow, isTextblock, mayBeRenamed } from "./align-blocks.ts";
import type { Alignment } from "./align.ts";
import type { Draft } from "../model/draft.ts";
import { formatsOf } from "./edit-inline.ts";
import type { Child, InlineHost } from "./edit-inline.ts";
import { TextEdits } from "./edit-textblocks.ts";
import { GROUP } from "../schema/blocknote.ts";
import type { EditorSchema } from "../schema/editor-schema.ts";
import { copyChildren, copyContent, typeIn } from "../model/items.ts";
import type { OnCopy } from "../model/items.ts";
import { canonicalJson, invalidContent, isText } from "../model/nodes.ts";
import type { RichNode } from "../model/nodes.ts";
import { readShallow } from "../formats/read-fragment.ts";
import { RemovedBlocks } from "./edit-removed.ts";
import { Views } from "../formats/views.ts";
import type { View } from "../formats/views.ts";

export interface FragmentEdit {
  readonly fragment: Y.XmlFragment;
  readonly stored: RichNode;
  readonly wanted: RichNode;
  readonly format: "markdown" | "prosemirror";
  readonly schema: EditorSchema;
  readonly check: boolean;
  readonly draft: Draft;
}

/**
 * Only what changes is checked against the schema. After an error the Y.Doc must be discarded. Errors:
 * YARROW_CONTENT_INVALID.
 */
export function editFragment({ fragment, stored, wanted, format, schema, check, draft }: FragmentEdit): void {
  const text = wanted.content.find(isText);
  if (text !== undefined) throw invalidContent(text.where, "text must be inside a block, such as a paragraph");
  const views = new Views(schema.defaults);
  const view = (node: RichNode): View => (format === "markdown" ? views.markdown(node) : views.exact(node));
  const [before, after] = [view(format === "markdown" ? withEmbedded(stored, wanted, views) : stored), view(wanted)];
  if (check) draft.validate = (element) => schema.checkNode(readShallow(element), false);
  if (before.contentKey !== after.contentKey)
    new FragmentEditor(views, schema, check, draft).editRoot(fragment, before, after);
}

/**
 * Marks the stored blocks that the Markdown embeds unchanged. A read also embeds a block if its Markdown would be parsed
 * differently, and its Markdown view would not match that JSON.
 */
function withEmbedded(stored: RichNode, wanted: RichNode, views: Views): RichNode {
  const isGroup = ({ type }: RichNode): boolean => type === GROUP;
  const blocks = wanted.content.flatMap((node) => (isGroup(node) ? node.content : node));
  const embedded = blocks.filter(({ isEmbedded }) => isEmbedded === true);
  if (embedded.length === 0) return stored;
  const types = new Set(embedded.map(({ type }) => type));
  const keys = new Set(embedded.map((node) => views.exact(node).key));
  const mark = (node: RichNode): RichNode => {
    if (node === stored || isGroup(node)) return { ...node, content: node.content.map(mark) };
    return types.has(node.type) && keys.has(views.exact(node).key) ? { ...node, isEmbedded: true } : node;
  };
  return mark(stored);
}

/** Consecutive new blocks. */
interface Insertion {
  readonly parent: Y.XmlFragment;
  readonly views: View[];
}

class FragmentEditor implements InlineHost {
  readonly schema: EditorSchema;
  readonly #views: Views;
  readonly #check: boolean;
  readonly #draft: Draft;
  readonly #texts = new TextEdits(this);
  readonly #removedBlocks = new RemovedBlocks();
  /** They are deleted last, because copies are made from them. */
  readonly #removed = new Set<Y.XmlElement>();
  readonly #insertions: Insertion[] = [];
  /** The removed blocks that new ones are copied from. */
  readonly #sources = new Map<View, View>();
  readonly #steps: (() => void)[] = [];
  readonly #unchecked: (readonly [Y.XmlFragment, View])[] = [];

  constructor(views: Views, schema: EditorSchema, check: boolean, draft: Draft) {
    this.#views = views;
    this.schema = schema;
    this.#check = check;
    this.#draft = draft;
  }

  editRoot(fragment: Y.XmlFragment, old: View, wanted: View): void {
    if (this.#editChildren(fragment, old, wanted)) this.#unchecked.push([fragment, wanted]);
    for (const { parent, views } of this.#insertions)
      for (const view of views) this.#findSources(view, isInRow(parent));
    for (const view of this.#removedBlocks.uncopiedText()) this.#texts.willRemove(view);
    for (const step of this.#steps) step();
    this.#texts.finish(this.#draft, this.#removed);
    for (const element of this.#removed) element._item?.delete(this.#draft.transaction);
    for (const [shared, view] of this.#unchecked) this.#checkResult(shared, view);
  }

  remove(element: Y.XmlElement): void {
    this.#removed.add(element);
  }

  create(parent: Y.XmlFragment, previous: Child | null, view: View): Y.XmlElement {
    const source = this.#sources.get(view);
    if (source?.key === view.key) return this.#copy(parent, previous, source).node.shared as Y.XmlElement;
    const { node } = view;
    if (this.#check) this.schema.checkNode(node, false);
    const element = new Y.XmlElement(node.type);
    parent.insertAfter(previous, [element]);
    for (const [name, value] of Object.entries({ ...this.schema.defaults(node.type), ...node.attrs })) {
      if (value !== null && value !== undefined) element.setAttribute(name, value as string);
    }
    if (source !== undefined) {
      copyChildren(this.#draft.transaction, source.node.shared as Y.XmlElement, element, this.#draft.onCopy);
      this.#unchecked.push([element, view]);
      return element;
    }
    this.#fill(element, view);
    if (isTextblock(view)) this.#texts.created(view, element);
    return element;
  }

  #findSources(view: View, isInCell: boolean): void {
    const source = this.#removedBlocks.take(view, isInCell);
    if (source !== undefined) this.#sources.set(view, source);
    else if (isTextblock(view)) this.#texts.willAdd(view, isInCell);
    else for (const child of view.children) this.#findSources(child, isInCell || isRow(view.type));
  }

  /** `columns` aligns the cells of a row. */
  #edit(old: View, wanted: View, columns?: Alignment): void {
    if (old.isExact !== wanted.isExact)
      return this.#edit(this.#views.exact(old.node), this.#views.exact(wanted.node), columns);
    const { shared } = old.node;
    if (!(shared instanceof Y.XmlElement) || (old.key === wanted.key && columns === undefined)) return;
    for (const name of Object.keys({ ...old.attrs, ...wanted.attrs })) {
      if (canonicalJson(old.attrs[name]) === canonicalJson(wanted.attrs[name])) continue;
      const value = Object.hasOwn(wanted.attrs, name) ? wanted.attrs[name] : this.schema.defaults(old.type)[name];
      const isUnset = value === undefined || value === null;
      this.#steps.push(() => (isUnset ? shared.removeAttribute(name) : shared.setAttribute(name, value as string)));
    }
    if (old.contentKey !== wanted.contentKey || columns !== undefined) {
      if (isTextblock(old) || isTextblock(wanted)) this.#steps.push(this.#texts.willEdit(shared, old, wanted));
      else this.#editChildren(shared, old, wanted, columns);
    }
    this.#unchecked.push([shared, wanted]);
  }

  /** Returns whether a child was added, moved or removed. */
  #editChildren(parent: Y.XmlFragment, old: View, wanted: View, given?: Alignment): boolean {
    const columns = alignColumns(old, wanted);
    const { sources, inOrder } = given ?? alignBlocks(old, wanted, columns);
    const staying = new Set(inOrder.map(([from]) => from));
    const paired = new Set(Array.from(sources));
    for (const [at, child] of old.children.entries()) {
      if (!staying.has(at)) this.remove(child.node.shared as Y.XmlElement);
      if (!paired.has(at)) this.#removedBlocks.add(child, parent);
    }
    this.#removeHidden(old);
    this.#guardTable(parent, old, columns !== undefined, paired.has(-1));
    let previous: Child | null = null;
    let insertion: Insertion | undefined;
    let from = -1;
    for (const [to, child] of wanted.children.entries()) {
      const isNew = sources[to] === -1;
      const source = old.children[isNew ? from + 1 : sources[to]!];
      if (source === undefined || (isNew && (paired.has(from + 1) || !mayBeRenamed(source, child, old)))) {
        insertion ??= this.#insertAfter(parent, previous);
        insertion.views.push(child);
        continue;
      }
      from = isNew ? from + 1 : sources[to]!;
      paired.add(from);
      const partner: View = staying.has(from) ? source : this.#copy(parent, previous, source, !isNew);
      const fits = (row: View, table: View): boolean => row.children.length === table.children[0]?.children.length;
      this.#edit(partner, child, fits(source, old) && fits(child, wanted) ? columns : undefined);
      [previous, insertion] = [partner.node.shared as Child, undefined];
    }
    return staying.size < Math.max(old.children.length, wanted.children.length);
  }

  #insertAfter(parent: Y.XmlFragment, previous: Child | null): Insertion {
    const views: View[] = [];
    this.#steps.push(() => views.reduce((last: Child | null, view) => this.create(parent, last, view), previous));
    this.#insertions.push({ parent, views });
    return { parent, views };
  }

  /** A new row and a changed column cannot be merged, because the row would have the old columns. */
  #guardTable(table: Y.XmlFragment, { children: rows }: View, changesColumns: boolean, addsRows: boolean): void {
    if (changesColumns) this.#draft.guarded.add(table);
    const [first] = rows;
    if (addsRows && first !== undefined && isRow(first.type)) this.#draft.guarded.add(first.node.shared as Child);
  }

  /** Removes the empty paragraphs that Markdown leaves out if the blocks on both sides of them are removed. */
  #removeHidden({ node, children }: View): void {
    const isRemoved = (view: View | undefined): boolean => this.#removed.has(view?.node.shared as Y.XmlElement);
    let next = 0;
    for (const child of node.content) {
      if (child.shared === children[next]?.node.shared) next++;
      else if (isRemoved(children[next - 1]) && isRemoved(children[next])) this.remove(child.shared as Y.XmlElement);
    }
  }

  /** Inserts a copy of a stored block, and returns its view. Concurrent edits follow it only if it `isSame`. */
  #copy(parent: Y.XmlFragment, previous: Child | null, source: View, isSame = true): View {
    const original = source.node.shared as Y.XmlElement;
    const element = new Y.XmlElement(original.nodeName);
    parent.insertAfter(previous, [element]);
    const copies = new Map<unknown, unknown>();
    const onCopy: OnCopy = (item, copy) => {
      if (isSame) this.#draft.onCopy(item, copy);
      else if (typeIn(copy) instanceof Y.Text) this.#draft.copiedTexts.push(typeIn(copy)!);
      if (typeIn(item) !== undefined) copies.set(typeIn(item), typeIn(copy));
    };
    onCopy(original._item!, element._item!);
    copyContent(this.#draft.transaction, original, element, onCopy);
    const nodes = new Map<RichNode, RichNode>();
    const nodeOf = (node: RichNode): RichNode => {
      if (!nodes.has(node))
        nodes.set(node, { ...node, content: node.content.map(nodeOf), shared: copies.get(node.shared) as Child });
      return nodes.get(node)!;
    };
    const viewOf = (view: View): View => ({ ...view, node: nodeOf(view.node), children: view.children.map(viewOf) });
    return viewOf(source);
  }

  /** Creates the children of a new element, including those that its view leaves out. */
  #fill(element: Y.XmlElement, { node, children }: View): void {
    const visible = children.filter((child) => !isText(child));
    let next = 0;
    let last: Child | null = null;
    let runs: RichNode[] = [];
    for (const [index, child] of node.content.entries()) {
      if (isText(child)) runs.push(child);
      else
        last = this.create(element, last, visible[next]?.node === child ? visible[next++]! : this.#views.exact(child));
      if (runs.length > 0 && node.content[index + 1]?.type !== "text") {
        const text = new Y.XmlText();
        element.insertAfter(last, [text]);
        text.applyDelta(
          runs.map((run) => ({ insert: run.text, attributes: formatsOf(run.marks, this.schema, run.where) })),
        );
        [last, runs] = [text, []];
      }
    }
  }

  /**
   * Checks an edited node as it is stored, which includes what the view leaves out. If that fails, the requested node is
   * checked too, because its errors have exact positions.
   */
  #checkResult(shared: Y.XmlFragment, wanted: View): void {
    if (!this.#check) return;
    const isTop = !(shared instanceof Y.XmlElement);
    const result = readShallow(shared);
    try {
      this.schema.checkNode({ ...result, where: wanted.node.where }, isTop);
    } catch (error) {
      this.schema.checkNode(wanted.node, isTop);
      throw error;
    }
  }
}
