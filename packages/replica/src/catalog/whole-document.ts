/**
 * Reads a small document as one update directly from its rows, without building a lattice or filling the cache. This is
 * used to stream documents to an empty replica. The merge keeps every deletion, because accepted updates list all of
 * theirs explicitly.
 */
import { isAlive } from "@yarrow/protocol";
import { mergeUpdates } from "../document/updates/merge.ts";
import type { DocumentRow, Store } from "../store.ts";
import { readStored } from "./stored-updates.ts";

const PARTS_MAX = 512;

/** Returns undefined if the document is too large, is damaged, or has too many updates to merge at once. */
export function wholeDocument(store: Store, row: DocumentRow, bytesMax: number): Uint8Array | undefined {
  if (!isAlive(row.incarnation)) return new Uint8Array(0);
  if (row.quarantined || row.headBytes + row.tailBytes > bytesMax) return undefined;
  const only = onlyRow(store, row);
  if (only !== undefined) return only;
  const { parts, damage } = readStored(store, row);
  if (damage !== undefined || parts.length >= PARTS_MAX) return undefined;
  return parts.length === 0 ? new Uint8Array(0) : mergeUpdates(parts);
}

/**
 * Fast path for a document with a single row, like most in a large set: looks the row up by sequence. Returns undefined
 * if there are more rows, or the row is damaged.
 */
function onlyRow(store: Store, row: DocumentRow): Uint8Array | undefined {
  if (row.headBytes > 0 || row.tailBytes === 0) return undefined;
  const last = store.readLogRow(row.lastSequence);
  if (last?.segments?.length !== 1 || last.document !== row.id || last.incarnation !== row.incarnation)
    return undefined;
  const update = last.segments[0]!.update;
  return update.length === row.tailBytes ? update : undefined;
}
