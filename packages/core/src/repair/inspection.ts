/**
 * Looks for damage when a peer starts. SQLite reports a stale page or a broken write-ahead log late or never, and its
 * writes meanwhile overwrite rows that a repair could have saved.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import { StoreCorruptError } from "@yarrow/replica";
import { Connection } from "../store/connections/connection.ts";
import { mayRepairItself, readRepairRequest, wasUsed } from "../store/damage/damage-mark.ts";
import { DATABASE_FILE } from "../store/database-file.ts";
import { BOOT_KEY, DURABILITY_KEY, keysDecidedBy, readMetaCopy, SELECT_COPIED } from "../store/damage/meta-copy.ts";
import { hasNewestTables, migrate } from "../store/migrations.ts";
import type { Inspection } from "../store/open-store.ts";
import { openWithReservedSpace } from "../store/disk-space/reserved-space.ts";
import { mayBeDamage, translateError } from "../store/connections/sqlite-error.ts";
import { SqliteStore } from "../store/sqlite-store.ts";
import { DiskReader } from "./disk-reader.ts";
import { PageFile } from "./page-file.ts";

/** The files of a data folder whose lock is held. */
export interface Inspected {
  readonly folder: string;
  readonly file: string;
  /** Assumed for the last run if its release has not recorded it. */
  readonly durability: "full" | "normal";
}

/** A file of up to this size is checked completely at each start. Higher: starting takes noticeably longer. */
const CHECKED_BYTES_MAX = 32 * 1024 * 1024;
/** A power failure can tear the commit that was being synced, which nobody had been told of. */
const TORN_COMMITS_MAX = 1;

/**
 * The quick checks of every start. What they throw is only a suspicion, which `findDamage` confirms or dismisses, so
 * they are left out if the file `hasPassed` that.
 */
export function inspectionOf(
  { folder, durability }: Omit<Inspected, "file">,
  hasPassed: boolean,
  onLogCutShort: () => void,
): Inspection {
  return {
    beforeOpening: (file) => {
      const request = readRepairRequest(folder);
      if (request !== undefined) throw new StoreCorruptError(request);
      const disk = new DiskReader(folder, file, { pausesMs: [], onFailingDisk: "stop" });
      let pages: PageFile | undefined;
      try {
        pages = new PageFile(file, disk);
        if (!hasPassed) checkFiles({ folder, file, durability }, pages);
        if (!hasPassed && disk.hasGivenUp) throw disk.failure();
        if (pages.log.isCutShort) onLogCutShort();
      } catch (error) {
        throw disk.hasGivenUp ? new StoreCorruptError(disk.failure().message) : error;
      } finally {
        pages?.close();
      }
    },
    afterOpening: (database) => {
      if (hasPassed || !mayRepairItself(folder)) return;
      if (fs.statSync(database.name).size <= CHECKED_BYTES_MAX) checkStructure(database, folder);
      checkMeta(database, folder);
    },
  };
}

/** The complete check. It changes no data, and describes the first damage or failed read that it meets. */
export function findDamage(inspected: Inspected, pages: PageFile): string | undefined {
  const { folder, file } = inspected;
  try {
    checkFiles(inspected, pages);
    openWithReservedSpace(path.dirname(file), () => checkDatabase(inspected));
    return undefined;
  } catch (error) {
    const translated = translateError(error, folder);
    const suspicion = suspicionOf(translated, folder);
    if (suspicion === undefined) throw translated;
    return suspicion;
  }
}

/** Describes an error from opening the store, if damage can cause it. A damaged schema makes valid SQL fail. */
export function suspicionOf(error: unknown, folder: string): string | undefined {
  if (mayBeDamage(error)) return error.message;
  const isRejected = error instanceof Database.SqliteError && error.code === "SQLITE_ERROR";
  return isRejected ? corrupt(folder, error.message).message : undefined;
}

/** Whether SQLite would drop commits that were synced. With normal durability, any power cut can leave gaps in the log. */
export function hasDamagedLog({ folder, durability }: Inspected, { log }: PageFile): boolean {
  return log.strandedCommits > TORN_COMMITS_MAX && (readMetaCopy(folder)?.get(DURABILITY_KEY) ?? durability) === "full";
}

/** The damage that SQLite would make worse by opening the file. */
function checkFiles(inspected: Inspected, pages: PageFile): void {
  const { folder, file } = inspected;
  if (fs.statSync(file).size === 0) {
    // SQLite would take it for a new database, and delete the write-ahead log.
    if (wasUsed(folder) || pages.log.pages > 0) throw corrupt(folder, "the file is empty");
  } else if (hasDamagedLog(inspected, pages)) throw corrupt(folder, "its write-ahead log has a damaged frame");
  else if (wasUsed(folder) && !pages.hasSoundHead()) throw corrupt(folder, "its header is damaged");
}

function checkDatabase({ folder, file }: Inspected): void {
  // A read-only connection neither applies the log nor removes it. So a peer that an error has stopped starts as after a
  // crash, and not as a copy that lacks its log.
  const readonly = fs.existsSync(`${file}-wal`) || readRepairRequest(folder) !== undefined;
  const database = new Database(file, { readonly, fileMustExist: true });
  using cleanup = new DisposableStack();
  cleanup.defer(() => database.close());
  database.pragma("cell_size_check = ON");
  checkStructure(database, folder);
  if (!wasUsed(folder)) return;
  checkMeta(database, folder);
  // This refuses the file of a later release, whose tables may differ.
  if (!hasNewestTables(database)) migrate(database, folder);
  // A store prepares its statements, which checks the schema's text, and verifies the peer's id.
  const connection = new Connection(database, folder, { reportsDamage: false });
  void new SqliteStore({ folder, connection, lock: { release: () => {} }, now: Date.now });
}

function checkStructure(database: Database.Database, folder: string): void {
  const finding = String(database.pragma("integrity_check(1)", { simple: true }));
  if (finding !== "ok") throw corrupt(folder, finding.split("\n").at(-1)!);
}

/** After the same start, the table and its copy differ only if one of its pages is stale. */
function checkMeta(database: Database.Database, folder: string): void {
  const tables = database.prepare("SELECT count(*) FROM sqlite_schema WHERE name IN ('meta', 'boot')").pluck().get();
  if (tables !== 2) throw corrupt(folder, "its schema is missing");
  const stored = new Map(database.prepare<[], [string, string]>(SELECT_COPIED).raw().all());
  if (!stored.has("peer_id")) throw corrupt(folder, "the peer's id is missing");
  if (!(Number(stored.get("schema_version")) > 0)) throw corrupt(folder, "its schema version is missing");
  const copy = readMetaCopy(folder);
  if (copy === undefined || copy.get(BOOT_KEY) !== stored.get(BOOT_KEY)) return;
  const differing = keysDecidedBy(copy).find((key) => copy.get(key) !== stored.get(key));
  if (differing !== undefined) throw corrupt(folder, `its value of ${differing} is outdated or damaged`);
}

function corrupt(folder: string, detail: string): StoreCorruptError {
  return new StoreCorruptError(`${path.join(folder, DATABASE_FILE)} is corrupt: ${detail}`);
}
