/**
 * Whether a late edit, once it is repeated on a moved copy, would hide content that its author had not seen. The
 * repetition is an edit of the peer, which has seen everything, so no conflict would list that content.
 */
import * as Y from "yjs";
import { difference, idSetOf } from "../model/id-sets.ts";
import { counterpart, findItem, typeIn, withContent } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";
import type { ConcurrentEdits } from "./concurrent-edits.ts";

/** Whether a new entry of a map was set without knowledge of the base's value. An entry's origin is what it replaced. */
export function replacesUnseen(edits: ConcurrentEdits, entry: Y.Item): boolean {
  const { edited, current } = edits.states;
  let inBase = counterpart(entry.parent as SharedType, edited)?._map.get(entry.parentSub!) ?? null;
  while (inBase !== null && edits.isNew(inBase.id)) inBase = inBase.left;
  if (inBase === null || !edits.isInBase(inBase.lastId)) return false;

  // Yjs joins the consecutive deleted values of one client, so the base's value may be inside a new item.
  let item: Y.Item | undefined = entry;
  while (item !== undefined && edits.isNew(item.id)) {
    if (item.origin === null || !edits.isNew(item.origin)) return !Y.compareIDs(item.origin, inBase.lastId);
    item = findItem(current, item.origin);
  }
  return item !== findItem(current, inBase.lastId);
}

/** Whether deleting these units hides any others. A user who deletes a container deletes all that they see in it. */
export function removesUnseen(current: Y.Doc, deleted: readonly Y.ID[]): boolean {
  const containers = deleted.flatMap((id) => findItem(current, id) ?? []).filter((item) => typeIn(item) !== undefined);
  const hidden = withContent(containers).filter(({ countable }) => countable);
  return difference(idSetOf(hidden), idSetOf(deleted.map((id) => ({ id, length: 1 })))).clients.size > 0;
}
