/**
 * The back end for SQLite. Each user has one table of keys and values, which holds all their databases.
 *
 * Invariants
 *
 * 1. No page of the file has content of two users. SQLite leaves pieces of deleted rows in pages that stay in use, so
 *    only dropping a table removes all of it. `VACUUM` would do too, but holds a copy of the file in a phone's memory.
 * 2. A table is detached with its last database: one small commit gives it a name that no release reads. That deletion
 *    resolves once the table has been dropped and the log emptied. After a failure or a kill, later calls finish that.
 * 3. A database exists while it has a row under `LISTED`. No transaction runs on one that was deleted after it opened.
 * 4. That row's value is a copy of a store's counter, from when the store was settled. Every release raises the counter
 *    when it adds a row, so none needs to know of the copy.
 */
import { digest } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import type { Backend, Database, Loss, Schema, Transaction } from "../storage/backend.ts";
import type { TabChannel } from "../storage/tabs.ts";
import type { SqliteStorage } from "./api.ts";
import { Channels } from "./channels.ts";
import type { SqliteFile } from "./file.ts";
import { boundsOf, decodeKeys, encodeKey, joinedKeys } from "./keys.ts";
import { GROUP_TRANSACTIONS_MAX } from "./limits.ts";
import { Losses } from "./losses.ts";
import { DiskSpace, ZEROS } from "./space.ts";
import { SqliteTransaction } from "./transaction.ts";
import type { Place } from "./transaction.ts";
import { encodeValue } from "./values.ts";

interface Opened {
  readonly lost: () => void;
  isClosed: boolean;
  isDeleted: boolean;
  hasFailed?: boolean;
  /** Its last transactions, if they have not started and no other call on the database follows them. */
  group?: { readonly calls: (() => Promise<unknown>)[]; readonly results: Promise<unknown[]> } | undefined;
}

/** Precedes a database's name in the key that lists it. The keys of its content start with the name itself. */
const LISTED = encodeKey(0);
const TABLE = /^yarrow_user_[0-9a-f]{32}$/;
const DETACHED = /^yarrow_detached_\d+$/;

export class SqliteBackend implements Backend, SqliteStorage {
  readonly kind = "sqlite";
  readonly hasBlobs = false;
  readonly verifiesValues = true;
  readonly #file: SqliteFile;
  readonly #space: DiskSpace;
  readonly #channels = new Channels();
  readonly #losses = new Losses();
  /** By name, the connections that are open or still have transactions. */
  readonly #opened = new Map<string, Set<Opened>>();
  /** The last call, if it is a deletion that has not started. A logout then detaches the whole table. */
  #deletion: { readonly names: string[]; readonly done: Promise<void> } | undefined;
  /** Whether the file or its log may have content of a detached table. */
  #mustCleanUp = false;
  #hasStarted = false;

  constructor(file: SqliteFile) {
    this.#file = file;
    this.#space = new DiskSpace(file);
  }

  async idle(): Promise<void> {
    let error: Error | undefined;
    await this.#file.idle();
    while (!this.#losses.isEmpty) {
      const found = await this.#losses.take();
      error ??= found;
      // The check uses the database too.
      await this.#file.idle();
    }
    if (error) throw error;
  }

  noteLoss(loss: Loss): void {
    this.#losses.add(loss);
  }

  openChannel<Message>(name: string, receive?: (message: Message) => void): TabChannel<Message> {
    return this.#channels.open(name, receive);
  }

  open(name: string, schema: Schema, lost: () => void, mayCreate: () => boolean): Promise<Database> {
    const [file, table, prefix] = [this.#file, tableOf(name), encodeKey(name)];
    return this.#inTurn(async () => {
      const hasTable = (await this.#tables()).includes(table);
      if (!hasTable || !(await file.query(`SELECT 1 FROM ${table} WHERE key = ?`, [LISTED + prefix])).length) {
        if (!mayCreate()) throw new Error("the database may not be created");
        await this.#space.begin(false);
        if (!hasTable) await file.query(`CREATE TABLE ${table} (key TEXT NOT NULL PRIMARY KEY, value BLOB)`);
        await file.query(`INSERT INTO ${table} (key) VALUES (?)`, [LISTED + prefix]);
        await file.commit();
      }
      const place = { file, space: this.#space, table, prefix, schema };
      return this.#connect(place, name, { lost, isClosed: false, isDeleted: false });
    });
  }

  list(unlessSettled?: string): Promise<string[]> {
    return this.#inTurn(async () => {
      // A logout that is repeated after a failure finds nothing to delete, and must not succeed too early.
      await this.#cleanUp();
      const names: string[][] = [];
      for (const table of await this.#tables()) names.push(await this.#namesIn(table, unlessSettled));
      return names.flat();
    });
  }

  delete(name: string): Promise<void> {
    for (const opened of this.#opened.get(name) ?? []) opened.group = undefined;
    if (!this.#deletion) {
      const names: string[] = [];
      const detach = (): void => {
        if (this.#deletion?.names === names) this.#deletion = undefined;
      };
      const done = this.#inTurn(() => (detach(), this.#delete(names))).finally(detach);
      this.#deletion = { names, done };
    }
    this.#deletion.names.push(name);
    return this.#deletion.done;
  }

  #inTurn<Result>(call: () => Promise<Result>): Promise<Result> {
    this.#deletion = undefined;
    return this.#file.inTurn(() => (this.#hasStarted ? call() : this.#start().then(call)));
  }

  /** Goes on with the last process's deletions. If that fails, reading still works. */
  async #start(): Promise<void> {
    const tables = await this.#file.tables();
    this.#mustCleanUp = tables.some((table) => table === ZEROS || DETACHED.test(table));
    this.#hasStarted = true;
    await this.#cleanUp().catch(() => this.#file.rollBack());
  }

  /** Group commit, because keystrokes can come faster than the disk syncs. The calls succeed or fail together. */
  async #inGroup<Result>(opened: Opened, call: () => Promise<Result>): Promise<Result> {
    if (!opened.group || opened.group.calls.length >= GROUP_TRANSACTIONS_MAX) {
      const calls: (() => Promise<unknown>)[] = [];
      const detach = (): void => {
        if (opened.group?.calls === calls) opened.group = undefined;
      };
      const runAll = async (): Promise<unknown[]> => {
        detach();
        const results: unknown[] = [];
        for (const one of calls) results.push(await one());
        return results;
      };
      opened.group = { calls, results: this.#inTurn(runAll).finally(detach) };
    }
    const at = opened.group.calls.push(call) - 1;
    return (await opened.group.results)[at] as Result;
  }

  #connect(place: Place, name: string, opened: Opened): Database {
    const all = this.#opened.get(name) ?? new Set();
    this.#opened.set(name, all.add(opened));
    let running = 0;
    const release = (): void => {
      if (opened.isClosed && !running && all.delete(opened) && !all.size) this.#opened.delete(name);
    };
    const transaction: Transaction = {
      commit() {},
      settle: (store, key) =>
        place.file.afterCall(async () => {
          if (!opened.hasFailed) await settle(place, store, key);
        }),
    };
    return {
      transact: (names, mode, task) => {
        if (opened.isClosed) return Promise.reject(new Error("the database is closed"));
        running++;
        for (const other of all) if (other !== opened || mode !== "default") other.group = undefined;
        const call = () => {
          if (!opened.isDeleted) return new SqliteTransaction(place, mode).run(names, task, transaction);
          // The first report may have come before `open` had resolved.
          if (!opened.isClosed) opened.lost();
          throw new Error("the database has been deleted");
        };
        const done = mode === "default" ? this.#inGroup(opened, call) : this.#inTurn(call);
        void done.catch(() => (opened.hasFailed = true)).finally(() => (running--, release()));
        return done;
      },
      close: () => {
        opened.isClosed = true;
        release();
      },
    };
  }

  async #namesIn(table: string, unlessSettled: string | undefined): Promise<string[]> {
    const name = `substr(listed.key, ${LISTED.length + 1})`;
    let sql = `SELECT ${joinedKeys(LISTED)} AS names FROM ${table} AS listed WHERE key BETWEEN ? AND ?`;
    const parameters: (string | Uint8Array)[] = boundsOf(LISTED);
    if (unlessSettled) {
      sql += ` AND value IS NOT coalesce((SELECT value FROM ${table} WHERE key = ${name} || ?), ?)`;
      parameters.push(encodeKey(unlessSettled), encodeValue(0));
    }
    const [row] = await this.#file.query<{ names: unknown }>(sql, parameters);
    return decodeKeys(row!.names) as string[];
  }

  async #delete(names: readonly string[]): Promise<void> {
    const file = this.#file;
    for (const opened of names.flatMap((name) => [...(this.#opened.get(name) ?? [])])) {
      if (opened.isDeleted) continue;
      opened.isDeleted = true;
      if (!opened.isClosed) opened.lost();
    }
    const tables = new Map(names.map((name) => [encodeKey(name), tableOf(name)]));
    for (const table of await this.#tables()) {
      const prefixes = new Set([...tables.keys()].filter((prefix) => tables.get(prefix) === table));
      if (!prefixes.size) continue;
      const sql = `SELECT key FROM ${table} WHERE key BETWEEN ? AND ? LIMIT ?`;
      const listed = await file.query<{ key: string }>(sql, [...boundsOf(LISTED), prefixes.size + 1]);
      if (listed.every(({ key }) => prefixes.has(key.slice(LISTED.length)))) await this.#detach(table);
      else await this.#space.remove(() => this.#deleteRows(table, prefixes));
    }
    await this.#cleanUp();
  }

  async #deleteRows(table: string, prefixes: Iterable<string>): Promise<void> {
    const sql = `DELETE FROM ${table} WHERE key = ? OR key BETWEEN ? AND ?`;
    for (const prefix of prefixes) await this.#file.query(sql, [LISTED + prefix, ...boundsOf(prefix)]);
  }

  async #detach(table: string): Promise<void> {
    const file = this.#file;
    const taken = await file.tables();
    let number = 0;
    while (taken.includes(`yarrow_detached_${number}`)) number++;
    const rename = (): Promise<unknown> => file.query(`ALTER TABLE ${table} RENAME TO yarrow_detached_${number}`);
    if (!(await file.commitIfRoom(rename))) await rename();
    this.#mustCleanUp = true;
  }

  /** Invariant 2. A user who has logged in again has a new table. */
  async #cleanUp(): Promise<void> {
    if (!this.#mustCleanUp) return;
    const file = this.#file;
    for (const table of await file.tables())
      if (DETACHED.test(table)) await this.#space.remove(() => file.query(`DROP TABLE ${table}`));
    await this.#space.scrub();
    await file.emptyLog();
    this.#mustCleanUp = false;
  }

  async #tables(): Promise<string[]> {
    return (await this.#file.tables()).filter((name) => TABLE.test(name));
  }
}

/** Invariant 4. A power cut may undo it, which costs only one more read. */
async function settle({ file, space, table, prefix }: Place, store: string, key: number): Promise<void> {
  const value = encodeValue(key);
  await space.begin(false);
  await file.query(
    `UPDATE ${table} SET value = ? WHERE key = ? AND coalesce((SELECT value FROM ${table} WHERE key = ?), ?) = ?`,
    [value, LISTED + prefix, prefix + encodeKey(store), encodeValue(0), value],
  );
  await file.commit();
}

/** A name starts with its user's namespace. The table is named after a digest of that, so no id is put into SQL. */
function tableOf(name: string): string {
  const namespace = name.split("/", 2).join("/");
  const bytes = digest(encodeUtf8(namespace)).subarray(0, 16);
  return `yarrow_user_${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
