/**
 * Recognizes the nodes of the Lexical editor (@lexical/yjs), which does not use XML elements for its structure. Every
 * node has a `__type` entry. An element is an XML text embedded in its parent. A text node is an embedded map of
 * properties, followed by its characters.
 */
import * as Y from "yjs";
import type { SharedType } from "./type-name.ts";

/** The bits of a text node's `__format`, lowest first. */
export const LEXICAL_FORMATS = [
  "bold",
  "italic",
  "strikethrough",
  "underline",
  "code",
  "subscript",
  "superscript",
  "highlight",
];

/** The node's type, such as "paragraph". Undefined if this is not a Lexical node. */
export function lexicalType(type: SharedType): string | undefined {
  const item = type._map.get("__type");
  if (item === undefined || item.deleted) return undefined;
  const name: unknown = item.content.getContent().at(-1);
  return typeof name === "string" ? name : undefined;
}

/** True for the map that starts a text node. Only text nodes have a `__mode`, so a line break is not one. */
export function startsLexicalText(type: SharedType): boolean {
  return isLexicalLeaf(type) && type._map.has("__mode");
}

/** True for the property map of a text node or a line break. */
export function isLexicalLeaf(type: SharedType): boolean {
  return lexicalType(type) !== undefined && type instanceof Y.Map;
}
