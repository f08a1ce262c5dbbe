/**
 * Settles a deletion, an erasure or a rename with the application's database.
 *
 * The rule: `store` is sent the deletion until a peer has seen the row without content. That peer records the row's
 * absence for the cluster, and the deletion is then settled.
 *
 * Invariants
 * 1. A settled deletion is never sent again. A row that has content afterwards was inserted or restored since.
 * 2. `ended-rows.ts` judges every row that is read, before `store` gets its revision.
 * 3. The row of a renamed document goes only after the new name is stored, with everything that the old row had.
 */
import {
  COPIES_MAX,
  isAlive,
  lastDeletion,
  lastEnded,
  lastErasure,
  writtenIncarnation,
  YarrowError,
} from "@yarrow/protocol";
import { endingOf } from "@yarrow/replica";
import type { StoreDeletion } from "../../api/load.ts";
import { absentRecord, fenceOf } from "../../companions/records.ts";
import type { NamedIncarnation } from "../../companions/records.ts";
import { isAbsenceRecorded, isRowGone, namedDeletion } from "../../companions/row-marks.ts";
import { LineageReader } from "../lineage/index.ts";
import { isRefusal } from "../loading/index.ts";
import { ABSENCE_ROUND_MS, STORE_TRIES_MAX } from "../loading/load-limits.ts";
import type { FilledRow, Row } from "../loading/index.ts";
import { cluesOf, fateOf, isLateStore, owesDeletion } from "./ended-rows.ts";
import type { RemovalReason } from "./ended-rows.ts";
import type { Attempt, Occasion, RowParts } from "./row-parts.ts";
import { notStored } from "./row-writer.ts";
import type { RowWriter } from "./row-writer.ts";

export interface Deletion extends Occasion {
  readonly rows: RowWriter;
  /** Stores the new name of a renamed document, after giving it the content of the old row. */
  readonly storeRenamed: (to: string, row: FilledRow | undefined) => Promise<void>;
}

interface Removal {
  readonly name: string;
  readonly row: Row;
  readonly type: StoreDeletion["type"];
  readonly reason: RemovalReason;
}

const REMOVED = "store has handled a deletion, and the row is gone";
const REMOVED_LATE = "a row was removed late, by store or by your backend, after the call that deleted its document";
const REMAINS = "its row remains after a deletion; remove the row, or call reset to take it";

/** Records that the row from before the name's latest deletion is gone. */
export async function recordAbsence(parts: RowParts, { name, incarnation }: NamedIncarnation): Promise<void> {
  const endings = new Set([lastErasure(incarnation), lastDeletion(incarnation)]);
  const records = [...endings].flatMap((ended) => (ended > 0 ? absentRecord({ name, incarnation: ended }) : []));
  const missing = records.filter((record) => parts.incarnationOf(record) === 0);
  await Promise.all(
    missing.map((record) => parts.writer.merge({ name: record, incarnation: 2 }, { by: "peer", copies: 0 }, name)),
  );
}

/**
 * Waits until the linked peers know that a deleted name's row is gone. The application may then insert the name again,
 * and a peer that had only heard of the deletion would remove the new row.
 */
export async function waitUntilAbsenceIsShared(parts: RowParts, name: string, signal: AbortSignal): Promise<void> {
  const incarnation = parts.incarnationOf(name);
  if (incarnation === 0 || isAlive(incarnation) || owesDeletion(parts, { name, incarnation })) return;
  const record = { name: absentRecord({ name, incarnation }), incarnation: 2 };
  // The caller's signal ends the wait. Each round counts the links again, because one may have closed.
  for (;;) {
    const copies = Math.min(parts.countLinks(), COPIES_MAX);
    try {
      await parts.writer.merge(record, { by: "peer", copies, timeoutMs: ABSENCE_ROUND_MS, signal }, name);
      return;
    } catch (error) {
      if (!(error instanceof YarrowError) || error.code !== "YARROW_COPIES_MISSING") throw error;
    }
  }
}

/**
 * Sends the deletion until the row is gone, and records its absence. Errors: YARROW_ROW_NOT_STORED if the row remains,
 * and those of the hooks.
 */
export async function settleDeletion(
  parts: RowParts,
  document: NamedIncarnation,
  first: Row,
  deletion: Deletion,
): Promise<Attempt> {
  const { name } = document;
  const { store, memory } = parts;
  const last = memory.lastStore(name);
  let row: Row | undefined = first;
  for (let tries = 0; row !== undefined; tries++) {
    const fate = await fateOf(cluesOf(parts, document, row));
    if (fate.action === "gone") break;
    if (fate.action === "unknown" || tries === STORE_TRIES_MAX) throw notStored(name, REMAINS);
    for (const to of newNamesToStoreFirst(parts, document, row))
      await deletion.storeRenamed(to, row.kind === "empty" ? undefined : row);
    const isLate = isLateStore(parts, document, row);
    // Another peer may have finished meanwhile, and the row may have returned since.
    if (!isLate && isAbsenceRecorded(store, namedDeletion(document))) return "changed";
    if (hasIncarnationChanged(parts, document, deletion)) return "changed";
    const mayHaveMissedInsert = isLate && row.revision === undefined;
    const type = hasErasedContent(parts, document, isLate) ? "document.erase" : "document.delete";
    row = await sendDeletion(parts, { name, row, type, reason: fate.reason }, deletion);
    if (mayHaveMissedInsert) row = await readLateInsert(parts, document, deletion);
  }
  // A store that has finished meanwhile may be a late one, and that of a new document is still needed.
  if (memory.lastStore(name) === last && last?.incarnation !== document.incarnation) memory.forget(name);
  await recordAbsence(parts, document);
  return "done";
}

export function unlessRefused(error: unknown): undefined {
  if (!isRefusal(error)) throw error;
  return undefined;
}

/** Whether the row is from before the name's latest erasure. `isLate`: this peer filled it after the deletion. */
function hasErasedContent(
  { store, memory }: RowParts,
  { name, incarnation }: NamedIncarnation,
  isLate: boolean,
): boolean {
  const erasure = { name, incarnation: lastErasure(incarnation) };
  if (isLate) return memory.lastStore(name)!.incarnation < erasure.incarnation;
  return erasure.incarnation > 0 && !isAbsenceRecorded(store, erasure);
}

/** Calls `store` once, and resolves to the row if it still has content. */
async function sendDeletion(
  { calls, log }: RowParts,
  { name, row, type, reason }: Removal,
  deletion: Deletion,
): Promise<FilledRow | undefined> {
  await deletion.rows.remove(name, row, type, deletion);
  let left: FilledRow | undefined;
  try {
    if (row.revision === undefined) return undefined;
    const after = await calls.read(name, deletion.signal).catch(unlessRefused);
    left = after?.kind === "empty" ? undefined : after;
    return left;
  } finally {
    if (left === undefined) {
      const fields = { name, revision: row.revision, reason };
      const isLate = row.revision !== undefined && deletion.isInCall?.() !== true;
      log(isLate ? { level: "warn", message: REMOVED_LATE, fields } : { level: "info", message: REMOVED, fields });
    }
  }
}

/** A store can insert the row after a read has found none. A removal without a revision then leaves that row. */
async function readLateInsert(
  parts: RowParts,
  document: NamedIncarnation,
  { signal }: Occasion,
): Promise<Row | undefined> {
  const row = await parts.calls.read(document.name, signal).catch(unlessRefused);
  return row?.revision !== undefined && isLateStore(parts, document, row) ? row : undefined;
}

/** A deleting call must finish even if a tab has already begun a new document, which cannot have been stored yet. */
function hasIncarnationChanged(
  { incarnationOf }: RowParts,
  document: NamedIncarnation,
  { isInCall }: Occasion,
): boolean {
  const present = incarnationOf(document.name);
  return isInCall?.() === true ? present > writtenIncarnation(document.incarnation) : present !== document.incarnation;
}

/** The living names to which the row's documents have moved. Several may have ended since the row was last seen. */
function newNamesToStoreFirst({ store }: RowParts, { name, incarnation }: NamedIncarnation, row: Row): string[] {
  // A mirror has a row although the rename saw none.
  const isSettled = row.revision === undefined ? isAbsenceRecorded : isRowGone;
  const last = lastEnded(incarnation);
  const reader = new LineageReader(store);
  const renamed = new Set(reader.renamedIncarnations(name).filter((one) => one > lastErasure(incarnation)));
  if (endingOf(fenceOf(store.readDocument(name)), last) === "renamed") renamed.add(last);
  const owed = [...renamed].filter((one) => one <= last && !isSettled(store, { name, incarnation: one + 1 }));
  // The row belongs to the first of them.
  if (owed.length === 0) return [];
  const source = { name, incarnation: Math.min(...owed) };
  const { found, isIncomplete } = reader.following({ origins: reader.originsOf(source) }).destinationsOf(source);
  if (isIncomplete) throw notStored(name, "it was renamed, and the new name has not reached this peer yet");
  return found.filter((place) => place.isAlive && place.name !== name).map((place) => place.name);
}
