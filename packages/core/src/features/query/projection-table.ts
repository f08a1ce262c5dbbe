/** The storage layer of `query.db`: document rows, the full-text indexes, and the projection's position in the log. */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import type { ArrivalSequence, DocumentId, DocumentRow, ReadableContent } from "@yarrow/replica";
import { removeSync } from "../../base/files/held-files.ts";
import { FreeSpaceScrubber } from "../../store/scrubbing/free-space-scrub.ts";
import { sharePageCache } from "../../store/connections/shared-page-cache.ts";
import {
  convertToIncremental,
  countFreePages,
  createIncremental,
  isIncremental,
} from "../../store/disk-space/vacuum.ts";
import { createDataFile } from "../../base/files/private-file.ts";
import { FieldValues, indexedPaths, replaceIndexes } from "./field-index.ts";
import { PROJECTION_FILE, PROJECTION_SCHEMA, PROJECTION_VERSION } from "./projection-schema.ts";
import { TEXT_INDEXES, TextIndexes, markUnfilled, readVersion } from "./text-indexes.ts";
import type { DocumentText } from "./text-indexes.ts";
import { hasDictionaries } from "./words.ts";

/**
 * It is negative without the dictionaries of ICU, so that installing them rebuilds the index. It is no constant, because
 * loading ICU's list of locales would slow the start of every peer.
 */
export function storedVersion(): number {
  return hasDictionaries() ? PROJECTION_VERSION : -PROJECTION_VERSION;
}

/** How far the projection has caught up. */
export interface ProjectionPosition {
  /**
   * The change feed cursor of the newest snapshot that was read, because documents can be ahead of `sequence`. It shows
   * whether this file still belongs to the replica's current history.
   */
  readonly cursor: string;
  /** All changes up to this sequence are projected. */
  readonly sequence: ArrivalSequence;
  /** The last document id visited by the running sweep. Undefined once the projection is complete. */
  readonly sweptThrough: DocumentId | undefined;
}

/** Why a document has no body. */
export type ProjectionError = "too large" | "damaged" | "unreadable";

/** The write-ahead log is truncated to this size after a checkpoint. */
const JOURNAL_BYTES_MAX = 64 * 1024 * 1024;
const BUSY_TIMEOUT_MS = 5_000;
/** The pages that one transaction merges or frees while the file shrinks. Its log is all the space that this needs. */
const SHRINK_STEP_PAGES = 256;

const TOO_FULL = "the disk is too full. Stop the peer and delete the file, which the next query rebuilds.";

export class ProjectionTable {
  readonly textIndexes: TextIndexes;
  readonly #database: Database.Database;
  readonly #find: Database.Statement<[number], DocumentText>;
  readonly #sequenceOf: Database.Statement<[number], number>;
  readonly #write: Database.Statement;
  readonly #remove: Database.Statement;
  readonly #moveTo: Database.Statement;
  readonly #releaseCache: () => void;
  #fields: FieldValues;
  #position: ProjectionPosition | undefined;

  /** Opens the file, and recreates it if it has another version. Throws SQLite's error if it is damaged. */
  constructor(folder: string) {
    const file = path.join(folder, PROJECTION_FILE);
    let database = open(file);
    const { version, hasUnfilled } = readVersion(database);
    if (version !== storedVersion()) {
      database.close();
      removeProjection(folder);
      database = open(file);
      createSchema(database, version !== 0 && !hasUnfilled);
    }
    this.#database = database;
    this.#find = database.prepare("SELECT id, name, text FROM documents WHERE id = ?");
    this.#sequenceOf = database.prepare<[number], number>("SELECT sequence FROM documents WHERE id = ?").pluck();
    this.#write = database.prepare(
      `INSERT INTO documents (id, name, incarnation, fingerprint, bytes, changed_at, sequence, error, kinds, body, text)
       VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
       ON CONFLICT (id) DO UPDATE SET incarnation = excluded.incarnation, fingerprint = excluded.fingerprint,
         bytes = excluded.bytes, changed_at = excluded.changed_at, sequence = excluded.sequence, error = excluded.error,
         kinds = excluded.kinds, body = excluded.body, text = excluded.text`,
    );
    this.#remove = database.prepare("DELETE FROM documents WHERE id = ?");
    this.textIndexes = new TextIndexes(database);
    this.#moveTo = database.prepare(
      "INSERT OR REPLACE INTO projection (id, cursor, sequence, swept_through) VALUES (1, ?, ?, ?)",
    );
    this.#fields = new FieldValues(database, indexedPaths(database));
    this.#position = this.#readPosition();
    this.#releaseCache = sharePageCache(database);
  }

  /** Undefined if nothing has been projected yet. */
  get position(): ProjectionPosition | undefined {
    return this.#position;
  }

  transaction(body: () => void): void {
    try {
      this.#database.transaction(body).immediate();
    } catch (error) {
      this.#position = this.#readPosition();
      throw error;
    }
  }

  /** The sequence at which a document was last projected, or undefined if it is not in the table. */
  sequenceOf(id: DocumentId): ArrivalSequence | undefined {
    return this.#sequenceOf.get(id);
  }

  nameOf(id: DocumentId): string | undefined {
    return this.#find.get(id)?.name;
  }

  /**
   * Throws SQLITE_CONSTRAINT_CHECK, and writes nothing, if SQLite cannot parse the body as JSON. An incomplete document has
   * both a body and an error, which leaves finds to the store.
   */
  write(row: DocumentRow, content: ReadableContent | ProjectionError): void {
    const { id, name, incarnation, lastArrivalMs, lastSequence } = row;
    const [fingerprint, bytes] = [Buffer.from(row.fingerprint).toString("hex"), row.headBytes + row.tailBytes];
    const readable = typeof content === "string" ? undefined : content;
    const error = typeof content === "string" ? content : row.quarantined ? "incomplete" : null;
    const text = readable?.text ?? "";
    const before = this.#find.get(id);
    const { kinds = null, body = null } = readable ?? {};
    const fields = before && this.#fields.read(id);
    this.#write.run(id, name, incarnation, fingerprint, bytes, lastArrivalMs, lastSequence, error, kinds, body, text);
    this.#fields.update(id, fields, this.#fields.read(id));
    this.textIndexes.update(id, before, { id, name, text });
  }

  remove(id: DocumentId): void {
    const before = this.#find.get(id);
    if (before === undefined) return;
    this.textIndexes.update(id, before, undefined);
    this.#fields.update(id, this.#fields.read(id), undefined);
    this.#remove.run(id);
  }

  moveTo(position: ProjectionPosition): void {
    this.#moveTo.run(position.cursor, position.sequence, position.sweptThrough ?? null);
    this.#position = position;
  }

  /** Removes all rows if they were projected for other names; see `ServedNames.checksum`. */
  requireScope(checksum: number): void {
    if (this.#database.pragma("application_id", { simple: true }) === checksum) return;
    this.transaction(() => {
      this.clear();
      this.#database.pragma(`application_id = ${checksum}`);
    });
  }

  /** Creates the indexes for finding records by these fields, and drops those on other fields. */
  requireIndexes(paths: readonly string[]): void {
    this.transaction(() => replaceIndexes(this.#database, paths));
    this.#fields = new FieldValues(this.#database, paths);
  }

  /** Removes all rows. */
  clear(): void {
    this.#commandIndexes("delete-all");
    this.#database.exec("DELETE FROM documents; DELETE FROM field_values; DELETE FROM projection;");
    this.#position = undefined;
  }

  /** Merges the full-text indexes. Removed words stay in their segments until they are merged. */
  mergeIndex(): void {
    this.#commandIndexes("optimize");
  }

  /**
   * Drops removed words from the indexes and returns free pages to the file system. It yields between transactions, and
   * returns the reason if free space remains.
   */
  *shrink(): Generator<void, string | undefined, void> {
    const database = this.#database;
    const changes = database.prepare<[], number>("SELECT total_changes()").pluck();
    try {
      for (const index of TEXT_INDEXES) {
        // A negative count starts a merge of all segments. A step with fewer than two changes found nothing to do.
        for (let pages = -SHRINK_STEP_PAGES; ; pages = SHRINK_STEP_PAGES) {
          const before = changes.get()!;
          database.exec(`INSERT INTO ${index} (${index}, rank) VALUES ('merge', ${pages})`);
          if (changes.get()! - before < 2) break;
          yield this.#checkpoint();
        }
      }
      if (!isIncremental(database) && !convertToIncremental(database)) return TOO_FULL;
      for (let left = countFreePages(database); left > 0; left -= SHRINK_STEP_PAGES) {
        database.exec(`PRAGMA incremental_vacuum(${SHRINK_STEP_PAGES})`);
        yield this.#checkpoint();
      }
      return this.emptyLog() ? undefined : "a query is reading it. Compact again when that has finished.";
    } catch (error) {
      if (error instanceof Database.SqliteError && error.code === "SQLITE_FULL") return TOO_FULL;
      throw error;
    }
  }

  /** Checkpoints and truncates the write-ahead log. Returns false while a query still reads an older snapshot. */
  emptyLog(): boolean {
    const [row] = this.#database.pragma("wal_checkpoint(truncate)") as { readonly busy: number }[];
    return row?.busy === 0;
  }

  close(): void {
    this.#releaseCache();
    this.#database.close();
  }

  #checkpoint(): void {
    this.#database.pragma("wal_checkpoint(passive)");
  }

  #commandIndexes(command: "delete-all" | "optimize"): void {
    for (const index of TEXT_INDEXES) this.#database.exec(`INSERT INTO ${index} (${index}) VALUES ('${command}')`);
  }

  #readPosition(): ProjectionPosition | undefined {
    const row = this.#database
      .prepare<[], [cursor: string, sequence: number, sweptThrough: number | null]>(
        "SELECT cursor, sequence, swept_through FROM projection",
      )
      .raw(true)
      .get();
    return row && { cursor: row[0], sequence: row[1], sweptThrough: row[2] ?? undefined };
  }
}

export function hasProjection(folder: string): boolean {
  return fs.existsSync(path.join(folder, PROJECTION_FILE));
}

/** Removes the file and its journals. This process must not have it open. */
export function removeProjection(folder: string): void {
  for (const suffix of ["", "-wal", "-shm"]) removeSync(path.join(folder, PROJECTION_FILE + suffix), { force: true });
}

/**
 * Overwrites the free space that may still contain removed content. VACUUM is avoided because it needs disk space for
 * two more copies. The file must be closed and its write-ahead log empty.
 */
export function wipeProjection(folder: string): void {
  if (!wipeFile(path.join(folder, PROJECTION_FILE))) removeProjection(folder);
}

/** Returns false if this file's format does not allow scrubbing. */
function wipeFile(name: string): boolean {
  const file = fs.openSync(name, "r+");
  try {
    const leftovers = new FreeSpaceScrubber(file);
    if (!leftovers.isFit) return false;
    leftovers.wipe([], 1, Infinity);
    fs.fdatasyncSync(file);
    return true;
  } finally {
    fs.closeSync(file);
  }
}

/** Closes the database if this fails, as it does on a full disk. The thread lives on for other peers. */
function createSchema(database: Database.Database, keepsTextIndexes: boolean): void {
  try {
    database.exec(`BEGIN; ${PROJECTION_SCHEMA} PRAGMA user_version = ${storedVersion()}`);
    if (!keepsTextIndexes) markUnfilled(database);
    database.exec("COMMIT");
  } catch (error) {
    database.close();
    throw error;
  }
}

function open(file: string): Database.Database {
  createDataFile(file);
  const database = new Database(file, { timeout: BUSY_TIMEOUT_MS });
  try {
    createIncremental(database);
    database.pragma("journal_mode = WAL");
    // Commits lost in a power failure are projected again, because the position is stored in the same transactions.
    database.pragma("synchronous = NORMAL");
    database.pragma(`journal_size_limit = ${JOURNAL_BYTES_MAX}`);
    database.pragma("trusted_schema = OFF");
    database.pragma("cell_size_check = ON");
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}
