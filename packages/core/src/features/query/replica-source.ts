/**
 * Read-only access to the replica's database for the projection thread, over a separate connection.
 *
 * 1. Everything inside one `read` comes from one snapshot, so a document's record matches its rows.
 * 2. A `read` must be short, because it prevents the write-ahead log from being truncated.
 *
 * The statements here are those that are polled, or that go by document id. Content is read through the store.
 */
import path from "node:path";
import Database from "better-sqlite3";
import { isLost } from "@yarrow/replica";
import type { ArrivalSequence, BootRow, DocumentId } from "@yarrow/replica";
import { readUpdates } from "../../companions/read-stored.ts";
import { Connection, withOpaqueParameters } from "../../store/connection.ts";
import { reportIfDamage } from "../../store/damage-mark.ts";
import { DATABASE_FILE } from "../../store/database-file.ts";
import { sharePageCache } from "../../store/shared-page-cache.ts";
import { SqliteStore } from "../../store/sqlite-store.ts";
import { syncSnapshot } from "../../store/sync-file.ts";
import { LAST_SEQUENCE } from "../../store/totals.ts";

export interface SourceDocument {
  readonly id: DocumentId;
  readonly name: string;
  readonly incarnation: number;
  /** 32 hex digits. */
  readonly fingerprint: string;
  readonly lastSequence: ArrivalSequence;
  readonly lastArrivalMs: number;
  /** Stored bytes of the current incarnation. */
  readonly bytes: number;
}

const NO_FINGERPRINT = "0".repeat(32);
const DOCUMENT = `SELECT id, name, incarnation, lower(hex(fingerprint)) AS fingerprint, last_sequence AS lastSequence,
  last_arrival_ms AS lastArrivalMs, head_bytes + tail_bytes AS bytes FROM document`;

export class ReplicaSource {
  readonly #database: Database.Database;
  readonly #changes: Database.Statement<[number, number], { readonly sequence: number; readonly document: number }>;
  readonly #document: Database.Statement<[number], SourceDocument>;
  readonly #documentByName: Database.Statement<[string], SourceDocument>;
  readonly #documentsAfter: Database.Statement<[number, number], SourceDocument>;
  /** A store caches what it reads, so it is valid only for the current `read`. */
  #store: SqliteStore | undefined;

  /** Prepared once, because the archiver polls with them. */
  readonly #numbers = new Map<string, Database.Statement>();
  readonly #releaseCache: () => void;

  constructor(folder: string) {
    const database = new Database(path.join(folder, DATABASE_FILE), { readonly: true, fileMustExist: true });
    this.#database = database;
    try {
      database.pragma("query_only = ON");
      this.#changes = database.prepare(
        withOpaqueParameters("SELECT sequence, document FROM update_log WHERE sequence > ? ORDER BY sequence LIMIT ?"),
      );
    } catch (error) {
      // The first statement reads the schema, so a damaged file fails here. The thread lives on for other peers.
      database.close();
      throw error;
    }
    this.#document = database.prepare(`${DOCUMENT} WHERE id = ?`);
    this.#documentByName = database.prepare(`${DOCUMENT} WHERE name = ?`);
    this.#documentsAfter = database.prepare(withOpaqueParameters(`${DOCUMENT} WHERE id > ? ORDER BY id LIMIT ?`));
    this.#releaseCache = sharePageCache(database);
  }

  read<T>(body: () => T): T {
    this.#database.exec("BEGIN");
    try {
      syncSnapshot(this.#database.name, this.lastSequence());
      return body();
    } catch (error) {
      reportIfDamage(path.dirname(this.#database.name), error);
      throw error;
    } finally {
      this.#store = undefined;
      this.#database.exec("COMMIT");
    }
  }

  /** The last sequence that was committed. */
  lastSequence(): ArrivalSequence {
    return this.#number(`SELECT ${LAST_SEQUENCE} FROM totals`);
  }

  /** When the first log row after a sequence arrived. */
  arrivalMsAfter(after: ArrivalSequence): number | undefined {
    const sql = "SELECT arrived_ms FROM update_log WHERE sequence > ? ORDER BY sequence LIMIT 1";
    return this.#database.prepare<[number], number>(sql).pluck().get(after);
  }

  prunedThrough(): ArrivalSequence {
    return this.#number("SELECT value FROM meta WHERE key = 'pruned_through'");
  }

  listBoots(): BootRow[] {
    return this.#database
      .prepare<[], BootRow>(
        "SELECT epoch, first_sequence AS firstSequence, started_ms AS startedMs FROM boot ORDER BY number",
      )
      .all();
  }

  /** The log rows after a sequence with the document of each, oldest first. */
  changes(
    after: ArrivalSequence,
    limit: number,
  ): { readonly sequence: ArrivalSequence; readonly document: DocumentId }[] {
    return this.#changes.all(after, limit);
  }

  document(id: DocumentId): SourceDocument | undefined {
    return this.#document.get(id);
  }

  documentByName(name: string): SourceDocument | undefined {
    return this.#documentByName.get(name);
  }

  documentsAfter(id: DocumentId, limit: number): SourceDocument[] {
    return this.#documentsAfter.all(id, limit);
  }

  lastDocumentId(): DocumentId {
    return this.#number("SELECT max(id) FROM document");
  }

  /** See {@link readUpdates}. */
  parts(document: SourceDocument, after?: ArrivalSequence): Uint8Array[] | undefined {
    const store = (this.#store ??= this.#openStore());
    const row = document.fingerprint === NO_FINGERPRINT && store.readDocument(document.name);
    return row && isLost(row) ? undefined : readUpdates(store, document, after);
  }

  close(): void {
    this.#releaseCache();
    this.#database.close();
  }

  #openStore(): SqliteStore {
    const folder = path.dirname(this.#database.name);
    const connection = new Connection(this.#database, folder, { isLazy: true });
    return new SqliteStore({ folder, connection, lock: { release: () => {} }, now: () => 0 });
  }

  /** Runs a query that returns a single number. No row counts as 0. */
  #number(sql: string): number {
    if (!this.#numbers.has(sql)) this.#numbers.set(sql, this.#database.prepare(sql).pluck());
    return Number(this.#numbers.get(sql)!.get() ?? 0);
  }
}
