/** Reads a sequence one position at a time. Yjs joins and splits items, so only the id of a position is stable. */
import * as Y from "yjs";
import { findItem, itemsOf, offsetId } from "./items.ts";
import type { SharedType } from "./items.ts";

/** One UTF-16 code unit, element or formatting item. */
export interface Unit {
  readonly id: Y.ID;
  /** The item that contained it when it was read. */
  readonly item: Y.Item;
  /** Empty unless it is a character. */
  readonly text: string;
}

/** Y.Text formatting attributes. Null removes one. */
export type Formats = Readonly<Record<string, unknown>>;

export function unitIn(item: Y.Item, id: Y.ID): Unit {
  const { content } = item;
  return { id, item, text: content instanceof Y.ContentString ? content.str.charAt(id.clock - item.id.clock) : "" };
}

/** The document must have the item of the id. */
export function unitAt(doc: Y.Doc, id: Y.ID): Unit {
  return unitIn(findItem(doc, id)!, id);
}

/** The units of the items that `selects` accepts. The default is the characters and elements that the document shows. */
export function* unitsOf(
  type: SharedType,
  selects = (item: Y.Item): boolean => item.countable && !item.deleted,
): Generator<Unit> {
  for (const item of itemsOf(type))
    if (selects(item)) for (let at = 0; at < item.length; at++) yield unitIn(item, offsetId(item.id, at));
}

/** The id on one side of a unit, whether or not that is deleted. */
export function idBeside({ id, item }: Unit, side: "before" | "after"): Y.ID | undefined {
  if (side === "after") return id.clock < item.lastId.clock ? offsetId(id, 1) : item.right?.id;
  return id.clock > item.id.clock ? offsetId(id, -1) : item.left?.lastId;
}

/** The formats in effect after an item. It is the same object unless the item is a formatting item. */
export function formatsAfter(formats: Formats, { content }: Y.Item): Formats {
  return content instanceof Y.ContentFormat ? { ...formats, [content.key]: content.value } : formats;
}

export function keyOf({ client, clock }: Y.ID): string {
  return `${client} ${clock}`;
}
