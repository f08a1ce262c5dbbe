/**
 * Online backup of a data folder that a peer may be writing to. Runs in its own thread, and is synchronous except for
 * the copy.
 *
 * Invariants
 * 1. The copy is a consistent snapshot. SQLite's online backup runs on a connection that already holds a read
 *    transaction, so concurrent commits neither enter the copy nor restart it.
 * 2. The peer's commits never pay for the backup. The write-ahead log grows while the snapshot is held, and this thread
 *    checkpoints it before the peer's own checkpoints resume.
 * 3. The file gets its final name only after all of it is synced.
 * 4. A doubtful backup replaces no file but the previous doubtful one.
 */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { YarrowError } from "@yarrow/protocol";
import { messageOf } from "../base/errors/error-message.ts";
import { removeSync, renameSync } from "../base/files/held-files.ts";
import { BACKUP_WAL_BYTES_MAX } from "../base/limits.ts";
import { performance } from "../base/time/performance.ts";
import { FREE_BYTES_MIN, readFreeBytes } from "../store/startup/boot-check.ts";
import { CHECKPOINT_PAGES } from "../store/connections/connection.ts";
import { mayBeDamage, translateError } from "../store/connections/sqlite-error.ts";
import { syncSnapshot } from "../store/durability/sync-file.ts";
import { LAST_SEQUENCE } from "../store/tables/totals.ts";
import { readKeysForBackup } from "../members/auth-keys.ts";
import { createPrivateFile, syncFolder } from "../base/files/private-file.ts";
import { databaseFile } from "../store/database-file.ts";
import { VERSION } from "../base/version.ts";
import { assertNew } from "./assert-new.ts";
import { checkRows } from "./check-rows.ts";
import { doubtfulName, reasonToSpare, setAsideError } from "./doubtful.ts";
import { dropFreePages } from "./drop-free-pages.ts";
import { encodeManifest, HEADER_VERSIONS_AT, HEADER_VERSIONS_AT_REST, isSealed, MANIFEST_FORMAT } from "./manifest.ts";
import type { BackupManifest } from "../api/backup.ts";
import { hashParts } from "./parts.ts";
import { openAtRest, readFacts } from "./read-database.ts";
import type { Report } from "./progress.ts";
import { refuseInUse } from "./verify-backup.ts";

export interface WriteBackup {
  readonly kind: "write";
  readonly folder: string;
  readonly file: string;
  /** Replace `file` if it exists. */
  readonly force: boolean;
  /** Infinity means no limit. */
  readonly bytesPerSecond: number;
  /** See `BackupManifest.order`. */
  readonly order?: number | undefined;
  /** See `BackupManifest.filling`. */
  readonly filling?: true | undefined;
}

/** The bytes copied per step. It is small because each step competes with the peer for the disk. */
const STEP_BYTES = 512 * 1024;
/** The copy is synced in portions of this size, because one large sync at the end would stall the peer's own syncs. */
const SYNC_BYTES = 4 * 1024 * 1024;
const CHECKPOINT_ROUNDS_MAX = 20;

/** Errors: YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED, YARROW_DISK_SPACE_LOW. */
export async function writeBackup(job: WriteBackup, report: Report): Promise<BackupManifest> {
  const { file, force } = job;
  assertReplaceable(file, force);
  const partial = `${file}.${randomBytes(4).toString("hex")}.partial`;
  try {
    createPrivateFile(partial);
    const { takenMs, pageBytes } = await copyDatabase(job, partial, report).catch((error: unknown) => {
      throw explainSource(error, job.folder);
    });
    const manifest = seal(
      partial,
      { takenMs, pageBytes, order: job.order, filling: job.filling, signInKeys: readKeysForBackup(job.folder) },
      report,
    );
    assertReplaceable(file, force);
    const doubt = reasonToSpare(file, manifest);
    renameSync(partial, doubt === undefined ? file : doubtfulName(file));
    syncFolder(path.dirname(file));
    if (doubt !== undefined) throw setAsideError(file, doubt);
    return manifest;
  } catch (error) {
    throw explain(error, file);
  } finally {
    for (const suffix of ["", "-journal"]) removeSync(partial + suffix, { force: true });
  }
}

async function copyDatabase(
  job: WriteBackup,
  partial: string,
  report: Report,
): Promise<{ takenMs: number; pageBytes: number }> {
  const live = databaseFile(job.folder);
  const source = new Database(live, { readonly: true, fileMustExist: true });
  const written = fs.openSync(partial, "r+");
  try {
    source.exec("BEGIN");
    syncSnapshot(live, Number(source.prepare(`SELECT ${LAST_SEQUENCE} FROM totals`).pluck().get()));
    const takenMs = Date.now();
    const pageBytes = source.pragma("page_size", { simple: true }) as number;
    assertFreeSpace(partial, pageBytes * (source.pragma("page_count", { simple: true }) as number));
    const pace = createPace(job.bytesPerSecond, report);
    const stepPages = Math.max(1, Math.floor(STEP_BYTES / pageBytes));
    let syncedBytes = 0;
    report.begin("copy");
    await source.backup(partial, {
      progress: ({ totalPages, remainingPages }) => {
        const done = totalPages - remainingPages;
        report.at(done, totalPages);
        assertWal(`${live}-wal`);
        if (done * pageBytes >= syncedBytes + SYNC_BYTES) {
          fs.fdatasyncSync(written);
          syncedBytes = done * pageBytes;
        }
        pace(done * pageBytes);
        return stepPages;
      },
    });
    source.exec("COMMIT");
    // SQLite reports no progress for the last step, which for a small database is the only one.
    const { size } = fs.fstatSync(written);
    pace(size);
    report.at(size / pageBytes, size / pageBytes);
    return { takenMs, pageBytes };
  } finally {
    source.close();
    fs.closeSync(written);
    checkpoint(live);
  }
}

/**
 * Checkpoints the write-ahead log until no more is left than an ordinary commit would checkpoint. If the disk is full,
 * the peer does it later; the backup, which may be on another disk, is still complete.
 */
function checkpoint(live: string): void {
  const database = new Database(live, { fileMustExist: true, timeout: 0 });
  try {
    database.pragma("wal_autocheckpoint = 0");
    database.pragma("checkpoint_fullfsync = ON");
    for (let round = 0; round < CHECKPOINT_ROUNDS_MAX; round++) {
      const rows = database.pragma("wal_checkpoint(PASSIVE)") as { log: number; checkpointed: number }[];
      const { log, checkpointed } = rows[0] ?? { log: 0, checkpointed: 0 };
      if (log - checkpointed < CHECKPOINT_PAGES) return;
    }
  } catch (error) {
    if (!(error instanceof Database.SqliteError) || error.code !== "SQLITE_FULL") throw error;
  } finally {
    database.close();
  }
}

/** Removes the free pages of the copy, verifies it and appends the manifest. */
function seal(
  partial: string,
  {
    takenMs,
    pageBytes,
    order,
    filling,
    signInKeys,
  }: Pick<BackupManifest, "takenMs" | "order" | "filling"> & {
    readonly pageBytes: number;
    readonly signInKeys: readonly string[];
  },
  report: Report,
): BackupManifest {
  const descriptor = fs.openSync(partial, "r+");
  try {
    const atRest = HEADER_VERSIONS_AT_REST;
    fs.writeSync(descriptor, atRest, 0, atRest.length, HEADER_VERSIONS_AT);
    report.begin("hash");
    // The first report of this stage lets the peer resume its checkpoints.
    report.at(0, fs.fstatSync(descriptor).size / pageBytes);
    dropFreePages(partial);
    const bytes = fs.fstatSync(descriptor).size;
    const database = hashParts(descriptor, bytes, pageBytes, report);
    report.begin("rows");
    const copy = openAtRest(partial);
    let manifest: BackupManifest;
    try {
      const rows = checkRows(copy, report);
      const times = { takenMs: Math.max(takenMs, readLastArrival(copy)), ...(order === undefined ? {} : { order }) };
      const signIn = signInKeys.length > 0 ? { signInKeys } : {};
      const facts = { ...readFacts(copy), ...(filling && { filling }) };
      manifest = { format: MANIFEST_FORMAT, ...times, version: VERSION, ...facts, ...signIn, rows, database };
    } finally {
      copy.close();
    }
    const behind = encodeManifest(manifest);
    let at = 0;
    while (at < behind.length) at += fs.writeSync(descriptor, behind, at, behind.length - at, bytes + at);
    fs.fsyncSync(descriptor);
    return manifest;
  } finally {
    fs.closeSync(descriptor);
  }
}

/** If the system clock was set back, the peer's last change may be dated later than the current time. */
function readLastArrival(copy: Database.Database): number {
  const read = "SELECT arrived_ms FROM update_log ORDER BY sequence DESC LIMIT 1";
  return copy.prepare<[], number>(read).pluck().get() ?? 0;
}

/** Returns a throttle that sleeps until the bytes copied so far are within the rate limit. */
function createPace(bytesPerSecond: number, report: Report): (bytes: number) => void {
  const startedMs = performance.now();
  return (bytes) => {
    if (bytesPerSecond === Infinity) return;
    report.pause((bytes / bytesPerSecond) * 1_000 - (performance.now() - startedMs));
  };
}

function assertReplaceable(file: string, force: boolean): void {
  assertNew(file, force);
  if (force) refuseInUse(file, isSealed);
}

function assertFreeSpace(partial: string, bytes: number): void {
  const freeBytes = readFreeBytes(path.dirname(partial));
  const wanted = bytes + FREE_BYTES_MIN;
  if (freeBytes >= wanted) return;
  throw new YarrowError(
    "YARROW_DISK_SPACE_LOW",
    `${freeBytes} bytes are free in ${path.dirname(partial)}, but the backup needs ${wanted}`,
    { hint: "Free space there, or write the backup to another disk." },
  );
}

function assertWal(file: string): void {
  const bytes = fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (bytes <= BACKUP_WAL_BYTES_MAX) return;
  throw new YarrowError("YARROW_BACKUP_FAILED", `${file} has grown to ${bytes} bytes while the backup was taken`, {
    hint: "Raise the backup's rate limit, or run it when there are fewer writes.",
  });
}

/** The copy reads only the source, so a failed read is not the destination's fault. */
function explainSource(error: unknown, folder: string): unknown {
  if (!mayBeDamage(translateError(error, folder))) return error;
  return new YarrowError(
    "YARROW_BACKUP_FAILED",
    `the backup could not read ${databaseFile(folder)}: ${messageOf(error)}`,
    {
      cause: error,
      hint: "Check the disk of the data folder, and try again. If the error stays, stop the peer and run `yarrow repair`.",
    },
  );
}

function explain(error: unknown, file: string): unknown {
  if (error instanceof YarrowError || !(error instanceof Error)) return error;
  return new YarrowError("YARROW_BACKUP_FAILED", `the backup ${file} could not be written: ${error.message}`, {
    cause: error,
    hint: "Check that the folder exists, is writable and has enough free space.",
  });
}
