/**
 * The target folder of a restore, filled atomically. It may be an existing empty folder, such as a new mount point,
 * which cannot be replaced by a rename.
 *
 * Invariants
 * 1. The restore is built and verified in a staging subfolder. The database then moves up first, in one rename. Before
 *    that, the folder has no replica and nothing that blocks another restore; after it, the replica is complete. A peer
 *    recreates any other missing file. Spaces move up just before the database, while invariant 2 keeps peers out.
 * 2. The folder is locked throughout, so that no peer creates an empty replica in it. The remains of a killed restore
 *    also keep peers out (`refuseHalfRestored`) until the next restore clears them.
 * 3. A failed restore leaves the folder as it was.
 */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";

import { removeSync, renameSync } from "../base/files/held-files.ts";
import { SPACES_FOLDER } from "../scopes/space-name.ts";
import { FREE_BYTES_MIN, readFreeBytes } from "../store/startup/boot-check.ts";
import { clearMarks } from "../store/damage/damage-mark.ts";
import { DATABASE_FILE, isHalfRestored, LOCK_FILE, RESTORING } from "../store/database-file.ts";
import { lockFolders } from "../store/startup/lock.ts";
import type { FolderLock } from "../store/startup/lock.ts";
import { createPrivateFolder, giveToOwner, syncFolder, createDataFolder } from "../base/files/private-file.ts";

/**
 * Entries that an empty folder may contain. ext4 creates the first on every volume, and a killed restore leaves the
 * second.
 */
const NOTHING = ["lost+found", LOCK_FILE];

export class RestoreTarget {
  /** The staging folder. */
  readonly made: string;
  readonly #folder: string;
  readonly #isNew: boolean;
  readonly #assertFree: (folder: string) => void;
  readonly #lock: FolderLock;
  #taken = false;

  /**
   * With `allowsOtherFiles`, the folder only has to be free of a replica. Errors: YARROW_RESTORE_REFUSED,
   * YARROW_STORE_LOCKED, YARROW_STORE_FAILED.
   */
  constructor(folder: string, allowsOtherFiles = false) {
    this.#assertFree = allowsOtherFiles ? assertNoReplica : assertEmpty;
    this.#folder = folder;
    this.#isNew = isMissing(folder);
    this.#assertFree(folder);
    createDataFolder(folder);
    this.#lock = lockFolders([folder]);
    for (const name of fs.readdirSync(folder)) {
      if (isHalfRestored(name)) removeSync(path.join(folder, name), { recursive: true, force: true });
    }
    this.made = path.join(folder, `${RESTORING}${randomBytes(4).toString("hex")}`);
    createPrivateFolder(this.made);
  }

  /** Errors: YARROW_DISK_SPACE_LOW. */
  assertFreeSpace(bytes: number): void {
    const freeBytes = readFreeBytes(this.#folder);
    const wanted = bytes + FREE_BYTES_MIN;
    if (freeBytes >= wanted) return;
    throw new YarrowError(
      "YARROW_DISK_SPACE_LOW",
      `${freeBytes} bytes are free in ${this.#folder}, but the restore needs ${wanted}`,
      {
        hint: "Free space on that disk, or restore to another one.",
      },
    );
  }

  /**
   * Moves the staged files into place. Errors: YARROW_RESTORE_REFUSED if the folder has been filled in the meantime.
   */
  take(): void {
    this.#assertFree(this.#folder);
    clearMarks(this.#folder);
    const staged = fs.readdirSync(this.made);
    const names = staged.filter((name) => ![LOCK_FILE, DATABASE_FILE, SPACES_FOLDER].includes(name));
    if (staged.includes(SPACES_FOLDER))
      renameSync(path.join(this.made, SPACES_FOLDER), path.join(this.#folder, SPACES_FOLDER));
    if (staged.includes(DATABASE_FILE)) this.#moveUp(DATABASE_FILE);
    this.#taken = true;
    syncFolder(this.#folder);
    for (const name of names) this.#moveUp(name);
    syncFolder(this.#folder);
  }

  /** Deletes the staging folder and releases the lock. */
  release(): void {
    removeSync(this.made, { recursive: true, force: true });
    const lockFile = path.join(this.#folder, LOCK_FILE);
    // Delete the lock file while holding it: a process that has opened it is refused, and a later one finds no file.
    if (!this.#taken && process.platform !== "win32") removeSync(lockFile, { force: true });
    this.#lock.release();
    // Windows deletes the file only while no process has it open, which is just as safe.
    if (!this.#taken && process.platform === "win32") removeSync(lockFile, { force: true });
    if (!this.#taken && this.#isNew) fs.rmdirSync(this.#folder);
  }

  #moveUp(name: string): void {
    const file = path.join(this.made, name);
    const descriptor = fs.openSync(file, "r+");
    fs.fsyncSync(descriptor);
    fs.closeSync(descriptor);
    giveToOwner(file);
    renameSync(file, path.join(this.#folder, name));
  }
}

export function hasReplica(folder: string): boolean {
  return fs.existsSync(path.join(folder, DATABASE_FILE));
}

/** A leftover write-ahead log counts too, because SQLite might apply it to the restored database. */
function assertNoReplica(folder: string): void {
  if (hasReplica(folder) || fs.existsSync(path.join(folder, `${DATABASE_FILE}-wal`))) assertEmpty(folder);
}

function isMissing(folder: string): boolean {
  return fs.lstatSync(folder, { throwIfNoEntry: false }) === undefined;
}

/** Errors: YARROW_RESTORE_REFUSED. */
export function assertEmpty(folder: string): void {
  if (isMissing(folder)) return;
  const found = fs.statSync(folder, { throwIfNoEntry: false });
  const names = found?.isDirectory() === true ? fs.readdirSync(folder) : [];
  const more = names.filter((name) => !NOTHING.includes(name) && !isHalfRestored(name));
  if (found?.isDirectory() === true && more.length === 0) return;
  const what =
    found === undefined
      ? "is a broken symbolic link"
      : found.isDirectory()
        ? `is not empty (it contains ${more[0]})`
        : "is not a folder";
  throw new YarrowError("YARROW_RESTORE_REFUSED", `${folder} ${what}; a restore never overwrites files`, {
    hint: "Choose a new or empty folder. To replace a peer's data, stop the peer and move its folder away first.",
  });
}
