/**
 * Converts a database without incremental vacuum, so that `file-shrinker.ts` can shrink it. That takes one VACUUM,
 * which would block every writer, so it runs at startup. A crash rolls it back. A peer that cannot convert its database
 * runs without, and tries again at its next start.
 */
import Database from "better-sqlite3";
import type { Connection } from "../connections/connection.ts";
import { convertToIncremental, isIncremental, readUsedBytes } from "./vacuum.ts";

/**
 * A database with more data than this is converted for shrinking only after `yarrow compact` has asked for it. Higher: a
 * supervisor may end the first start after an upgrade for taking too long.
 */
const CONVERTED_UNASKED_BYTES_MAX = 1024 * 1024 * 1024;

const KEY = "conversion";

/** Call it on a migrated database, before it is used. */
export function convertAtStartup(database: Database.Database, unaskedBytesMax = CONVERTED_UNASKED_BYTES_MAX): void {
  if (isIncremental(database)) return;
  // SQLite ignores the errors of an automatic checkpoint, even a failed sync.
  database.pragma("wal_autocheckpoint = 0");
  try {
    // The request is removed first, so that a start that is ended for taking too long is not repeated forever.
    const isAsked = database.prepare(`DELETE FROM meta WHERE key = '${KEY}'`).run().changes > 0;
    if (!isAsked && readUsedBytes(database) > unaskedBytesMax) return;
    convertToIncremental(database);
    database.pragma("wal_checkpoint(truncate)");
  } catch (error) {
    if (!(error instanceof Database.SqliteError) || !["SQLITE_FULL", "SQLITE_BUSY"].includes(error.code)) throw error;
  }
}

/** Makes the next start convert the database, whatever its size. Call it inside a transaction. */
export function requestConversion(connection: Connection): void {
  connection.execute(`INSERT OR REPLACE INTO meta (key, value) VALUES ('${KEY}', 'asked')`);
}
