/** Public types of `@yarrow/client/sqlite`. */
import type { OfflineStorage } from "../base/api.ts";

export interface SqliteStorage extends OfflineStorage {
  /**
   * Resolves when the clients have nothing left to write. Await it between closing them and closing the database, and
   * close that in a `finally`. Errors: storage, once and after all writes, if unsent work could not be stored at a close
   * and no state had shown the failure before.
   */
  idle(): Promise<void>;
}

/** An open database of expo-sqlite, `node:sqlite` or better-sqlite3, or an adapter for another driver. */
export type SqliteDatabase =
  | { getAllAsync(sql: string, parameters: never): Promise<unknown[]> }
  | { prepare(sql: string): { all: unknown } }
  | SqliteAdapter;

/**
 * Runs one statement, always on the same connection, and returns its rows as objects, if it has any. It may return a
 * BLOB as a Uint8Array or an ArrayBuffer.
 */
export type SqliteAdapter = (
  sql: string,
  parameters: (string | number | Uint8Array)[],
) => readonly unknown[] | undefined | Promise<readonly unknown[] | undefined>;
