/** Reads the values of records from the store, as `peer.show` and SQL give them. */
import { RECORD_DIRECT_BYTES_MAX, readRoot } from "@yarrow/client/wire";
import { YarrowError } from "@yarrow/protocol";
import type { DocumentRow, Store } from "@yarrow/replica";
import { loadVisible } from "@yarrow/replica/content";
import type { Show } from "../../documents/document-detail.ts";
import { DamageError, LostError, readSmall } from "../../documents/reader.ts";
import { NO_DATA, recordJson, sortedJson } from "../../documents/record-json.ts";

/** Returns undefined if the document is large or damaged. */
export function readSmallValue(store: Store, row: DocumentRow): string | undefined {
  const update = readSmall(store, row, RECORD_DIRECT_BYTES_MAX);
  if (update === undefined) return undefined;
  try {
    const root = readRoot(update, "data");
    return root === undefined ? recordJson(loadVisible([update], new Uint8Array())) : sortedJson(root);
  } catch {
    return undefined;
  }
}

/**
 * Resolves to undefined if the document has just been deleted, or is damaged. A caller that passes `unreadable` gets the
 * names of damaged and of too large records there, and of those whose job has failed. For any other caller, only damage
 * is no error, because it would take the record for a missing one.
 */
export async function readInWorker(show: Show, name: string, unreadable?: string[]): Promise<string | undefined> {
  try {
    const document = await show(name, { aspects: ["record"] });
    return document?.state === "alive" ? document.record : undefined;
  } catch (error) {
    const code = error instanceof YarrowError ? error.code : undefined;
    const isUnreadable = code === "YARROW_DOCUMENT_TOO_LARGE" || code === "YARROW_DOCUMENT_QUARANTINED";
    const isDamaged = error instanceof DamageError || error instanceof LostError;
    if (!isDamaged && !(isUnreadable && unreadable !== undefined)) throw error;
    unreadable?.push(name);
    return undefined;
  }
}

export function shownValue(json: string): string {
  return json === NO_DATA ? "{}" : json;
}
