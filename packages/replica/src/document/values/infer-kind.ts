/**
 * Infers whether a shared type is a text, map, array or XML from its content. Updates do not record the kind of a root,
 * and Yjs 14 writes every unnamed nested type as an XML fragment.
 *
 * Only live content counts, because peers differ in how much deleted content they still hold.
 */
import * as Y from "yjs";
import type { SharedType } from "./type-name.ts";

export type RootKind = "text" | "map" | "array" | "xml";

/** Undefined for a type that was never written to. A sequence whose content is all deleted counts as an empty text. */
export function inferKind(type: SharedType): RootKind | undefined {
  // Entries next to a sequence do not make a map: texts and XML elements can have attributes.
  if (type._start === null) return type._map.size > 0 ? "map" : undefined;
  let kind: RootKind | undefined;
  for (let item: Y.Item | null = type._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    const { content } = item;
    if (content instanceof Y.ContentString || content instanceof Y.ContentFormat || content instanceof Y.ContentEmbed) {
      return "text";
    }
    if (content instanceof Y.ContentType && isXmlNode(content.type as SharedType)) return "xml";
    kind = "array";
  }
  return kind ?? "text";
}

/** The kind of a nested type: the declared one where there is one, else the inferred one. */
export function nestedKind(type: SharedType): RootKind {
  if (type instanceof Y.Map) return "map";
  if (type instanceof Y.Array) return "array";
  if (isXmlNode(type)) return "xml";
  return type instanceof Y.Text ? "text" : (inferKind(type) ?? "text");
}

function isXmlNode(type: SharedType): boolean {
  return type instanceof Y.XmlElement || type instanceof Y.XmlText || type instanceof Y.XmlHook;
}
