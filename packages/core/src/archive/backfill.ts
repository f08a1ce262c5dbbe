/**
 * Backfill: compares each document's fingerprint and fence with the archive to find what the archive lacks. It runs
 * when a peer first uses an archive, when rows were pruned before they were archived, and when objects have gone
 * missing.
 */
import type { ClusterId, DocumentKey } from "@yarrow/protocol";
import { assert, isAlive, lastErasure, toHex } from "@yarrow/protocol";
import { encodeDifference, pastRecord } from "@yarrow/replica";
import type { DocumentRow, Store } from "@yarrow/replica";
import { fenceOf } from "../companions/records.ts";
import { readAlive, readSmall, unlessDamaged } from "../documents/reader.ts";
import { withSnapshot } from "../store/connections/snapshots.ts";
import type { Walk } from "./archive-mark.ts";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import { createRow } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { fold, lastOf } from "./fold.ts";
import { readDocuments } from "./read-archive.ts";
import { ALL_KEYS } from "./union.ts";

/** The number of documents compared in one step. */
const PAGE_DOCUMENTS = 4_096;
/** The encoded state vector of an empty document. */
const EMPTY_STATE_VECTOR = Uint8Array.of(0);

/** The size of the sample of documents that only the archive holds. */
export const NOT_RESTORED_MAX = 8;

export interface Unarchived extends DocumentRow {
  /** Set if the archive lacks only ids of the fence: the time under which to archive them. */
  readonly fenceAtMs?: number;
}

export interface Step {
  readonly unarchived: readonly Unarchived[];
  /** Names that were erased on this peer but whose earlier content is still in the archive. */
  readonly unerased: readonly string[];
  /** Live documents that the archive holds and this replica does not. */
  readonly notRestored: readonly string[];
  /** Undefined when the backfill is complete. */
  readonly next: Walk | undefined;
  readonly compared: number;
}

/** Starts at a random key, so that peers that start together upload different documents and then find each other's. */
export function beginWalk(folder: string): Walk {
  const random = toHex(crypto.getRandomValues(new Uint8Array(8))) as DocumentKey;
  const [first] = withSnapshot(folder, (store) => store.listDocumentsByKey(random, 1));
  const start = first?.key ?? "";
  return { start, after: start, hasWrapped: start === "" };
}

export async function compareWithArchive(
  folder: string,
  walk: Walk,
  reader: ArchiveReader,
  signal: AbortSignal,
): Promise<Step> {
  const { page, clusterId } = withSnapshot(folder, (store) => ({
    page: store.listDocumentsByKey(walk.after, PAGE_DOCUMENTS),
    clusterId: store.readClusterId(),
  }));
  assert(clusterId !== undefined, "an archiving peer belongs to a cluster");
  const isLast = page.length < PAGE_DOCUMENTS;
  const rows = walk.hasWrapped && walk.start !== "" ? page.filter(({ key }) => key <= walk.start) : page;
  const last = rows.at(-1);
  // The last page extends to the end of the key range, where the archive may hold documents that the replica lacks.
  const reachesEnd = isLast && (!walk.hasWrapped || walk.start === "");
  const through = reachesEnd ? ALL_KEYS.through : last?.key;
  const found =
    through === undefined || walk.onlyFences === true
      ? { unarchived: fencesOf(rows), unerased: [], notRestored: [] }
      : await compare(rows, clusterId, reader, { after: walk.after, through }, signal);
  const isDone = walk.hasWrapped && (isLast || rows.length < page.length);
  const next = isLast
    ? ({ ...walk, after: "", hasWrapped: true } as const)
    : { ...walk, after: last?.key ?? walk.after };
  return { ...found, next: isDone ? undefined : next, compared: rows.length };
}

/** An object holds fences in the same blocks as content, so uploading them all costs far less than comparing them. */
function fencesOf(rows: readonly DocumentRow[]): Unarchived[] {
  const fenced = rows.filter(({ fence }) => fence !== undefined && fence.length > 0);
  return fenced.map((row) => ({ ...row, fenceAtMs: row.lastArrivalMs }));
}

async function compare(
  rows: readonly DocumentRow[],
  clusterId: ClusterId,
  reader: ArchiveReader,
  range: KeyRange,
  signal: AbortSignal,
): Promise<Pick<Step, "unarchived" | "unerased" | "notRestored">> {
  const notRestored: string[] = [];
  const unerased: string[] = [];
  const unarchived = new Map<string, Unarchived>(rows.map((row) => [row.name, row]));
  for await (const documents of readDocuments(reader, Infinity, { range, signal })) {
    for (const archived of documents) {
      const row = unarchived.get(archived.name);
      if (row === undefined) {
        const isWanted = notRestored.length < NOT_RESTORED_MAX && isAlive(lastOf(archived.rows, Infinity).incarnation);
        if (isWanted) notRestored.push(archived.name);
        continue;
      }
      const erasure = lastErasure(row.incarnation);
      if (archived.rows.some(({ incarnation }) => isAlive(incarnation) && incarnation < erasure))
        unerased.push(row.name);
      const folded = fold(archived, Infinity);
      if (folded?.incarnation !== row.incarnation) continue;
      const { fingerprint } = pastRecord({ parts: folded.update === undefined ? [] : [folded.update] }, clusterId);
      if (toHex(fingerprint) !== toHex(row.fingerprint)) continue;
      if (fenceOf(row).isSubsetOf(folded.fence)) unarchived.delete(row.name);
      else unarchived.set(row.name, { ...row, fenceAtMs: folded.changedMs });
    }
  }
  return { unarchived: [...unarchived.values()], unerased, notRestored };
}

/**
 * Returns what the archive lacks of a document as one row. Returns undefined for a damaged document, which is archived
 * once it is repaired.
 */
export function readWhole(store: Store, unarchived: Unarchived): ArchiveRow | undefined {
  const { key, name, incarnation, fence, fenceAtMs } = unarchived;
  if (fenceAtMs !== undefined) return fence && createRow({ key, name, incarnation, arrivedMs: fenceAtMs, fence });
  const row = store.readDocument(name);
  if (row?.fence === undefined) return undefined;
  const header = { key, name, incarnation: row.incarnation, arrivedMs: row.lastArrivalMs, fence: row.fence };
  const document = readAlive(store, row);
  if (document === undefined) return createRow(header);
  const update =
    readSmall(store, row, Infinity) ??
    unlessDamaged(() => encodeDifference(document.parts(), EMPTY_STATE_VECTOR, document.deleteSet()));
  return update && createRow({ ...header, update });
}
