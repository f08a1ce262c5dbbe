/**
 * Yjs stores no author for a deletion, so a write's client id normally covers only what it inserts. Two kinds of writes
 * to text must also be recognized by what they delete.
 */
import { createHash } from "node:crypto";
import * as Y from "yjs";
import { isLetter, isWord } from "../diff/align-text.ts";
import type { Draft } from "../model/draft.ts";
import { rangesOf } from "../model/id-sets.ts";
import { isTextual, typeIn } from "../model/items.ts";
import type { SharedType } from "../model/items.ts";

/**
 * Two writes that add the same words, lines or blocks, and delete different things, are two writes. Empty for any other
 * edit, because two copies of a correction or of a move would garble the text.
 */
export function distinguishingDeletions({ transaction, hasMoves }: Draft): string {
  const { doc, deleteSet, changed } = transaction;
  // An edit may delete formatting items of its own, which tell it from no other.
  if (hasMoves || [...deleteSet.clients.keys()].every((client) => client === doc.clientID)) return "";
  const written = (doc.store.clients.get(doc.clientID) ?? []) as Y.Item[];
  const isAddition = (item: Y.Item): boolean => {
    if (!changed.has(item.parent as SharedType)) return false;
    if (!(item.content instanceof Y.ContentString)) return typeIn(item) instanceof Y.XmlElement;
    const characters = [...new Set(item.content.str)];
    const replaces = [item.left?.lastId, item.right?.id].some((id) => id && Y.isDeleted(deleteSet, id));
    return characters.includes("\n") || (!replaces && characters.some(isWord) && !characters.every(isLetter));
  };
  return written.some(isAddition) ? describe(transaction) : "";
}

/**
 * A write that only deletes text leaves a receipt: one deleted position under this client id. Without it, a retry after
 * a user has put the text back would look like a first attempt after they have cut and pasted it.
 */
export function receiptOf(transaction: Y.Transaction, client: number): number | undefined {
  const { doc, changed } = transaction;
  if (doc.store.clients.has(doc.clientID) || ![...changed.keys()].some(isTextual)) return undefined;
  return createHash("sha256")
    .update(`yarrow receipt 1 ${client} ${describe(transaction)}`)
    .digest()
    .readUInt32BE();
}

function describe({ deleteSet }: Y.Transaction): string {
  return rangesOf(deleteSet)
    .map(({ id, length }) => `${id.client} ${id.clock} ${length}`)
    .sort()
    .join();
}
