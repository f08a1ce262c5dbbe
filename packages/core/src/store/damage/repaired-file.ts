/**
 * Replaces a damaged database with its repaired copy.
 *
 * A repair builds the copy under the name `….repairing`. Renaming it to `….repaired` commits the repair: before that the
 * old database and its write-ahead log are untouched, and after it every opener completes the remaining steps, each of
 * which can be repeated.
 */
import fs from "node:fs";
import path from "node:path";
import { removeSync, renameSync } from "../../base/files/held-files.ts";
import { createDataFile, syncFolder } from "../../base/files/private-file.ts";
import { withdrawRepairRequest } from "./damage-mark.ts";
import { retain } from "./old-files.ts";

/** The record of the folder's repairs. A repair prepares its next version under the second name. */
export const REPAIRS_FILE = "repairs.json";
export const NEXT_REPAIRS_FILE = "repairs.json.next";

export function draftOf(file: string): string {
  return `${file}.repairing`;
}

export function scratchOf(file: string): string {
  return `${file}.scratch`;
}

/** Call it with the folder locked, and the draft closed and synced. `file` is the database's real path. */
export function commitRepair(folder: string, file: string, retainsOld: boolean): void {
  if (retainsOld) {
    createDataFile(retainingMarkOf(file));
    syncFolder(path.dirname(file));
  }
  renameSync(draftOf(file), `${file}.repaired`);
  syncFolder(path.dirname(file));
  settleRepair(folder, file);
}

/** Completes a repair that was committed, or removes the remains of one that was not. Call it with the folder locked. */
export function settleRepair(folder: string, file: string): void {
  const next = path.join(folder, NEXT_REPAIRS_FILE);
  if (fs.existsSync(`${file}.repaired`)) {
    if (fs.existsSync(retainingMarkOf(file))) {
      retain(file);
      removeSync(retainingMarkOf(file));
      syncFolder(path.dirname(file));
    }
    // SQLite would apply the old write-ahead log to the new file.
    for (const suffix of ["-wal", "-shm"]) removeSync(file + suffix, { force: true });
    if (fs.existsSync(next)) renameSync(next, path.join(folder, REPAIRS_FILE));
    withdrawRepairRequest(folder);
    syncFolder(folder);
    syncFolder(path.dirname(file));
    renameSync(`${file}.repaired`, file);
    syncFolder(path.dirname(file));
  }
  for (const leftover of [draftOf(file), scratchOf(file), retainingMarkOf(file), next])
    removeSync(leftover, { force: true });
}

/** Tells the opener that completes the repair to retain the old file. */
function retainingMarkOf(file: string): string {
  return `${file}.retaining`;
}
