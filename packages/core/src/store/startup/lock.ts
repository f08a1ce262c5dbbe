/**
 * The lock that allows one process per data folder. It is a second SQLite file held with BEGIN EXCLUSIVE. Unlike a PID
 * file, it is released by the operating system however the process ends. `yarrow.db` itself is not locked, so other
 * programs can still read it.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { YarrowError } from "@yarrow/protocol";
import { LOCK_FILE } from "../database-file.ts";
import { descriptorOf } from "./open-files.ts";
import { createDataFile } from "../../base/files/private-file.ts";

export interface FolderLock {
  release(): void;
}

/**
 * Locks every folder. If the database is a symbolic link, its target folder is locked too, because two peers may link
 * to it. Errors: YARROW_STORE_LOCKED.
 */
export function lockFolders(folders: readonly string[]): FolderLock & Disposable {
  const locks: FolderLock[] = [];
  const release = (): void => locks.forEach((lock) => lock.release());
  try {
    for (const folder of new Set(folders)) locks.push(lockFolder(folder));
  } catch (error) {
    release();
    throw error;
  }
  return { release, [Symbol.dispose]: release };
}

function lockFolder(folder: string): FolderLock {
  const file = path.join(folder, LOCK_FILE);
  // POSIX locks exclude only other processes. A second copy of SQLite in this process would get the lock, and release
  // it on close.
  if (descriptorOf(file) !== undefined) throw locked("this", folder);
  createDataFile(file);
  try {
    return takeLock(file, folder);
  } catch (error) {
    if (!(error instanceof Database.SqliteError) || fs.statSync(file).size === 0) throw error;
    // SQLite reads the file only if no peer holds it. It is emptied in place, because two peers that replaced it could
    // each lock a file of their own.
    fs.truncateSync(file);
    return takeLock(file, folder);
  }
}

function takeLock(file: string, folder: string): FolderLock {
  const database = new Database(file, { timeout: 0 });
  try {
    // Nothing is ever written here, and a journal file would be left behind after a crash.
    database.pragma("journal_mode = MEMORY");
    database.exec("BEGIN EXCLUSIVE");
  } catch (error) {
    database.close();
    if (!(error instanceof Database.SqliteError) || !error.code.startsWith("SQLITE_BUSY")) throw error;
    throw locked("another", folder, error);
  }
  return { release: () => database.close() };
}

const HINTS = {
  another: "Stop the peer that runs on this folder, or give this one a folder of its own.",
  this: "Close the peer that uses it first, or reuse that peer.",
};

/** This is part of the message, because the logs of frameworks omit the hint. */
const FRAMEWORK_ADVICE =
  "; with hot reloading or a framework's build, create the peer on first use: " +
  "const getPeer = () => (globalThis.peer ??= createPeer(…))";

const DEPLOY_ADVICE = "; for two instances on one volume, see docs/guides/deploy-a-service.md";

function locked(which: keyof typeof HINTS, folder: string, cause?: unknown): YarrowError {
  const message = `${which} process is using the data folder ${folder}${DEPLOY_ADVICE}${FRAMEWORK_ADVICE}`;
  return new YarrowError("YARROW_STORE_LOCKED", message, { cause, hint: HINTS[which] });
}
