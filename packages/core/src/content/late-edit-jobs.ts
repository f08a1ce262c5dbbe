/** The parts of `late-edits.ts` that read the store in the worker thread. */
import { YarrowError, toHex } from "@yarrow/protocol";
import { encodeCopy, pastRecord } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import * as Y from "yjs";
import type { StateWrite } from "../documents/merge-state.ts";
import { snapshotTask } from "../history/open-history.ts";
import { isKept, keptId, keptWrites } from "../lineage/keep.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { parseRemoval } from "./content-work.ts";
import type { Removal } from "./content-work.ts";
import { DOCUMENT_REMOVALS_MAX } from "./limits.ts";
import { reachesInto } from "./removed-content.ts";

const KEPT_LABEL = "Edits in blocks that a write had moved or deleted";
const ROWS_PER_READ = 256;

/** Finds the removals whose blocks an update after a log position has edited, and the ids of those that have ended. */
export const findLate = snapshotTask((store, name: string, after: ArrivalSequence) => {
  const row = store.readDocument(name);
  const [watched, ended]: [Removal[], string[]] = [[], []];
  if (row === undefined) return { reached: [], ended };
  for (const [id, value] of store.removals.list(`${row.key} `)) {
    const removal = parseRemoval(value);
    if (removal?.incarnation === row.incarnation) watched.push(removal);
    else ended.push(id);
  }
  watched.sort((left, right) => right.after - left.after);
  for (const { id } of watched.splice(DOCUMENT_REMOVALS_MAX)) ended.push(id);
  const items = readItems(store, row, after);
  const reached = items.length === 0 ? [] : watched.filter(({ ids }) => reachesInto(ids, items));
  return { reached, ended };
});

/** The writes that store a state as a kept version. Errors: YARROW_VERSION_LIMIT. */
export function keptVersion(store: SqliteStore, { name, incarnation }: Removal, whole: Uint8Array): StateWrite[] {
  const record = pastRecord({ parts: [whole] }, store.readClusterId()!);
  const fingerprint = toHex(record.fingerprint);
  const [place, id] = [{ name, incarnation }, keptId(incarnation, fingerprint)];
  if (isKept(store, place, id)) return [];
  const state = encodeCopy([whole], record.deleteSet, false);
  const writes = keptWrites(store, place, { id, label: KEPT_LABEL, fingerprint, state });
  if (writes !== undefined) return writes;
  throw new YarrowError("YARROW_VERSION_LIMIT", "it has reached the limit for versions; remove one to keep them");
}

function readItems(store: SqliteStore, { id, incarnation }: DocumentRow, start: ArrivalSequence): Y.Item[] {
  const items: Y.Item[] = [];
  for (let after = start, rows; (rows = store.readLog(id, incarnation, after, ROWS_PER_READ)).length > 0;) {
    for (const { update } of rows.flatMap(({ segments = [] }) => segments))
      for (const struct of Y.decodeUpdate(update).structs) if (struct instanceof Y.Item) items.push(struct);
    after = rows.at(-1)!.sequence;
  }
  return items;
}
