/**
 * Point-in-time restore: writes all documents into an empty store as they were at a given time, with their
 * incarnations, content, fingerprints, deletions and the set tree. Neither later changes nor earlier history are
 * copied.
 *
 * Each document gets its current fence, minus the clients that were live at that time. Clients fenced later stay in it,
 * which only rejects tabs with content that the restored store never had.
 */
import type { ClusterId } from "@yarrow/protocol";
import { lastErasure, YarrowError } from "@yarrow/protocol";
import { decodeFence } from "../document/fences/fence.ts";
import { endingMarks } from "../document/fences/fence-marks.ts";
import { isReservedName } from "../document/names/reserved-names.ts";
import { encodeDifference } from "../document/updates/merge.ts";
import type { DocumentRow, Store } from "../store.ts";
import { readPast } from "./past.ts";
import type { PastStore } from "./past.ts";
import { pastRecord } from "./past-record.ts";
import { SetWriter } from "./set-writer.ts";
import type { WholeDocument } from "./set-writer.ts";

export interface WritePast {
  readonly source: PastStore;
  /** Must be empty. */
  readonly target: Store;
  /** Must be within the source's history. */
  readonly timeMs: number;
  /** The target's cluster. Fingerprints depend on it. */
  readonly clusterId: ClusterId;
  /** Skips unreadable content instead of failing with YARROW_DOCUMENT_QUARANTINED. */
  readonly acceptDamage: boolean;
  /** Called after each page with the number of documents processed so far. */
  readonly onPage: (documents: number) => void;
}

export interface WrittenPast {
  readonly alive: number;
  readonly deleted: number;
  /** Names of the documents that are incomplete or missing. */
  readonly damaged: readonly string[];
}

/** Number of documents held in memory and committed together. */
const PAGE_DOCUMENTS = 64;
const EMPTY_STATE_VECTOR = Uint8Array.of(0);

/** Errors: YARROW_DOCUMENT_QUARANTINED, and those of the target. */
export function writePast(options: WritePast): WrittenPast {
  const { source, target, timeMs, clusterId, onPage } = options;
  const writer = new SetWriter(target, clusterId, timeMs);
  const written = { alive: 0, deleted: 0, damaged: [] as string[] };
  let looked = 0;
  for (let after = ""; ;) {
    const rows = source.listDocuments({ limit: PAGE_DOCUMENTS, include: "all", ...(after === "" ? {} : { after }) });
    writer.write(rows.flatMap((row) => readWhole(options, row, written)));
    looked += rows.length;
    onPage(looked);
    const last = rows.at(-1);
    if (last === undefined || rows.length < PAGE_DOCUMENTS) return written;
    after = last.name;
  }
}

/** Returns an empty list if the document did not exist, or if its history for that time is gone. */
function readWhole(
  { source, timeMs, clusterId, acceptDamage }: WritePast,
  row: DocumentRow,
  written: { alive: number; deleted: number; readonly damaged: string[] },
): WholeDocument[] {
  const { name } = row;
  const past = readPast(source, name, timeMs);
  if (past.state === "absent") return [];
  if (past.state === "erased") {
    // Restore it as deleted, so that an open tab cannot bring the erased content back.
    written.deleted++;
    return [{ name, incarnation: lastErasure(row.incarnation), fence: fenceOf(row) ?? [], update: undefined }];
  }
  const fence = past.state === "gone" ? undefined : fenceOf(past.row);
  if (past.state === "gone" || past.damaged || fence === undefined) {
    if (!acceptDamage) throw damagedDocument(name);
    written.damaged.push(name);
    if (past.state === "gone") return [];
  }
  const { parts, incarnation } = past;
  const { deleteSet, clients } = pastRecord(past, clusterId);
  for (const client of clients) fence?.delete(client);
  // The fence must not say that this incarnation or a later one has ended, or that a version has been removed.
  if (isReservedName(name) && incarnation !== row.incarnation) fence?.clear();
  const last = Math.min(row.incarnation, incarnation + 2 * (fence?.size ?? 0));
  for (let later = incarnation; later < last; later++)
    for (const ending of ["deleted", "renamed"] as const) fence?.delete(endingMarks(later, ending, new Map())[0]!);
  const isAlive = past.state === "alive";
  if (isAlive) written.alive++;
  else written.deleted++;
  const update = isAlive ? encodeDifference(parts, EMPTY_STATE_VECTOR, deleteSet) : undefined;
  return [{ name, incarnation, fence: fence ?? [], update }];
}

function fenceOf({ fence }: DocumentRow): Set<number> | undefined {
  return fence === undefined ? undefined : decodeFence(fence);
}

function damagedDocument(name: string): YarrowError {
  return new YarrowError(
    "YARROW_DOCUMENT_QUARANTINED",
    `${name} cannot be read at that time, because its history is damaged`,
    {
      hint: "Choose another time, or accept incomplete content (--accept-damage, option acceptDamage).",
    },
  );
}
