/** The content that `document/unmerged.ts` has kept. Nothing sends it, so only a discard removes an item. */
import { equalFlat } from "lib0/array";
import { clientError, silenceError, storageFailed } from "../base/store.ts";
import type { OutboxItem } from "../base/unsent.ts";
import type { ClientInternals } from "../document/internals.ts";
import { unmergedDatabase } from "../document/unmerged.ts";
import type { Unmerged } from "../document/unmerged.ts";
import type { ObjectStore } from "../storage/backend.ts";
import { SCHEMAS } from "../storage/private-databases.ts";

export class UnmergedEdits {
  /** Whether the last read of the store has failed. */
  isUnreadable = false;
  readonly #client: ClientInternals;
  /** By id. It includes those of other tabs and earlier visits. */
  #stored = new Map<string, Unmerged>();
  /** An item keeps its identity while its content does. */
  readonly #items = new WeakMap<Unmerged, OutboxItem>();

  constructor(client: ClientInternals) {
    this.#client = client;
  }

  items(): OutboxItem[] {
    return [...new Map([...this.#stored, ...this.#client.unmerged])].map(([id, unmerged]) => {
      if (!this.#items.has(unmerged)) this.#items.set(unmerged, itemOf(id, unmerged));
      return this.#items.get(unmerged)!;
    });
  }

  /** `databases` are those that exist. It never rejects, because the other documents must still be sent. */
  async refresh(databases: readonly string[]): Promise<void> {
    const exists = databases.includes(unmergedDatabase(this.#client.storage!));
    if (!exists) this.#stored.clear();
    this.isUnreadable =
      exists &&
      (await this.#read().then(
        () => false,
        () => true,
      ));
  }

  /** Errors: storage. */
  async discard(id: string): Promise<void> {
    this.#client.unmerged.delete(id);
    if (!this.#client.storage) return;
    await this.#read(id).catch((cause: unknown) => Promise.reject(storageFailed(cause)));
  }

  async #read(discardedId?: string): Promise<void> {
    const storage = this.#client.storage!;
    const read = async ({ unmerged }: { unmerged: ObjectStore }): Promise<[string, Unmerged][]> => {
      if (discardedId) unmerged.delete(discardedId);
      const [ids, values] = await Promise.all([unmerged.getAllKeys<string>(), unmerged.getAll<Unmerged>()]);
      return ids.map((id, index) => {
        const known = this.#stored.get(id);
        const value = values[index];
        if (!value?.update) throw new Error(`the unmerged edits of ${id} are damaged`);
        return [id, known && equalFlat(known.update, value.update) ? known : value];
      });
    };
    const entries = await storage.visit(unmergedDatabase(storage), SCHEMAS.unmerged, read, ({ length }) => !length);
    this.#stored = new Map(entries);
  }
}

function itemOf(id: string, { name, update, isTooLarge }: Unmerged): OutboxItem {
  const error = isTooLarge
    ? clientError(
        "too-large",
        `a merge has hidden edits of ${name} that are too large to send: copy them from the item`,
      )
    : silenceError(name);
  return { kind: "document", name, id, value: update, error };
}
