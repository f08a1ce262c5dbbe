/** The storage layer of `query.db`: document rows, the full-text indexes, and the projection's position in the log. */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import type { ArrivalSequence, DocumentId, DocumentRow, ReadableContent } from "@yarrow/replica";
import { removeSync } from "../../base/files/held-files.ts";
import { sharePageCache } from "../../store/connections/shared-page-cache.ts";
import {
  convertToIncremental,
  countFreePages,
  createIncremental,
  isIncremental,
} from "../../store/disk-space/vacuum.ts";
import { createDataFile } from "../../base/files/private-file.ts";
import { FieldValues, indexedPaths, replaceIndexes } from "./field-index.ts";
import { FULL_TEXT_TABLES, compactIndexes, purgeIndexes } from "./index-merge.ts";
import { PROJECTION_FILE, PROJECTION_SCHEMA, PROJECTION_VERSION } from "./projection-schema.ts";
import { CLEANUP_STEP_PAGES } from "./query-limits.ts";
import { TextIndexes, markUnfilled, readVersion } from "./text-indexes.ts";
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

export class ProjectionTable {
  readonly textIndexes: TextIndexes;
  readonly #database: Database.Database;
  readonly #sequenceOf: Database.Statement<[number], number>;
  readonly #write: Database.Statement;
  readonly #remove: Database.Statement;
  readonly #writeAttributes: Database.Statement<[DocumentId, string]>;
  readonly #removeAttributes: Database.Statement<[DocumentId]>;
  readonly #moveTo: Database.Statement;
  readonly #releaseCache: () => void;
  #fields: FieldValues;
  #position: ProjectionPosition | undefined;

  /** Opens the file, and recreates it if it cannot be used as it is. Throws SQLite's error if it is damaged. */
  constructor(folder: string) {
    const file = path.join(folder, PROJECTION_FILE);
    let database = open(file);
    const { version, hasUnfilled } = readVersion(database);
    if (version !== storedVersion() || hasUpgradeTasks(database)) {
      database.close();
      removeProjection(folder);
      database = open(file);
      createSchema(database, version !== 0 && !hasUnfilled);
    }
    this.#database = database;
    this.#sequenceOf = database.prepare<[number], number>("SELECT sequence FROM documents WHERE id = ?").pluck();
    this.#write = database.prepare(
      `INSERT INTO documents (id, name, incarnation, fingerprint, bytes, changed_at, sequence, error, kinds, body, text)
       VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
       ON CONFLICT (id) DO UPDATE SET incarnation = excluded.incarnation, fingerprint = excluded.fingerprint,
         bytes = excluded.bytes, changed_at = excluded.changed_at, sequence = excluded.sequence, error = excluded.error,
         kinds = excluded.kinds, body = excluded.body, text = excluded.text`,
    );
    this.#remove = database.prepare("DELETE FROM documents WHERE id = ?");
    this.#writeAttributes = database.prepare("INSERT OR REPLACE INTO shown_attributes VALUES (?, ?)");
    this.#removeAttributes = database.prepare("DELETE FROM shown_attributes WHERE id = ?");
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
    return this.textIndexes.read(id)?.name;
  }

  /**
   * Throws SQLITE_CONSTRAINT_CHECK, and writes nothing, if SQLite cannot parse the body as JSON. An incomplete document has
   * both a body and an error, which leaves finds to the store.
   */
  write(row: DocumentRow, content: ReadableContent | ProjectionError): void {
    const { id, name, incarnation, lastArrivalMs, lastSequence } = row;
    const fingerprint = row.fingerprint.toHex();
    const bytes = row.headBytes + row.tailBytes;
    const readable = typeof content === "string" ? undefined : content;
    const error = typeof content === "string" ? content : row.quarantined ? "incomplete" : null;
    const before = this.textIndexes.read(id);
    const { kinds = null, body = null, text = "", attributes = "" } = readable ?? {};
    const fields = before && this.#fields.read(id);
    this.#write.run(id, name, incarnation, fingerprint, bytes, lastArrivalMs, lastSequence, error, kinds, body, text);
    this.#fields.update(id, fields, this.#fields.read(id));
    if (attributes !== (before?.attributes ?? "")) this.#setAttributes(id, attributes);
    this.textIndexes.update(id, before, { name, text, attributes });
  }

  remove(id: DocumentId): void {
    const before = this.textIndexes.read(id);
    if (before === undefined) return;
    this.textIndexes.update(id, before, undefined);
    this.#fields.update(id, this.#fields.read(id), undefined);
    this.#removeAttributes.run(id);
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
    for (const table of FULL_TEXT_TABLES) this.#database.exec(`INSERT INTO ${table} (${table}) VALUES ('delete-all')`);
    for (const table of ["documents", "field_values", "shown_attributes", "search_fields", "projection"])
      this.#database.exec(`DELETE FROM ${table}`);
    this.#position = undefined;
  }

  /** See {@link purgeIndexes}. */
  purgeIndexes(): Generator<void, boolean, void> {
    return purgeIndexes(this.#database);
  }

  /**
   * Merges the indexes and returns free pages to the file system. It yields between transactions, and needs space only
   * for the log of one. Returns false if the disk is too full to give the file incremental vacuum, which this needs.
   */
  *shrink(): Generator<void, boolean, void> {
    const database = this.#database;
    for (const _ of compactIndexes(database)) yield this.#checkpoint();
    if (!isIncremental(database) && !convertToIncremental(database)) return false;
    for (let left = countFreePages(database); left > 0; left -= CLEANUP_STEP_PAGES) {
      database.exec(`PRAGMA incremental_vacuum(${CLEANUP_STEP_PAGES})`);
      yield this.#checkpoint();
    }
    return true;
  }

  /** Checkpoints and truncates the write-ahead log. Returns false at once while a query still uses it. */
  emptyLog(): boolean {
    this.#database.pragma("busy_timeout = 0");
    try {
      const [row] = this.#database.pragma("wal_checkpoint(truncate)") as { readonly busy: number }[];
      return row?.busy === 0;
    } finally {
      this.#database.pragma(`busy_timeout = ${BUSY_TIMEOUT_MS}`);
    }
  }

  close(): void {
    this.#releaseCache();
    this.#database.close();
  }

  #checkpoint(): void {
    this.#database.pragma("wal_checkpoint(passive)");
  }

  #setAttributes(id: DocumentId, attributes: string): void {
    if (attributes === "") this.#removeAttributes.run(id);
    else this.#writeAttributes.run(id, attributes);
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

/** A file with a row in `upgrade_tasks` may lack attributes, and may have erased words in its free space. */
function hasUpgradeTasks(database: Database.Database): boolean {
  return database.prepare("SELECT 1 FROM upgrade_tasks").get() !== undefined;
}

/** Closes the database if this fails, as it does on a full disk. The thread lives on for other peers. */
function createSchema(database: Database.Database, keepsTextIndexes: boolean): void {
  const create = (): void => {
    database.exec(`${PROJECTION_SCHEMA} PRAGMA user_version = ${storedVersion()}`);
    if (!keepsTextIndexes) markUnfilled(database);
  };
  try {
    database.transaction(create).immediate();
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
