/**
 * Writes a record for each document of a repaired database, from the evidence that `salvage-rows.ts` has collected, and
 * removes the rows that must not come back.
 *
 * 1. A document's incarnation is the highest in any row with a checksum. The indexes have none, and a wrong incarnation
 *    would delete or revive the document on every peer. So they overrule a sound record only with a second witness.
 * 2. Rows from before the last erasure, rows of incarnations that were already swept, and rows without a name are removed.
 * 3. A record that had to be rebuilt has no fingerprint yet, and a fence that may be incomplete is marked as lost.
 */
import type Database from "better-sqlite3";
import { isAlive, lastErasure } from "@yarrow/protocol";
import type { DocumentKey } from "@yarrow/protocol";
import { checkStoredName } from "@yarrow/replica";
import { checksumOfRow } from "../store/tables/document-table.ts";
import type { PageSurvey } from "./page-survey.ts";
import { keyOf } from "./salvage-rows.ts";

const IDS_PER_READ = 1_024;
const NO_FINGERPRINT = Buffer.alloc(16);

/** One row for each id, with the highest values that each witness has for it. */
const WITNESSES = `
CREATE TABLE old.held (document INTEGER, incarnation INTEGER, first_ms, last_ms, last_sequence,
  PRIMARY KEY (document, incarnation)) WITHOUT ROWID;
INSERT INTO old.held SELECT document, incarnation, min(arrived_ms), max(arrived_ms), max(sequence) FROM (
  SELECT document, incarnation, arrived_ms, sequence FROM update_log
  UNION ALL SELECT document, incarnation, NULL, sequence FROM snapshot) GROUP BY 1, 2;
CREATE TABLE old.id (id INTEGER PRIMARY KEY);
INSERT OR IGNORE INTO old.id SELECT id FROM old.record UNION ALL SELECT id FROM old.name UNION ALL SELECT id FROM old.key
  UNION ALL SELECT document FROM old.held UNION ALL SELECT document FROM fence UNION ALL SELECT document FROM pending;
CREATE TABLE old.rebuilt (id INTEGER PRIMARY KEY);
`;

const SELECT_EVIDENCE = `SELECT i.id, r.name, r.incarnation, r.fingerprint, r.last_sequence AS lastSequence,
    r.last_arrival_ms AS lastArrivalMs, r.tail_bytes AS tailBytes, r.head_bytes AS headBytes, r.quarantined,
    r.fence_bytes AS fenceBytes,
    ifnull(max(h.incarnation), 0) AS heldIncarnation, ifnull(max(h.last_sequence), 0) AS heldSequence,
    ifnull(max(h.last_ms), 0) AS heldMs,
    (SELECT length(ids) FROM fence WHERE document = i.id) AS heldFenceBytes,
    ifnull((SELECT max(incarnation) FROM old.name WHERE id = i.id), 0) AS indexed,
    ifnull((SELECT max(incarnation) FROM old.place WHERE document = i.id), 0) AS placed,
    ifnull((SELECT max(incarnation) + 1 FROM old.ending WHERE document = i.id), 0) AS afterEnded
  FROM old.id i LEFT JOIN old.record r ON r.id = i.id LEFT JOIN old.held h ON h.document = i.id
  WHERE i.id > ? GROUP BY i.id ORDER BY i.id LIMIT ${IDS_PER_READ}`;

interface State {
  readonly incarnation: number;
  readonly fingerprint: Buffer;
  readonly lastSequence: number;
  readonly lastArrivalMs: number;
  readonly tailBytes: number;
  readonly headBytes: number;
  readonly quarantined: number;
  readonly fenceBytes: number;
}

/** The fields of the record are null if it is lost. */
type Evidence = (State | Record<keyof State, null>) & {
  readonly id: number;
  readonly name: string | null;
  readonly heldIncarnation: number;
  readonly heldSequence: number;
  readonly heldMs: number;
  readonly heldFenceBytes: number | null;
  readonly indexed: number;
  readonly placed: number;
  readonly afterEnded: number;
};

export interface Identified {
  /** The documents whose rows were removed because no name was left for them. */
  readonly nameless: number;
  /** Whether any content was removed, which may remain in the new file's free space. */
  readonly hasRemoved: boolean;
  /** Whether some of it had been erased. */
  readonly hasRemovedErased: boolean;
}

/** Call it in a transaction. The table `old.rebuilt` then lists the records that were lost or stale. */
export function identifyDocuments(database: Database.Database, survey: PageSurvey): Identified {
  database.exec(WITNESSES);
  const select = database.prepare<[number], Evidence>(SELECT_EVIDENCE);
  const findName = nameFinder(database);
  const write = recordWriter(database);
  let nameless = 0;
  for (let page = select.all(0); page.length > 0; page = select.all(page.at(-1)!.id)) {
    for (const evidence of page) {
      const name = evidence.name ?? findName(evidence.id);
      if (name === undefined || !write(evidence, name)) nameless++;
    }
  }
  const removal = removeOutdated(database, survey);
  restoreHeads(database);
  rebuildEnded(database);
  return { nameless, ...removal };
}

/** Finds a name in the name index. It must agree with the key index, unless that has lost the document. */
function nameFinder(database: Database.Database): (id: number) => string | undefined {
  const names = database.prepare<[number], string>("SELECT name FROM old.name WHERE id = ? LIMIT 16").pluck();
  const keys = database.prepare<[number], Buffer>("SELECT key FROM old.key WHERE id = ? LIMIT 16").pluck();
  return (id) => {
    const known = keys.all(id);
    const fits = (name: string): boolean => known.length === 0 || known.some((key) => key.equals(keyOf(name)));
    const found = names.all(id).filter((name) => isName(name) && fits(name));
    return found.length === 1 ? found[0] : undefined;
  };
}

function isName(name: string): boolean {
  try {
    checkStoredName(name);
    return true;
  } catch {
    return false;
  }
}

/** The function returns false if another id has the name too. The later id, which came after a loss, keeps it. */
function recordWriter(database: Database.Database): (evidence: Evidence, name: string) => boolean {
  const remove = database.prepare("DELETE FROM document WHERE key = ?");
  const insert = database.prepare(
    `INSERT INTO document VALUES (@id, @name, @key, @incarnation, @fingerprint, @lastSequence, @lastArrivalMs, @tailBytes,
       @headBytes, @quarantined, @fenceBytes, @checksum)`,
  );
  const noteRebuilt = database.prepare("INSERT INTO old.rebuilt VALUES (?)");
  return (evidence, name) => {
    const { id } = evidence;
    const key = keyOf(name);
    const state = stateOf(evidence);
    if (state !== evidence) noteRebuilt.run(id);
    const row = { ...state, id, name, key: key.toString("hex") as DocumentKey, fence: undefined };
    const checksum = checksumOfRow({ ...row, quarantined: state.quarantined !== 0 }, state.fenceBytes);
    const isFirst = remove.run(key).changes === 0;
    insert.run({ ...row, key, checksum });
    return isFirst;
  };
}

/** Returns the record itself if no other row is newer. */
function stateOf(evidence: Evidence): State {
  const { heldIncarnation, heldSequence, heldMs, indexed, placed, afterEnded } = evidence;
  const heldFenceBytes = evidence.heldFenceBytes ?? 0;
  const proven = Math.max(evidence.incarnation ?? 0, heldIncarnation);
  const isFenceNewer = heldFenceBytes > (evidence.fenceBytes ?? 0);
  const isStale = evidence.incarnation === null || isFenceNewer || heldSequence > evidence.lastSequence;
  const claims = [indexed, placed, afterEnded].filter((claim) => claim > proven);
  const incarnation = Math.max(proven, ...(isStale || claims.length > 1 ? claims : []));
  if (!isStale && incarnation === evidence.incarnation) return evidence;
  // Each new incarnation makes the fence longer.
  const mayBeShort = incarnation !== evidence.incarnation && !isFenceNewer;
  return {
    incarnation,
    fingerprint: NO_FINGERPRINT,
    lastSequence: Math.max(evidence.lastSequence ?? 0, heldSequence),
    lastArrivalMs: Math.max(evidence.lastArrivalMs ?? 0, heldMs),
    tailBytes: 0,
    headBytes: 0,
    quarantined: evidence.quarantined ?? 0,
    fenceBytes: Math.max(evidence.fenceBytes ?? 0, heldFenceBytes + (mayBeShort ? 1 : 0)),
  };
}

function removeOutdated(database: Database.Database, survey: PageSurvey): Omit<Identified, "nameless"> {
  let hasRemovedErased = false;
  const knowsEnded = survey.isIntact("ended") && survey.isIntact("ended_time");
  database.function("is_kept", (incarnation: number, current: number | null, hasEnding: number) => {
    const isErased = current !== null && incarnation < lastErasure(current);
    hasRemovedErased ||= isErased;
    if (current === null || isErased) return 0;
    return incarnation === current || !isAlive(incarnation) || hasEnding === 1 || !knowsEnded ? 1 : 0;
  });
  database.exec(`CREATE TABLE old.outdated (document INTEGER, incarnation INTEGER,
      PRIMARY KEY (document, incarnation)) WITHOUT ROWID;
    INSERT INTO old.outdated SELECT h.document, h.incarnation FROM old.held h LEFT JOIN document d ON d.id = h.document
    WHERE NOT is_kept(h.incarnation, d.incarnation,
      EXISTS (SELECT 1 FROM old.ending e WHERE e.document = h.document AND e.incarnation = h.incarnation)
      OR EXISTS (SELECT 1 FROM old.place p WHERE p.document = h.document AND p.incarnation = h.incarnation))`);
  const outdated = "(document, incarnation) IN (SELECT document, incarnation FROM old.outdated)";
  // A pending update does not say which incarnation it belongs to, so its index must confirm it after a deletion.
  const isConfirmed = survey.isIntact("pending_document")
    ? "EXISTS (SELECT 1 FROM old.waiting w WHERE w.document = d.id AND w.id = pending.id)"
    : `${survey.isIntact("pending") ? 1 : 0}`;
  const removed = [
    `DELETE FROM update_log WHERE ${outdated}`,
    `DELETE FROM snapshot WHERE ${outdated}`,
    `DELETE FROM pending WHERE NOT EXISTS (SELECT 1 FROM document d WHERE d.id = pending.document
       AND (d.incarnation <= 1 OR (d.incarnation % 2 = 1 AND ${isConfirmed})))`,
  ].map((sql) => database.prepare(sql).run().changes);
  database.exec(
    `DELETE FROM old.held WHERE ${outdated}; DELETE FROM fence WHERE document NOT IN (SELECT id FROM document)`,
  );
  return { hasRemoved: removed.some((rows) => rows > 0), hasRemovedErased };
}

/** A base replaces a head that is lost or older, because every row after the base is retained. */
function restoreHeads(database: Database.Database): void {
  database.exec(`INSERT OR REPLACE INTO snapshot
    SELECT NULL, document, incarnation, 'head', sequence, state_vector_checksum, state_vector, content_checksum, content
    FROM snapshot b WHERE kind = 'base' AND NOT EXISTS (SELECT 1 FROM snapshot h
      WHERE h.document = b.document AND h.incarnation = b.incarnation AND h.kind = 'head' AND h.sequence >= b.sequence)`);
}

/** An incarnation whose row is lost ended when a later one began. */
function rebuildEnded(database: Database.Database): void {
  database.exec(`INSERT INTO ended SELECT h.document, h.incarnation, coalesce(
      (SELECT ended_ms FROM old.ending e WHERE e.document = h.document AND e.incarnation = h.incarnation),
      (SELECT min(first_ms) FROM old.held l WHERE l.document = h.document AND l.incarnation > h.incarnation),
      d.last_arrival_ms)
    FROM old.held h JOIN document d ON d.id = h.document WHERE h.incarnation % 2 = 1 AND h.incarnation < d.incarnation`);
}
