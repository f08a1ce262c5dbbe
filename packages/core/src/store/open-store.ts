/** Opens the store in a data folder: startup checks, locking, pragmas, migrations and identity. */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import type { BootRow } from "@yarrow/replica";
import { checkFreeSpace, checkRights, checkSqliteVersion, checkWritable } from "./startup/boot-check.ts";
import { Connection } from "./connections/connection.ts";
import { convertAtStartup } from "./disk-space/conversion.ts";
import { clearMarks, wasUsed } from "./damage/damage-mark.ts";
import { databaseFile, LOCK_FILE, refuseHalfRestored } from "./database-file.ts";
import { lockFolders } from "./startup/lock.ts";
import { migrate } from "./migrations.ts";
import { createDataFile, createDataFolder } from "../base/files/private-file.ts";
import { settleRepair } from "./damage/repaired-file.ts";
import { openWithReservedSpace } from "./disk-space/reserved-space.ts";
import { sharePageCache } from "./connections/shared-page-cache.ts";
import { translateError } from "./connections/sqlite-error.ts";
import { SqliteStore } from "./sqlite-store.ts";
import { describeClosedFile } from "./startup/start-cache.ts";
import { createIncremental } from "./disk-space/vacuum.ts";

/** The write-ahead log is truncated to this size after a checkpoint. */
const JOURNAL_BYTES_MAX = 64 * 1024 * 1024;

/** How long to wait for another program that briefly locks the database. */
const BUSY_TIMEOUT_MS = 5_000;

const EPOCH_BYTES = 8;

export interface SqliteStoreOptions {
  /** Created if missing, and readable only by this user. */
  readonly folder: string;
  readonly durability: "full" | "normal";
  /** Returns the local time in whole ms since 1970. */
  readonly now: () => number;
  /** Test hook, see `SqliteStore.limitPages`. */
  readonly maxPages?: number;
  /** Given if a peer will run on the store, which then also keeps a copy of `meta` and a start cache. */
  readonly inspection?: Inspection;
}

/** Looks for damage while the folder is locked and nothing has been written yet, and throws if it finds any. */
export interface Inspection {
  beforeOpening(file: string): void;
  afterOpening(database: Database.Database): void;
}

/**
 * Errors: YARROW_STORE_LOCKED, YARROW_STORE_NEWER, YARROW_STORE_CORRUPT, YARROW_STORE_FAILED, YARROW_STORE_FULL,
 * YARROW_SQLITE_UNSUPPORTED, YARROW_DISK_SPACE_LOW. None of them leaves the folder locked.
 */
export function openSqliteStore(options: SqliteStoreOptions): SqliteStore {
  const { durability, inspection } = options;
  const folder = path.resolve(options.folder);
  createDataFolder(folder);
  const file = databaseFile(folder);
  const beside = path.dirname(file);
  if (!fs.existsSync(file)) checkFreeSpace(beside);
  checkWritable(beside);
  checkRights(folder, [folder, path.join(folder, LOCK_FILE), file, `${file}-wal`, `${file}-shm`]);
  const folders = lockFolders([folder, beside]);
  let releaseCache: (() => void) | undefined;
  const lock = {
    release: (): void => {
      releaseCache?.();
      folders.release();
    },
  };
  let connection: Connection | undefined;
  try {
    settleRepair(folder, file);
    const wasMissing = !fs.existsSync(file) && wasUsed(folder);
    if (!fs.existsSync(file)) {
      refuseHalfRestored(folder);
      clearMarks(folder);
    }
    createDataFile(file);
    inspection?.beforeOpening(file);
    const hadLog = fs.existsSync(`${file}-wal`);
    const startCache = inspection && { closedFile: describeClosedFile(file) };
    const database = openWithReservedSpace(beside, () => openDatabase(file, folder, inspection));
    releaseCache = sharePageCache(database);
    connection = new Connection(database, folder, {
      durability,
      reportsDamage: true,
      copiesMeta: inspection !== undefined,
    });
    if (options.maxPages !== undefined) connection.limitPages(options.maxPages);
    return new SqliteStore({ folder, connection, lock, now: options.now, hadLog, wasMissing, startCache });
  } catch (error) {
    connection?.close();
    lock.release();
    throw translateError(error, folder);
  }
}

/** Records this start of the peer and returns the record. A feed cursor consists of its epoch and a sequence. */
export function recordBoot(store: SqliteStore, startedMs: number): BootRow {
  const row = { epoch: randomBytes(EPOCH_BYTES).toString("hex"), firstSequence: store.lastSequence() + 1, startedMs };
  store.recordBoot(row);
  return row;
}

function openDatabase(file: string, folder: string, inspection: Inspection | undefined): Database.Database {
  const database = new Database(file, { timeout: BUSY_TIMEOUT_MS });
  try {
    inspection?.afterOpening(database);
    prepareDatabase(database, folder);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function prepareDatabase(database: Database.Database, folder: string): void {
  checkSqliteVersion(String(database.prepare("SELECT sqlite_version()").pluck().get()));
  createIncremental(database);
  database.pragma("journal_mode = WAL");
  // This syncs only around checkpoints. `Connection` syncs the commits.
  database.pragma("synchronous = NORMAL");
  database.pragma(`journal_size_limit = ${JOURNAL_BYTES_MAX}`);
  // On macOS, a plain fsync leaves data in the drive's cache. Node's own sync calls already flush it.
  database.pragma("checkpoint_fullfsync = ON");
  // This is cheap and detects some corruption that would otherwise be misread as data.
  database.pragma("cell_size_check = ON");
  database.pragma("trusted_schema = OFF");
  migrate(database, folder);
  convertAtStartup(database);
}
