/** Reads the documents under a prefix for a device. The peer keeps nothing about the device between requests. */
import { hash } from "node:crypto";
import { DIGEST_LENGTH, PULL_RECORDS, RECORD_BATCH_BYTES, RECORD_INLINE_BYTES_MAX } from "@yarrow/client/wire";
import { RECORD_DIRECT_BYTES_MAX, RECORD_WHOLE_BYTES_MAX } from "@yarrow/client/wire";
import type { Known, PeerRecord } from "@yarrow/client/wire";
import { encodeCopy, encodeDeleteSet, listVisible } from "@yarrow/replica";
import type { DocumentRow, DocumentsQuery } from "@yarrow/replica";
import { encodeSmallCopy } from "@yarrow/replica/content";
import { nextTurn } from "../../base/time/background.ts";
import { lostError, readDocument, readSmall, storedBytes } from "../../documents/reader.ts";
import type { LivingDocument } from "../../documents/reader.ts";
import { covers, differenceFrom, extentOf, extentOfKnown, rememberServed, toBase64 } from "./known-states.ts";
import type { Extent } from "./known-states.ts";
import type { CollectionParts } from "./parts.ts";
import { followedFields } from "./plain-edit.ts";
import type { TASKS } from "./record-tasks.ts";

/** How large records are sent: not at all, or as the difference from what the device has of each name. */
export type Shortening = "announce" | ReadonlyMap<string, Known | undefined> | undefined;

export function digestOf({ name, incarnation, fingerprint }: DocumentRow): string {
  return hash("sha256", `${incarnation} ${toBase64(fingerprint)} ${name}`, "base64url").slice(0, DIGEST_LENGTH);
}

/** Lists the names with a prefix. Edits get a turn between the pages. */
export async function* listRows(
  { store, synced }: CollectionParts,
  prefix: string,
  include: DocumentsQuery["include"],
): AsyncGenerator<DocumentRow[]> {
  for (let after = ""; ; await nextTurn()) {
    await synced();
    const rows = listVisible(store, { prefix, after, limit: PULL_RECORDS, include });
    yield rows;
    if (rows.length < PULL_RECORDS) return;
    after = rows.at(-1)!.name;
  }
}

/**
 * Yields the present state of the names in batches, at least one. A document that cannot be read must not stop the
 * others, so it is passed to `failed`. Its repair is a change, and so reaches the device. A caller that has read a
 * row in this turn of the event loop may give it in place of the name.
 */
export async function* readRecords(
  parts: CollectionParts,
  sources: Iterable<string | DocumentRow>,
  shortening: Shortening,
  failed: (name: string, error: unknown) => void,
): AsyncGenerator<PeerRecord[]> {
  let batch: PeerRecord[] = [];
  let bytes = 0;
  let hasWaited = false;
  for (const source of sources) {
    if (batch.length >= PULL_RECORDS || bytes >= RECORD_BATCH_BYTES) {
      yield batch;
      [batch, bytes, hasWaited] = [[], 0, true];
      await nextTurn();
    }
    const name = typeof source === "string" ? source : source.name;
    const listed = typeof source === "string" || hasWaited ? undefined : source;
    if (listed === undefined) await parts.synced();
    let record: PeerRecord | undefined;
    try {
      const known =
        shortening === "announce" ? undefined : extentOfKnown(parts.store.caches, name, shortening?.get(name));
      record = readAtOnce(parts, listed ?? parts.store.readDocument(name), shortening, known);
      hasWaited ||= record === undefined;
      record ??= await readInFull(parts, name, shortening, known);
    } catch (error) {
      failed(name, error);
    }
    if (record !== undefined) batch.push(record);
    bytes += record === undefined ? 0 : contentLength(record);
  }
  yield batch;
}

export function contentLength({ state, difference }: PeerRecord): number {
  return (state ?? difference ?? "").length;
}

/** Undefined if the record must be read in full. */
function readAtOnce(
  parts: CollectionParts,
  row: DocumentRow | undefined,
  shortening: Shortening,
  known: Extent | undefined,
): PeerRecord | undefined {
  if (row === undefined) return undefined;
  const short = shortening === "announce" ? announceLarge(parts, row) : known && readPlainEdits(parts, row.name, known);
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
  if (state.length <= RECORD_WHOLE_BYTES_MAX) return { ...record, state: toBase64(state) };
  if (shortening === "announce") return record;
  const extent = extentOf(state);
  rememberServed(store.caches, record.name, record.digest, extent);
  if (known === undefined || !covers(extent, known)) return { ...record, state: toBase64(state) };
  return { ...record, difference: toBase64(differenceFrom(known, state, extent.deletes)) };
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
  return { name, incarnation: row.incarnation, digest, difference: toBase64(difference) };
}
