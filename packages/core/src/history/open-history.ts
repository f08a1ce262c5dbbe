/**
 * Snapshot reads of a peer's database over a separate read-only connection, which are safe while the peer is running.
 */
import path from "node:path";
import Database from "better-sqlite3";
import { Connection } from "../store/connection.ts";
import type { ConnectionOptions } from "../store/connection.ts";
import { DATABASE_FILE } from "../store/database-file.ts";
import { SqliteStore } from "../store/sqlite-store.ts";
import { syncSnapshot } from "../store/sync-file.ts";

/** How long to wait while the writer checkpoints its write-ahead log. */
const BUSY_TIMEOUT_MS = 5_000;

/** `read` sees everything that was committed when it began, synced to disk, and nothing later. Do not keep the store. */
export function withSnapshot<T>(folder: string, read: (store: SqliteStore) => T): T {
  return readSnapshot(path.join(folder, DATABASE_FILE), { isLazy: true }, read);
}

/** Makes a worker task (see `engine/tasks.ts`) of a function that reads one snapshot. */
export function snapshotTask<Args extends unknown[], T>(
  read: (store: SqliteStore, ...args: Args) => T,
): (folder: string, ...args: Args) => T {
  return (folder, ...args) => withSnapshot(folder, (store) => read(store, ...args));
}

/** Like `withSnapshot`, for a database file, such as a backup. Its schema is checked first, because no peer has opened it. */
export function withFileSnapshot<T>(file: string, read: (store: SqliteStore) => T): T {
  return readSnapshot(file, {}, read);
}

function readSnapshot<T>(file: string, options: ConnectionOptions, read: (store: SqliteStore) => T): T {
  const folder = path.dirname(file);
  const database = new Database(file, { readonly: true, fileMustExist: true, timeout: BUSY_TIMEOUT_MS });
  try {
    database.exec("BEGIN");
    const lock = { release: () => {} };
    const connection = new Connection(database, folder, options);
    const store = new SqliteStore({ folder, connection, lock, now: () => 0 });
    syncSnapshot(file, store.lastSequence());
    return read(store);
  } finally {
    database.close();
  }
}
