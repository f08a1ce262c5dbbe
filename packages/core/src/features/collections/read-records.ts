/** Reads and encodes records for a device. The peer keeps nothing about the device between requests. */
import { PULL_RECORDS, RECORD_BATCH_BYTES, RECORD_INLINE_BYTES_MAX } from "@yarrow/client/wire";
import { RECORD_DIRECT_BYTES_MAX, RECORD_WHOLE_BYTES_MAX } from "@yarrow/client/wire";
import type { Known, PeerRecord } from "@yarrow/client/wire";
import { encodeCopy, encodeDeleteSet } from "@yarrow/replica";
import type { DocumentRow } from "@yarrow/replica";
import { encodeSmallCopy } from "@yarrow/replica/content";
import type { LogLine } from "../../base/monitoring/log.ts";
import { lostError, readDocument, readSmall, storedBytes, unlessDamaged } from "../../documents/reader.ts";
import type { LivingDocument } from "../../documents/reader.ts";
import { covers, differenceFrom, extentOf, extentOfKnown, rememberServed } from "./known-states.ts";
import type { Extent } from "./known-states.ts";
import type { CollectionParts } from "./parts.ts";
import { followedFields } from "./plain-edit.ts";
import { digestOf } from "./record-digest.ts";
import type { TASKS } from "./record-tasks.ts";

/** How large records are sent: not at all, or as the difference from what the device has of each name. */
export type Shortening = "announce" | ReadonlyMap<string, Known | undefined> | undefined;

export interface ReadingOptions {
  readonly log: (line: LogLine) => void;
  /** Called between the batches. */
  readonly pause: () => Promise<void>;
  /** Takes the error of a failed read, which otherwise ends all reading. */
  readonly onFailure?: (name: string, error: unknown) => void;
}

/** Yields the present state of the names in batches, at least one. `unreadable-records.ts` says which are left out. */
export async function* readRecords(
  parts: CollectionParts,
  names: Iterable<string>,
  shortening: Shortening,
  { log, pause, onFailure }: ReadingOptions,
): AsyncGenerator<PeerRecord[]> {
  let batch: PeerRecord[] = [];
  let bytes = 0;
  for (const name of names) {
    if (batch.length >= PULL_RECORDS || bytes >= RECORD_BATCH_BYTES) {
      yield batch;
      batch = [];
      bytes = 0;
      await pause();
    }
    try {
      const read = (): Promise<PeerRecord | undefined> => readRecord(parts, name, shortening, log);
      const record = await parts.served.get(name, formOf(name, shortening), read, contentLength);
      if (record === undefined) continue;
      batch.push(record);
      bytes += contentLength(record);
    } catch (error) {
      if (onFailure === undefined) throw error;
      onFailure(name, error);
    }
  }
  yield batch;
}

export function contentLength({ state, difference }: PeerRecord): number {
  return (state ?? difference ?? "").length;
}

/** Devices share a record only if they have described their own state of it in the same way. */
function formOf(name: string, shortening: Shortening): string {
  if (shortening === "announce") return shortening;
  const known = shortening?.get(name);
  return known === undefined ? "whole" : JSON.stringify(known);
}

async function readRecord(
  parts: CollectionParts,
  name: string,
  shortening: Shortening,
  log: ReadingOptions["log"],
): Promise<PeerRecord | undefined> {
  await parts.synced();
  const known = shortening === "announce" ? undefined : extentOfKnown(parts.store.caches, name, shortening?.get(name));
  const record = readAtOnce(parts, parts.store.readDocument(name), shortening, known);
  return record ?? parts.unreadable.attempt(name, "state", log, () => readInFull(parts, name, shortening, known));
}

/** Undefined if the record must be read in full. */
function readAtOnce(
  parts: CollectionParts,
  row: DocumentRow | undefined,
  shortening: Shortening,
  known: Extent | undefined,
): PeerRecord | undefined {
  if (row === undefined) return undefined;
  const short =
    shortening === "announce"
      ? announceLarge(parts, row)
      : known && unlessDamaged(() => readPlainEdits(parts, row.name, known));
  if (short !== undefined) return short;
  const update = readSmall(parts.store, row, RECORD_DIRECT_BYTES_MAX);
  return update && withState(parts, row, encodeSmallCopy(update), shortening, known);
}

function readInFull(
  parts: CollectionParts,
  name: string,
  shortening: Shortening,
  known: Extent | undefined,
): Promise<PeerRecord | undefined> {
  return parts.reader.use(name, async (document) => {
    switch (document.state) {
      case "absent":
        return undefined;
      case "deleted":
        return headerOf(document.row);
      case "lost":
        // A device that has the record finds its digest unmatched, and sends it.
        throw lostError(name);
      case "incomplete":
      case "whole":
        return withState(parts, document.row, await encodeState(parts, document), shortening, known);
    }
  });
}

function headerOf(row: DocumentRow): PeerRecord {
  return { name: row.name, incarnation: row.incarnation, digest: digestOf(row) };
}

/** Deleted content is always left out, so a user needs no right to history. */
function encodeState({ tasks }: CollectionParts, document: LivingDocument): Promise<Uint8Array> {
  return document.decode(
    RECORD_INLINE_BYTES_MAX,
    (parts, deleteSet) => encodeCopy(parts, deleteSet, false),
    (...content) => tasks.of<typeof TASKS>("records")("encodeState", document.row.name, ...content),
  );
}

function withState(
  { store }: CollectionParts,
  row: DocumentRow,
  state: Uint8Array,
  shortening: Shortening,
  known: Extent | undefined,
): PeerRecord {
  const record = headerOf(row);
  if (state.length <= RECORD_WHOLE_BYTES_MAX) return { ...record, state: state.toBase64() };
  if (shortening === "announce") return record;
  const extent = extentOf(state);
  rememberServed(store.caches, record.name, record.digest, extent);
  if (known === undefined || !covers(extent, known)) return { ...record, state: state.toBase64() };
  return { ...record, difference: differenceFrom(known, state, extent.deletes).toBase64() };
}

function announceLarge({ store }: CollectionParts, row: DocumentRow): PeerRecord | undefined {
  return storedBytes(row) > RECORD_INLINE_BYTES_MAX && readDocument(store, row).state !== "lost"
    ? headerOf(row)
    : undefined;
}

/** The answer for a device that lacks only plain edits, which needs nothing else of the record. */
function readPlainEdits({ store }: CollectionParts, name: string, known: Extent): PeerRecord | undefined {
  const { row, fields } = followedFields(store, name) ?? {};
  if (!row || !fields || !covers(known, fields.base) || !covers(fields.present, known)) return undefined;
  const [digest, { deletes }] = [digestOf(row), fields.present];
  const lacking = fields.edits.filter(({ contribution }) => !covers(known, contribution)).map(({ update }) => update);
  const difference = differenceFrom(known, encodeCopy(lacking, encodeDeleteSet(deletes), false), deletes);
  rememberServed(store.caches, name, digest, fields.present);
  return { name, incarnation: row.incarnation, digest, difference: difference.toBase64() };
}
