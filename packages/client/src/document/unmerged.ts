/**
 * Keeps the content of a silent Y.Doc (see `guard.ts`) for the outbox, apart from the offline copies. Its editor no longer
 * shows what others write, and deletes that with the next key. Its later edits must therefore never be merged.
 */
import * as Y from "yjs";
import { storageFailed } from "../base/store.ts";
import { privateDatabase } from "../storage/user-storage.ts";
import type { UserStorage } from "../storage/user-storage.ts";
import { TICK_MS } from "../wire/limits.ts";
import type { OpenDocument } from "./document.ts";
import { unreportedTransactions } from "./guard.ts";
import type { ClientInternals } from "./internals.ts";

export interface Unmerged {
  readonly name: string;
  /** All of the Y.Doc's content. */
  readonly update: Uint8Array;
}

/** It has an `Unmerged` under the client id of each Y.Doc, as a string. */
export const UNMERGED_SCHEMA = { unmerged: {} };

export function unmergedDatabase(storage: UserStorage): string {
  return privateDatabase(storage.namespace, "unmerged");
}

/** Looks for edits at each tick, until the document's holders or the client have closed. */
export function keepUnmerged(document: OpenDocument, client: ClientInternals): void {
  const { doc, name } = document;
  const { storage, unmerged } = client;
  const id = `${doc.clientID}`;
  /** The content that has been kept. Undefined after storage has failed, so that the next tick tries again. */
  let kept: Y.Snapshot | undefined;
  /** A write has not begun yet, and will take the latest content. */
  let isQueued = false;

  const store = (): void => {
    if (!storage || isQueued) return;
    isQueued = true;
    storage
      .visit(unmergedDatabase(storage), UNMERGED_SCHEMA, (stores) => {
        isQueued = false;
        if (unmerged.has(id)) stores.unmerged.put(unmerged.get(id), id);
      })
      .catch((cause: unknown) => {
        isQueued = false;
        kept = undefined;
        if (client.isClosed && document.state.storage !== "failed") storage.noteLoss(cause, () => unmerged.has(id));
        document.publish({ storage: "failed", storageError: document.state.storageError ?? storageFailed(cause) });
      });
  };
  const check = (): void => {
    const hasEdits = unreportedTransactions(doc).some(({ changed }) => changed.size);
    const snapshot = Y.snapshot(doc);
    if (!kept || !Y.equalSnapshots(kept, snapshot)) {
      kept = snapshot;
      unmerged.set(id, { name, update: Y.encodeStateAsUpdate(doc) });
      if (hasEdits) store();
      client.emit("unmerged");
    }
    if (document.users && !client.isClosed) return;
    clearInterval(timer);
    stopWatching();
    if (!hasEdits && unmerged.delete(id)) client.emit("unmerged");
  };
  const timer = setInterval(check, TICK_MS);
  const stopWatching = client.on("closed", check);
  check();
}
