/**
 * Copies the sound rows of a damaged database into a new one. A record is recognized by its column types and its
 * checksum, not by its tree, so neither the old schema nor the pages above it are needed.
 *
 * Content goes straight into its table. What only describes documents goes into the attached database `old`, as evidence
 * for `identify-documents.ts`. Of two versions of a row, the newer wins.
 */
import { hash } from "node:crypto";
import type Database from "better-sqlite3";
import { BOOTS_MAX } from "@yarrow/replica";
import { checksumOf, textSeed } from "../store/damage/checksum.ts";
import type { StoredDocument } from "../store/tables/document-statements.ts";
import { isSoundDocument } from "../store/tables/document-table.ts";
import { logSeed } from "../store/tables/log-table.ts";
import { snapshotSeed } from "../store/tables/snapshot-table.ts";
import { isSoundTotals } from "../store/tables/totals.ts";
import type { TotalsRow } from "../store/tables/totals.ts";
import type { StoredRecord, Value } from "./page-records.ts";
import { SCHEMA } from "./page-survey.ts";
import type { PageSurvey } from "./page-survey.ts";

/** A column without a type cannot use its index for a comparison with an INTEGER column, which makes joins quadratic. */
const EVIDENCE = `
CREATE TABLE old.record (id INTEGER PRIMARY KEY, name, incarnation, fingerprint, last_sequence, last_arrival_ms,
  tail_bytes, head_bytes, quarantined, fence_bytes);
CREATE TABLE old.name (id INTEGER, name, incarnation, PRIMARY KEY (id, name)) WITHOUT ROWID;
CREATE TABLE old.key (id INTEGER, key, PRIMARY KEY (id, key)) WITHOUT ROWID;
CREATE TABLE old.place (document INTEGER, incarnation INTEGER, sequence INTEGER,
  PRIMARY KEY (document, incarnation, sequence)) WITHOUT ROWID;
CREATE TABLE old.ending (document INTEGER, incarnation INTEGER, ended_ms,
  PRIMARY KEY (document, incarnation)) WITHOUT ROWID;
CREATE TABLE old.start (document INTEGER, incarnation INTEGER, kind TEXT,
  PRIMARY KEY (document, incarnation, kind)) WITHOUT ROWID;
CREATE TABLE old.waiting (document INTEGER, id INTEGER, PRIMARY KEY (document, id)) WITHOUT ROWID;
CREATE TABLE old.item (key, digest, PRIMARY KEY (key, digest)) WITHOUT ROWID;
CREATE TABLE old.value (key PRIMARY KEY, value, page) WITHOUT ROWID;
`;

/** The layout of an item in a leaf of the set tree. */
const KEY_BYTES = 8;
const ITEM_BYTES = 24;

export const SNAPSHOT_INDEX = "sqlite_autoindex_snapshot_1";

interface Salvage {
  /** The newest sound totals, if any. */
  readonly totals: TotalsRow | undefined;
}

interface Kind {
  readonly trees: readonly string[];
  /** Returns false if the record fails its checksum. */
  readonly take: (values: never, rowid: number, page: number) => boolean;
}

/** Call it in a transaction. */
export function salvageRows(survey: PageSurvey, database: Database.Database): Salvage {
  database.exec(EVIDENCE);
  const found: { totals: TotalsRow | undefined } = { totals: undefined };
  const kinds = new Map(Object.entries({ ...contentKinds(database), ...evidenceKinds(database, found) }));
  survey.readRecords(({ shape, values, rowid, isCut }: StoredRecord, page) => {
    const kind = kinds.get(shape);
    return kind !== undefined && !isCut && kind.take(values as never, rowid, page) ? kind.trees : [];
  });
  database.exec(`DELETE FROM boot WHERE number <= (SELECT max(number) FROM boot) - ${BOOTS_MAX}`);
  return found;
}

export function keyOf(name: string): Buffer {
  return hash("sha256", name, "buffer").subarray(0, KEY_BYTES);
}

function contentKinds(database: Database.Database): Record<string, Kind> {
  const log = writer(database, "INSERT OR IGNORE INTO update_log VALUES (?, ?, ?, ?, ?, ?)");
  const snapshot = writer(
    database,
    `INSERT OR REPLACE INTO snapshot SELECT NULL, * FROM (SELECT ? AS d, ? AS i, ? AS k, ? AS s, ?, ?, ?, ?)
     WHERE NOT EXISTS (SELECT 1 FROM snapshot WHERE document = d AND incarnation = i AND kind = k AND sequence >= s)`,
  );
  // A fence only grows.
  const fence = writer(
    database,
    `INSERT INTO fence VALUES (?, ?, ?)
     ON CONFLICT DO UPDATE SET ids = excluded.ids, checksum = excluded.checksum WHERE length(excluded.ids) > length(ids)`,
  );
  const pending = writer(database, "INSERT OR IGNORE INTO pending VALUES (?, ?, ?, ?)");
  const address = writer(database, "INSERT OR IGNORE INTO peer_address VALUES (?, ?, ?, ?)");
  const boot = writer(database, "INSERT OR IGNORE INTO boot VALUES (?, ?, ?, ?)");
  return {
    "table niiiib": {
      trees: ["update_log"],
      take: (
        [, document, incarnation, ms, checksum, bytes]: [null, number, number, number, number, Buffer],
        sequence,
      ) =>
        checksumOf(bytes, logSeed(sequence, document, incarnation, ms)) === checksum &&
        log(sequence, document, incarnation, ms, checksum, bytes),
    },
    "table niitiibib": {
      trees: ["snapshot"],
      take: ([, ...row]: [null, number, number, string, number, number, Buffer, number, Buffer]) => {
        const [document, incarnation, kind, sequence, vectorChecksum, vector, checksum, content] = row;
        const seed = snapshotSeed(document, incarnation, sequence);
        const isSound = checksumOf(vector, seed) === vectorChecksum && checksumOf(content, seed) === checksum;
        return isSound && (kind === "head" || kind === "base") && snapshot(...row);
      },
    },
    "table nbi": {
      trees: ["fence"],
      take: ([, ids, checksum]: [null, Buffer, number], id) =>
        checksumOf(ids, id) === checksum && fence(id, ids, checksum),
    },
    "table niib": {
      trees: ["pending"],
      take: ([, document, checksum, bytes]: [null, number, number, Buffer], id) =>
        checksumOf(bytes, document) === checksum && pending(id, document, checksum, bytes),
    },
    "index tiib": {
      trees: ["peer_address"],
      take: (row: [string, number, number, Buffer]) =>
        checksumOf(row[3], textSeed(row[0])) === row[2] && address(...row),
    },
    "table ntii": {
      trees: ["boot"],
      take: ([, ...row]: [null, string, number, number], number) =>
        /^[0-9a-f]{1,32}$/.test(row[0]) && boot(number, ...row),
    },
    // These are rebuilt, or are of no further use.
    "table nibi": skipped("checkpoint"),
    "table nitiiib": skipped("damaged"),
    "table tttit": skipped(SCHEMA),
    "table tttin": skipped(SCHEMA),
    "index ti": skipped("document_quarantined"),
  };
}

function evidenceKinds(database: Database.Database, found: { totals: TotalsRow | undefined }): Record<string, Kind> {
  const record = writer(
    database,
    `INSERT OR REPLACE INTO old.record SELECT * FROM (SELECT ? AS n, ?, ? AS i, ?, ? AS s, ?, ?, ?, ?, ? AS f)
     WHERE NOT EXISTS (SELECT 1 FROM old.record WHERE id = n AND (incarnation, last_sequence, fence_bytes) >= (i, s, f))`,
  );
  const name = writer(
    database,
    "INSERT INTO old.name VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET incarnation = max(incarnation, excluded.incarnation)",
  );
  const key = writer(database, "INSERT OR IGNORE INTO old.key VALUES (?, ?)");
  const place = writer(database, "INSERT OR IGNORE INTO old.place VALUES (?, ?, ?)");
  const ending = writer(database, "INSERT OR IGNORE INTO old.ending VALUES (?, ?, ?)");
  const start = writer(database, "INSERT OR IGNORE INTO old.start VALUES (?, ?, ?)");
  const waiting = writer(database, "INSERT OR IGNORE INTO old.waiting VALUES (?, ?)");
  const item = writer(database, "INSERT OR IGNORE INTO old.item VALUES (?, ?)");
  const value = writer(database, "INSERT OR IGNORE INTO old.value VALUES (?, ?, ?)");
  return {
    "table ntbibiiiiiii": {
      trees: ["document"],
      take: ([, ...rest]: StoredDocument, id) => {
        const [ownName, ownKey, ...state] = rest;
        // The checksum covers neither the name nor the key, but each proves the other.
        const isNamed = keyOf(ownName).equals(ownKey);
        if (!isNamed) {
          name(id, ownName, 0);
          key(id, ownKey);
        }
        if (isSoundDocument([id, ...rest]))
          return record(id, isNamed ? ownName : null, ...state.slice(0, -1)) && isNamed;
        if (isNamed) name(id, ownName, 0);
        return false;
      },
    },
    "index tii": {
      trees: ["document_name"],
      take: ([text, incarnation, id]: [string, number, number]) => name(id, text, incarnation),
    },
    "index bi": { trees: ["document_key"], take: ([bytes, id]: [Buffer, number]) => key(id, bytes) },
    "index iiii": { trees: ["log_place"], take: (row: number[]) => place(...row.slice(0, 3)) },
    "index iiti": { trees: [SNAPSHOT_INDEX], take: (row: Value[]) => start(...row.slice(0, 3)) },
    "index ii": { trees: ["pending_document"], take: (row: number[]) => waiting(...row) },
    // The index has the table's columns in another order. No id or incarnation comes close to a time.
    "index iii": {
      trees: ["ended", "ended_time"],
      take: ([a, b, c]: [number, number, number]) => (a > c ? ending(b, c, a) : ending(a, b, c)),
    },
    "index tib": {
      trees: ["bucket"],
      take: ([path, checksum, items]: [string, number, Buffer]) => {
        if (checksumOf(items, textSeed(path)) !== checksum) return false;
        for (let at = 0; at + ITEM_BYTES <= items.length; at += ITEM_BYTES)
          item(items.subarray(at, at + KEY_BYTES), items.subarray(at + KEY_BYTES, at + ITEM_BYTES));
        return true;
      },
    },
    "index tt": { trees: ["meta"], take: (row: [string, string], _, page) => value(...row, page) },
    "table niiiiiiii": {
      trees: ["totals"],
      take: ([, ...row]: [null, ...TotalsRow]) => {
        if (!isSoundTotals(row)) return false;
        if (row[0] >= (found.totals?.[0] ?? 0)) found.totals = row;
        return true;
      },
    },
  };
}

function skipped(tree: string): Kind {
  return { trees: [tree], take: () => true };
}

function writer(database: Database.Database, sql: string): (...values: Value[]) => true {
  const statement = database.prepare(sql);
  return (...values) => {
    statement.run(...values);
    return true;
  };
}
