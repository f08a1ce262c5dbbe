/**
 * Restores a backup into the data folder of a new peer, in the same cluster or a different one.
 *
 * Invariants
 * 1. The target folder holds either no replica or a complete one (see `restore-target.ts`).
 * 2. The new peer gets its own id and an empty list of starts. It therefore cannot be confused with the original, which
 *    may still be running, and the original's change feed cursors are not valid for it. Replicated data is unchanged,
 *    byte for byte.
 */
import fs from "node:fs";
import path from "node:path";
import { toHex, YarrowError } from "@yarrow/protocol";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import { changeCluster, Inspector } from "@yarrow/replica";
import { writeSignInKeys } from "../members/auth-keys.ts";
import { openSqliteStore } from "../store/open-store.ts";
import { DATABASE_FILE } from "../store/database-file.ts";
import type { StoredSettings } from "../store/metadata/settings-rows.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { carriedSettings } from "./carried-settings.ts";
import { checkRows } from "./check-rows.ts";
import { damagedBackup, readManifest } from "./manifest.ts";
import type { BackupManifest } from "../api/backup.ts";
import { checkParts } from "./parts.ts";
import { openAtRest, recountDocuments } from "./read-database.ts";
import type { Report } from "./progress.ts";
import { assertEmpty, RestoreTarget } from "./restore-target.ts";
import { assertSchema, openBackup } from "./verify-backup.ts";

export interface RestoreBackup {
  readonly kind: "restore";
  readonly file: string;
  /** Must be empty or not exist. */
  readonly folder: string;
  /** The cluster to join. Undefined leaves the folder isolated (`apart`). */
  readonly clusterId?: ClusterId | undefined;
  /**
   * Restore even if rows were already damaged on the original disk. They are set aside, and other peers resend their
   * content.
   */
  readonly acceptDamage: boolean;
}

export interface RestoredBackup {
  readonly manifest: BackupManifest;
  /** The id of the new peer. */
  readonly peerId: PeerId;
  readonly clusterId: ClusterId | undefined;
  /** True if the folder is isolated: it makes no links until it is started with `peers` or `cluster`. */
  readonly apart: boolean;
}

/**
 * `change` may modify the store before it is moved into place. If it throws, nothing is left behind. Errors:
 * YARROW_RESTORE_REFUSED, YARROW_BACKUP_DAMAGED, YARROW_BACKUP_FAILED, YARROW_STORE_NEWER, YARROW_DISK_SPACE_LOW.
 */
export function restoreBackup(
  job: RestoreBackup,
  report: Report,
  change: (store: SqliteStore) => void = () => {},
): RestoredBackup {
  const { file } = job;
  const folder = path.resolve(job.folder);
  assertEmpty(folder);
  const descriptor = openBackup(file);
  let target: RestoreTarget | undefined;
  try {
    const manifest = readManifest(file, descriptor);
    assertSchema(file, manifest);
    target = new RestoreTarget(folder);
    target.assertFreeSpace(manifest.database.bytes);
    const { made } = target;
    copyOut(file, descriptor, manifest, path.join(made, DATABASE_FILE), report);
    const documents = verifyRows(job, manifest, path.join(made, DATABASE_FILE), report);
    const renewed = renew(made, (store) => {
      verifyRoot(job, manifest, store);
      settle(store, job, manifest, report);
      if (manifest.signInKeys !== undefined) store.markAccessControlled();
      store.settings.write(settingsOfBackup(store));
      change(store);
    });
    writeSignInKeys(target.made, manifest.signInKeys);
    target.take();
    return { manifest: { ...manifest, documents }, apart: job.clusterId === undefined, ...renewed };
  } catch (error) {
    throw explainFailure(error, folder);
  } finally {
    fs.closeSync(descriptor);
    target?.release();
  }
}

/** A backup without the row of its login may have had one if it is marked as access-controlled. */
export function settingsOfBackup(backup: SqliteStore): StoredSettings {
  const stored = backup.settings.read();
  return carriedSettings({ ...stored, auth: stored.auth ?? String(backup.isAccessControlled) });
}

function copyOut(file: string, from: number, { database }: BackupManifest, to: string, report: Report): void {
  report.begin("hash");
  const written = fs.openSync(to, "wx", 0o600);
  try {
    checkParts(file, from, database, report, (part) => {
      let at = 0;
      while (at < part.length) at += fs.writeSync(written, part, at);
      fs.fdatasyncSync(written);
    });
  } finally {
    fs.closeSync(written);
  }
}

/** Returns the numbers of documents. */
function verifyRows(
  { file, acceptDamage }: RestoreBackup,
  { documents }: BackupManifest,
  made: string,
  report: Report,
): BackupManifest["documents"] {
  report.begin("rows");
  using database = openAtRest(made);
  const rows = checkRows(database, report);
  if (!acceptDamage) refuseDamage(file, rows);
  return recountDocuments(database, documents);
}

/** Errors: YARROW_BACKUP_DAMAGED. */
export function refuseDamage(file: string, { damaged, examples }: BackupManifest["rows"]): void {
  if (damaged === 0) return;
  throw new YarrowError(
    "YARROW_BACKUP_DAMAGED",
    `the backup ${file} is intact, but ${damaged} of its rows were already damaged on the original disk: ${examples.join(", ")}`,
    {
      hint: "Use an older backup, or restore with --accept-damage (option acceptDamage) if other peers can resend the damaged content.",
    },
  );
}

/** Recomputes the fingerprint from the document records, with the code that will serve them. */
function verifyRoot({ file }: RestoreBackup, { root, clusterId }: BackupManifest, store: SqliteStore): void {
  if (root === undefined || clusterId === undefined) return;
  const found = toHex(new Inspector(store, clusterId).sum());
  if (found === root) return;
  throw damagedBackup(file, `its documents have fingerprint ${found}, but its manifest says ${root}`);
}

function renew(folder: string, change: (store: SqliteStore) => void): Pick<RestoredBackup, "peerId" | "clusterId"> {
  using store = openSqliteStore({ folder, durability: "full", now: Date.now });
  change(store);
  return { peerId: store.renewIdentity(), clusterId: store.readClusterId() };
}

/** A copy that is only being inspected must not sync with other peers, so it is isolated unless a cluster was given. */
function settle(store: SqliteStore, { clusterId }: RestoreBackup, { documents }: BackupManifest, report: Report): void {
  store.transaction(() => store.writePhase(clusterId === undefined ? "apart" : undefined));
  if (clusterId === undefined || clusterId === store.readClusterId()) return;
  const total = documents.alive + documents.deleted;
  report.begin("documents");
  changeCluster(store, clusterId, (done) => report.at(done, Math.max(done, total)));
}

export function explainFailure(error: unknown, folder: string): unknown {
  if (error instanceof YarrowError || !(error instanceof Error)) return error;
  return new YarrowError("YARROW_BACKUP_FAILED", `${folder} could not be restored: ${error.message}`, {
    cause: error,
    hint: "Check that the parent folder exists, is writable and has enough free space.",
  });
}
