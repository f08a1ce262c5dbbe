/** The parts of `late-edits.ts` that read the store in the worker thread. */
import { createHash } from "node:crypto";
import { YarrowError, toHex } from "@yarrow/protocol";
import { encodeCopy, pastRecord } from "@yarrow/replica";
import type { ArrivalSequence, DocumentRow } from "@yarrow/replica";
import * as Y from "yjs";
import { VERSIONS_BYTES_MAX, VERSIONS_MAX } from "../base/limits.ts";
import { incarnationOf } from "../companions/read-stored.ts";
import { keptRecord } from "../companions/records.ts";
import { encodeValue, versionNames, versionSizes } from "../companions/stored-version.ts";
import type { StateWrite } from "../documents/merge-state.ts";
import { snapshotTask } from "../history/open-history.ts";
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
  const id = `v${createHash("sha256").update(`kept ${incarnation} ${fingerprint}`).digest("hex").slice(0, 24)}`;
  const names = versionNames(name, incarnation, id);
  if (incarnationOf(store, names.state) > 0 && incarnationOf(store, names.description) > 0) return [];
  const state = new Uint8Array(encodeCopy([whole], record.deleteSet, false));
  const sizes = [...versionSizes(store, name).values()];
  if (sizes.length >= VERSIONS_MAX || sizes.reduce((sum, size) => sum + size, state.length) > VERSIONS_BYTES_MAX)
    throw new YarrowError("YARROW_VERSION_LIMIT", "it has reached the limit for versions; remove one to keep them");
  const [bytes, atMs] = [state.length, Date.now()];
  const description = { label: KEPT_LABEL, by: undefined, atMs, fingerprint, bytes, incarnation, kept: true };
  return [
    { name: names.state, incarnation: 1, update: encodeValue(state) },
    { name: names.description, incarnation: 1, update: encodeValue(description), records: [keptRecord(name, id)] },
  ];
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
