/** Tells which roots of a document show something that a write could replace. */
import * as Y from "yjs";
import type { SharedType } from "./items.ts";

/** Editors fill a new document with an empty paragraph, or a text with a line feed. Those show nothing. */
export function rootsThatShowContent(doc: Y.Doc): string[] {
  return [...doc.share].filter(([, root]) => hasEntries(root) || hasChildren(root)).map(([name]) => name);
}

function hasEntries({ _map: entries }: SharedType): boolean {
  return [...entries.values()].some(({ deleted }) => !deleted);
}

function hasChildren({ _start: start }: SharedType): boolean {
  for (let item = start; item !== null; item = item.right) {
    if (!item.deleted && item.countable && !isBlank(item.content)) return true;
  }
  return false;
}

function isBlank(content: Y.Item["content"]): boolean {
  if (content instanceof Y.ContentString) return /^\n+$/.test(content.str);
  if (!(content instanceof Y.ContentType)) return false;
  const { type } = content;
  if (type instanceof Y.XmlText) return type.length === 0;
  if (!(type instanceof Y.XmlElement) || type.nodeName !== "paragraph") return false;
  return type.toArray().every((child) => child instanceof Y.XmlText && child.length === 0);
}
