/**
 * Keeps a collection's table in the offline store. All collections of a user share one database, so their prefixes may overlap.
 *
 * Invariants
 *
 * 1. Edits are written in transactions of their own, so records that do not fit cannot keep an edit out.
 * 2. Every such transaction has all of the client's changes to edits that are not known to be stored. An edit is therefore
 *    never removed without the one that replaces it, and patches that start together are stored together.
 * 3. A failure loses nothing in memory. Whatever was not stored is written again until it is.
 * 4. A prefix or selection is marked as complete only together with, or after, all its rows.
 */
import type { Key } from "../storage/backend.ts";
import type { Connection } from "../storage/connection.ts";
import { privateDatabase } from "../storage/user-storage.ts";
import type { UserStorage } from "../storage/user-storage.ts";
import { RECORDS_MAX, SELECTION_USE_MS, STORE_REOPEN_MS, STORE_RETRY_MS } from "../wire/collection-limits.ts";
import { mergeCopies } from "./copies.ts";
import { checkEdit, readSound, salvaging, throwIfTimeout } from "./readable.ts";
import type { Reader } from "./readable.ts";
import { isEarlier, nameOf, readCopies, readSelections, spanOf, writeRows } from "./stored-rows.ts";
import type { Copies, RowWriter, StoredSelection } from "./stored-rows.ts";
import type { Edit, RecordTable, Row } from "./table.ts";

export interface StoredCollection {
  /** By name, whether or not they match the selection. */
  readonly copies: ReadonlyMap<string, Copies>;
  readonly edits: readonly Edit[];
  /** The names whose rows cannot be read. */
  readonly damagedRows: readonly string[];
  /** The edits that cannot be read. A name is empty if it is lost too. */
  readonly damagedEdits: readonly { readonly id: string; readonly name: string }[];
  /** The prefixes whose rows are those of a finished sync, sorted. */
  readonly complete: readonly string[];
  /** Whether that holds for this collection. */
  readonly isComplete: boolean;
}

export interface StoreOwner {
  /** Called whenever the database has been read. */
  loaded(stored: StoredCollection): void;
  /** The rows of these names have been written. */
  written(names: readonly string[]): void;
  /** `failure` has changed. */
  changed(): void;
}

const [ROWS, EDITS, COMPLETE] = ["rows", "edits", "complete"] as const;
const SCHEMA = { [ROWS]: {}, [EDITS]: {}, [COMPLETE]: {} };
/** Looking up one name costs about as much as reading this many rows of a range. Few names are always looked up. */
const [ROWS_PER_LOOKUP, LOOKUPS_MIN] = [16, 64];

type Database = Connection<keyof typeof SCHEMA>;

/** What the database has for a prefix. The edits are those of all prefixes. */
interface Content extends Pick<StoredCollection, "copies" | "edits" | "damagedEdits" | "complete"> {
  /** The keys of the rows that cannot be read. */
  readonly damaged: readonly Key[];
  readonly selections: ReadonlyMap<string, StoredSelection>;
}

/** What the stores of a client share. */
export class SharedStore {
  /** By prefix: the reads that have just begun. The columns of a board open together, and read their rows once. */
  readonly reads = new Map<string | undefined, Promise<Content>>();
  /** The last write of rows. */
  lastRows: Promise<unknown> = Promise.resolve();
  /** For invariant 2, by id: the table that has added or removed the edit, and the transaction that is writing it. */
  readonly entries = new Map<string, { readonly table: RecordTable; writing?: Promise<void> | undefined }>();

  /** Resolves once all entries are stored. It starts a transaction unless they are all in one already. */
  async write(database: Database): Promise<void> {
    const entries = [...this.entries];
    if (entries.every(([, { writing }]) => writing !== undefined)) return entries[0]?.[1].writing;
    const bytes = entries.reduce((sum, [id, { table }]) => sum + bytesOf(table.edits.get(id)), 0);
    const writing = database.transact(
      [EDITS],
      "strict",
      ({ edits }, transaction) => {
        for (const [id, { table }] of entries) {
          if (table.edits.has(id)) edits.put(table.edits.get(id), id);
          else edits.delete(id);
        }
        // A reload would abort a transaction that is still open.
        transaction.commit();
      },
      bytes,
    );
    for (const [, entry] of entries) entry.writing = writing;
    try {
      await writing;
      for (const [id, entry] of entries) if (this.entries.get(id) === entry) this.entries.delete(id);
    } finally {
      for (const [, entry] of entries) if (entry.writing === writing) entry.writing = undefined;
    }
  }
}

export class RecordStore {
  readonly #name: string;
  readonly #table: RecordTable;
  /** Without a prefix, it reads all edits, and only the rows of their names. */
  readonly #writer: RowWriter;
  readonly #owner: StoreOwner;
  readonly #database: Database;
  /** Whether it has read the database since the connection was last lost. */
  #isRead = false;
  readonly #shared: SharedStore;
  #nextEdits: Promise<boolean> | undefined;
  /** The transaction that `close` has started. */
  #lastEdits: Promise<boolean> | undefined;
  readonly #rows = new Set<string>();
  /** The names that are written again with the next mark: their rows are damaged, or stored in another form. */
  #outdated: readonly string[] = [];
  #mustMarkComplete = false;
  /** Until then, the rows arrive sorted. */
  #isMarked = false;
  /** When it last noted that its selection is in use. */
  #usedAt = 0;
  readonly #failures = new Map<string, unknown>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(
    storage: UserStorage,
    prefix: string | undefined,
    table: RecordTable,
    shared: SharedStore,
    owner: StoreOwner,
  ) {
    this.#shared = shared;
    this.#name = privateDatabase(storage.namespace, "records");
    this.#database = storage.connect(this.#name, SCHEMA, () => this.#lost());
    this.#writer = { table, prefix, known: new Map(), departed: new Map(), edited: [], damaged: [] };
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

  /**
   * Stores those of the edits that the table has, and removes the others. Resolves to whether that has worked. It waits
   * for `after`, unless another call or `close` comes first.
   */
  async saveEdits(ids: readonly string[], after?: Promise<unknown>): Promise<boolean> {
    for (const id of ids) this.#shared.entries.set(id, { table: this.#table });
    if (after) await after;
    return (this.#nextEdits ??= Promise.resolve().then(async () => {
      // A collection that has waiting calls applies its patches one microtask later.
      await Promise.resolve();
      this.#nextEdits = undefined;
      return this.#writeEdits();
    }));
  }

  /** The same for rows. It resolves after all earlier calls of the client, and never rejects. */
  saveRows(names: Iterable<string>, isComplete = false): Promise<unknown> {
    for (const name of names) this.#rows.add(name);
    this.#mustMarkComplete ||= isComplete;
    // After a failure, only the timer tries again, because each attempt writes all rows that are still missing.
    return (this.#shared.lastRows = this.#shared.lastRows.then(() =>
      this.#failures.has(ROWS) ? undefined : this.#writeRows(),
    ));
  }

  /** These rows have left the table. */
  release(rows: readonly Row[]): void {
    const { departed } = this.#writer;
    for (const row of rows) if (departed.size < RECORDS_MAX) departed.set(row.name, row);
    if (rows.length) void this.saveRows(rows.map(({ name }) => name));
  }

  /** Changes stored edits, which other tabs may have changed or removed. It never rejects. */
  amend(amended: readonly Edit[], change: (edit: Edit) => void): Promise<unknown> {
    return this.#database
      .transact([EDITS], "relaxed", async ({ edits }) => {
        for (const edit of await Promise.all(amended.map(({ id }) => edits.get<Edit>(id)))) {
          if (!edit) continue;
          change(edit);
          edits.put(edit, edit.id);
        }
      })
      .catch(() => {});
  }

  /** Empty after a failure. */
  rowsOf(name: string): Promise<readonly Row[]> {
    return this.#database
      .transact([ROWS], "readonly", async ({ rows }) => (await readCopies(rows, [[name, name]])).get(name)?.rows ?? [])
      .catch(() => []);
  }

  /** Reads the database again if it has edits that the table lacks. It never rejects. */
  async refresh(): Promise<void> {
    const database = this.#database;
    if (!this.#isRead) return;
    await this.#attempt("reading", async () => {
      const ids = await database.transact([EDITS], "readonly", ({ edits }) => edits.getAllKeys<string>());
      if (ids.some((id) => !this.#table.edits.has(id))) this.#load(await read(database, this.#writer.prefix));
    });
  }

  /** The changes so far are still written, because a database closes only after its transactions. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    void this.#writeRows();
    this.#lastEdits = this.#writeEdits();
    this.#database.close();
  }

  async #open(): Promise<void> {
    await this.#attempt("database", async () => {
      const [{ reads }, { prefix }] = [this.#shared, this.#writer];
      if (!reads.has(prefix)) reads.set(prefix, read(this.#database, prefix));
      queueMicrotask(() => reads.delete(prefix));
      const stored = await reads.get(prefix)!;
      this.#rememberAll();
      this.#isRead = true;
      this.#load(stored);
    });
    await this.#writeAll();
  }

  #lost(): void {
    this.#rememberAll();
    const wasRead = this.#isRead;
    this.#isRead = false;
    // Unsent edits may now be only in memory.
    this.#retry(wasRead ? STORE_REOPEN_MS : STORE_RETRY_MS);
    queueMicrotask(() => this.#report("database", new Error("the connection to the database was lost")));
  }

  /** The database may have been cleared, so whatever is in memory is written again. */
  #rememberAll(): void {
    const { rows, edits, aside } = this.#table;
    for (const name of [...rows.keys(), ...aside.byName.keys()]) this.#rows.add(name);
    for (const id of edits.keys()) this.#shared.entries.set(id, { table: this.#table });
    this.#usedAt = 0;
  }

  #load({ copies, edits: all, damaged, damagedEdits, selections, complete }: Content): void {
    if (this.#isClosed) return;
    const [writer, { rows, selection }] = [this.#writer, this.#table];
    const isOwn = (name: string): boolean => name.startsWith(writer.prefix ?? "");
    // An edit that has been removed in memory must not come back.
    const isPresent = ({ id }: { id: string }): boolean => this.#shared.entries.get(id)?.table.edits.has(id) ?? true;
    const damagedRows = damaged.map(nameOf).filter(isOwn);
    writer.damaged = damaged;
    writer.edited = all.flatMap(({ name }) => (isOwn(name) ? [] : name));
    this.#isMarked = selection
      ? !!selections.get(selection.id)?.isComplete
      : complete.some((other) => writer.prefix?.startsWith(other));
    this.#owner.loaded({
      copies,
      edits: all.filter((edit) => isOwn(edit.name) && isPresent(edit)),
      damagedRows,
      damagedEdits: damagedEdits.filter((edit) => isOwn(edit.name) && isPresent(edit)),
      complete,
      isComplete: this.#isMarked && !damagedRows.length,
    });
    const outdated = (this.#outdated = [...damagedRows]);
    for (const [name, { rows: stored, whole }] of copies) {
      if (!rows.has(name)) continue;
      writer.known.set(name, stored.length > 1 ? mergeCopies(stored)[0] : stored[0]);
      if (stored.length > 1 || !stored[0]?.checksum || !(selection ?? whole)) outdated.push(name);
    }
  }

  async #writeAll(): Promise<void> {
    await this.#writeEdits();
    await (this.#shared.lastRows = this.#shared.lastRows.then(() => this.#writeRows()));
  }

  async #writeEdits(): Promise<boolean> {
    return this.#lastEdits ?? this.#attempt(EDITS, () => this.#shared.write(this.#database));
  }

  async #writeRows(): Promise<void> {
    const [writer, marks] = [this.#writer, this.#mustMarkComplete];
    const names = [...this.#rows, ...(marks ? this.#outdated : [])];
    const isUseDue = this.#table.selection && Date.now() > this.#usedAt + SELECTION_USE_MS;
    if (!this.#isRead || (!names.length && !marks && !isUseDue)) return;
    this.#rows.clear();
    this.#mustMarkComplete = false;
    // Tidying reads the rows of other prefixes too, and may be what has failed.
    const complete = this.#failures.has(ROWS) ? "complete" : "complete and tidy";
    const mark = marks && !this.#isClosed ? complete : isUseDue ? "used" : undefined;
    const isMany = names.length > LOOKUPS_MIN + this.#table.rows.size / ROWS_PER_LOOKUP;
    const isDense = writer.prefix !== undefined && (!this.#isMarked || isMany);
    const isWritten = await this.#attempt(ROWS, async () => {
      const given = await this.#database.transact([ROWS, COMPLETE], "relaxed", async (stores, transaction) => {
        const rows = await writeRows(stores, writer, names, isDense, mark);
        transaction.commit();
        return rows;
      });
      for (const [name, row] of given) {
        const isReleased = row === writer.departed.get(name);
        if (row && !isReleased) writer.known.set(name, row);
        else writer.known.delete(name);
        // A row that has left since is still to be written.
        if (isReleased || this.#table.rows.has(name)) writer.departed.delete(name);
      }
      writer.damaged = writer.damaged.filter((key) => !isEarlier(key) && !names.includes(nameOf(key)));
      if (mark) this.#usedAt = Date.now();
      if (marks) [this.#isMarked, this.#outdated] = [true, []];
      this.#owner.written(names);
    });
    if (isWritten) return;
    for (const name of names) this.#rows.add(name);
    this.#mustMarkComplete ||= marks;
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
    this.#retry(STORE_RETRY_MS);
    this.#owner.changed();
  }

  #retry(delayMs: number): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      void (this.#isRead ? this.#writeAll() : this.#open());
    }, delayMs);
  }
}

function bytesOf(edit: Edit | undefined): number {
  return (edit?.base.length ?? 0) + (edit?.update?.length ?? 0);
}

function read(database: Database, prefix: string | undefined): Promise<Content> {
  const readFrom = async (stores: Record<keyof typeof SCHEMA, Reader>): Promise<Content> => {
    const [damaged, damagedEdits]: [Key[], { id: string; name: string }[]] = [[], []];
    const edits = await readSound<Edit>(stores.edits, undefined, checkEdit, (id, edit) =>
      damagedEdits.push({ id: id as string, name: typeof edit?.name === "string" ? edit.name : "" }),
    );
    const names = [...new Set(edits.map(({ name }) => name))];
    const spans = prefix === undefined ? names.map((name) => [name, name] as const) : [spanOf(prefix)];
    const copies = await readCopies(stores.rows, spans, damaged);
    const [selections, complete] = await Promise.all([
      readSelections(stores.rows, damaged),
      stores.complete.getAllKeys<string>(),
    ]);
    return { copies, edits, damaged, damagedEdits, selections, complete };
  };
  return database.transact([ROWS, EDITS, COMPLETE], "readonly", readFrom).catch((error: unknown) => {
    throwIfTimeout(error);
    return readFrom({
      rows: salvaging(database, ROWS),
      edits: salvaging(database, EDITS),
      complete: salvaging(database, COMPLETE),
    });
  });
}
