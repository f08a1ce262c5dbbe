/**
 * Keeps a collection's table in IndexedDB. All collections of a user share one database, so their prefixes may overlap.
 *
 * Invariants
 *
 * 1. Edits are written in transactions of their own, so records that do not fit cannot keep an edit out.
 * 2. Every such transaction has all changes to edits that are not known to be stored. An edit is therefore never removed
 *    without the one that replaces it.
 * 3. A failure loses nothing in memory. Whatever was not stored is written again until it is.
 * 4. The rows that are set aside for a name have the key `[name]`, which tabs of earlier releases never read.
 * 5. A prefix is marked as complete only together with, or after, all its rows.
 */
import { STORE_RETRY_MS } from "../wire/collection-limits.ts";
import type { Edit, RecordTable, Row } from "./table.ts";
import { inTurn, openDatabase, privateDatabase, resultOf, transact } from "../storage/database.ts";

export interface StoredCollection {
  readonly rows: readonly Row[];
  readonly edits: readonly Edit[];
  /** One list for each name. */
  readonly aside: readonly (readonly Row[])[];
  /** The prefixes whose rows are those of a finished sync, sorted. */
  readonly complete: readonly string[];
}

export interface StoreOwner {
  /** Called whenever the database has been read. */
  loaded(stored: StoredCollection): void;
  /** `failure` has changed. */
  changed(): void;
}

const [ROWS, EDITS, COMPLETE] = ["rows", "edits", "complete"] as const;
const SCHEMA = { [ROWS]: {}, [EDITS]: {}, [COMPLETE]: {} };
/** Sorts after the rest of any name. */
const HIGHEST = "\uffff".repeat(257);

export class RecordStore {
  readonly #name: string;
  /** Without one, it reads all edits, and only the rows of their names. */
  readonly #prefix: string | undefined;
  readonly #table: RecordTable;
  readonly #owner: StoreOwner;
  #database: IDBDatabase | undefined;
  /** The ids of the edits that were added or removed, each with the number of the transaction that will write it. */
  readonly #edits = new Map<string, number>();
  #editTransactions = 0;
  #nextEdits: Promise<boolean> | undefined;
  /** The transaction that `close` has started. */
  #lastEdits: Promise<boolean> | undefined;
  readonly #rows = new Set<string>();
  #mustMarkComplete = false;
  #lastRows: Promise<unknown> = Promise.resolve();
  readonly #failures = new Map<string, unknown>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(namespace: string, prefix: string | undefined, table: RecordTable, owner: StoreOwner) {
    this.#name = privateDatabase(namespace, "records");
    this.#prefix = prefix;
    this.#table = table;
    this.#owner = owner;
    void this.#open();
  }

  /** Why something is only in memory, or undefined if nothing has failed. */
  get failure(): unknown {
    return this.#failures.values().next().value;
  }

  /** The database's name, while it cannot be read. */
  get unreadable(): string | undefined {
    return this.#failures.has("database") || this.#failures.has("reading") ? this.#name : undefined;
  }

  /** Stores those of the edits that the table has, and removes the others. Resolves to whether that has worked. */
  saveEdits(ids: readonly string[]): Promise<boolean> {
    for (const id of ids) this.#edits.set(id, this.#editTransactions + 1);
    return (this.#nextEdits ??= Promise.resolve().then(() => {
      this.#nextEdits = undefined;
      return this.#writeEdits();
    }));
  }

  /** The same for rows. It resolves after all earlier calls, and never rejects. */
  saveRows(names: Iterable<string>, isComplete = false): Promise<unknown> {
    for (const name of names) this.#rows.add(name);
    this.#mustMarkComplete ||= isComplete;
    // After a failure, only the timer tries again, because each attempt writes all rows that are still missing.
    return (this.#lastRows = this.#lastRows.then(() => (this.#failures.has(ROWS) ? undefined : this.#writeRows())));
  }

  /** Another tab may have removed the edit, which must not return. After a failure, the next page asks a peer again. */
  saveRefusal(edit: Edit): void {
    if (!this.#database) return;
    transact(this.#database, [EDITS], "relaxed", async ({ edits }) => {
      if (await resultOf(edits.count(edit.id))) edits.put(edit, edit.id);
    }).catch(() => {});
  }

  /** Reads the database again if it has edits that the table lacks. It never rejects. */
  async refresh(): Promise<void> {
    const database = this.#database;
    if (!database) return;
    await this.#attempt("reading", async () => {
      const ids = await transact(database, [EDITS], "readonly", ({ edits }) => resultOf<string[]>(edits.getAllKeys()));
      if (ids.some((id) => !this.#table.edits.has(id))) this.#load(await read(database, this.#prefix));
    });
  }

  /** The changes so far are still written, because a database closes only after its transactions. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    void this.#writeRows();
    this.#lastEdits = this.#writeEdits();
    this.#database?.close();
    this.#database = undefined;
  }

  async #open(): Promise<void> {
    await this.#attempt("database", async () => {
      const lost = (): void => {
        this.#database = undefined;
        this.#report("database", new Error("the browser has closed the database"));
      };
      const database = await inTurn(this.#name, () => openDatabase(this.#name, SCHEMA, lost));
      if (this.#isClosed) return database.close();
      const stored = await read(database, this.#prefix).catch((error: unknown) => {
        database.close();
        throw error;
      });
      if (this.#isClosed) return database.close();
      // The user may have cleared the site's data, so whatever is in memory is written again.
      const { rows, edits, aside } = this.#table;
      for (const name of [...rows.keys(), ...aside.byName.keys()]) this.#rows.add(name);
      for (const id of edits.keys()) this.#edits.set(id, 0);
      this.#database = database;
      this.#load(stored);
    });
    await this.#writeAll();
  }

  #load(stored: StoredCollection): void {
    // An edit that has been removed in memory must not come back.
    if (!this.#isClosed)
      this.#owner.loaded({ ...stored, edits: stored.edits.filter(({ id }) => !this.#edits.has(id)) });
  }

  async #writeAll(): Promise<void> {
    await this.#writeEdits();
    await (this.#lastRows = this.#lastRows.then(() => this.#writeRows()));
  }

  async #writeEdits(): Promise<boolean> {
    if (!this.#database) return this.#lastEdits ?? false;
    const number = ++this.#editTransactions;
    const write = (transaction: IDBTransaction): void =>
      copy(this.#edits.keys(), (id) => this.#table.edits.get(id), transaction.objectStore(EDITS));
    if (this.#edits.size && !(await this.#transact([EDITS], "strict", write))) return false;
    for (const [id, due] of this.#edits) if (due <= number) this.#edits.delete(id);
    return true;
  }

  async #writeRows(): Promise<void> {
    const [names, marks] = [[...this.#rows], this.#mustMarkComplete];
    if (!this.#database || (!names.length && !marks)) return;
    this.#rows.clear();
    this.#mustMarkComplete = false;
    const isWritten = await this.#transact([ROWS, COMPLETE], "relaxed", (transaction) => {
      copy(names, (name) => this.#storedRow(name), transaction.objectStore(ROWS));
      const { byName } = this.#table.aside;
      const aside = names.filter((name) => byName.has(name)).map((name): [string] => [name]);
      copy(aside, ([name]) => (byName.get(name)!.length ? byName.get(name) : undefined), transaction.objectStore(ROWS));
      if (marks && !this.#isClosed) transaction.objectStore(COMPLETE).put(true, this.#prefix);
    });
    if (isWritten) return;
    for (const name of names) this.#rows.add(name);
    this.#mustMarkComplete ||= marks;
  }

  #storedRow(name: string): Row | undefined {
    const [row, conflicts] = [this.#table.rows.get(name), this.#table.conflicts.get(name)];
    return row && row.conflicts !== conflicts ? { ...row, conflicts } : row;
  }

  #transact(
    stores: string[],
    durability: IDBTransactionDurability,
    write: (transaction: IDBTransaction) => void,
  ): Promise<boolean> {
    return this.#attempt(stores[0]!, () =>
      transact(this.#database!, stores, durability, (_, transaction) => {
        write(transaction);
        // A reload would abort a transaction that is still open.
        transaction.commit();
      }),
    );
  }

  async #attempt(part: string, work: () => Promise<unknown>): Promise<boolean> {
    try {
      await work();
    } catch (error) {
      this.#report(part, error);
      return false;
    }
    if (this.#failures.delete(part)) this.#owner.changed();
    return true;
  }

  #report(part: string, error: unknown): void {
    if (this.#isClosed) return;
    this.#failures.set(part, error);
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      void (this.#database ? this.#writeAll() : this.#open());
    }, STORE_RETRY_MS);
    this.#owner.changed();
  }
}

function read(database: IDBDatabase, prefix: string | undefined): Promise<StoredCollection> {
  const isOwn = (entry: Row | Edit | undefined): boolean => !!entry?.name?.startsWith(prefix ?? "");
  return transact(database, [ROWS, EDITS, COMPLETE], "readonly", async (stores) => {
    const edits = (await resultOf<Edit[]>(stores.edits.getAll())).filter(isOwn);
    const rows = await (prefix === undefined
      ? Promise.all([...new Set(edits.map(({ name }) => name))].map((name) => resultOf<Row>(stores.rows.get(name))))
      : resultOf<Row[]>(stores.rows.getAll(globalThis.IDBKeyRange?.bound(prefix, prefix + HIGHEST))));
    const range = prefix === undefined ? undefined : globalThis.IDBKeyRange?.bound([prefix], [prefix + HIGHEST]);
    const aside = range ? await resultOf<Row[][]>(stores.rows.getAll(range)) : [];
    return { rows: rows.filter(isOwn), edits, aside, complete: await resultOf<string[]>(stores.complete.getAllKeys()) };
  });
}

function copy<Key extends IDBValidKey>(
  keys: Iterable<Key>,
  get: (key: Key) => object | undefined,
  to: IDBObjectStore,
): void {
  for (const key of keys) {
    const value = get(key);
    if (value) to.put(value, key);
    else to.delete(key);
  }
}
