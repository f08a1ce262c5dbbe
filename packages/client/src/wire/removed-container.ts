/** The one case in which a peer that has all of an edit's base still needs that base. */
import * as Y from "yjs";

/**
 * Whether an edit writes into a shared type or a plain object that `doc` has removed. Only the base can then say where
 * that was, and what it had.
 */
export function isInRemovedContainer({ store }: Y.Doc, edit: Uint8Array): boolean {
  const structAt = (id: unknown): Y.Item | Y.GC | undefined =>
    id instanceof Y.ID && id.clock < Y.getState(store, id.client) ? Y.getItem(store, id) : undefined;
  return Y.decodeUpdate(edit).structs.some((item) => {
    if (!(item instanceof Y.Item)) return false;
    // A patch replaces a plain object by a shared type, under a client id of its own.
    if (item.id.clock === 0 && item.content instanceof Y.ContentType && structAt(item.origin)?.deleted) return true;
    return structAt(item.parent)?.deleted || structAt(item.origin ?? item.rightOrigin) instanceof Y.GC;
  });
}
