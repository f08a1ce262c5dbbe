/**
 * Point-in-time recovery from a backup: creates the data folder of a new peer with the documents as they were at an
 * earlier time. The folder is isolated (`apart`) until it is assigned to a cluster. If it joins its original cluster,
 * it receives all newer changes like any peer.
 */
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import { Inspector, writePast } from "@yarrow/replica";
import type { WrittenPast } from "@yarrow/replica";
import { HistoryGoneError, formatInstant } from "../features/history/index.ts";
import { Connection } from "../store/connections/connection.ts";
import { writeSignInKeys } from "../members/auth-keys.ts";
import { openSqliteStore } from "../store/open-store.ts";
import { SqliteStore } from "../store/sqlite-store.ts";
import type { BackupManifest } from "../api/backup.ts";
import { openAtRest } from "./read-database.ts";
import type { Report } from "./progress.ts";
import { explainFailure, refuseDamage, settingsOfBackup } from "./restore-backup.ts";
import { assertEmpty, RestoreTarget } from "./restore-target.ts";
import { verifyBackup } from "./verify-backup.ts";

export interface RestorePast {
  readonly kind: "restore-past";
  readonly file: string;
  /** Must be empty or not exist. */
  readonly folder: string;
  readonly timeMs: number;
  /** The cluster to join. Undefined leaves the folder isolated. */
  readonly clusterId: ClusterId | undefined;
  /** Restore even if rows are damaged, leaving out their content. */
  readonly acceptDamage: boolean;
}

export interface RestoredPast {
  readonly manifest: BackupManifest;
  readonly peerId: PeerId;
  readonly clusterId: ClusterId;
  /** True if the folder is isolated: it makes no links until it is started with `peers` or `cluster`. */
  readonly apart: boolean;
  readonly documents: WrittenPast;
}

/**
 * Errors: those of `restoreBackup`, YARROW_HISTORY_GONE for a time before the backup's history, YARROW_RESTORE_REFUSED
 * for a time after the backup was taken.
 */
export function restorePast(job: RestorePast, report: Report): RestoredPast {
  const { file, timeMs } = job;
  const folder = path.resolve(job.folder);
  assertEmpty(folder);
  const manifest = verifyBackup({ kind: "verify", file }, report);
  if (!job.acceptDamage) refuseDamage(file, manifest.rows);
  if (timeMs > manifest.takenMs) {
    throw new YarrowError(
      "YARROW_RESTORE_REFUSED",
      `the backup ${file} was taken at ${formatInstant(manifest.takenMs)}, before the requested time ${formatInstant(timeMs)}`,
      { hint: "Use a later backup, or omit --at to restore this backup's latest state." },
    );
  }
  const clusterId = job.clusterId ?? manifest.clusterId;
  if (clusterId === undefined)
    throw new YarrowError("YARROW_RESTORE_REFUSED", `the backup ${file} does not belong to a cluster`);
  let target: RestoreTarget | undefined;
  try {
    target = new RestoreTarget(folder);
    target.assertFreeSpace(manifest.database.bytes);
    const written = writeFolder(job, target.made, clusterId, report, manifest.signInKeys !== undefined);
    writeSignInKeys(target.made, manifest.signInKeys);
    target.take();
    return { manifest, clusterId, apart: job.clusterId === undefined, ...written };
  } catch (error) {
    throw explainFailure(error, folder);
  } finally {
    target?.release();
  }
}

function writeFolder(
  job: RestorePast,
  made: string,
  clusterId: ClusterId,
  report: Report,
  hasSignInKeys: boolean,
): Pick<RestoredPast, "peerId" | "documents"> {
  const { file, timeMs, acceptDamage } = job;
  using database = openAtRest(file);
  // Commits need no sync, because the files are synced once before they are moved into place.
  using target = openSqliteStore({ folder: made, durability: "normal", now: () => timeMs });
  target.prepareFilling();
  const lock = { release: () => {} };
  const connection = new Connection(database, file);
  const source = new SqliteStore({ folder: file, connection, lock, now: () => 0 });
  if (hasSignInKeys || source.isAccessControlled) target.markAccessControlled();
  target.settings.write(settingsOfBackup(source));
  target.recordKeepDeleted(source.readKeepDeleted() === "now");
  const oldestMs = source.prunedThroughMs();
  if (timeMs < oldestMs) throw new HistoryGoneError(timeMs, oldestMs);
  const { alive, deleted } = source.counts();
  report.begin("documents");
  const onPage = (looked: number): void => report.at(looked, Math.max(looked, alive + deleted));
  if (job.clusterId === undefined) target.transaction(() => target.writePhase("apart"));
  const documents = writePast({ source, target, timeMs, clusterId, acceptDamage, onPage });
  // Check the written rows with the same code that verifies a running replica.
  const [complaint] = new Inspector(target, clusterId).complaints();
  if (complaint !== undefined)
    throw new YarrowError("YARROW_BACKUP_FAILED", `the restored data failed verification: ${complaint}`);
  return { peerId: target.readPeerId(), documents };
}
