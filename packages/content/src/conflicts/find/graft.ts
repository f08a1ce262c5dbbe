/**
 * Yjs discards an item whose container has been garbage-collected. This gives such items a root of their own instead,
 * so that they keep their content and their order.
 */
import * as Y from "yjs";
import type { IdSet } from "../../model/id-sets.ts";
import { findItem, typeIn } from "../../model/items.ts";
import type { SharedType } from "../../model/items.ts";
import { encodeUpdate } from "../../model/encode-update.ts";

type Struct = ReturnType<typeof Y.decodeUpdate>["structs"][number];

const LOST = "\u0000lost ";

/** Whether a type is one of those roots. */
export function isLost(type: SharedType): boolean {
  return type._item === null && isLostName(Y.findRootTypeKey(type));
}

export function isLostName(root: string): boolean {
  return root.startsWith(LOST);
}

/** Changes the decoded structs of an update, and encodes them again. Undefined if the update needs no change. */
export function graft(doc: Y.Doc, structs: readonly Struct[], deletions: IdSet): Uint8Array | undefined {
  let own: Map<number, Struct[]> | undefined;
  const structAt = (id: Y.ID): Struct | undefined => {
    if (id.clock < Y.getState(doc.store, id.client)) return findItem(doc, id) ?? new Y.GC(id, 1);
    const list = (own ??= Map.groupBy(structs, (struct) => struct.id.client)).get(id.client) ?? [];
    const [first, last] = [list[0], list.at(-1)];
    if (first === undefined || id.clock < first.id.clock || id.clock >= last!.id.clock + last!.length) return undefined;
    return list[Y.findIndexSS(list, id.clock)];
  };
  const isCollected = (id: Y.ID | null): boolean => id !== null && structAt(id) instanceof Y.GC;
  const isNoContainer = (id: Y.ID): boolean => {
    const struct = structAt(id);
    return struct instanceof Y.GC || (struct instanceof Y.Item && typeIn(struct) === undefined);
  };
  let isChanged = false;
  for (const item of structs) {
    if (!(item instanceof Y.Item)) continue;
    const { origin, rightOrigin, parent } = item;
    const lostParent = parent instanceof Y.ID && isNoContainer(parent) ? parent : null;
    if (isCollected(origin)) item.origin = null;
    if (isCollected(rightOrigin)) item.rightOrigin = null;
    const lost =
      lostParent ?? (item.origin === origin ? null : origin) ?? (item.rightOrigin === rightOrigin ? null : rightOrigin);
    if (lost === null) continue;
    // Yjs reads the parent only of an item without origins.
    item.parent = `${LOST}${lost.client}.${lost.clock}` as never;
    isChanged = true;
  }
  return isChanged ? encodeUpdate(structs, deletions) : undefined;
}
