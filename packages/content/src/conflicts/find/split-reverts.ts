/**
 * A revert writes each word or element under a client id of its own, so a merge that hides it leaves one conflict for each.
 * Those do not say in which order they belong or what they replace, and restoring them one by one would garble the value.
 */
import { isRevertClient } from "@yarrow/replica/content";
import * as Y from "yjs";
import { itemsOf, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { NO_IDENTITY, identityOf } from "../model/identity.ts";

/** Returns a test for the hidden items that are one of several parts of a revert in their text or array. */
export function revertFragments(doc: Y.Doc, isHidden: (item: Y.Item) => boolean): (item: Y.Item) => boolean {
  const [reverts, writers] = [new Map<number, boolean>(), new Map<SharedType, number[]>()];
  const isRevert = (client: number): boolean => reverts.getOrInsertComputed(client, () => isRevertClient(doc, client));
  return ({ id, parent, parentSub }) => {
    if (parentSub !== null) return false;
    const type = parent as SharedType;
    const reverters = writers.getOrInsertComputed(type, () => {
      const hidden = [...itemsOf(type)].filter((item) => isHidden(item) && !standsAlone(item));
      const clients = [...new Set(hidden.map((item) => item.id.client))];
      return clients.length > 1 ? clients.filter(isRevert) : [];
    });
    return reverters.length > 1 && reverters.includes(id.client);
  };
}

/** A block, or an element with an id. */
function standsAlone(item: Y.Item): boolean {
  if (item.content instanceof Y.ContentString) return false;
  const type = typeIn(item);
  const isBlock = type instanceof Y.XmlElement || type instanceof Y.XmlText;
  return isBlock || identityOf(item.content.getContent()[0], () => true) !== NO_IDENTITY;
}
