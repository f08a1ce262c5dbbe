/** Tells what an open document has received from what its user has done in it. */
import * as Y from "yjs";
import type { OpenDocument } from "../../document/document.ts";
import { EMPTY_UPDATE, absorb, load } from "../updates.ts";

/**
 * What the document adds to `state`, without the content that it has from a peer, and without edits that depend on that.
 * The user's values that have lost to such content stay. Undefined if `state` lacks no such content.
 */
export function withoutReceived(document: OpenDocument, state: Uint8Array): Uint8Array | undefined {
  const { doc, acknowledgements, hidden } = document;
  const copy = load(state);
  const known = Y.decodeStateVector(Y.encodeStateVector(copy));
  const others = [...doc.store.clients.keys()].filter((client) => {
    const clock = known.get(client) ?? 0;
    const isAhead = client !== doc.clientID && clock < Y.getState(doc.store, client);
    return isAhead && acknowledgements.covers([client, clock, clock + 1]);
  });
  if (!others.length) return undefined;
  for (const client of others) known.set(client, Y.getState(doc.store, client));
  return absorb(copy, hidden.encode(Y.encodeStateVector(known))) ?? EMPTY_UPDATE;
}

/** Whether a peer's update or a concurrent edit has removed content from the document that `state` does not list as deleted. */
export function hasMergedSince({ doc, acknowledgements }: OpenDocument, state: Uint8Array): boolean {
  const listed = Y.decodeUpdate(state).ds;
  const known = Y.parseUpdateMeta(state).to;
  return [...doc.store.clients].some(([client, structs]) =>
    structs.some((struct) => {
      const end = struct.id.clock + struct.length;
      if (!struct.deleted || Y.isDeleted(listed, Y.createID(client, end - 1))) return false;
      const isUnseen = client !== doc.clientID && end > (known.get(client) ?? 0);
      if (isUnseen && isInRemovedType(struct)) return true;
      return hasLost(struct) || acknowledgements.covers([-1 - client, end - 1, end]);
    }),
  );
}

/** Whether an unsaved edit may be hiding content that the document has from a peer, and that `state` lacks. */
export function hidesReceived({ doc, acknowledgements }: OpenDocument, state: Uint8Array): boolean {
  const known = Y.parseUpdateMeta(state).to;
  const isSaved = ({ id, length }: Y.Item | Y.GC): boolean =>
    acknowledgements.covers([id.client, id.clock, id.clock + length]);
  return [...doc.store.clients].some(([client, structs]) =>
    structs.some((struct) => {
      const isUnseen = struct.id.clock + struct.length > (known.get(client) ?? 0);
      if (!struct.deleted || !isUnseen || !isSaved(struct)) return false;
      return isInRemovedType(struct) || (hasLost(struct) && !isSaved((struct as Y.Item).right!));
    }),
  );
}

function isInRemovedType(struct: Y.Item | Y.GC): boolean {
  return !(struct instanceof Y.Item) || !!(struct.parent as Y.AbstractType<unknown>)._item?.deleted;
}

/** Whether it is the value of a field, and the next value was written without knowing it. */
function hasLost(struct: Y.Item | Y.GC): boolean {
  if (!(struct instanceof Y.Item) || struct.parentSub === null || !struct.right) return false;
  return !Y.compareIDs(struct.right.origin, struct.lastId);
}
