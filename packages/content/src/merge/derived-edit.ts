/** Records an edit under a placeholder, so that its client id can be derived from what it writes. */
import type { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { MERGED_LIMITS, replaceClient, scanUpdate } from "@yarrow/replica";
import * as Y from "yjs";

export class DerivedEdit {
  readonly #doc: Y.Doc;
  readonly #update: Uint8Array | undefined;

  /** `prebuilt` returns the state vector of any updates that `edit` has applied. They are left out. */
  constructor(
    doc: Y.Doc,
    edit: (transaction: Y.Transaction) => void,
    prebuilt?: () => Map<number, number> | undefined,
  ) {
    this.#doc = doc;
    doc.clientID = Number.MAX_SAFE_INTEGER;
    while (doc.store.clients.has(doc.clientID)) doc.clientID--;
    const update = recordUpdate(doc, edit);
    const clocks = prebuilt?.();
    this.#update = update && clocks?.size ? Y.diffUpdate(update, Y.encodeStateVector(clocks)) : update;
  }

  get isChange(): boolean {
    return this.#update !== undefined;
  }

  /** A hash of `context` and of every byte that is written under the id. Deletions need no id, and are left out. */
  digest(...context: readonly (string | Uint8Array)[]): Buffer {
    const update = this.#update!;
    const hash = createHash("sha256");
    for (const part of context) hash.update(part);
    return hash.update(update.subarray(0, scanUpdate(update, MERGED_LIMITS).deleteSetOffset)).digest();
  }

  derive(context: string): number {
    return this.digest(context).readUInt32BE();
  }

  /** The update with `client` in place of the placeholder. */
  encode(client: number): Uint8Array {
    return replaceClient(this.#update!, this.#doc.clientID, client);
  }
}

/** Applies updates in a local transaction. After a remote one, Yjs would make changes of its own. */
export function applyLocally(doc: Y.Doc, updates: readonly Uint8Array[]): Y.Transaction {
  return doc.transact((transaction) => {
    for (const update of updates) Y.applyUpdate(doc, update);
    return Object.assign(transaction, { local: true });
  });
}

/** Returns undefined if the edit changes nothing. */
export function recordUpdate(doc: Y.Doc, edit: (transaction: Y.Transaction) => void): Uint8Array | undefined {
  let update: Uint8Array | undefined;
  doc.once("update", (bytes: Uint8Array) => (update = bytes));
  doc.transact(edit);
  return update;
}
