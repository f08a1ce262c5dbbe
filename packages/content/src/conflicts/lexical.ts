/**
 * The layout of Lexical's Yjs binding. An element is a Y.XmlText, and a decorator a Y.XmlElement. A text node is a Y.Map
 * with its properties, followed by its characters. A line break is a Y.Map without characters.
 */
import * as Y from "yjs";
import { itemsOf, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";

export const NODE_TYPE = "__type";
export const LINE_BREAK = "linebreak";

/** Properties that give a node its shape or style, and hold no content, such as a URL. */
const STRUCTURAL = new Set(
  "type tag listType start value checked indent dir format textFormat mode detail"
    .split(" ")
    .map((name) => `__${name}`),
);

export function isLexicalElement(type: SharedType | undefined): type is Y.XmlText {
  return type instanceof Y.XmlText && type._map.has(NODE_TYPE);
}

export function isStructural({ parent, parentSub }: Y.Item): boolean {
  return STRUCTURAL.has(parentSub ?? "") && isNode(parent as SharedType);
}

function isNode(type: SharedType): boolean {
  return isLexicalElement(type) || isLexicalElement(type._item?.parent as SharedType | undefined);
}

export function isTextNode(type: SharedType | undefined): type is Y.Map<unknown> {
  return type instanceof Y.Map && type.get(NODE_TYPE) !== LINE_BREAK;
}

/** The characters and deleted items of an element that have no text node before them. The editor deletes text there. */
export function strandedIn(element: SharedType): Y.Item[] {
  let hasNode = false;
  return [...itemsOf(element)].filter((item) => {
    if (item.deleted || item.content instanceof Y.ContentString) return !hasNode;
    hasNode = isTextNode(typeIn(item));
    return false;
  });
}
