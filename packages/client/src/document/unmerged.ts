/** Keeps content that cannot be sent for the outbox, apart from the offline copies. */
import * as Y from "yjs";
import { storageFailed } from "../base/store.ts";
import { SCHEMAS } from "../storage/private-databases.ts";
import { privateDatabase } from "../storage/user-storage.ts";
import type { UserStorage } from "../storage/user-storage.ts";
import { TICK_MS } from "../wire/limits.ts";
import type { OpenDocument } from "./document.ts";
import { encodeState } from "./encode-state.ts";
import type { Dropped } from "./hidden.ts";
import type { ClientInternals } from "./internals.ts";

export interface Unmerged {
  readonly name: string;
  /** All of the Y.Doc's content. */
  readonly update: Uint8Array;
  /** It has hidden content that was too large. Otherwise the Y.Doc was silent. */
  readonly isTooLarge?: true;
}

/** It has each `Unmerged` under the id of its outbox item. */
export function unmergedDatabase(storage: UserStorage): string {
  return privateDatabase(storage.namespace, "unmerged");
}

/** Keeps hidden content (see `hidden.ts`). Other tabs and later pages may find the same, and then use the same id. */
export function keepDropped(document: OpenDocument, client: ClientInternals, { ranges, update }: Dropped): void {
  const id = `hidden:${ranges[0]!.join()}:${ranges.length}`;
  client.unmerged.set(id, { name: document.name, update, isTooLarge: true });
  void store(document, client, id);
  client.emit("unmerged");
}

/**
 * Keeps the content of a silent Y.Doc (see `guard.ts`), until the document's holders or the client have closed. Its editor
 * no longer shows what others write, and deletes that with the next key. Its later edits must therefore never be merged.
 */
export function keepUnmerged(document: OpenDocument, client: ClientInternals): void {
  const { doc, name, provider } = document;
  const id = `${doc.clientID}`;
  /** The content that has been kept. Undefined after storage has failed, so that the next tick tries again. */
  let kept: Y.Snapshot | undefined;
  let hasEdits = false;
  /** A write has not begun yet, and will take the latest content. */
  let isQueued = false;

  const storeLatest = async (): Promise<void> => {
    if (isQueued) return;
    isQueued = true;
    if (await store(document, client, id, () => (isQueued = false))) return;
    isQueued = false;
    kept = undefined;
  };
  const check = (): void => {
    const snapshot = Y.snapshot(doc);
    if (!kept || !Y.equalSnapshots(kept, snapshot)) {
      const { update, unreported } = encodeState(doc);
      kept = snapshot;
      // Updates of a peer and of the offline copy still arrive until the silence is certain.
      const sources: unknown[] = [provider, `${client.offline}${name}`];
      hasEdits = unreported.some(({ changed, origin }) => changed.size && !sources.includes(origin));
      client.unmerged.set(id, { name, update });
      if (hasEdits) void storeLatest();
      client.emit("unmerged");
    }
    if (document.users && !client.isClosed) return;
    clearInterval(timer);
    stopWatching();
    if (!hasEdits && client.unmerged.delete(id)) client.emit("unmerged");
  };
  const timer = setInterval(check, TICK_MS);
  const stopWatching = client.on("closed", check);
  check();
}

/** Writes the content that the id has when the write begins. Resolves to false after a failure, which it reports. */
async function store(
  document: OpenDocument,
  client: ClientInternals,
  id: string,
  begun?: () => void,
): Promise<boolean> {
  const { storage, unmerged } = client;
  try {
    await storage?.visit(unmergedDatabase(storage), SCHEMAS.unmerged, (stores) => {
      begun?.();
      if (unmerged.has(id)) stores.unmerged.put(unmerged.get(id), id);
    });
    return true;
  } catch (cause) {
    if (client.isClosed && document.state.storage !== "failed") storage!.noteLoss(cause, () => unmerged.has(id));
    document.publish({ storage: "failed", storageError: document.state.storageError ?? storageFailed(cause) });
    return false;
  }
}
