/**
 * The giver's job in the backup thread: copies the databases of a running peer. `VACUUM INTO` reads one snapshot and
 * writes only live rows, so nothing that was removed is left in the copy's free space.
 */
import path from "node:path";
import Database from "better-sqlite3";
import type { Report } from "../backup/index.ts";
import { openAtRest } from "../backup/thread.ts";
import { createPrivateFile } from "../base/files/private-file.ts";
import { DATABASE_FILE, databaseFile } from "../store/database-file.ts";
import { syncSnapshot } from "../store/durability/sync-file.ts";
import { LAST_SEQUENCE } from "../store/tables/totals.ts";
import { stagingFolder } from "./staging.ts";

export interface WriteCopy {
  readonly kind: "write-copy";
  readonly folder: string;
  /** Some of `TRANSFER_FILES`, in their order. */
  readonly names: readonly string[];
}

export function writeCopy({ folder, names }: WriteCopy, report: Report): void {
  const staging = stagingFolder(folder);
  for (const [index, name] of names.entries()) {
    report.at(index, names.length);
    vacuumInto(path.join(folder, name), path.join(staging, name));
  }
  // The copy may have a commit that the peer has not synced yet, and no other peer may see that.
  syncSnapshot(databaseFile(folder), readLastSequence(path.join(staging, DATABASE_FILE)));
}

function vacuumInto(from: string, to: string): void {
  createPrivateFile(to);
  const source = new Database(from, { readonly: true, fileMustExist: true });
  using cleanup = new DisposableStack();
  cleanup.defer(() => source.close());
  // The copy lives for seconds, and syncing it would delay the peer's own syncs.
  source.pragma("synchronous = OFF");
  source.pragma("cell_size_check = ON");
  source.prepare("VACUUM INTO ?").run(to);
}

function readLastSequence(file: string): number {
  using database = openAtRest(file);
  return Number(database.prepare(`SELECT ${LAST_SEQUENCE} FROM totals`).pluck().get());
}
