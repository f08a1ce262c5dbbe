/**
 * Read-only connections to a peer's database, which are safe in any thread while the peer is running. Everything inside
 * one `read` comes from one snapshot, so a document's record matches its rows. A `read` must be short, because it prevents
 * the write-ahead log from being truncated.
 */
import path from "node:path";
import type { ArrivalRow, ArrivalSequence, DocumentId, DocumentRow } from "@yarrow/replica";
import Database from "better-sqlite3";
import { KEPT_CACHE_BYTES } from "../../base/limits.ts";
import { Connection } from "./connection.ts";
import type { ConnectionOptions } from "./connection.ts";
import { DATABASE_FILE } from "../database-file.ts";
import { keptConnection } from "./kept-connection.ts";
import { sharePageCache } from "./shared-page-cache.ts";
import { FenceChanges } from "../metadata/fence-changes.ts";
import { SqliteStore } from "../sqlite-store.ts";
import type { SqliteStoreParts } from "../sqlite-store.ts";
import { syncSnapshot } from "../durability/sync-file.ts";
import { LAST_SEQUENCE } from "../tables/totals.ts";

/** How long to wait while the writer checkpoints its write-ahead log. */
const BUSY_TIMEOUT_MS = 5_000;

/** `read` sees everything that was committed when it began, synced to disk, and nothing later. Do not keep the store. */
export function withSnapshot<T>(folder: string, read: (store: SnapshotStore) => T): T {
  const open = (): SnapshotReader => new SnapshotReader(path.join(folder, DATABASE_FILE), { isLazy: true });
  const reader = keptConnection(folder, open);
  return reader === undefined || reader.isReading ? readOnce(open(), read) : reader.read(read);
}

/** Makes a worker task (see `engine/tasks.ts`) of a function that reads one snapshot. */
export function snapshotTask<Args extends unknown[], T>(
  read: (store: SqliteStore, ...args: Args) => T,
): (folder: string, ...args: Args) => T {
  return (folder, ...args) => withSnapshot(folder, (store) => read(store, ...args));
}

/** Like `withSnapshot`, for a database file, such as a backup. Its schema is checked first, because no peer has opened it. */
export function withFileSnapshot<T>(file: string, read: (store: SnapshotStore) => T): T {
  return readOnce(new SnapshotReader(file, {}), read);
}

function readOnce<T>(reader: SnapshotReader, read: (store: SnapshotStore) => T): T {
  try {
    return reader.read(read);
  } finally {
    reader.close();
  }
}

export class SnapshotStore extends SqliteStore {
  readonly #connection: Connection;
  readonly #fenceChanges: FenceChanges;
  #latest: { readonly name: string; readonly row: DocumentRow | undefined } | undefined;

  constructor(parts: SqliteStoreParts) {
    super(parts);
    this.#connection = parts.connection;
    this.#fenceChanges = new FenceChanges(parts.connection);
  }

  /** See `fence-changes.ts`. */
  listFenceChanges(after: ArrivalSequence, limit: number): ArrivalRow[] {
    return this.#fenceChanges.list(after, limit);
  }

  /** The names of the documents that have changed after a sequence, in order. It scans the whole table. */
  listChanged(after: ArrivalSequence): string[] {
    if (this.lastSequence() === after) return [];
    const changed = "SELECT name FROM document NOT INDEXED WHERE last_sequence > ? ORDER BY name";
    return this.#connection.query<[name: string]>(changed).all(after).flat();
  }

  /** A task asks for the record of its document many times, and a snapshot always gives the same answer. */
  override readDocument(name: string): DocumentRow | undefined {
    if (this.#latest?.name !== name) this.#latest = { name, row: super.readDocument(name) };
    return this.#latest.row;
  }
}

/** It holds no transaction between two reads, so it delays no checkpoint. */
class SnapshotReader {
  protected readonly database: Database.Database;
  readonly #options: ConnectionOptions;
  #readVersion: Database.Statement | undefined;
  #cacheSize: number | undefined;
  #last: { readonly version: unknown; readonly store: SnapshotStore } | undefined;

  constructor(file: string, options: ConnectionOptions) {
    this.database = new Database(file, { readonly: true, fileMustExist: true, timeout: BUSY_TIMEOUT_MS });
    this.#options = options;
  }

  get isReading(): boolean {
    return this.database.inTransaction;
  }

  read<T>(read: (store: SnapshotStore) => T): T {
    const { database } = this;
    database.exec("BEGIN");
    try {
      return read(this.#store());
    } finally {
      if (database.inTransaction) database.exec("ROLLBACK");
    }
  }

  /** Frees all but the most recently used pages. The next read can fill the cache again. */
  shrinkCache(): void {
    const { database } = this;
    try {
      this.#cacheSize ??= Number(database.pragma("cache_size", { simple: true }));
      database.exec(`PRAGMA cache_size = -${KEPT_CACHE_BYTES / 1024}; PRAGMA cache_size = ${this.#cacheSize}`);
    } catch {
      // This runs before a job of another space, which a damaged database must not affect.
    }
  }

  close(): void {
    this.database.close();
  }

  /** A store keeps totals and parts of an index in memory, so it serves only until the next commit. */
  #store(): SnapshotStore {
    const { database } = this;
    const version = (this.#readVersion ??= database.prepare("PRAGMA data_version").pluck()).get();
    if (this.#last !== undefined && this.#last.version === version) return this.#last.store;
    const folder = path.dirname(database.name);
    const connection = new Connection(database, folder, this.#options);
    const store = new SnapshotStore({ folder, connection, lock: { release: () => {} }, now: () => 0 });
    syncSnapshot(database.name, store.lastSequence());
    this.#last = { version, store };
    return store;
  }
}

/** The connection of a thread that follows the log. Its own methods build no store, so they are cheap enough to poll. */
export class ReplicaSource extends SnapshotReader {
  readonly #statements = new Map<string, Database.Statement>();
  readonly #releaseCache: () => void;

  constructor(folder: string) {
    super(path.join(folder, DATABASE_FILE), { isLazy: true });
    this.#releaseCache = sharePageCache(this.database);
  }

  /** The last sequence that was committed. */
  lastSequence(): ArrivalSequence {
    return this.#number(`SELECT ${LAST_SEQUENCE} FROM totals`) ?? 0;
  }

  /** When the first log row after a sequence arrived. */
  arrivalMsAfter(after: ArrivalSequence): number | undefined {
    return this.#number("SELECT arrived_ms FROM update_log WHERE sequence > ? ORDER BY sequence LIMIT 1", after);
  }

  prunedThrough(): ArrivalSequence {
    return this.#number("SELECT value FROM meta WHERE key = 'pruned_through'") ?? 0;
  }

  lastDocumentId(): DocumentId {
    return this.#number("SELECT max(id) FROM document") ?? 0;
  }

  override close(): void {
    this.#releaseCache();
    super.close();
  }

  #number(sql: string, ...parameters: number[]): number | undefined {
    if (!this.#statements.has(sql)) this.#statements.set(sql, this.database.prepare(sql).pluck());
    const value = this.#statements.get(sql)!.get(...parameters);
    return value === undefined ? undefined : Number(value);
  }
}
