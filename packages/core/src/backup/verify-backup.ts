/**
 * Backup verification: checks the trailer, the manifest, every byte and every row, without restoring or writing
 * anything.
 */
import fs from "node:fs";
import { YarrowError } from "@yarrow/protocol";
import { messageOf } from "../base/errors/error-message.ts";
import { SCHEMA_NEWEST, tablesVersion } from "../store/migrations.ts";
import { descriptorOf } from "../store/startup/open-files.ts";
import { checkRows } from "./check-rows.ts";
import { isSealed, readManifest } from "./manifest.ts";
import type { BackupManifest } from "../api/backup.ts";
import { checkParts } from "./parts.ts";
import { openAtRest, recountDocuments } from "./read-database.ts";
import type { Report } from "./progress.ts";

export interface VerifyBackup {
  readonly kind: "verify";
  readonly file: string;
}

/**
 * The result's `rows` reports rows that were already damaged on the peer's disk. Errors: YARROW_BACKUP_DAMAGED,
 * YARROW_STORE_NEWER.
 */
export function verifyBackup({ file }: VerifyBackup, report: Report): BackupManifest {
  using cleanup = new DisposableStack();
  const descriptor = cleanup.adopt(openBackup(file), fs.closeSync);
  const manifest = readManifest(file, descriptor);
  assertSchema(file, manifest);
  report.begin("hash");
  checkParts(file, descriptor, manifest.database, report);
  report.begin("rows");
  using database = openAtRest(file);
  return {
    ...manifest,
    rows: checkRows(database, report),
    documents: recountDocuments(database, manifest.documents),
  };
}

/**
 * Errors: YARROW_BACKUP_FAILED, and YARROW_BACKUP_DAMAGED for a file that a peer in this process is using, which is
 * never opened.
 */
export function openBackup(file: string): number {
  try {
    if (fs.statSync(file).isFile()) {
      // A real backup may have several readers at once.
      refuseInUse(file, isSealed);
      return fs.openSync(file, "r");
    }
  } catch (error) {
    if (error instanceof YarrowError) throw error;
    const detail = messageOf(error);
    throw new YarrowError("YARROW_BACKUP_FAILED", `the backup ${file} cannot be read: ${detail}`, { cause: error });
  }
  throw new YarrowError("YARROW_BACKUP_FAILED", `${file} is not a regular file, so it cannot be a backup`);
}

/**
 * Rejects a file that this process is using, because opening and closing it would drop a peer's locks (see
 * `open-files.ts`). `harmless` receives the existing descriptor and may allow the file. Errors: YARROW_BACKUP_DAMAGED.
 */
export function refuseInUse(file: string, harmless: (descriptor: number) => boolean): void {
  const descriptor = descriptorOf(file);
  if (descriptor === undefined || harmless(descriptor)) return;
  throw new YarrowError("YARROW_BACKUP_DAMAGED", `${file} is not a backup: this process is using it`, {
    hint: "Take a backup of a running peer with `yarrow backup` (method backup).",
  });
}

/** Errors: YARROW_STORE_NEWER. */
export function assertSchema(file: string, { schema, version }: BackupManifest): void {
  if (tablesVersion(schema) <= SCHEMA_NEWEST) return;
  throw new YarrowError(
    "YARROW_STORE_NEWER",
    `${file} has schema ${schema}; this release supports schemas up to ${SCHEMA_NEWEST}`,
    { hint: `Use release ${version}, which wrote it, or a later one.` },
  );
}
