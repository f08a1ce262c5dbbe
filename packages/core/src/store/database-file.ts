/** What the files of a data folder are called, and where its database is. */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";

export const DATABASE_FILE = "yarrow.db";
/** Held while a process works on the folder. */
export const LOCK_FILE = "lock.db";
/** Begins the name of the folder in which a restore makes what is to be the replica. */
export const RESTORING = "restoring-";

export function isHalfRestored(name: string): boolean {
  return name.startsWith(RESTORING);
}

/** Errors: YARROW_STORE_FAILED for a folder without a database in which a restore was killed: an empty replica is not what somebody wanted there. */
export function refuseHalfRestored(folder: string): void {
  if (!fs.readdirSync(folder).some(isHalfRestored)) return;
  throw new YarrowError("YARROW_STORE_FAILED", `a restore into ${folder} was ended before it was done`, {
    hint: `Run it again: yarrow restore FILE --data ${folder}`,
  });
}

/**
 * The file itself where the folder holds a link to it, for SQLite puts the write-ahead log beside the file. Errors: YARROW_STORE_FAILED for a
 * link that leads nowhere: a disk that is not mounted must not look like an empty replica.
 */
export function databaseFile(folder: string): string {
  const file = path.join(folder, DATABASE_FILE);
  if (fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return file;
  try {
    return fs.realpathSync(file);
  } catch (cause) {
    throw new YarrowError("YARROW_STORE_FAILED", `${file} is a link to ${fs.readlinkSync(file)}, which is not there`, {
      cause,
      hint: "Mount the disk that it is on, or remove the link to begin with an empty replica.",
    });
  }
}

/** Whether the database is to be found under another name as well, as after `cp -al`: what is written here changes it there. */
export function hasOtherNames(folder: string): boolean {
  return fs.statSync(databaseFile(folder)).nlink > 1;
}

/** SQLite takes a file of no bytes for a new database, though it may be what a failed copy has left. */
export function isCutToNothing(folder: string): boolean {
  const file = path.join(folder, DATABASE_FILE);
  return fs.existsSync(file) && fs.statSync(file).size === 0;
}
