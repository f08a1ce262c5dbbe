/**
 * Recognizes a write that only sets and deletes plain values in maps. Applying such a write twice doubles nothing, and
 * a repetition can be seen in the entries themselves. So it needs no client id of its own, even if it has a base.
 */
import * as Y from "yjs";
import type { OwnClients } from "../documents/own-clients.ts";
import { counterpart } from "./concurrent-edits.ts";
import type { Draft } from "./draft.ts";
import { typeIn } from "./items.ts";
import type { SharedType } from "./items.ts";
import { canonicalJson } from "./nodes.ts";

export interface EntryEdit {
  readonly map: SharedType;
  readonly key: string;
  /** The entry that the base has. */
  readonly previous: Y.ID | null;
  /** Undefined if the key is deleted. */
  readonly content: Y.ContentAny | undefined;
}

/** A write that changes more keys is no status update, and is not worth loading the document a second time. */
const ENTRIES_MAX = 1_000;

/** Undefined if the finished draft changes anything else. */
export function entryEditsOf({ transaction, guarded }: Draft): EntryEdit[] | undefined {
  const edits: EntryEdit[] = [];
  for (const [map, keys] of transaction.changed) {
    if (!(map instanceof Y.Map) || guarded.size > 0 || edits.length + keys.size > ENTRIES_MAX) return undefined;
    for (const key of keys as Set<string>) {
      const entry = map._map.get(key)!;
      const isSet = entry.id.client === transaction.doc.clientID;
      const content = isSet && entry.content instanceof Y.ContentAny ? entry.content : undefined;
      if (isSet && (content === undefined || entry.deleted)) return undefined;
      const old = isSet ? entry.left : entry;
      if (typeIn(old ?? undefined) !== undefined || old?.id.client === transaction.doc.clientID) return undefined;
      edits.push({ map, key, previous: old?.lastId ?? null, content });
    }
  }
  return edits;
}

/** Whether the map still exists, and nobody has set the key since the base. */
export function isUntouched({ map, key, previous }: EntryEdit, current: Y.Doc): boolean {
  const theirs = counterpart(map, current);
  if (map._item !== null && theirs?._item?.deleted !== false) return false;
  return Y.compareIDs(theirs?._map.get(key)?.lastId ?? null, previous);
}

/**
 * Whether each value that the write sets has already followed the base's. An overwritten value may be unknown by now. It
 * then counts as equal, and the write at worst loses to a concurrent one, as it may in any case.
 */
export function hasBeenSet(edits: readonly EntryEdit[], current: Y.Doc): boolean {
  const sets = edits.filter(({ content }) => content !== undefined);
  const isSet = ({ map, key, previous, content }: EntryEdit): boolean => {
    for (let item = counterpart(map, current)?._map.get(key) ?? null; item !== null; item = item.left) {
      const next = previous?.client === item.id.client ? previous.clock + 1 - item.id.clock : -1;
      const offset = Y.compareIDs(item.origin, previous) ? 0 : next > 0 && next < item.length ? next : undefined;
      if (offset === undefined) continue;
      if (item.content instanceof Y.ContentDeleted) return true;
      const isPlain = item.content instanceof Y.ContentAny;
      if (isPlain && canonicalJson(item.content.getContent()[offset]) === canonicalJson(content!.arr[0])) return true;
    }
    return false;
  };
  return sets.length > 0 && sets.every(isSet);
}

/** Repeats edits that are {@link isUntouched} in another copy of the document. */
export function applyEntryEdits(edits: readonly EntryEdit[], doc: Y.Doc, own: OwnClients): void {
  for (const { map, key, content } of edits) {
    const target = (map._item === null ? doc.getMap(Y.findRootTypeKey(map)) : counterpart(map, doc)) as Y.Map<unknown>;
    if (content === undefined) target.delete(key);
    else {
      doc.clientID = own.toOverwrite(target._map.get(key));
      target.set(key, content.arr[0]);
    }
  }
}
