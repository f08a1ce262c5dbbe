/** Converts parsed Markdown, in which types are roles, to the names and the structure of an editor's schema. */
import { toBlockNote } from "../../schema/blocknote.ts";
import type { EditorSchema } from "../../schema/editor-schema.ts";
import { NO_ATTRS, isText } from "../../model/nodes.ts";
import type { Attrs, RichMark, RichNode } from "../../model/nodes.ts";

/** `seed` returns at least 20 hex digits, from which the ids of new blocks are derived. */
export function toEditorNodes(document: RichNode, schema: EditorSchema, seed: () => string): RichNode {
  if (schema.isBlockNote) return toBlockNote(document, uuids(seed()));
  const names = new Map<string, string>();
  const nameOf = (role: string): string => names.getOrInsertComputed(role, () => schema.nameOf(role));
  const attrsOf = ({ type, attrs }: RichNode): Attrs => {
    if (attrs === NO_ATTRS) return attrs;
    const entries = Object.entries(attrs).flatMap(([attr, value]) => {
      const name = schema.attrOf(type, attr);
      // A list starts at 1 also in a schema that has no attribute for it.
      return name === undefined && attr === "start" && value === 1 ? [] : [[name ?? attr, value] as const];
    });
    return Object.fromEntries(entries);
  };
  const hasOwnName = ({ type }: RichMark): boolean => nameOf(type) === type;
  const rename = (node: RichNode): RichNode => {
    if (node.isEmbedded === true) return node;
    if (!isText(node))
      return { ...node, type: nameOf(node.type), attrs: attrsOf(node), content: node.content.map(rename) };
    if (node.marks.every(hasOwnName)) return node;
    return { ...node, marks: node.marks.map((mark) => ({ ...mark, type: nameOf(mark.type) })) };
  };
  return rename(document);
}

/** Ids in the form of version 4 UUIDs, which is what BlockNote generates. */
function uuids(hex: string): () => string {
  const prefix = `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(12, 15)}-8${hex.slice(15, 18)}`;
  let count = 0;
  return () => `${prefix}-${(count++).toString(16).padStart(12, "0")}`;
}
