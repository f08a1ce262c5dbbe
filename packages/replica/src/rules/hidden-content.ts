/** Finds the ways in which an update could show a rule other content than it shows the document's readers. */
import * as Y from "yjs";
import { nestedKind } from "../document/infer-kind.ts";
import type { SharedType } from "../document/type-name.ts";

/** Whether a root has ever been written both as a map and as a sequence. Readers then take it for a sequence. */
export function isMapAndSequence(root: SharedType): boolean {
  if (root._start === null) return false;
  for (const key of root._map.keys()) if (!isLexicalAttribute(key)) return true;
  return false;
}

/** Whether a root has live content of several kinds, of which its JSON would show only one. */
export function hasMixedContent(root: SharedType, wasArray: boolean): boolean {
  if (root._start === null) return false;
  const kinds = new Set<"text" | "array" | "xml" | "map">();
  let [hasCharacters, hasTypes] = [false, false];
  for (let item: Y.Item | null = root._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    const { content } = item;
    if (content instanceof Y.ContentString) hasCharacters = true;
    else if (content instanceof Y.ContentFormat || content instanceof Y.ContentEmbed) kinds.add("text");
    else if (!(content instanceof Y.ContentType)) kinds.add("array");
    else if (nestedKind(content.type as SharedType) === "xml") kinds.add("xml");
    else hasTypes = true;
  }
  if (hasCharacters) kinds.add("text");
  // Between characters, a nested type is an embed.
  if (hasTypes && (wasArray || !hasCharacters)) kinds.add("array");
  for (const [key, item] of root._map) if (!item.deleted && !isLexicalAttribute(key)) kinds.add("map");
  return kinds.size > 1;
}

/**
 * Whether an update that `doc` has applied puts an item between neighbours of different types or keys. Yjs never writes
 * one, and whether it shows one depends on the deleted content that a reader still has.
 */
export function hasMisplacedItem({ store }: Y.Doc, update: Uint8Array): boolean {
  const placed = (id: Y.ID): Y.Item | undefined => {
    const struct: unknown = Y.getItem(store, id);
    return struct instanceof Y.Item && (struct.parent as SharedType)._item?.deleted !== true ? struct : undefined;
  };
  return Y.decodeUpdate(update).structs.some((struct) => {
    if (!(struct instanceof Y.Item) || struct.origin === null || struct.rightOrigin === null) return false;
    const [left, right] = [placed(struct.origin), placed(struct.rightOrigin)];
    return left?.parent !== right?.parent || left?.parentSub !== right?.parentSub;
  });
}

/** Lexical keeps properties such as `__dir` on the root of its rich text. */
function isLexicalAttribute(key: string): boolean {
  return key.startsWith("__");
}
