/** Reads the unarchived tail of a replica's log and converts it to archive rows. */
import { MERGED_LIMITS, encodeFence, isMark, isOriginMark, isReservedName } from "@yarrow/replica";
import { documentKey, originMark, originsOf, scanUpdate } from "@yarrow/replica";
import type { ArrivalRow, ArrivalSequence, ChangeRow, Store } from "@yarrow/replica";
import { LINEAGE_PREFIX, fenceOf, ownerKeyOf, parseRenamedRecord } from "../companions/records.ts";
import type { SnapshotStore } from "../store/connections/snapshots.ts";
import { sizeOf } from "./archive-object.ts";
import { createRow } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";

/** The number of log rows per read. */
const PAGE_ROWS = 256;
const NO_FENCE = new Uint8Array(0);

type TailStore = Pick<SnapshotStore, "readChanges" | "listFenceChanges" | "readLog" | "readDocument" | "listDocuments">;

/** A row of the log, or a change of a fence, which has no segments. */
type Change = ArrivalRow & Partial<Pick<ChangeRow, "segments">>;

export interface Tail {
  readonly rows: readonly ArchiveRow[];
  /** The last sequence number examined. */
  readonly through: ArrivalSequence;
  /** True if the `whose` filter skipped nothing. */
  readonly isAll: boolean;
}

/**
 * Reads the rows in a range of sequence numbers, up to about `bytesMax`. `own` selects changes from this peer's
 * clients, plus deletions and changes of fences, which are so small that every peer uploads them. `others` selects what
 * did not come from clients. Both select what a rename may have written, which must not be archived after the old
 * name's end.
 */
export function readTail(
  store: TailStore,
  whose: "own" | "others",
  range: { readonly after: ArrivalSequence; readonly through: ArrivalSequence; readonly bytesMax: number },
): Tail {
  const rows: ArchiveRow[] = [];
  let through = range.after;
  let bytes = 0;
  let isAll = true;
  for (const change of changesAfter(store, range.after)) {
    if (change.sequence > range.through) break;
    if (bytes >= range.bytesMax) return { rows, through, isAll };
    const wanted = rowsOf(store, change, whose, () => hasLineage(store, change.name));
    isAll &&= wanted.length === Math.max(1, change.segments?.length ?? 0);
    for (const row of whose === "own" ? [...skippedByRename(store, change, range.after), ...wanted] : wanted) {
      rows.push(row);
      bytes += sizeOf(row);
    }
    through = change.sequence;
  }
  // Skip sequence numbers that were allocated but never written.
  return { rows, through: Math.max(through, range.through), isAll };
}

/** Yields the log's rows and the changes of fences, in the order of their sequences. */
function* changesAfter(store: TailStore, after: ArrivalSequence): Generator<Change> {
  const fenceChanges = inPages(after, (from) => store.listFenceChanges(from, PAGE_ROWS));
  let next = fenceChanges.next();
  for (const row of inPages(after, (from) => store.readChanges(from, PAGE_ROWS))) {
    for (; next.done !== true && next.value.sequence < row.sequence; next = fenceChanges.next()) yield next.value;
    yield row;
  }
  if (next.done !== true) yield next.value;
  yield* fenceChanges;
}

function* inPages<Row extends ArrivalRow>(
  after: ArrivalSequence,
  read: (after: ArrivalSequence) => readonly Row[],
): Generator<Row> {
  for (let page = read(after); page.length > 0; page = read(page.at(-1)!.sequence)) yield* page;
}

/**
 * A rename writes its target before the target has a lineage record, so an earlier batch may have skipped those rows.
 * Returns them if `change` is the record that ends the rename.
 */
function skippedByRename(store: TailStore, change: Change, through: ArrivalSequence): ArchiveRow[] {
  const rename = parseRenamedRecord(change.name);
  if (rename === undefined) return [];
  const rows: ArchiveRow[] = [];
  for (let after = store.readDocument(rename.begun)?.lastSequence ?? through; after < through;) {
    const changes = store.readChanges(after, PAGE_ROWS);
    for (const earlier of changes)
      if (earlier.sequence <= through && keyOf(earlier.name) === rename.targetKey)
        rows.push(...rowsOf(store, earlier, "own", () => true));
    after = changes.at(-1)?.sequence ?? through;
  }
  return rows;
}

function keyOf(name: string): string | undefined {
  return isReservedName(name) ? ownerKeyOf(name) : documentKey(name);
}

/**
 * The first row of an incarnation and each row without content carry the fence. Other rows do not, because rows with a
 * fence are never joined.
 */
function fenceFor(store: TailStore, change: Change): Uint8Array {
  const { name, incarnation, sequence, segments = [] } = change;
  if (segments.length > 0 && !segments.some(({ update }) => hasFirstEditOfClient(update))) return NO_FENCE;
  const row = store.readDocument(name);
  if (row?.fence === undefined || row.fence.length === 0) return NO_FENCE;
  if (segments.length > 0 && store.readLog(row.id, incarnation, 0, 1)[0]?.sequence !== sequence) return NO_FENCE;
  if (row.incarnation === incarnation) return row.fence;
  // A later row carries the whole fence. A restore of the time before it must not fence this incarnation's writers.
  const isEdit = segments.length > 0 && segments.every(({ source }) => source !== "repair");
  const fence = [...fenceOf(row)];
  const marks = isEdit
    ? originsOf(fence, incarnation).map((origin) => originMark(incarnation, origin))
    : fence.filter((id) => isMark(id) || isOriginMark(id));
  return encodeFence(new Set(marks));
}

function hasFirstEditOfClient(update: Uint8Array): boolean {
  return scanUpdate(update, MERGED_LIMITS).sections.some(({ start }) => start === 0);
}

/** Whether the document, or the owner of a companion, has lineage records. */
function hasLineage(store: Pick<Store, "listDocuments">, name: string): boolean {
  const key = keyOf(name);
  return (
    key !== undefined &&
    store.listDocuments({ prefix: `${LINEAGE_PREFIX}${key}/`, limit: 1, include: "all" }).length > 0
  );
}

/** A damaged log row yields nothing. Other peers resend its content, which arrives as a new row. */
function rowsOf(store: TailStore, change: Change, whose: "own" | "others", mayBeRenamed: () => boolean): ArchiveRow[] {
  const { name, incarnation, arrivedMs, segments = [] } = change;
  const wanted = segments.filter(({ source }) =>
    whose === "own" ? source === "local" || (source === "repair" && mayBeRenamed()) : source !== "local",
  );
  const isWanted = segments.length === 0 ? whose === "own" : wanted.length > 0;
  if (!isWanted) return [];
  const header = { name, incarnation, arrivedMs, fence: fenceFor(store, change) };
  return segments.length === 0 ? [createRow(header)] : wanted.map(({ update }) => createRow({ ...header, update }));
}
