/** Prepared SQL statements for the `document` and `fence` tables. */
import { ERASURE_STEP } from "@yarrow/protocol";
import type { DocumentsQuery } from "@yarrow/replica";
import type { Command, Connection, Query } from "../connections/connection.ts";

export type StoredDocument = [
  id: number,
  name: string,
  key: Buffer,
  incarnation: number,
  fingerprint: Buffer,
  lastSequence: number,
  lastArrivalMs: number,
  tailBytes: number,
  headBytes: number,
  quarantined: number,
  fenceBytes: number,
  checksum: number,
];

/** The fence's columns are null if it has no row. */
export type FencedDocument = [...StoredDocument, fence: Buffer | null, fenceChecksum: number | null];

export const DOCUMENT_COLUMNS = `id, name, key, incarnation, fingerprint, last_sequence, last_arrival_ms, tail_bytes, head_bytes, quarantined,
  fence_bytes, document.checksum`;

/** Nearly every document has a fence, for its origin, and a second query for it would cost almost as much as the first. */
const SELECT_FENCED = `SELECT ${DOCUMENT_COLUMNS}, fence.ids, fence.checksum
  FROM document LEFT JOIN fence ON fence.document = document.id`;

/** Counts the living and the deleted documents in a range of names. */
export const COUNT_RANGE = `SELECT ifnull(sum(incarnation % 2 = 1), 0), ifnull(sum(incarnation > 0 AND incarnation % 2 = 0), 0)
  FROM document WHERE name >= ? AND name < ?`;

/** The tables that have an index by document. The newest log rows are in none of them (see `log-index.ts`). */
const OWNED_TABLES = ["fence", "checkpoint", "log_place", "ended", "snapshot", "pending"];

/** Selects an expression over the column `document` of everything that belongs to a document. */
function selectOwners(expression: string): string {
  const newest = "update_log WHERE sequence > (SELECT indexed FROM totals)";
  return [...OWNED_TABLES, newest].map((rows) => `SELECT ${expression} AS id FROM ${rows}`).join(" UNION ");
}

const MUTABLE = "fingerprint = ?, last_sequence = ?, last_arrival_ms = ?, tail_bytes = ?, head_bytes = ?, checksum = ?";

const FILTERS: Record<DocumentsQuery["include"], string> = {
  alive: "AND incarnation % 2 = 1",
  deleted: "AND incarnation > 0 AND incarnation % 2 = 0",
  all: "",
};

export class DocumentStatements {
  readonly readByName: Query<FencedDocument>;
  readonly readByKey: Query<FencedDocument>;
  readonly readById: Query<StoredDocument>;
  readonly listByKey: Query<FencedDocument>;
  readonly listById: Query<FencedDocument>;
  readonly listQuarantined: Query<[name: string]>;
  readonly countRange: Query<[alive: number, deleted: number]>;
  /** The highest id in any table, because a record can be lost while its other rows remain. */
  readonly lastId: Query<[number | null]>;
  readonly insert: Command;
  /** The fast path. It matches only if the columns that it does not update have the given values. */
  readonly update: Command;
  readonly updateAll: Command;
  readonly insertEnded: Command;
  /** Documents that still have rows from before their last erasure, with that erasure's incarnation. */
  readonly listUnerased: Query<[id: number, erasure: number]>;
  readonly listErased: Query<[id: number]>;
  readonly findErased: Query<[found: number]>;
  /** It leaves an equal row alone, so that the commit does not write its page. */
  readonly writeFence: Command;
  readonly deleteFence: Command;
  /** The highest incarnation, sequence and arrival time among a document's log rows and snapshots. */
  readonly recover: Query<[incarnation: number, sequence: number, arrivedMs: number]>;
  readonly recoverBytes: Query<[tailBytes: number, headBytes: number]>;
  readonly #connection: Connection;
  readonly #lists = new Map<string, Query<FencedDocument>>();

  constructor(connection: Connection) {
    this.#connection = connection;
    this.readByName = connection.query(`${SELECT_FENCED} WHERE name = ?`);
    this.countRange = connection.query(COUNT_RANGE);
    this.readByKey = connection.query(`${SELECT_FENCED} WHERE key = ?`);
    this.readById = connection.query(`SELECT ${DOCUMENT_COLUMNS} FROM document WHERE id = ?`);
    this.listByKey = connection.query(`${SELECT_FENCED} WHERE key > ? ORDER BY key LIMIT ?`);
    this.listById = connection.query(`${SELECT_FENCED} WHERE id > ? ORDER BY id LIMIT ?`);
    this.listQuarantined = connection.query("SELECT name FROM document WHERE quarantined = 1 ORDER BY name LIMIT ?");
    this.lastId = connection.query(
      `SELECT max(id) FROM (SELECT max(id) AS id FROM document UNION ${selectOwners("max(document)")})`,
    );
    this.insert = connection.command(
      `INSERT INTO document (id, name, key, incarnation, fingerprint, last_sequence, last_arrival_ms, tail_bytes, head_bytes,
         quarantined, fence_bytes, checksum) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
    );
    this.update = connection.command(
      `UPDATE document SET ${MUTABLE} WHERE id = ? AND incarnation = ? AND quarantined = ? AND fence_bytes = ?`,
    );
    this.updateAll = connection.command(
      `UPDATE document SET ${MUTABLE}, incarnation = ?, quarantined = ?, fence_bytes = ? WHERE id = ?`,
    );
    this.insertEnded = connection.command(
      "INSERT OR REPLACE INTO ended (document, incarnation, ended_ms) VALUES (?, ?, ?)",
    );
    this.listUnerased = connection.query(
      `SELECT DISTINCT d.id, d.incarnation - d.incarnation % ${ERASURE_STEP} AS erasure
       FROM ended e CROSS JOIN document d ON d.id = e.document WHERE e.incarnation < erasure`,
    );
    this.listErased = connection.query(`SELECT id FROM document WHERE incarnation >= ${ERASURE_STEP}`);
    this.findErased = connection.query(`SELECT 1 FROM document WHERE incarnation >= ${ERASURE_STEP} LIMIT 1`);
    this.writeFence = connection.command(
      `INSERT INTO fence (document, ids, checksum) VALUES (?, ?, ?)
       ON CONFLICT DO UPDATE SET ids = excluded.ids, checksum = excluded.checksum
       WHERE ids <> excluded.ids OR checksum <> excluded.checksum`,
    );
    this.deleteFence = connection.command("DELETE FROM fence WHERE document = ?");
    // The newest rows are not in the index table yet (see `log-index.ts`), so they are scanned.
    const rows = (columns: string): string =>
      `SELECT ${columns} FROM log_place p CROSS JOIN update_log l ON l.sequence = p.sequence WHERE p.document = @document
       UNION ALL SELECT ${columns} FROM update_log l WHERE l.sequence > (SELECT indexed FROM totals) AND l.document = @document`;
    this.recover = connection.query(
      `SELECT ifnull(max(incarnation), 0), ifnull(max(sequence), 0), ifnull(max(arrived_ms), 0) FROM (
         ${rows("l.incarnation, l.sequence, l.arrived_ms")}
         UNION ALL SELECT incarnation, sequence, 0 FROM snapshot WHERE document = @document)`,
    );
    this.recoverBytes = connection.query(
      `WITH head AS (SELECT sequence, length(content) AS size FROM snapshot
         WHERE document = @document AND incarnation = @incarnation AND kind = 'head')
       SELECT ifnull((SELECT sum(size) FROM (${rows("l.incarnation, l.sequence, length(l.segments) AS size")})
           WHERE incarnation = @incarnation AND sequence > ifnull((SELECT sequence FROM head), 0)), 0),
         ifnull((SELECT size FROM head), 0)`,
    );
  }

  /** The number of records, as the table or one of its indexes has it. */
  count(source: "NOT INDEXED" | "INDEXED BY document_key" | "INDEXED BY document_name"): number {
    // Without the condition, SQLite would count the smallest index instead.
    return this.#connection.query<[number]>(`SELECT count(*) FROM document ${source} WHERE id + 0 > 0`).get()?.[0] ?? 0;
  }

  hasDocuments(count: number): boolean {
    // The first query reads no row, and is right unless a record has never had content.
    return ["", "WHERE incarnation > 0"].some(
      (filter) => this.#connection.query<[number]>(`SELECT count(*) FROM document ${filter}`).get()?.[0] === count,
    );
  }

  /** The ids that have rows but no record. */
  listOrphans(): number[] {
    const sql = `${selectOwners("document")} EXCEPT SELECT id FROM document NOT INDEXED`;
    return this.#connection
      .query<[id: number]>(sql)
      .all()
      .map(([id]) => id);
  }

  /** The query's parameters are the start name, the exclusive end name if `end` is set, and the row limit. */
  list(include: DocumentsQuery["include"], start: "from" | "after", end: boolean): Query<FencedDocument> {
    const order = start === "from" ? ">=" : ">";
    const sql = `${SELECT_FENCED} WHERE name ${order} ? ${end ? "AND name < ?" : ""} ${FILTERS[include]}
      ORDER BY name LIMIT ?`;
    return this.#lists.getOrInsertComputed(sql, () => this.#connection.query<FencedDocument>(sql));
  }
}
