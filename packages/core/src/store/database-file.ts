/** File names in the data folder, and checks on the database file. */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { shellQuote } from "../base/errors/shell-quote.ts";

export const DATABASE_FILE = "yarrow.db";
/** Locked while a process uses the folder. */
export const LOCK_FILE = "lock.db";
/** The name prefix of the temporary folder in which a restore builds the replica. */
export const RESTORING = "restoring-";

export function isHalfRestored(name: string): boolean {
  return name.startsWith(RESTORING);
}

/**
 * Errors: YARROW_STORE_FAILED if a restore into this folder was interrupted. The operator expects their data there, not
 * an empty replica.
 */
export function refuseHalfRestored(folder: string): void {
  if (!fs.readdirSync(folder).some(isHalfRestored)) return;
  throw new YarrowError("YARROW_STORE_FAILED", `a restore into ${folder} was interrupted`, {
    hint: `Run it again: yarrow restore FILE --data ${shellQuote(folder)}`,
  });
}

/**
 * The database's path with a symbolic link resolved, because SQLite puts the write-ahead log next to the target.
 * Errors: YARROW_STORE_FAILED for a dangling link, so that an unmounted disk does not look like an empty replica.
 */
export function databaseFile(folder: string): string {
  const file = path.join(folder, DATABASE_FILE);
  if (fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return file;
  try {
    return fs.realpathSync(file);
  } catch (cause) {
    throw new YarrowError(
      "YARROW_STORE_FAILED",
      `${file} is a link to ${fs.readlinkSync(file)}, which does not exist`,
      {
        cause,
        hint: "Mount the disk that holds it, or remove the link to start with an empty replica.",
      },
    );
  }
}

/** Whether the database has other hard links, as after `cp -al`. Writing here would change the apparent copy too. */
export function hasOtherNames(folder: string): boolean {
  return fs.statSync(databaseFile(folder)).nlink > 1;
}

/**
 * Whether the database file has zero bytes. SQLite treats that as a new database, but a failed copy may have left it.
 */
export function isCutToNothing(folder: string): boolean {
  const file = path.join(folder, DATABASE_FILE);
  return fs.existsSync(file) && fs.statSync(file).size === 0;
}
