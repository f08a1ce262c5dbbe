/**
 * The client's access to IndexedDB.
 *
 * Invariants
 *
 * 1. Storage that is forbidden or full makes a call reject, and a transaction that rejects has changed nothing.
 * 2. A database that the browser clears, or that another tab wants to delete, is closed and reported as lost. Its user
 *    must then write again whatever it has in memory.
 * 3. Within a page, a database is opened, released and deleted in the order of the calls.
 */
import { deleteDB as deleteDatabase, openDB, rtop } from "lib0/indexeddb";

export { deleteDatabase };

/** The object stores of a database. */
export type Schema<Name extends string = string> = Readonly<Record<Name, IDBObjectStoreParameters>>;
/** Either `readonly`, or the durability of a write. */
export type Mode = "readonly" | IDBTransactionDurability;
/** It may await only requests of its transaction. */
export type Task<Name extends string, Result> = (
  stores: Record<Name, IDBObjectStore>,
  transaction: IDBTransaction,
) => Result | Promise<Result>;

/** The last operation on each database that has one under way. */
const turns = new Map<string, Promise<unknown>>();

/** The prefix of a user's database and channel names. The id is encoded, so no user's prefix starts with another's. */
export function namespaceOf(user: string): string {
  return `yarrow/${encodeURIComponent(user)}/`;
}

/** The name of a database that holds no copy. A logout deletes it too. No document's name has this character. */
export function privateDatabase(namespace: string, purpose: string): string {
  return `${namespace}\0${purpose}`;
}

/** The names of the databases with a prefix that hold copies. */
export async function listCopies(prefix: string): Promise<string[]> {
  return (await listDatabases(prefix)).filter((name) => !name.includes("\0"));
}

/** Empty if storage is missing or forbidden. Rejects if it has failed, because it may then hold anything. */
export async function listDatabases(prefix: string): Promise<string[]> {
  try {
    return (await indexedDB.databases()).map(({ name }) => name!).filter((name) => name.startsWith(prefix));
  } catch (error) {
    // Chromium reports blocked site data as an UnknownError, so only the message tells.
    if (error instanceof DOMException && !/SecurityError|denied/.test(`${error.name} ${error.message}`)) throw error;
    return [];
  }
}

/** Deletes the databases with a prefix, including those that are still being opened. */
export async function deleteDatabases(prefix: string): Promise<void> {
  const names = new Set(
    [...turns.keys(), ...(await listDatabases(prefix).catch(() => []))].filter((name) => name.startsWith(prefix)),
  );
  await Promise.all([...names].map((name) => inTurn(name, () => deleteDatabase(name))));
}

/** Invariant 3. */
export function inTurn<Result>(name: string, task: () => Promise<Result>): Promise<Result> {
  const turn = (turns.get(name) ?? Promise.resolve()).then(task, task).finally(() => {
    if (turns.get(name) === turn) turns.delete(name);
  });
  turns.set(name, turn);
  return turn;
}

/** Creates the database if needed. Call it {@link inTurn}. */
export async function openDatabase(name: string, schema: Schema, lost?: () => void): Promise<IDBDatabase> {
  const database = await openDB(name, (created) => {
    for (const [store, options] of Object.entries(schema)) created.createObjectStore(store, options);
  });
  database.onclose = database.onversionchange = () => {
    database.close();
    lost?.();
  };
  return database;
}

/** Starts a transaction synchronously, so closing the database afterwards does not stop it. Resolves after its commit. */
export function transact<Name extends string, Result>(
  database: IDBDatabase,
  names: readonly Name[],
  mode: Mode,
  task: Task<Name, Result>,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const transaction =
      mode === "readonly"
        ? database.transaction(names, mode)
        : database.transaction(names, "readwrite", { durability: mode });
    const stores = Object.fromEntries(names.map((name) => [name, transaction.objectStore(name)]));
    const result = (async () => task(stores as Record<Name, IDBObjectStore>, transaction))();
    transaction.oncomplete = () => resolve(result);
    transaction.onabort = () => reject(transaction.error ?? new Error("the transaction was aborted"));
    // Aborting throws if the transaction has already ended.
    result.catch((error: unknown) => (reject(error), transaction.abort())).catch(() => {});
  });
}

export function resultOf<Result>(request: IDBRequest): Promise<Result> {
  return rtop(request) as Promise<Result>;
}

/** A database that is opened when it is needed, and again after it was lost. */
export class LazyDatabase<Name extends string> {
  readonly name: string;
  readonly #schema: Schema<Name>;
  readonly #lost: (() => void) | undefined;
  #opened: Promise<IDBDatabase> | undefined;
  #isClosed = false;

  constructor(name: string, schema: Schema<Name>, lost?: () => void) {
    this.name = name;
    this.#schema = schema;
    this.#lost = lost;
  }

  async transact<Result>(mode: Mode, task: Task<Name, Result>): Promise<Result> {
    // A database that was opened now would outlive a logout.
    if (this.#isClosed) throw new Error("the client is closed");
    return transact(await (this.#opened ??= this.#open()), Object.keys(this.#schema) as Name[], mode, task);
  }

  /** Calls that were made earlier still finish. */
  close(): void {
    this.#isClosed = true;
    this.#opened?.then((database) => database.close()).catch(() => {});
  }

  #open(): Promise<IDBDatabase> {
    const lost = (): void => {
      this.#opened = undefined;
      this.#lost?.();
    };
    return inTurn(this.name, () => openDatabase(this.name, this.#schema, lost)).catch((error: unknown) => {
      this.#opened = undefined;
      throw error;
    });
  }
}
