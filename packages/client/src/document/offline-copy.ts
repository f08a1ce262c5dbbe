/**
 * Offline copies in IndexedDB. There is one database per user and name, in the format of `y-indexeddb`.
 *
 * A name does not identify a document, because documents are renamed and deleted while a device is offline. Each copy
 * therefore has a random id, and a database can hold several. One of them is *current*: opening the name loads it. The
 * others are *displaced*, and wait until a peer has their edits.
 *
 * Invariants
 *
 * 1. Every row ends with the id of its copy, and is applied only to a Y.Doc with that id. Yjs ignores such trailing
 *    bytes. A row without them was written by an earlier release, and belongs to the current copy.
 * 2. A row is removed only in a transaction that has applied it, because another tab may have written it.
 * 3. Within a page, a database is opened, released and deleted in the order of the calls.
 * 4. Content that a peer has is stored and read together with acknowledgements. A copy without any counts as a document
 *    that no peer has seen, whose edits cannot follow a rename or be kept after a deletion.
 */
import { deleteDB, openDB, rtop } from "lib0/indexeddb";
import * as Y from "yjs";
import type { Acknowledgements, RangeSet } from "./acknowledgements.ts";
import { COMPACT_ROWS } from "../wire/limits.ts";
import { concat } from "../wire/multiplexer.ts";

interface CopyContent {
  readonly doc: Y.Doc;
  readonly acknowledgements: Acknowledgements;
}

interface CopyOwner extends CopyContent {
  /** The copy never becomes the current one. */
  readonly isDisplaced: boolean;
  /** Whether the Y.Doc must be stored even if the copy is closed before it has loaded, as just after a rename. */
  mustKeep(): boolean;
  /** Returns the id of the copy to load. It receives that of the current copy, if there is one. */
  identify(current: string | undefined): string;
  /** The copy is loaded, and has the Y.Doc's content. `others` are the ids of the other copies under the name. */
  ready(others: readonly string[]): void;
  /** The copy does nothing more. */
  failed(): void;
}

interface Stores {
  readonly transaction: IDBTransaction;
  readonly updates: IDBObjectStore;
  /** Holds `CURRENT`, and the acknowledgements of each copy under its id. */
  readonly custom: IDBObjectStore;
}

interface Row {
  readonly key: IDBValidKey;
  readonly id: string;
  readonly update: Uint8Array;
}

const CURRENT = "current";
/** Where earlier releases store their acknowledgements. */
const UNTAGGED_ACKNOWLEDGEMENTS = "saved";
const ID = /^copy:[0-9a-f]{16}$/;
const ID_BYTES = 21;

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

export function newCopyId(): string {
  const digits = [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => (byte % 16).toString(16));
  return `copy:${digits.join("")}`;
}

/** The names of the databases with a prefix that hold copies. */
export async function listCopies(prefix: string): Promise<string[]> {
  return (await listDatabases(prefix)).filter((name) => !name.includes("\0"));
}

/** Empty if storage is unavailable. */
async function listDatabases(prefix: string): Promise<string[]> {
  try {
    return (await indexedDB.databases()).map(({ name }) => name!).filter((name) => name.startsWith(prefix));
  } catch {
    return [];
  }
}

/** Deletes the databases with a prefix, including those that are still being opened. */
export async function deleteCopies(prefix: string): Promise<void> {
  const names = new Set([...turns.keys(), ...(await listDatabases(prefix))].filter((name) => name.startsWith(prefix)));
  await Promise.all([...names].map((name) => inTurn(name, () => deleteDB(name))));
}

/** Loads a copy into the owner's Y.Doc, and stores all its changes. */
export class OfflineCopy {
  readonly #name: string;
  readonly #owner: CopyOwner;
  #database: IDBDatabase | undefined;
  /** Empty until the rows have been read. */
  #id = "";
  #rowCount = 0;
  #isClosed = false;
  #hasAcknowledgements = false;

  constructor(name: string, owner: CopyOwner) {
    this.#name = name;
    this.#owner = owner;
    inTurn(name, () => this.#load()).catch(this.#fail);
  }

  /** Stores what peers have acknowledged, so that a page that loads offline knows whether it has unsaved edits. */
  save(): void {
    if (this.#id) this.#write((stores) => this.#remember(stores));
  }

  close(): void {
    this.#isClosed = true;
    this.#owner.doc.off("update", this.#append);
    this.#database?.close();
  }

  readonly #fail = (): void => {
    if (this.#isClosed) return;
    this.close();
    this.#owner.failed();
  };

  /** Runs a transaction. Any error ends the copy. */
  #write(task: (stores: Stores) => unknown): void {
    if (!this.#isClosed) void (async () => task(begin(this.#database!)))().catch(this.#fail);
  }

  /** Invariant 4. A tab that has no acknowledgements must not overwrite those of another tab. */
  #remember({ custom }: Stores): void {
    const { ranges } = this.#owner.acknowledgements;
    this.#hasAcknowledgements = ranges.size > 0;
    if (this.#hasAcknowledgements) custom.put(ranges, this.#id);
  }

  /** Replaces the copy's rows with one. */
  async #compact(stores: Stores): Promise<void> {
    const { doc, acknowledgements } = this.#owner;
    this.#rowCount = 1;
    await restore(stores, this.#id, acknowledgements);
    const own = (await readRows(stores)).rows.filter((row) => row.id === this.#id);
    applyRows(doc, own, this.#name);
    this.#remember(stores);
    for (const { key } of own) stores.updates.delete(key);
    stores.updates.add(tagged(Y.encodeStateAsUpdate(doc), this.#id));
  }

  readonly #append = (update: Uint8Array, origin: unknown, _: Y.Doc, { local }: Y.Transaction): void => {
    if (origin === this.#name) return;
    const id = this.#id;
    this.#write(async (appending) => {
      const { transaction, updates, custom } = appending;
      updates.add(tagged(update, id));
      if (!this.#hasAcknowledgements) this.#remember(appending);
      const current = local && !this.#owner.isDisplaced ? rtop(custom.get(CURRENT)) : id;
      // A reload would abort transactions that are still queued, and lose the last keystrokes.
      transaction.commit();
      if (++this.#rowCount === COMPACT_ROWS) this.#write((stores) => this.#compact(stores));
      if ((await current) === id) return;
      // Another tab has displaced this copy, and may have removed the rows on which this edit depends.
      this.#write((stores) => this.#compact(stores).then(() => stores.custom.put(id, CURRENT)));
    });
  };

  async #load(): Promise<void> {
    const owner = this.#owner;
    const { doc } = owner;
    const isAbandoned = (): boolean => this.#isClosed && !owner.mustKeep();
    if (isAbandoned()) return;
    const database = (this.#database = await openDatabase(this.#name));
    // A full disk aborts a transaction. The other events close the database.
    database.onabort = database.onclose = database.onversionchange = this.#fail;
    const stores = begin(database);
    // This waits for the transaction.
    if (this.#isClosed) database.close();
    const { rows, current } = await readRows(stores);
    if (isAbandoned()) return;
    const id = (this.#id = owner.identify(current));
    const own = rows.filter((row) => row.id === id);
    this.#rowCount = Math.min(own.length, COMPACT_ROWS - 1);
    if (doc.store.clients.size) stores.updates.add(tagged(Y.encodeStateAsUpdate(doc), id));
    if (!owner.isDisplaced) stores.custom.put(id, CURRENT);
    const restored = restore(stores, id, owner.acknowledgements);
    this.#remember(stores);
    if (!this.#isClosed) doc.on("update", this.#append);
    applyRows(doc, own, this.#name);
    // The copy is ready only once the Y.Doc's present content is written, which fails if storage is still full.
    await Promise.all([restored, completion(stores)]);
    if (!this.#isClosed) owner.ready([...new Set(rows.map((row) => row.id))].filter((other) => other !== id));
  }
}

/**
 * Frees a name from a copy that is closed. Its rows are applied to `content`, and are then removed if `mayRemove` agrees.
 * Otherwise the copy is displaced. If storage fails, a peer rejects the copy again when the name is next opened.
 */
export function releaseCopy(name: string, id: string, content: CopyContent, mayRemove: () => boolean): void {
  inTurn(name, async () => {
    const database = await openDatabase(name);
    const stores = begin(database);
    // This waits for the transaction.
    database.close();
    await restore(stores, id, content.acknowledgements);
    const { rows, current = id } = await readRows(stores);
    const own = rows.filter((row) => row.id === id);
    applyRows(content.doc, own, name);
    const removes = mayRemove();
    if (current === id) stores.custom.delete(CURRENT);
    if (removes) {
      for (const { key } of own) stores.updates.delete(key);
      stores.custom.delete(id);
    }
    await completion(stores);
    if (current === id && rows.length === (removes ? own.length : 0)) await deleteDB(name);
  }).catch(() => {});
}

/** Invariant 3. */
export function inTurn(name: string, task: () => Promise<unknown>): Promise<unknown> {
  const turn = (turns.get(name) ?? Promise.resolve()).then(task, task).finally(() => {
    if (turns.get(name) === turn) turns.delete(name);
  });
  turns.set(name, turn);
  return turn;
}

function openDatabase(name: string): Promise<IDBDatabase> {
  return openDB(name, (database: IDBDatabase) => {
    database.createObjectStore("updates", { autoIncrement: true });
    database.createObjectStore("custom");
  }) as Promise<IDBDatabase>;
}

function begin(database: IDBDatabase): Stores {
  const transaction = database.transaction(["updates", "custom"], "readwrite");
  return { transaction, updates: transaction.objectStore("updates"), custom: transaction.objectStore("custom") };
}

function completion({ transaction }: Stores): Promise<unknown> {
  return new Promise((resolve, reject) => Object.assign(transaction, { oncomplete: resolve, onabort: reject }));
}

/** Reads the rows of all copies, and gives an id to those that have none (invariant 1). */
async function readRows({ updates, custom }: Stores): Promise<{ rows: Row[]; current: string | undefined }> {
  const requests = [updates.getAllKeys(), updates.getAll(), custom.get(CURRENT), custom.get(UNTAGGED_ACKNOWLEDGEMENTS)];
  const [keys, values, stored, acknowledged] = (await Promise.all(requests.map(rtop))) as [
    IDBValidKey[],
    Uint8Array[],
    string | undefined,
    RangeSet | undefined,
  ];
  let current = stored;
  const rows = values.map((update, index): Row => {
    const key = keys[index]!;
    const id = String.fromCharCode(...update.subarray(-ID_BYTES));
    if (ID.test(id)) return { key, id, update };
    updates.put(tagged(update, (current ??= newCopyId())), key);
    return { key, id: current, update };
  });
  if (current !== stored) {
    custom.put(current, CURRENT);
    custom.put(acknowledged, current);
    custom.delete(UNTAGGED_ACKNOWLEDGEMENTS);
  }
  return { rows, current };
}

async function restore({ custom }: Stores, id: string, acknowledgements: Acknowledgements): Promise<void> {
  acknowledgements.restore((await rtop(custom.get(id))) as RangeSet | undefined);
}

/** The database's name is the origin of the transaction, so that the rows are not stored there again. */
function applyRows(doc: Y.Doc, rows: readonly Row[], name: string): void {
  Y.transact(doc, () => rows.forEach(({ update }) => Y.applyUpdate(doc, update)), name, false);
}

function tagged(update: Uint8Array, id: string): Uint8Array {
  return concat([update, new TextEncoder().encode(id)]);
}
