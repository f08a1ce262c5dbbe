/**
 * Size-tiered compaction of log objects, so that reading one document takes few requests. Only objects of similar size
 * are merged, so a row is rewritten only when it moves into a much larger object.
 */
import { mergeUpdates } from "@yarrow/replica";
import type { ArchiveReader } from "./archive-reader.ts";
import { compareRows, digestOf } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { ErasureGuard } from "./erasure-guard.ts";
import type { GuardedJob } from "./erasure-guard.ts";
import type { KeyMaker, LogObject } from "./keys.ts";
import { ObjectWriter } from "./object-writer.ts";
import type { WrittenObject } from "./object-writer.ts";
import { ALL_KEYS, PART_BYTES, readUnion } from "./union.ts";

/**
 * The number of objects per merge, and the size ratio between tiers. Lower: fewer requests per document, but more
 * rewriting.
 */
const TOGETHER = 16;
const SMALLEST_BYTES = 16 * 1024;
/** Larger objects are not merged, because a read fetches only a small part of them anyway. */
const MERGED_BYTES_MAX = 4 * 1024 * 1024;
/** The limits of one merge. A backlog takes several turns. */
const MERGE_OBJECTS_MAX = 1_024;
const MERGE_BYTES_MAX = TOGETHER * MERGED_BYTES_MAX;

/** Selects the merges of one turn: the oldest objects of each tier that is full. */
export function chooseMerges(log: readonly LogObject[]): LogObject[][] {
  const tiers = Map.groupBy(
    log.filter(({ bytes, isFull }) => bytes < MERGED_BYTES_MAX && !isFull),
    ({ bytes }) => Math.max(0, Math.ceil(Math.log(bytes / SMALLEST_BYTES) / Math.log(TOGETHER))),
  );
  const full = [...tiers].filter(([, objects]) => objects.length >= TOGETHER).sort(([a], [b]) => a - b);
  return full.map(([tier, objects]) => {
    const largestBytes = SMALLEST_BYTES * TOGETHER ** tier;
    return objects.slice(0, Math.min(MERGE_OBJECTS_MAX, MERGE_BYTES_MAX / largestBytes));
  });
}

/**
 * Writes the objects' rows into new objects. The caller deletes the old ones once no reader can still depend on them.
 */
export async function mergeLog(
  reader: ArchiveReader,
  keys: KeyMaker,
  objects: readonly LogObject[],
  written: (object: WrittenObject) => void,
  signal: AbortSignal,
  job: GuardedJob = new ErasureGuard(reader.storage).begin(),
): Promise<void> {
  const writer = new ObjectWriter(job, (rows, isFull) => keys.log(rows, isFull), written);
  const runs = objects.map((object) => [object]);
  for await (const documents of readUnion(reader, runs, ALL_KEYS, PART_BYTES)) {
    for (const { rows } of documents) await writer.add(joinSeconds(rows), signal);
  }
  await writer.flush(signal);
}

/**
 * Removes duplicates, and joins a document's changes within each second into one row with the time of the last. This
 * shrinks typed text to a fraction of its size.
 */
function joinSeconds(rows: readonly ArchiveRow[]): ArchiveRow[] {
  const distinct = new Map(rows.toSorted((a, b) => b.arrivedMs - a.arrivedMs).map((row) => [digestOf(row), row]));
  const joined: ArchiveRow[] = [];
  let together: ArchiveRow[] = [];
  const close = (): void => {
    const last = together.at(-1);
    if (last === undefined) return;
    const updates = together.flatMap(({ update }) => (update.length === 0 ? [] : [update]));
    joined.push(updates.length === 0 ? last : { ...last, update: mergeUpdates(updates) });
    together = [];
  };
  for (const row of [...distinct.values()].sort(compareRows)) {
    const last = together.at(-1);
    const belongs =
      last?.incarnation === row.incarnation &&
      Math.floor(last.arrivedMs / 1_000) === Math.floor(row.arrivedMs / 1_000) &&
      last.fence.length === 0 &&
      row.fence.length === 0;
    if (!belongs) close();
    together.push(row);
  }
  close();
  return joined;
}
