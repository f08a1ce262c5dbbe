/** The public API for verifying and restoring backups without a running peer. The work runs in a worker thread. */
import { isDate } from "node:util/types";
import { YarrowError } from "@yarrow/protocol";
import { checkOptionNames } from "../base/errors/known-options.ts";
import { hashClusterName } from "../base/text/cluster-name.ts";
import type { BackupManifest } from "../api/backup.ts";
import type { RestoredBackup } from "./restore-backup.ts";
import type { RestoredPast } from "./restore-past.ts";
import { runBackup } from "./run-backup.ts";
import type { BackupWatch } from "./run-backup.ts";

const WATCH_OPTIONS = ["signal", "onProgress"] as const;

/**
 * Verifies every byte and every row of a backup. Errors: YARROW_BACKUP_DAMAGED, YARROW_BACKUP_FAILED,
 * YARROW_STORE_NEWER.
 */
export async function verifyBackup(file: string, watch: BackupWatch = {}): Promise<BackupManifest> {
  checkOptionNames("verifyBackup", watch, WATCH_OPTIONS);
  return runBackup({ kind: "verify", file }, watch);
}

/**
 * Verifies a backup and restores it into the data folder of a new peer. The folder appears complete or not at all. It
 * is isolated (`apart`) until a peer is started on it with `peers` or `cluster`. The `cluster` option assigns it
 * immediately, either to the original cluster or to a different one, which never syncs with the original. Errors:
 * YARROW_RESTORE_REFUSED if the folder is not empty, those of {@link verifyBackup}, YARROW_CONFIG_INVALID, and
 * YARROW_DISK_SPACE_LOW.
 */
export async function restoreBackup(
  file: string,
  folder: string,
  options: BackupWatch & { readonly cluster?: string | undefined; readonly acceptDamage?: boolean } = {},
): Promise<RestoredBackup> {
  checkOptionNames("restoreBackup", options, ["cluster", "acceptDamage", ...WATCH_OPTIONS]);
  const { cluster, acceptDamage = false, ...watch } = options;
  const clusterId = cluster === undefined ? undefined : hashClusterName(cluster);
  return runBackup({ kind: "restore", file, folder, clusterId, acceptDamage }, watch);
}

/**
 * Point-in-time recovery: verifies a backup and restores the documents as they were at the time `at`. The other options
 * are as for {@link restoreBackup}. Errors: also YARROW_HISTORY_GONE.
 */
export async function restorePast(
  file: string,
  folder: string,
  options: BackupWatch & {
    readonly at: Date | number;
    readonly cluster?: string | undefined;
    readonly acceptDamage?: boolean;
  },
): Promise<RestoredPast> {
  checkOptionNames("restorePast", options, ["at", "cluster", "acceptDamage", ...WATCH_OPTIONS]);
  const { at, cluster, acceptDamage = false, ...watch } = options;
  const timeMs = Math.floor(isDate(at) ? at.getTime() : at);
  if (!Number.isFinite(timeMs))
    throw new YarrowError("YARROW_CONFIG_INVALID", `at must be a Date or a timestamp in ms, not ${String(at)}`);
  const clusterId = cluster === undefined ? undefined : hashClusterName(cluster);
  return runBackup({ kind: "restore-past", file, folder, timeMs, clusterId, acceptDamage }, watch);
}
