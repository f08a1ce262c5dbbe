/**
 * Finds the replicas in a data folder or in a backup set, without opening them. A backup set is the backup of a peer
 * with spaces: a folder with one backup file per replica, and an index by which a missing file is noticed.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { messageOf } from "../base/errors/error-message.ts";
import { usablePath } from "../base/files/windows-path.ts";
import { SPACES_FOLDER, spaceFolder, spaceNameProblem, UNLISTED } from "../scopes/space-name.ts";
import { DATABASE_FILE, LOCK_FILE } from "../store/database-file.ts";

/** Holds `{ "spaces": [NAME, …] }`. */
export const BACKUP_SET_INDEX = "backup-set.json";

export function isBackupSet(source: string): boolean {
  return fs.existsSync(path.join(source, BACKUP_SET_INDEX));
}

/** The backup of one replica in a set. */
export function backupInSet(folder: string, space: string): string {
  return usablePath(path.join(folder, `${space}.backup`));
}

/**
 * Maps each space, and `_unlisted`, to its data folder or backup file. It is empty for anything but a data folder or a
 * backup set. It includes the replicas that cannot be read, so that no command passes over them. Errors:
 * YARROW_BACKUP_DAMAGED.
 */
export function storedReplicas(source: string): Map<string, string> {
  if (isBackupSet(source)) return new Map(readIndex(source).map((space) => [space, backupInSet(source, space)]));
  const parent = path.join(source, SPACES_FOLDER);
  const spaces = hasEntry(parent) ? fs.readdirSync(parent).filter((name) => !spaceNameProblem(name)) : [];
  const folders = spaces.toSorted().map((space) => [space, spaceFolder(source, space)] as const);
  const unlisted = hasEntry(path.join(source, DATABASE_FILE)) ? [[UNLISTED, source] as const] : [];
  return new Map([...unlisted, ...folders.filter(([, folder]) => mayBeSpace(folder))]);
}

/** Errors: YARROW_STORE_FAILED unless this process can read the replica's database or backup file. */
export function assertReadable(replica: string): void {
  try {
    fs.accessSync(fs.statSync(replica).isFile() ? replica : path.join(replica, DATABASE_FILE), fs.constants.R_OK);
  } catch (cause) {
    throw new YarrowError("YARROW_STORE_FAILED", `the database cannot be read: ${messageOf(cause)}`, {
      cause,
      hint: "Mount its disk, or correct the owner of its folder. If the space no longer exists, remove the folder.",
    });
  }
}

/**
 * Restores several replicas into one data folder, which appears complete or not at all. `fill` restores them into a
 * staging folder. Errors: YARROW_RESTORE_REFUSED, YARROW_STORE_LOCKED, and those of `fill`.
 */
export async function restoreTogether<T>(folder: string, fill: (staging: string) => Promise<T>): Promise<T> {
  // Loaded on demand, so that commands start without the store.
  const { RestoreTarget } = await import("./restore-target.ts");
  const target = new RestoreTarget(path.resolve(folder));
  try {
    const result = await fill(target.made);
    target.take();
    return result;
  } finally {
    target.release();
  }
}

/** An unmounted disk leaves an empty folder or a dangling link. A file, or a folder with other content, is no space. */
function mayBeSpace(folder: string): boolean {
  try {
    const names = fs.readdirSync(folder).filter((name) => name !== "lost+found");
    return names.length === 0 || names.includes(DATABASE_FILE) || names.includes(LOCK_FILE);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ENOTDIR";
  }
}

/** Unlike `existsSync`, it is true for a dangling link. */
function hasEntry(file: string): boolean {
  try {
    fs.lstatSync(file);
    return true;
  } catch {
    return false;
  }
}

function readIndex(folder: string): string[] {
  const file = path.join(folder, BACKUP_SET_INDEX);
  let cause: unknown;
  try {
    const { spaces } = JSON.parse(fs.readFileSync(file, "utf8")) as { readonly spaces: string[] };
    if (spaces.length > 0 && spaces.every((name) => name === UNLISTED || !spaceNameProblem(name))) return spaces;
  } catch (error) {
    cause = error;
  }
  throw new YarrowError("YARROW_BACKUP_DAMAGED", `the index of the backup set, ${file}, is damaged or unreadable`, {
    cause,
    hint: "Each file in the folder is a complete backup of one space. Restore them one at a time, with --space NAME.",
  });
}
