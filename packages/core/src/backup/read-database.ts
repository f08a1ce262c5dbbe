/** Reads the metadata for a backup manifest from a database file that is not in use, without writing to it. */
import Database from "better-sqlite3";
import type { ClusterId, PeerId } from "@yarrow/protocol";
import { toHex } from "@yarrow/protocol";
import { Inspector, RESERVED_PREFIX, endOfPrefix } from "@yarrow/replica";
import { Connection } from "../store/connections/connection.ts";
import { COUNT_RANGE } from "../store/tables/document-statements.ts";
import { unsealId } from "../store/tables/identity-table.ts";
import { SqliteStore } from "../store/sqlite-store.ts";
import { LAST_SEQUENCE, LOG_ROWS } from "../store/tables/totals.ts";
import type { BackupManifest } from "../api/backup.ts";

export type DatabaseFacts = Pick<
  BackupManifest,
  "schema" | "peerId" | "clusterId" | "epoch" | "lastSequence" | "documents" | "logRows" | "root" | "unreadable"
>;

type DocumentCounts = BackupManifest["documents"];

const UNREADABLE_NAMED_MAX = 100;

/** Opens a file that no process is writing, without leaving a journal next to it. */
export function openAtRest(file: string): Database.Database & Disposable {
  const database = new Database(file, { readonly: true, fileMustExist: true });
  return Object.assign(database, { [Symbol.dispose]: () => void database.close() });
}

export function readFacts(database: Database.Database): DatabaseFacts {
  const meta = new Map(database.prepare<[], [string, string]>("SELECT key, value FROM meta").raw(true).all());
  const totals = database
    .prepare<[], [number, number, number, number, number, number]>(
      `SELECT ${LAST_SEQUENCE}, alive, deleted, pending, quarantined, ${LOG_ROWS} FROM totals`,
    )
    .raw(true)
    .get();
  const [lastSequence, alive, deleted, pending, quarantined, logRows] = totals ?? [0, 0, 0, 0, 0, 0];
  const clusterId = unsealId(meta.get("cluster_id") ?? "") as ClusterId | undefined;
  return {
    schema: readSchema(database),
    peerId: (unsealId(meta.get("peer_id") ?? "") ?? "") as PeerId,
    clusterId,
    epoch: database.prepare<[], string>("SELECT epoch FROM boot ORDER BY number DESC LIMIT 1").pluck().get(),
    lastSequence,
    documents: recountDocuments(database, { alive, deleted, pending, quarantined }),
    logRows,
    ...(clusterId === undefined ? { root: undefined } : inspect(database, clusterId)),
  };
}

/**
 * Counts documents as the status does. The stored totals, and the counts in some manifests, include the
 * internal documents that hold versions, authors and revocations. If damage prevents counting, the result is `stored`.
 */
export function recountDocuments(database: Database.Database, stored: DocumentCounts): DocumentCounts {
  const count = (sql: string, ...range: string[]): [alive: number, deleted: number] =>
    database
      .prepare<string[], [number, number]>(sql)
      .raw(true)
      .get(...range)!;
  try {
    const [alive, deleted] = count("SELECT alive, deleted FROM totals");
    const [reservedAlive, reservedDeleted] = count(COUNT_RANGE, RESERVED_PREFIX, endOfPrefix(RESERVED_PREFIX)!);
    return { ...stored, alive: alive - reservedAlive, deleted: deleted - reservedDeleted };
  } catch {
    return stored;
  }
}

/** Returns 0 if the database has no schema version. */
function readSchema(database: Database.Database): number {
  const read = "SELECT value FROM meta WHERE key = 'schema_version'";
  return Number(database.prepare<[], string>(read).pluck().get() ?? 0);
}

/** Reads the document records. The fingerprint is undefined if damaged rows would need repairing first. */
function inspect(database: Database.Database, clusterId: ClusterId): Pick<DatabaseFacts, "root" | "unreadable"> {
  try {
    const connection = new Connection(database, database.name);
    const lock = { release: () => {} };
    const store = new SqliteStore({ folder: database.name, connection, lock, now: () => 0 });
    const unreadable = store.lost.list(UNREADABLE_NAMED_MAX);
    return { root: toHex(new Inspector(store, clusterId).sum()), ...(unreadable.length > 0 && { unreadable }) };
  } catch {
    return { root: undefined };
  }
}
