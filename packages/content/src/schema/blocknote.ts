/**
 * BlockNote's structure and default schema. A document is one `blockGroup` of `blockContainer`s. Each container has an
 * id, one content node and optionally a group of nested blocks. A list is a run of containers with list items, and the
 * blocks that follow the first paragraph of a list item or a quote are nested in its container.
 */
import type { AttributeSpec, MarkSpec, NodeSpec } from "prosemirror-model";
import { BLOCKNOTE_NAMES } from "./editor-names.ts";
import { NO_ATTRS, NONE, element, invalidContent, isText } from "../model/nodes.ts";
import type { Attrs, RichNode } from "../model/nodes.ts";

export const GROUP = "blockGroup";
export const CONTAINER = "blockContainer";

/** The root that BlockNote's documentation uses for collaboration. */
export const BLOCKNOTE_ROOT = "document-store";

export function isBlockNote(document: RichNode): boolean {
  return document.content.some(({ type }) => type === GROUP);
}

/** Whether a block of this role has inline content, and may have nested blocks in Markdown. */
export function hasNestedBlocks(role: string | undefined): boolean {
  return role === "blockquote" || role === "bulletList" || role === "orderedList" || role === "taskList";
}

/** Converts parsed Markdown to BlockNote's structure and names. Errors: YARROW_CONTENT_INVALID. */
export function toBlockNote(document: RichNode, newId: () => string): RichNode {
  const container = (content: RichNode, nested: readonly RichNode[] = NONE): RichNode => {
    const children = nested.length === 0 ? [content] : [content, group(nested)];
    return element(CONTAINER, { id: newId() }, children, content.where);
  };
  const nesting = (role: string, attrs: Attrs, { content, where }: RichNode): RichNode => {
    const [first] = content;
    const hasText = first?.type === "paragraph" && first.isEmbedded !== true;
    return container(
      named(element(role, attrs, hasText ? first.content : NONE, where)),
      content.slice(hasText ? 1 : 0),
    );
  };
  const containers = (node: RichNode): readonly RichNode[] => {
    if (node.isEmbedded === true) return [holdsContainers(node) ? node : container(node)];
    if (node.type === "blockquote") return [nesting(node.type, NO_ATTRS, node)];
    if (!hasNestedBlocks(node.type)) return [container(node.type === "table" ? table(node) : named(node))];
    const start = node.attrs["start"] === 1 ? NO_ATTRS : node.attrs;
    return node.content.map((item, index) => nesting(node.type, { ...item.attrs, ...(index === 0 && start) }, item));
  };
  const group = (blocks: readonly RichNode[]): RichNode =>
    element(GROUP, NO_ATTRS, blocks.flatMap(containers), blocks[0]?.where);

  const { content } = document;
  if (content.length === 1 && isBlockNote(document)) {
    const hint = 'Write its blocks as Markdown, or the whole document with the format "prosemirror".';
    throw invalidContent(content[0]!.where, `the document is one embedded ${GROUP}`, hint);
  }
  return element("doc", NO_ATTRS, [group(content.length > 0 ? content : [element("paragraph", NO_ATTRS, NONE)])]);
}

function holdsContainers({ type, content }: RichNode): boolean {
  return type === CONTAINER || content.some(holdsContainers);
}

/** BlockNote's tables need no header row. Markdown shows such a table with an empty one. */
function table(node: RichNode): RichNode {
  const [header, ...body] = node.content;
  const isBlank = body.length > 0 && header?.content.every(({ content }) => content.every(isEmpty)) === true;
  const cell = (one: RichNode): RichNode => ({
    ...named(one),
    content: one.content.map((line) => (line.type === "paragraph" ? { ...line, type: "tableParagraph" } : line)),
  });
  return {
    ...node,
    content: (isBlank ? body : node.content).map((row) => ({ ...row, content: row.content.map(cell) })),
  };
}

function isEmpty({ type, content }: RichNode): boolean {
  return type === "paragraph" && content.every((child) => isText(child) && child.text.trim() === "");
}

function named(node: RichNode): RichNode {
  const attrs = Object.entries(node.attrs).map(
    ([attr, value]) => [BLOCKNOTE_NAMES.attrNames(node.type, attr)[0] ?? attr, value] as const,
  );
  return { ...node, type: BLOCKNOTE_NAMES.typesOf(node.type)[0] ?? node.type, attrs: Object.fromEntries(attrs) };
}

function withDefaults(defaults: Attrs): Record<string, AttributeSpec> {
  return Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, { default: value }]));
}

function block(content: string, defaults: Attrs): NodeSpec {
  return { content, group: "blockContent", attrs: withDefaults(defaults) };
}

const COLORS = { backgroundColor: "default", textColor: "default" };
const TEXT = { ...COLORS, textAlignment: "left" };
const FILE = { backgroundColor: "default", name: "", url: "", caption: "" };
// BlockNote 0.59 has no `showPreview`, but stored documents and earlier editors do.
const VISUAL = { ...FILE, textAlignment: "left", showPreview: true, previewWidth: null };
const CELL = { ...TEXT, colspan: 1, rowspan: 1, colwidth: null };

const nodes: Record<string, NodeSpec> = {
  doc: { content: GROUP },
  [GROUP]: { content: "blockGroupChild+", group: "childContainer" },
  [CONTAINER]: {
    content: "blockContent blockGroup?",
    group: "blockGroupChild bnBlock",
    attrs: withDefaults({ id: null }),
  },
  paragraph: block("inline*", TEXT),
  heading: block("inline*", { ...TEXT, level: 1, isToggleable: false }),
  quote: block("inline*", COLORS),
  bulletListItem: block("inline*", TEXT),
  numberedListItem: block("inline*", { ...TEXT, start: null }),
  checkListItem: block("inline*", { ...TEXT, checked: false }),
  toggleListItem: block("inline*", TEXT),
  codeBlock: { ...block("text*", { language: "text" }), marks: "" },
  divider: block("", NO_ATTRS),
  file: block("", FILE),
  audio: block("", { ...FILE, showPreview: true }),
  image: block("", VISUAL),
  video: block("", VISUAL),
  table: block("tableRow+", { textColor: "default" }),
  tableRow: { content: "(tableCell | tableHeader)*" },
  tableHeader: { content: "tableContent+", attrs: withDefaults(CELL) },
  tableCell: { content: "tableContent+", attrs: withDefaults(CELL) },
  tableParagraph: { content: "inline*", group: "tableContent" },
  hardBreak: { group: "inline", inline: true },
  text: { group: "inline" },
};

const marks: Record<string, MarkSpec> = {
  bold: {},
  italic: {},
  underline: {},
  strike: {},
  code: { excludes: "bold italic underline strike code textColor backgroundColor link" },
  textColor: { attrs: { stringValue: {} } },
  backgroundColor: { attrs: { stringValue: {} } },
  link: { attrs: withDefaults({ href: null }) },
};

/** A test compares this with the real schema. */
export const BLOCKNOTE = { nodes, marks, topNode: "doc" };
