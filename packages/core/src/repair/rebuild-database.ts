/**
 * Builds a sound database from the pages of a damaged one, and finds out what was lost.
 */
import Database from "better-sqlite3";
import { equalBytes, ERASURE_STEP } from "@yarrow/protocol";
import { rebuildSet } from "@yarrow/replica";
import { createDataFile } from "../base/files/private-file.ts";
import { Connection } from "../store/connections/connection.ts";
import { migrate } from "../store/migrations.ts";
import { draftOf, scratchOf } from "../store/damage/repaired-file.ts";
import { DUE, DUE_AFTER_REPAIR } from "../store/scrubbing/scrub-schedule.ts";
import { SqliteStore } from "../store/sqlite-store.ts";
import type { TotalsRow } from "../store/tables/totals.ts";
import { createIncremental } from "../store/disk-space/vacuum.ts";
import { identifyDocuments } from "./identify-documents.ts";
import { closeHistoryGaps, continueSequence, losePositions, provesPositions } from "./log-positions.ts";
import type { PageSurvey } from "./page-survey.ts";
import { hasLost, LOST_KEYS_MAX, NAMES_MAX } from "./repair-record.ts";
import type { Loss } from "./repair-record.ts";
import { salvageMeta } from "./salvage-meta.ts";
import { salvageRows } from "./salvage-rows.ts";

export interface Rebuilt {
  readonly loss: Loss;
  /** See `RepairRecord`. */
  readonly lostKeys: readonly string[];
}

/** The page cache of each of the two databases. Lower: the indexes are written many times. */
const CACHE_KIB = 32 * 1024;

/** Writes the draft that will replace `file`. The caller syncs it, and removes the scratch file. */
export function rebuildDatabase(survey: PageSurvey, folder: string, file: string): Rebuilt {
  const database = createDraft(file);
  using cleanup = new DisposableStack();
  cleanup.defer(() => database.close());
  migrate(database, folder);
  const salvaged = database.transaction(() => {
    const { totals } = salvageRows(survey, database);
    salvageMeta(database, survey, folder);
    const { nameless, hasRemoved, hasRemovedErased } = identifyDocuments(database, survey);
    const history = closeHistoryGaps(database, survey, totals);
    if (hasRemoved) scheduleScrub(database, hasRemovedErased);
    const missing = Math.max(nameless, countMissing(database, totals));
    return { missing, history, last: continueSequence(database, totals) };
  })();
  const { missing, history, last } = salvaged;
  const hasAllNames = ["document", "document_name", "document_key", "bucket"].some((tree) => survey.isIntact(tree));
  const loss = { ...recompute(database, folder), missing, mayLackDocuments: missing > 0 || !hasAllNames, history };
  if (hasLost(loss) || !provesPositions(database, last)) losePositions(database, last);
  return { loss, lostKeys: missing > 0 ? listLostKeys(database) : [] };
}

function createDraft(file: string): Database.Database {
  for (const created of [draftOf(file), scratchOf(file)]) createDataFile(created);
  const database = new Database(draftOf(file));
  try {
    createIncremental(database);
    database.prepare("ATTACH ? AS old").run(scratchOf(file));
    // A draft that fails is thrown away, so it needs no journal. Only unsafe mode can turn that off.
    database.unsafeMode(true);
    for (const name of ["main", "old"]) {
      for (const setting of ["journal_mode = OFF", "synchronous = OFF", `cache_size = -${CACHE_KIB}`])
        database.pragma(`${name}.${setting}`);
    }
    return database.unsafeMode(false);
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Removed rows remain in the new file's free space. An erasure is unfinished if the old file may have its content. */
function scheduleScrub(database: Database.Database, hasRemovedErased: boolean): void {
  const mark = database.prepare("SELECT value FROM meta WHERE key = 'wiping'").pluck().get();
  const hasErasures = database.prepare("SELECT 1 FROM document WHERE incarnation >= ?").get(ERASURE_STEP) !== undefined;
  const isErasing = hasRemovedErased || mark === DUE || (mark === undefined && hasErasures);
  database.prepare("INSERT OR REPLACE INTO meta VALUES ('wiping', ?)").run(isErasing ? DUE : DUE_AFTER_REPAIR);
}

function listLostKeys(database: Database.Database): string[] {
  const sql = `SELECT lower(hex(key)) FROM (SELECT key FROM old.item UNION SELECT key FROM old.key
    EXCEPT SELECT key FROM document) LIMIT ${LOST_KEYS_MAX}`;
  return database.prepare<[], string>(sql).pluck().all();
}

/** The documents that the old set tree or the old totals knew, and that have no record now. */
function countMissing(database: Database.Database, totals: TotalsRow | undefined): number {
  const [, , alive = 0, deleted = 0] = totals ?? [];
  const sql = `SELECT max(? - (SELECT count(*) FROM document WHERE incarnation > 0),
    (SELECT count(DISTINCT key) FROM old.item WHERE key NOT IN (SELECT key FROM document)))`;
  return database
    .prepare<[number], number>(sql)
    .pluck()
    .get(alive + deleted)!;
}

/** Recomputes everything that is derived from the rows, and returns the documents that are incomplete. */
function recompute(database: Database.Database, folder: string): Pick<Loss, "incomplete" | "names"> {
  // A store recounts totals that fail their checksum, and then rebuilds the index of the log.
  database.exec("UPDATE totals SET checksum = 1");
  const connection = new Connection(database, folder, { reportsDamage: false });
  const store = new SqliteStore({ folder, connection, lock: { release: () => {} }, now: Date.now });
  // This store is never closed, so a shared budget would keep what it caches.
  store.caches.close();
  const isWhole = wholenessTest(database);
  const loss = { incomplete: 0, names: [] as string[] };
  const clusterId = store.readClusterId();
  // A peer has no documents before it has joined a cluster.
  if (clusterId !== undefined) {
    rebuildSet(store, clusterId, (row, fingerprint, digest) => {
      if (isWhole(row, fingerprint, digest)) return true;
      if (++loss.incomplete <= NAMES_MAX) loss.names.push(row.name);
      return false;
    });
  }
  store.transaction(() => connection.totals.write());
  return { ...loss, names: loss.names.toSorted() };
}

/** A document is whole if it agrees with its old record, or with the old set tree if that record was lost or stale. */
function wholenessTest(database: Database.Database): Parameters<typeof rebuildSet>[2] {
  const isRebuilt = database.prepare("SELECT 1 FROM old.rebuilt WHERE id = ?");
  const hasFence = database.prepare("SELECT 1 FROM document WHERE fence_bytes = ? AND id = ?");
  const inTree = database.prepare("SELECT 1 FROM old.item WHERE key = ? AND digest = ?");
  return (row, fingerprint, digest) => {
    if (isRebuilt.get(row.id) === undefined)
      return hasFence.get(row.fence?.length ?? 0, row.id) !== undefined && equalBytes(row.fingerprint, fingerprint);
    return digest === undefined || inTree.get(Buffer.from(row.key, "hex"), digest) !== undefined;
  };
}
