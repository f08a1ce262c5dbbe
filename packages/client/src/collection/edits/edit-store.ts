/**
 * Keeps the queue of edits in the offline store.
 *
 * Invariants
 *
 * 1. Edits are written in transactions of their own, so rows that do not fit cannot keep an edit out.
 * 2. Every such transaction has all changes to the queue that are not known to be stored. An edit is therefore never
 *    removed without the one that replaces it, and patches that start together are stored together.
 */
import type { Edit } from "../model/edit.ts";
import type { RecordDatabase } from "../store/database.ts";
import { checkEdit, readSound } from "../store/readable.ts";
import type { EditQueue } from "./queue.ts";

export interface StoredEdits {
  readonly edits: readonly Edit[];
  /** The edits that cannot be read. A name is empty if it is lost too. */
  readonly damaged: readonly { readonly id: string; readonly name: string }[];
}

export class EditStore {
  readonly #database: RecordDatabase;
  readonly #queue: EditQueue;
  /** By id: the edits that were added or removed, each with the transaction that is writing it. */
  readonly #changed = new Map<string, { writing?: Promise<void> | undefined }>();
  #next: Promise<boolean> | undefined;
  /** The write that `close` has started. */
  #last: Promise<boolean> | undefined;

  constructor(database: RecordDatabase, queue: EditQueue) {
    this.#database = database;
    this.#queue = queue;
  }

  /** Whether an edit may be only in memory. */
  get hasUnwritten(): boolean {
    return [...this.#changed.keys()].some((id) => this.#queue.get(id));
  }

  /** Whether the store has an edit that the queue lacks. Rejects if the store fails. */
  async hasOthers(): Promise<boolean> {
    const { connection } = this.#database;
    const ids = await connection.transact(["edits"], "readonly", ({ edits }) => edits.getAllKeys<string>());
    return ids.some((id) => !this.#queue.get(id));
  }

  /** Rejects if the store fails. */
  read(): Promise<StoredEdits> {
    return this.#database.read(async (stores) => {
      const damaged: { id: string; name: string }[] = [];
      const edits = await readSound<Edit>(stores.edits, undefined, checkEdit, (id, edit) =>
        damaged.push({ id: id as string, name: typeof edit?.name === "string" ? edit.name : "" }),
      );
      // Memory is newer, so an edit that has been removed there must not come back.
      const isCurrent = ({ id }: { id: string }): boolean => !this.#changed.has(id);
      return { edits: edits.filter(isCurrent), damaged: damaged.filter(isCurrent) };
    });
  }

  /**
   * Stores those of the edits that the queue has, and removes the others. Resolves to whether that has worked. It waits
   * for `after`, unless another call or `close` comes first.
   */
  async save(ids: readonly string[], after?: Promise<unknown>): Promise<boolean> {
    for (const id of ids) this.#changed.set(id, {});
    if (after) await after;
    this.#next ??= Promise.resolve().then(async () => {
      // Calls that wait behind another are applied one microtask later.
      await Promise.resolve();
      this.#next = undefined;
      return this.#last ?? this.#write();
    });
    return this.#next;
  }

  /**
   * Removes the stored edits under the prefix that have left the queue, which a tab with a failing store can leave behind.
   * The edits that may have replaced them are stored too (invariant 2). Rejects if the store fails.
   */
  async removeObsolete(prefix: string): Promise<void> {
    const { edits } = await this.read();
    const obsolete = edits.filter(({ id, name }) => name.startsWith(prefix) && this.#queue.hasRemoved(id));
    const present = obsolete.flatMap(({ name }) => this.#queue.of(name));
    if (obsolete.length) await this.#transact([...obsolete, ...present].map(({ id }) => id));
  }

  /** Changes stored edits, which other tabs may have changed or removed. It never rejects. */
  amend(amended: readonly Edit[], change: (edit: Edit) => void): Promise<unknown> {
    return this.#database.connection
      .transact(["edits"], "relaxed", async ({ edits }) => {
        for (const edit of await Promise.all(amended.map(({ id }) => edits.get<Edit>(id)))) {
          if (!edit) continue;
          change(edit);
          edits.put(edit, edit.id);
        }
      })
      .catch(() => {});
  }

  /** The database may have been cleared. */
  rewriteAll(): void {
    for (const { id } of this.#queue.all()) this.#changed.set(id, {});
  }

  /** The changes so far are still written, because a database closes only after its transactions. */
  close(): Promise<boolean> {
    this.#last = this.#write();
    return this.#last;
  }

  #write(): Promise<boolean> {
    return this.#database.attempt("writing edits", async () => {
      const changed = [...this.#changed];
      if (changed.every(([, { writing }]) => writing !== undefined)) return changed[0]?.[1].writing;
      const writing = this.#transact([...this.#changed.keys()]);
      for (const [, entry] of changed) entry.writing = writing;
      try {
        await writing;
        for (const [id, entry] of changed) if (this.#changed.get(id) === entry) this.#changed.delete(id);
      } finally {
        for (const [, entry] of changed) if (entry.writing === writing) entry.writing = undefined;
      }
    });
  }

  #transact(ids: readonly string[]): Promise<void> {
    // The transaction may start after one of them has been replaced by an edit that it does not have.
    const entries = new Map(ids.map((id) => [id, this.#queue.get(id)]));
    let bytes = 0;
    for (const edit of entries.values()) bytes += (edit?.base.length ?? 0) + (edit?.update?.length ?? 0);
    return this.#database.connection.transact(
      ["edits"],
      "strict",
      ({ edits }, transaction) => {
        for (const [id, edit] of entries) {
          if (edit) edits.put(edit, id);
          else edits.delete(id);
        }
        // A reload would abort a transaction that is still open.
        transaction.commit();
      },
      bytes,
    );
  }
}
