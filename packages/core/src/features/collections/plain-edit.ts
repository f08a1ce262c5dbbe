/**
 * Recognizes the usual edit of a device, which needs no search for conflicts: it sets fields to plain values, each on top
 * of the value that the peer has now. The write's base cannot tell this, because an update may join several edits with
 * changes that the device has received between them.
 */
import { toHex } from "@yarrow/protocol";
import { loadDoc, scanUpdate } from "@yarrow/replica";
import * as Y from "yjs";
import type { CollectionParts } from "./parts.ts";

/** A larger record is not loaded on the main thread, and so is searched. */
const INLINE_BYTES_MAX = 4 * 1024;

/** The fingerprint of the present state if the edit hides nothing in it. Undefined if only a search can tell. */
export function fingerprintIfPlain(
  { store, replica, clock }: CollectionParts,
  name: string,
  edit: Uint8Array,
): string | undefined {
  const row = store.readDocument(name);
  if (row === undefined || row.headBytes + row.tailBytes + edit.length > INLINE_BYTES_MAX) return undefined;
  try {
    // Yjs may decode only what has been validated.
    scanUpdate(edit);
    const { parts, deleteSet } = replica.read(name, clock())!;
    return setsOnlyFields(loadDoc(parts, deleteSet, { gc: false }), edit) ? toHex(row.fingerprint) : undefined;
  } catch {
    // The write itself reports a malformed edit or a damaged document.
    return undefined;
  }
}

function setsOnlyFields(doc: Y.Doc, edit: Uint8Array): boolean {
  const { structs, ds } = Y.decodeUpdate(edit);
  const fields = new Set<Y.Item | string>();
  let deleted = [...ds.clients.values()].flat().reduce((sum, { len }) => sum + len, 0);
  for (const item of structs) {
    if (!isPlainValue(item) || item.rightOrigin !== null) return false;
    if (item.origin === null) {
      if (!isNewField(doc, item)) return false;
      fields.add(JSON.stringify([item.parent, item.parentSub]));
    } else {
      const old = storedAt(doc, item.origin);
      if (!isPlainValue(old) || old.deleted || old.parentSub === null || !Y.isDeleted(ds, old.id)) return false;
      fields.add(old);
      deleted--;
    }
  }
  return fields.size === structs.length && deleted === 0;
}

function isPlainValue(struct: Y.AbstractStruct | undefined): struct is Y.Item {
  return struct instanceof Y.Item && struct.content instanceof Y.ContentAny && struct.length === 1;
}

/** A decoded item names its parent by a root's name or by an id. */
function isNewField(doc: Y.Doc, { parent, parentSub }: Y.Item): boolean {
  if (parentSub === null) return false;
  if (!(parent instanceof Y.ID)) return !doc.get(parent as unknown as string)._map.has(parentSub);
  const map = storedAt(doc, parent);
  return map?.deleted === false && map.content instanceof Y.ContentType && !map.content.type._map.has(parentSub);
}

function storedAt({ store }: Y.Doc, id: Y.ID): Y.Item | undefined {
  return id.clock < Y.getState(store, id.client) ? Y.getItem(store, id) : undefined;
}
