/**
 * Applies the updates that make up nearly all of a whiteboard's log, at a fraction of what Yjs takes. A plain replacement
 * writes plain values over the latest ones of their keys, or at the end of an array as YKeyValue does. It names all that it
 * deletes, and that is only visible plain values. So it meets no concurrent edit, and Yjs has nothing to decide.
 */
import { readAppendedValues } from "@yarrow/replica/content";
import * as Y from "yjs";
import { isWrittenArray } from "../../model/containers.ts";
import { idSetOf } from "../../model/id-sets.ts";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, isTextual } from "../../model/items.ts";
import type { IdRange, SharedType } from "../../model/items.ts";
import { isLexicalElement } from "../model/lexical.ts";
import { isLost } from "./graft.ts";
import { lazyContentAt } from "./lazy-values.ts";

export interface Replacement {
  /** They have consecutive clocks of one client, and one value each. */
  readonly items: readonly Y.Item[];
  readonly deleted: IdSet;
  /** Whether it has added or deleted an element of an array. */
  readonly changesArray: boolean;
}

/** Returns undefined, and changes nothing, unless the update is a plain replacement. */
export function applyReplacement(transaction: Y.Transaction, update: Uint8Array): Replacement | undefined {
  const { doc } = transaction;
  const read = (doc.store.pendingStructs ?? doc.store.pendingDs) === null ? readAppendedValues(update) : undefined;
  const first = read?.values[0]?.id;
  if (read === undefined || first === undefined || first.clock !== Y.getState(doc.store, first.client))
    return undefined;
  const old = plainItemsIn(doc, read.deletions);
  if (old === undefined) return undefined;
  const deleted = idSetOf(read.deletions);
  const items: Y.Item[] = [];
  for (const { id, origin, offset } of read.values) {
    const previous = items.at(-1);
    const left = previous !== undefined && Y.compareIDs(previous.id, origin) ? previous : findItem(doc, origin);
    if (left?.right !== null || !Y.compareIDs(left.lastId, origin) || !isInPlainContainer(left)) return undefined;
    if (!isElement(left) && (left.length > 1 || !Y.isDeleted(deleted, origin))) return undefined;
    items.push(new Y.Item(id, left, origin, null, null, left.parent, left.parentSub, lazyContentAt(update, offset)));
  }
  if (items.length > 1 && new Set(items.map(({ left }) => left)).size < items.length) return undefined;
  for (const item of items) item.integrate(transaction, 0);
  if (old.some((item) => !item.deleted))
    Y.iterateDeletedStructs(transaction, deleted, (item) => (item as Y.Item).delete(transaction));
  return { items, deleted, changesArray: items.some(isElement) || old.some(isElement) };
}

/** Undefined unless the ranges have only visible plain values. */
function plainItemsIn(doc: Y.Doc, ranges: readonly IdRange[]): Y.Item[] | undefined {
  const items: Y.Item[] = [];
  for (const { id, length } of ranges)
    for (let { clock } = id; clock < id.clock + length;) {
      const item = findItem(doc, Y.createID(id.client, clock));
      if (item?.deleted !== false || !(item.content instanceof Y.ContentAny) || !isInPlainContainer(item))
        return undefined;
      items.push(item);
      clock = item.id.clock + item.length;
    }
  return items;
}

/** Editors repair their texts, and the arrays of shared writes have rivals of their own. */
function isInPlainContainer(item: Y.Item): boolean {
  const parent = item.parent as SharedType;
  if (parent._item?.deleted ?? isLost(parent)) return false;
  return !isElement(item) || !(isTextual(parent) || isLexicalElement(parent) || isWrittenArray(parent));
}

function isElement({ parentSub }: Y.Item): boolean {
  return parentSub === null;
}
