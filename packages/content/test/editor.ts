/** Tiptap's real schemas and Yjs binding, which judge what the content code writes. */
import { Mark, Node, getSchema } from "@tiptap/core";
import { Image } from "@tiptap/extension-image";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { TableKit } from "@tiptap/extension-table";
import { StarterKit } from "@tiptap/starter-kit";
import { updateYFragment, yXmlFragmentToProseMirrorRootNode } from "@tiptap/y-tiptap";
import * as Y from "yjs";
import { editRoot, renderRoot } from "../src/convert.ts";
import { recordEdit } from "../src/record-edit.ts";

const attributes = () => ({ id: { default: null } });
const APPLICATION = [
  Mark.create({ name: "comment", excludes: "", addAttributes: attributes }),
  Node.create({ name: "mention", group: "inline", inline: true, atom: true, addAttributes: attributes }),
  Node.create({ name: "callout", group: "block", content: "block+", addAttributes: attributes }),
];

export const starterKit = getSchema([StarterKit]);
export const fullSchema = getSchema([
  StarterKit,
  TableKit,
  Image,
  TaskList,
  TaskItem.configure({ nested: true }),
  ...APPLICATION,
]);
export const FULL = JSON.stringify(fullSchema.spec);

export const node = (type, content = [], attrs = {}) => ({
  type,
  attrs,
  content: content.map((child) => (typeof child === "string" ? text(child) : child)),
});
export const text = (words, ...marks) => ({
  type: "text",
  text: words,
  marks: marks.map((mark) => (typeof mark === "string" ? { type: mark } : mark)),
});
export const paragraph = (...content) => node("paragraph", content);
export const comment = (id) => ({ type: "comment", attrs: { id } });
export const mention = (id) => node("mention", [], { id });

/** Changes a Y.Doc as the editor does when its content becomes these blocks. */
export function type(doc, blocks) {
  const content = fullSchema.nodeFromJSON(node("doc", blocks));
  const meta = { mapping: new Map(), isOMark: new Map() };
  doc.transact(() => updateYFragment(doc, doc.getXmlFragment("default"), content, meta));
  return doc;
}

export const typed = (...blocks) => type(new Y.Doc(), blocks);

export function copyOf(doc) {
  const copy = new Y.Doc();
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc));
  return copy;
}

/** What the editor shows. It reads a copy, because the binding deletes what it cannot show. */
export const shown = (doc) => yXmlFragmentToProseMirrorRootNode(copyOf(doc).getXmlFragment("default"), fullSchema);

export const read = (doc, format = "markdown", root?) => renderRoot(copyOf(doc), root, format).text;

/** Prepares a write to `doc` from `base`, as a peer does. */
export function prepare(doc, content, { base = doc, place = {}, ...options } = {}) {
  const source = typeof content === "string" ? content : JSON.stringify(content);
  const edit = { root: undefined, format: "markdown", schema: undefined, check: true, ...options, source } as const;
  const current = [Y.encodeStateAsUpdate(doc)];
  const states = { current, base: base === doc ? current : [Y.encodeStateAsUpdate(base)] };
  const baseKind = base === doc ? undefined : "read";
  const target = {
    name: "test",
    incarnation: 1,
    fence: new Set(),
    shared: options.shared,
    baseKind,
    ...place,
    ...states,
  };
  return recordEdit(target, (copy, draft) => editRoot(copy, edit, draft));
}

/** Also applies the write, and returns its update, or undefined if nothing changed. */
export function write(doc, content, options?) {
  const { update } = prepare(doc, content, options);
  if (update !== undefined) Y.applyUpdate(doc, update);
  return update;
}

export function written(content, options?) {
  const doc = new Y.Doc();
  write(doc, content, options);
  return doc;
}
