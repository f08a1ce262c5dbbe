/**
 * Keeps the promises of the update log in a repaired database, in which rows may be missing.
 *
 * 1. Kept rows keep their sequence numbers, and the next is above every number in any surviving row or mark.
 * 2. A position that cannot be proved is lost. The pruning watermark then moves to the end, so that each reader of the
 *    log gets YARROW_CURSOR_LOST or compares all documents, and none passes over a gap.
 * 3. No past state is replayed across a gap that a head snapshot has filled. That document's history starts at its head
 *    instead, as after a damaged base, and earlier times are refused.
 */
import { randomBytes } from "node:crypto";
import type Database from "better-sqlite3";
import { FENCE_CHANGE_SEQUENCES } from "../store/metadata/fence-changes.ts";
import type { TotalsRow } from "../store/tables/totals.ts";
import type { PageSurvey } from "./page-survey.ts";
import { SNAPSHOT_INDEX } from "./salvage-rows.ts";

const EPOCH_BYTES = 8;

const LOST_PLACES = `SELECT p.* FROM old.place p JOIN old.held USING (document, incarnation)
  WHERE p.sequence NOT IN (SELECT sequence FROM update_log)`;
const LOST_BASES = `SELECT document, incarnation FROM old.start s JOIN old.held USING (document, incarnation)
  WHERE kind = 'base' AND NOT EXISTS (SELECT 1 FROM snapshot
    WHERE document = s.document AND incarnation = s.incarnation AND kind = 'base')`;

/** Rule 3. Returns whether any row of the log, base snapshot or pending update was lost. */
export function closeHistoryGaps(
  database: Database.Database,
  survey: PageSurvey,
  totals: TotalsRow | undefined,
): boolean {
  const number = (sql: string): number => readNumber(database, sql);
  const [sequence = 0, indexed = 0, , , , pending = 0, logRows = 0] = totals ?? [];
  const lostPlaces = number(`SELECT count(*) FROM (${LOST_PLACES})`);
  // The totals count the rows up to their sequence, and every later number was given to a row.
  const expected = logRows + Math.max(0, number("SELECT max(last_sequence) FROM document") - sequence);
  const hasUnplacedGaps =
    totals === undefined
      ? !survey.isIntact("update_log")
      : number("SELECT count(*) FROM update_log") + lostPlaces < expected;
  const mayLackBases = !survey.isIntact("snapshot") && !survey.isIntact(SNAPSHOT_INDEX);
  const isLost =
    lostPlaces > 0 ||
    hasUnplacedGaps ||
    mayLackBases ||
    number(`SELECT count(*) FROM (${LOST_BASES})`) > 0 ||
    (totals === undefined ? !survey.isIntact("pending") : number("SELECT count(*) FROM pending") < pending);
  // Without its entry in the index, a lost row may belong to any head after it.
  const firstUnplaced = hasUnplacedGaps ? firstGapAfter(database, survey.isIntact("log_place") ? indexed : 0) : "NULL";
  database.exec(`CREATE TABLE old.gap (document INTEGER, incarnation INTEGER,
      PRIMARY KEY (document, incarnation)) WITHOUT ROWID;
    INSERT OR IGNORE INTO old.gap ${LOST_BASES}
      UNION ALL SELECT document, incarnation FROM (${LOST_PLACES}) p JOIN snapshot s USING (document, incarnation)
        WHERE s.kind = 'head' AND s.sequence >= p.sequence
      UNION ALL SELECT document, incarnation FROM snapshot s WHERE kind = 'head' AND (sequence >= ${firstUnplaced}
        OR ${mayLackBases ? 1 : 0} AND NOT EXISTS (SELECT 1 FROM snapshot
          WHERE document = s.document AND incarnation = s.incarnation AND kind = 'base'))`);
  startHistoryAtHeads(database, survey);
  return isLost;
}

/** Rule 1. It records the repair as a start, whose first sequence no row has, and returns the one before it. */
export function continueSequence(database: Database.Database, totals: TotalsRow | undefined): number {
  const last = readNumber(
    database,
    `SELECT max(sequence) FROM (SELECT ${totals?.[0] ?? 0} AS sequence
       UNION ALL SELECT max(last_sequence) FROM old.record UNION ALL SELECT max(last_sequence) FROM old.held
       UNION ALL SELECT max(sequence) FROM old.place UNION ALL SELECT max(first_sequence) - 1 FROM boot
       UNION ALL SELECT max(sequence) FROM (${FENCE_CHANGE_SEQUENCES})
       UNION ALL SELECT max(CAST(value AS INTEGER)) FROM meta
         WHERE (key GLOB '*_through' OR key GLOB 'removed_after *') AND length(value) <= 15)
     WHERE sequence < 1e15`,
  );
  database
    .prepare("INSERT INTO boot VALUES (NULL, ?, ?, ?)")
    .run(randomBytes(EPOCH_BYTES).toString("hex"), last + 1, Date.now());
  return last;
}

/** Whether every row after the pruning watermark is there. */
export function provesPositions(database: Database.Database, last: number): boolean {
  return firstGapAfter(database, readMark(database, "pruned_through") ?? 0) > last;
}

/** Rule 2. */
export function losePositions(database: Database.Database, last: number): void {
  writeMark(database, "pruned_through", last + 1);
}

function startHistoryAtHeads(database: Database.Database, survey: PageSurvey): void {
  const stored = readMark(database, "pruned_through_ms");
  const inGap = "(document, incarnation) IN (SELECT document, incarnation FROM old.gap)";
  // If the watermark is lost, history is complete from the newest snapshot whose rows have expired.
  const isExpired = `kind = 'base' OR sequence NOT IN (SELECT sequence FROM update_log)`;
  const isMarkLost = stored === undefined && !survey.isIntact("meta");
  const start = readNumber(
    database,
    `SELECT max(sequence) FROM snapshot WHERE ${inGap} OR ${isMarkLost ? isExpired : 0}`,
  );
  const arrival = `SELECT ifnull((SELECT arrived_ms FROM update_log WHERE sequence >= ${start} ORDER BY sequence LIMIT 1),
    (SELECT max(last_arrival_ms) FROM document))`;
  // The store takes a missing time for 0 only as long as nothing has been pruned.
  if (start > 0 || stored !== undefined || readMark(database, "pruned_through") === undefined)
    writeMark(database, "pruned_through_ms", Math.max(stored ?? 0, start === 0 ? 0 : readNumber(database, arrival)));
  database.exec(`DELETE FROM snapshot WHERE kind = 'base' AND ${inGap};
    DELETE FROM update_log AS l WHERE ${inGap} AND sequence <= (SELECT sequence FROM snapshot
      WHERE document = l.document AND incarnation = l.incarnation AND kind = 'head')`);
}

/** The first sequence after `after` that neither a row nor a change of a fence has. */
function firstGapAfter(database: Database.Database, after: number): number {
  return readNumber(
    database,
    `SELECT sequence + 1 FROM (SELECT ${after} AS sequence UNION ALL SELECT sequence FROM update_log WHERE sequence > ${after}
       UNION ALL SELECT sequence FROM (${FENCE_CHANGE_SEQUENCES}) WHERE sequence > ${after}) l
     WHERE NOT EXISTS (SELECT 1 FROM update_log WHERE sequence = l.sequence + 1)
       AND l.sequence + 1 NOT IN (${FENCE_CHANGE_SEQUENCES}) ORDER BY sequence LIMIT 1`,
  );
}

function readMark(database: Database.Database, key: string): number | undefined {
  const value = database.prepare<[string], string>("SELECT value FROM meta WHERE key = ?").pluck().get(key) ?? "";
  return /^[0-9]{1,15}$/.test(value) ? Number(value) : undefined;
}

function writeMark(database: Database.Database, key: string, value: number): void {
  database.prepare("INSERT OR REPLACE INTO meta VALUES (?, ?)").run(key, String(value));
}

function readNumber(database: Database.Database, sql: string): number {
  return database.prepare<[], number | null>(sql).pluck().get() ?? 0;
}
