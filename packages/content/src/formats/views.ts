/**
 * Normalizes rich text for comparison.
 *
 * A view is the part of a node that a format can express. A write compares the views of the stored and the new content,
 * and touches only what differs, so everything outside the view is preserved.
 *
 * The exact view, for ProseMirror JSON, omits only null and default attributes. The Markdown view also omits:
 * - marks and attributes that Markdown has no syntax for, such as comments, colours and ids;
 * - empty paragraphs, and spaces and line breaks at the end of a paragraph;
 * - emphasis on the spaces at either end of emphasized text.
 * A node that Markdown cannot express gets its exact view, and is embedded as JSON.
 *
 * Views have the structure and the names of the stored content. Keys depend only on roles (see `editor-names.ts`).
 */
import { CONTAINER, GROUP, hasNestedBlocks, isBlockNote } from "../schema/blocknote.ts";
import { BLOCKNOTE_NAMES, COMMON_NAMES } from "../schema/editor-names.ts";
import { EMBED, needsFiller } from "./markdown/markdown-parser.ts";
import { NO_ATTRS, NONE, canonicalJson, isSafeUrl, isText } from "../model/nodes.ts";
import type { Attrs, RichMark, RichNode } from "../model/nodes.ts";

export interface View {
  /** The node that this view shows. Several views of text may show consecutive parts of one run. */
  readonly node: RichNode;
  readonly type: string;
  readonly attrs: Attrs;
  /** What the node is in Markdown, and its attributes under that role's names. In an exact view, as `type` and `attrs`. */
  readonly role: string;
  readonly roleAttrs: Attrs;
  /** A node can be edited into another only if both are of the same kind. */
  readonly kind: string;
  /** Whether the node is known to have inline content, even if it is empty. */
  readonly isTextblock: boolean;
  readonly children: readonly View[];
  readonly text: string;
  readonly marks: readonly MarkView[];
  readonly isExact: boolean;
  /** Equal for views that are equal. For text, it covers only the marks. */
  readonly key: string;
  /** Equal for views with equal children. */
  readonly contentKey: string;
}

export interface MarkView {
  readonly mark: RichMark;
  readonly role: string;
  readonly attrs: Attrs;
  readonly key: string;
}

/** The default attribute values of a node or mark type. */
export type Defaults = (type: string) => Attrs;

const EMPHASIS = new Set<unknown>(["bold", "italic", "strike"]);
const ITEM_ROLES: Readonly<Record<string, string>> = {
  bulletList: "listItem",
  orderedList: "listItem",
  taskList: "taskItem",
};
const TEXTBLOCKS = new Set<unknown>(["paragraph", "heading", "codeBlock"]);
const ALIGNMENTS = new Set<unknown>(["left", "center", "right"]);
/** CommonMark allows nine digits in a list number. */
const LIST_NUMBER_MAX = 999_999_999;

/** Keys are comparable only between views from the same instance. */
export class Views {
  readonly #defaults: Defaults;
  readonly #ids = new Map<string, string>();
  #names = COMMON_NAMES;

  constructor(defaults: Defaults = () => NO_ATTRS) {
    this.#defaults = defaults;
  }

  exact(node: RichNode): View {
    if (!isText(node)) {
      const children = node.content.map((child) => this.exact(child));
      return this.#element(node, this.#withoutDefaults(node), children, true);
    }
    const marks = node.marks.map((mark) => markView(mark, mark.type, this.#withoutDefaults(mark)));
    return textView(node, node.text, marks, true);
  }

  /** The Markdown view of a `doc` node. */
  markdown(document: RichNode): View {
    this.#names = isBlockNote(document) ? BLOCKNOTE_NAMES : COMMON_NAMES;
    if (this.#names === COMMON_NAMES) return this.#container(document, NO_ATTRS);
    const groups = document.content.map((node) => this.#group(node, true));
    return this.#element(document, NO_ATTRS, groups, false);
  }

  #block(node: RichNode): View {
    return (node.isEmbedded === true ? undefined : this.#expressible(node)) ?? this.exact(node);
  }

  #expressible(node: RichNode): View | undefined {
    const { type, content } = node;
    const role = this.#names.roleOf(type);
    switch (role) {
      case "paragraph":
        return this.#textblock(node, NO_ATTRS);
      case "heading": {
        const level = node.attrs["level"] ?? 1;
        return isWithin(level, 1, 6) ? this.#textblock(node, { level }) : undefined;
      }
      case "codeBlock": {
        const attrs = this.#strings(node, "language");
        if (!content.every(isText) || attrs["language"] === EMBED) return undefined;
        const runs = content.map((run) => textView(run, run.text, NONE, false));
        return this.#element(node, attrs, runs, false);
      }
      case "horizontalRule":
        return content.length === 0 ? this.#element(node, NO_ATTRS, NONE, false) : undefined;
      case "image":
        return this.#image(node);
      case "blockquote":
        return content.some(isText) ? undefined : this.#container(node, NO_ATTRS);
      case "bulletList":
      case "orderedList":
      case "taskList":
        return this.#list(node, role);
      case "table":
        return this.#table(node);
      case undefined:
      default:
        return undefined;
    }
  }

  #container(node: RichNode, attrs: Attrs): View {
    const all = node.content.map((child) => this.#block(child));
    const visible = all.filter((child) => !isEmptyParagraph(child));
    const [first] = all;
    if (first !== undefined && isEmptyParagraph(first) && needsFiller(this.#roleOf(node), visible[0]?.role))
      visible.unshift(first);
    return this.#element(node, attrs, visible, false);
  }

  /** A group of BlockNote blocks. It cannot be empty, so if it has only empty paragraphs, the first stays visible. */
  #group(node: RichNode, isTop: boolean): View {
    if (node.type !== GROUP || node.isEmbedded === true) return this.exact(node);
    const visible: View[] = [];
    for (const child of node.content) {
      const view = this.#blockContainer(child, visible.at(-1)?.node.content[0]);
      if (!isEmptyBlock(view)) visible.push(view);
    }
    const [first] = node.content;
    if (visible.length === 0 && first !== undefined)
      visible.push(isTop ? this.#blockContainer(first, undefined) : this.exact(first));
    return this.#element(node, NO_ATTRS, visible, false);
  }

  /** `previous` is the content of the block before it. Only the first item of a numbered list sets its start. */
  #blockContainer(node: RichNode, previous: RichNode | undefined): View {
    const [content, nested, ...more] = node.content;
    if (node.type !== CONTAINER || node.isEmbedded === true || content === undefined || more.length > 0)
      return this.exact(node);
    const role = content.isEmbedded === true ? undefined : this.#names.roleOf(content.type);
    if (!hasNestedBlocks(role))
      return nested === undefined ? this.#element(node, NO_ATTRS, [this.#block(content)], false) : this.exact(node);
    const start = role === "orderedList" && previous?.type !== content.type ? (content.attrs["start"] ?? 1) : 1;
    if (!isWithin(start, 0, LIST_NUMBER_MAX)) return this.exact(node);
    const attrs =
      role === "taskList" ? { checked: content.attrs["checked"] === true } : start === 1 ? NO_ATTRS : { start };
    const text = this.#textblock(content, attrs);
    return this.#element(node, NO_ATTRS, nested === undefined ? [text] : [text, this.#group(nested, false)], false);
  }

  #list(node: RichNode, role: string): View | undefined {
    const { content } = node;
    const start = this.#names.attr(node, "start") ?? 1;
    if (
      content.length === 0 ||
      content.some((item) => this.#roleOf(item) !== ITEM_ROLES[role] || item.content.some(isText))
    )
      return undefined;
    if (role === "orderedList" && !isWithin(start, 0, LIST_NUMBER_MAX)) return undefined;
    const items = content.map((item) =>
      this.#container(item, role === "taskList" ? { checked: item.attrs["checked"] === true } : NO_ATTRS),
    );
    return this.#element(node, role === "orderedList" ? { start } : NO_ATTRS, items, false);
  }

  /**
   * A Markdown table has one header row, no merged cells, one paragraph per cell and one alignment per column. In
   * BlockNote the header row is optional, and Markdown shows its absence as an empty one.
   */
  #table(node: RichNode): View | undefined {
    const first = node.content[0]?.content ?? NONE;
    const isHeaderOptional = this.#names === BLOCKNOTE_NAMES;
    const hasHeader = !isHeaderOptional || first[0]?.type === "tableHeader";
    const aligns = first.map((cell) => this.#names.attr(cell, "align"));
    const rows: View[] = [];
    for (const row of node.content) {
      if (this.#roleOf(row) !== "tableRow" || row.content.length !== first.length) return undefined;
      const role = rows.length === 0 && hasHeader ? "tableHeader" : "tableCell";
      const cells = row.content.map((cell, column) =>
        this.#roleOf(cell) === role ? this.#cell(cell, aligns[column]) : undefined,
      );
      if (!cells.every((cell) => cell !== undefined)) return undefined;
      rows.push(this.#element(row, NO_ATTRS, cells, false));
    }
    if (isHeaderOptional && hasHeader && rows.length > 1 && rows[0]?.children.every(isEmptyBlock)) return undefined;
    return first.length === 0 ? undefined : this.#element(node, NO_ATTRS, rows, false);
  }

  #cell(node: RichNode, align: unknown): View | undefined {
    const { attrs, content } = node;
    const [only] = content;
    if ((attrs["colspan"] ?? 1) !== 1 || (attrs["rowspan"] ?? 1) !== 1 || only === undefined || content.length > 1)
      return undefined;
    if (this.#names.attr(node, "align") !== align || (align !== null && !ALIGNMENTS.has(align))) return undefined;
    const line = this.#roleOf(only) === "paragraph" ? this.#textblock(only, NO_ATTRS) : this.#image(only);
    return line && this.#element(node, this.#strings(node, "align"), [line], false);
  }

  #image(node: RichNode): View | undefined {
    if (node.type !== "image" || node.content.length > 0 || node.isEmbedded === true) return undefined;
    const src = this.#names.attr(node, "src");
    if (typeof src !== "string" || !isSafeUrl(src) || src === `${EMBED}:`) return undefined;
    return this.#element(node, { src, ...this.#strings(node, "alt", "title") }, NONE, false);
  }

  #textblock(node: RichNode, attrs: Attrs): View {
    const children: View[] = [];
    for (const child of node.content) {
      if (isText(child)) addRun(children, child);
      else if (this.#roleOf(child) === "hardBreak") children.push(this.#element(child, NO_ATTRS, NONE, false));
      else children.push(this.#image(child) ?? this.exact(child));
    }
    trimEnd(children);
    trimEmphasis(children);
    return this.#element(node, attrs, children, false);
  }

  #element(node: RichNode, roleAttrs: Attrs, children: readonly View[], isExact: boolean): View {
    const { type } = node;
    const known = this.#roleOf(node);
    const role = isExact ? type : known;
    const contentKey = this.#id(describeChildren(children));
    const [only] = children;
    // A paragraph with one image looks the same in Markdown as a block image.
    const isImage =
      !isExact && role === "paragraph" && children.length === 1 && only?.role === "image" && !only.isExact;
    const attrsKey = roleAttrs === NO_ATTRS ? "{}" : canonicalJson(roleAttrs);
    const key = isImage ? only.key : this.#id(`${isExact ? "=" : "~"}${role} ${attrsKey}${contentKey}`);
    const attrs = isExact || roleAttrs === NO_ATTRS ? roleAttrs : this.#storedAttrs(node, roleAttrs);
    // BlockNote deletes a container with two content nodes, which replacing one during concurrent typing would leave.
    const kind = type === CONTAINER ? `${type} ${node.content[0]?.type}` : type;
    const isTextblock =
      TEXTBLOCKS.has(known) || (this.#names === BLOCKNOTE_NAMES && hasNestedBlocks(this.#names.roleOf(type)));
    return {
      node,
      type,
      attrs,
      role,
      roleAttrs,
      kind,
      isTextblock,
      children,
      text: "",
      marks: NONE,
      isExact,
      key,
      contentKey,
    };
  }

  #roleOf({ type }: RichNode): string {
    return this.#names.roleOf(type) ?? type;
  }

  #storedAttrs(node: RichNode, roleAttrs: Attrs): Attrs {
    return Object.fromEntries(
      Object.entries(roleAttrs).map(([attr, value]) => [this.#names.attrName(node, attr), value]),
    );
  }

  /** The named attributes of a node's role that are non-empty strings. */
  #strings(node: RichNode, ...attrs: readonly string[]): Attrs {
    const present = attrs
      .map((attr) => [attr, this.#names.attr(node, attr)] as const)
      .filter(([, value]) => isFilled(value));
    return present.length === 0 ? NO_ATTRS : Object.fromEntries(present);
  }

  /** Replaces a description by a short id, so that keys do not grow with the depth of the tree. */
  #id(description: string): string {
    return this.#ids.getOrInsertComputed(description, () => `#${this.#ids.size};`);
  }

  #withoutDefaults({ type, attrs }: RichNode | RichMark): Attrs {
    if (attrs === NO_ATTRS) return attrs;
    const defaults = this.#defaults(type);
    const differs = ([name, value]: [string, unknown]): boolean =>
      value !== undefined &&
      canonicalJson(value) !== canonicalJson(Object.hasOwn(defaults, name) ? defaults[name] : null);
    return Object.fromEntries(Object.entries(attrs).filter(differs));
  }
}

/** Whether the Markdown view leaves a mark out. */
export function isHiddenInMarkdown(mark: RichMark): boolean {
  const { href } = mark.attrs;
  if (mark.type === "link") return typeof href !== "string" || !isSafeUrl(href);
  const role = COMMON_NAMES.roleOf(mark.type);
  return role !== "code" && !EMPHASIS.has(role);
}

export function isEmptyParagraph({ role, children, isExact }: View): boolean {
  return role === "paragraph" && children.length === 0 && !isExact;
}

/** Whether a BlockNote container or a table cell has nothing but an empty paragraph. */
export function isEmptyBlock({ children, isExact }: View): boolean {
  return !isExact && children.every(isEmptyParagraph);
}

/** Joins adjacent text with equal marks, because it does not matter how text is divided into runs. */
export function joinText(views: readonly View[]): View[] {
  const joined: View[] = [];
  for (const view of views) {
    const last = joined.at(-1);
    if (last === undefined || !isText(view) || !isText(last) || last.key !== view.key) joined.push(view);
    else joined[joined.length - 1] = { ...last, text: last.text + view.text };
  }
  return joined;
}

/** The nodes that a Markdown view embeds as JSON. */
export function exactNodes({ node, children, isExact }: View): RichNode[] {
  return isExact ? [node] : children.flatMap(exactNodes);
}

/** Equal for equal sequences of views. */
export function describeChildren(children: readonly View[]): string {
  const describe = ({ type, key, text }: View): string => (type === "text" ? `(${key})${text.length}:${text}` : key);
  return joinText(children).map(describe).join("");
}

function markView(mark: RichMark, role: string, attrs: Attrs): MarkView {
  return { mark, role, attrs, key: `${role} ${attrs === NO_ATTRS ? "{}" : canonicalJson(attrs)}` };
}

function textView(node: RichNode, text: string, marks: readonly MarkView[], isExact: boolean): View {
  const keys = marks.map(({ key }) => key);
  const key = keys.sort().join();
  return {
    node,
    type: "text",
    attrs: NO_ATTRS,
    role: "text",
    roleAttrs: NO_ATTRS,
    kind: "text",
    isTextblock: false,
    children: NONE,
    text,
    marks,
    isExact,
    key,
    contentKey: "",
  };
}

/** Adds the Markdown view of a run. Spaces around emphasized text become views of their own for `trimEmphasis`. */
function addRun(views: View[], run: RichNode): void {
  const { text } = run;
  const marks = run.marks
    .filter((mark) => !isHiddenInMarkdown(mark))
    .map((mark) => {
      const { href, title } = mark.attrs;
      if (mark.type === "link") return markView(mark, "link", isFilled(title) ? { href, title } : { href });
      return markView(mark, COMMON_NAMES.roleOf(mark.type) ?? mark.type, NO_ATTRS);
    });
  if (marks.length === 0 || hasMark(marks, "code")) return void views.push(textView(run, text, marks, false));
  const end = text.trimEnd().length;
  const start = Math.min(end, text.length - text.trimStart().length);
  for (const part of [text.slice(0, start), text.slice(start, end), text.slice(end)]) {
    if (part !== "") views.push(textView(run, part, marks, false));
  }
}

function trimEnd(views: View[]): void {
  for (let last; (last = views.at(-1)) !== undefined; views.pop()) {
    if (last.role === "hardBreak") continue;
    if (!isText(last) || hasMark(last.marks, "code") || hasMark(last.marks, "link")) return;
    const text = last.text.trimEnd();
    if (text === "") continue;
    if (text !== last.text) views[views.length - 1] = { ...last, text };
    return;
  }
}

/** Keeps emphasis on spaces only where it continues on both sides. */
function trimEmphasis(views: View[]): void {
  const trim = (index: number, neighbour: View | undefined): void => {
    const view = views[index];
    if (view === undefined || view.marks.length === 0 || view.text.trim() !== "" || hasMark(view.marks, "code")) return;
    const marks = view.marks.filter(({ role }) => !EMPHASIS.has(role) || hasMark(neighbour?.marks, role));
    views[index] = textView(view.node, view.text, marks, false);
  };
  for (let index = 0; index < views.length; index++) trim(index, views[index - 1]);
  for (let index = views.length - 1; index >= 0; index--) trim(index, views[index + 1]);
}

export function hasMark(marks: readonly MarkView[] | undefined, role: string): boolean {
  return marks?.some((mark) => mark.role === role) === true;
}

function isFilled(value: unknown): boolean {
  return typeof value === "string" && value !== "";
}

function isWithin(value: unknown, min: number, max: number): boolean {
  return typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;
}
