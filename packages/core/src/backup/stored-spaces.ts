/**
 * Finds the replicas in a data folder or in a backup set, without opening them. A backup set is the backup of a peer
 * with spaces: a folder with one backup file per replica, and an index by which a missing file is noticed.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { usablePath } from "../base/files/windows-path.ts";
import { SPACES_FOLDER, spaceFolder, spaceNameProblem, UNLISTED } from "../scopes/space-name.ts";
import { DATABASE_FILE } from "../store/database-file.ts";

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
 * backup set. Errors: YARROW_BACKUP_DAMAGED.
 */
export function storedReplicas(source: string): Map<string, string> {
  if (isBackupSet(source)) return new Map(readIndex(source).map((space) => [space, backupInSet(source, space)]));
  const parent = path.join(source, SPACES_FOLDER);
  const spaces = fs.existsSync(parent) ? fs.readdirSync(parent).filter((name) => !spaceNameProblem(name)) : [];
  const folders = spaces.toSorted().map((space) => [space, spaceFolder(source, space)] as const);
  const all = [[UNLISTED, source] as const, ...folders];
  return new Map(all.filter(([, folder]) => fs.existsSync(path.join(folder, DATABASE_FILE))));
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
