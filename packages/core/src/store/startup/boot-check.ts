/** Startup checks that run before the store is opened: SQLite version, file permissions and free disk space. */
import fs from "node:fs";
import { YarrowError } from "@yarrow/protocol";
import { ownName, explainDeniedAccess } from "../../base/files/file-owner.ts";
import { shellQuote } from "../../base/errors/shell-quote.ts";

/**
 * The free space required to start a new replica, backup or restore. Existing data can still be read below it. Lower:
 * such a job may run out of space midway.
 */
export const FREE_BYTES_MIN = 16 * 1024 * 1024;

/** In earlier versions, resetting the write-ahead log could corrupt a database that has two connections. */
const SQLITE_VERSION_MIN = "3.51.3";

/** Errors: YARROW_SQLITE_UNSUPPORTED. */
export function checkSqliteVersion(version: string): void {
  if (compareVersions(version, SQLITE_VERSION_MIN) >= 0) return;
  throw new YarrowError("YARROW_SQLITE_UNSUPPORTED", `SQLite ${version} is older than ${SQLITE_VERSION_MIN}`, {
    hint: "Install the version of better-sqlite3 that this release depends on.",
  });
}

/** Checks that this user can open each of `files` that exists. Errors: YARROW_STORE_FAILED, naming the owner. */
export function checkRights(folder: string, files: readonly string[], mode?: number): void {
  for (const file of files) {
    const why = explainDeniedAccess(file, mode);
    if (why === undefined) continue;
    const hint = `Make the user who runs the peer the owner of the folder and its files: chown -R ${ownName()} ${shellQuote(folder)}`;
    throw new YarrowError("YARROW_STORE_FAILED", `cannot use data folder ${folder}: ${why}`, { hint });
  }
}

/** Errors: YARROW_STORE_FAILED if the folder is on a read-only file system. */
export function checkWritable(folder: string): void {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EROFS") return;
    throw new YarrowError("YARROW_STORE_FAILED", `cannot use data folder ${folder}: its file system is read-only`, {
      cause: error,
      hint: "Remount it read-write. Check the system log first, because disk errors can make a file system read-only.",
    });
  }
}

/** Errors: YARROW_DISK_SPACE_LOW. */
export function checkFreeSpace(folder: string, freeBytes = readFreeBytes(folder)): void {
  if (freeBytes >= FREE_BYTES_MIN) return;
  throw new YarrowError(
    "YARROW_DISK_SPACE_LOW",
    `only ${freeBytes} bytes are free under ${folder}; a new replica needs ${FREE_BYTES_MIN}`,
    {
      hint: "Free up space on that disk, then start again.",
    },
  );
}

/** The free space available to this user. */
export function readFreeBytes(folder: string): number {
  const stats = fs.statfsSync(folder);
  return stats.bavail * blockBytesOf(stats);
}

/**
 * The unit in which a file system counts its blocks. `bsize` is its preferred transfer size, which is larger on
 * virtiofs. It counts only where `frsize` is missing or 0.
 */
export function blockBytesOf({ frsize, bsize }: fs.StatsFs): number {
  return frsize > 0 ? frsize : bsize;
}

function compareVersions(a: string, b: string): number {
  const x = a.split(".").map(Number);
  const y = b.split(".").map(Number);
  for (let i = 0; i < 3; i++) {
    const difference = (x[i] ?? 0) - (y[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
