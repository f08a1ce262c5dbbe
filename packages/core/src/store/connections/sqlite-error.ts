/** Classifies SQLite errors as a full disk (temporary), a failed disk or damaged file (fatal), or a bug in Yarrow. */
import path from "node:path";
import Database from "better-sqlite3";
import { YarrowError } from "@yarrow/protocol";
import { StoreCorruptError, StoreFailedError, StoreFullError } from "@yarrow/replica";
import { DATABASE_FILE } from "../database-file.ts";

/**
 * Primary result codes after which the disk cannot be trusted. Extended codes add a suffix after an underscore. After a
 * failed fsync the lost pages count as written, and later commits succeed. A file system that has hit an error
 * typically refuses to open files or turns read-only.
 */
const FAILED = ["SQLITE_IOERR", "SQLITE_CANTOPEN", "SQLITE_READONLY"];
const CORRUPT = ["SQLITE_CORRUPT", "SQLITE_NOTADB"];
const UNREADABLE = ["SQLITE_IOERR_READ", "SQLITE_IOERR_CORRUPTFS"];

/**
 * Whether a translated error calls for a check of the file. SQLite cannot tell damage from a failed read: it reports EIO
 * within a statement as corruption, and a bad sector on Windows as a read error.
 */
export function mayBeDamage(error: unknown): error is YarrowError {
  if (!(error instanceof YarrowError)) return false;
  const { code, cause } = error;
  return code === "YARROW_STORE_CORRUPT" || (cause instanceof Database.SqliteError && UNREADABLE.includes(cause.code));
}

/** Returns the store error for a full or failed disk or a damaged file, and any other error unchanged. */
export function translateError(error: unknown, folder: string): unknown {
  if (!(error instanceof Database.SqliteError)) return error;
  const { code, message } = error;
  if (code === "SQLITE_FULL") return new StoreFullError(`no disk space left in ${folder}`, error);
  const isCode = (prefix: string): boolean => code === prefix || code.startsWith(`${prefix}_`);
  if (CORRUPT.some(isCode))
    return new StoreCorruptError(
      `${path.join(folder, DATABASE_FILE)} is corrupt or not a database: ${code}, ${message}`,
      error,
    );
  return FAILED.some(isCode)
    ? new StoreFailedError(`the disk under ${folder} failed: ${code}, ${message}`, error)
    : error;
}
