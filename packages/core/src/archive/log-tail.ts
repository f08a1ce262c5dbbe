/** Reads the unarchived tail of a replica's log and converts it to archive rows. */
import { MERGED_LIMITS, beganWith, encodeFence, isMark, isOriginMark, isReservedName } from "@yarrow/replica";
import { documentKey, originMark, originsOf, scanUpdate } from "@yarrow/replica";
import type { ArrivalSequence, ChangeRow, Store } from "@yarrow/replica";
import { LINEAGE_PREFIX, fenceOf, ownerKeyOf, parseRenamedRecord } from "../companions/records.ts";
import { sizeOf } from "./archive-object.ts";
import { createRow } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";

/** The number of log rows per read. */
const PAGE_ROWS = 256;

export interface Tail {
  readonly rows: readonly ArchiveRow[];
  /** The last sequence number examined. */
  readonly through: ArrivalSequence;
  /** True if the `whose` filter skipped nothing. */
  readonly isAll: boolean;
}

/**
 * Reads the rows in a range of sequence numbers, up to about `bytesMax`. `own` selects changes from this peer's
 * clients, plus deletions, which are so small that every peer uploads them. `others` selects what did not
 * come from clients. Both select what a rename may have written, which must not be archived after the old name's end.
 */
export function readTail(
  store: Pick<Store, "readChanges" | "readDocument" | "listDocuments">,
  whose: "own" | "others",
  range: { readonly after: ArrivalSequence; readonly through: ArrivalSequence; readonly bytesMax: number },
): Tail {
  const rows: ArchiveRow[] = [];
  let { after } = range;
  let bytes = 0;
  let isAll = true;
  while (after < range.through && bytes < range.bytesMax) {
    const changes = store.readChanges(after, PAGE_ROWS);
    for (const change of changes) {
      if (change.sequence > range.through || bytes >= range.bytesMax) return { rows, through: after, isAll };
      const wanted = rowsOf(change, marksOf(store, change), whose, () => hasLineage(store, change.name));
      isAll &&= wanted.length === Math.max(1, change.segments?.length ?? 0);
      for (const row of whose === "own" ? [...skippedByRename(store, change, range.after), ...wanted] : wanted) {
        rows.push(row);
        bytes += sizeOf(row);
      }
      after = change.sequence;
    }
    // Skip sequence numbers that were allocated but never written.
    if (changes.length < PAGE_ROWS) return { rows, through: Math.max(after, range.through), isAll };
  }
  return { rows, through: after, isAll };
}

/**
 * A rename writes its target before the target has a lineage record, so an earlier batch may have skipped those rows.
 * Returns them if `change` is the record that ends the rename.
 */
function skippedByRename(
  store: Pick<Store, "readChanges" | "readDocument">,
  change: ChangeRow,
  through: ArrivalSequence,
): ArchiveRow[] {
  const rename = parseRenamedRecord(change.name);
  if (rename === undefined) return [];
  const rows: ArchiveRow[] = [];
  for (let after = store.readDocument(rename.begun)?.lastSequence ?? through; after < through;) {
    const changes = store.readChanges(after, PAGE_ROWS);
    for (const earlier of changes)
      if (earlier.sequence <= through && keyOf(earlier.name) === rename.targetKey)
        rows.push(...rowsOf(earlier, marksOf(store, earlier), "own", () => true));
    after = changes.at(-1)?.sequence ?? through;
  }
  return rows;
}

function keyOf(name: string): string | undefined {
  return isReservedName(name) ? ownerKeyOf(name) : documentKey(name);
}

/** A restore derives the fenced clients from the archived content, but not the marks and the origins. */
function marksOf(store: Pick<Store, "readDocument">, { name, incarnation, segments = [] }: ChangeRow): Uint8Array {
  const fence = (): number[] => [...fenceOf(store.readDocument(name))];
  const isEdit = segments.length > 0 && segments.every(({ source }) => source !== "repair");
  if (isReservedName(name)) return encodeFence(new Set(incarnation === 1 || isEdit ? [] : fence()));
  if (!isEdit) return encodeFence(new Set(fence().filter((id) => isMark(id) || isOriginMark(id))));
  // Only the edit that creates a document carries its origin, because rows with a fence are never joined.
  const starts = segments.flatMap(({ update }) => {
    const [first] = scanUpdate(update, MERGED_LIMITS).sections;
    return first === undefined ? [0] : first.start === 0 ? [first.client] : [];
  });
  const origins = starts.length === 0 ? [] : originsOf(fence(), incarnation);
  const begun = origins.filter((origin) => starts.some((client) => beganWith(origin, client)));
  return encodeFence(new Set(begun.map((origin) => originMark(incarnation, origin))));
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
function rowsOf(
  { name, incarnation, arrivedMs, segments = [] }: ChangeRow,
  fence: Uint8Array,
  whose: "own" | "others",
  mayBeRenamed: () => boolean,
): ArchiveRow[] {
  const header = { name, incarnation, arrivedMs, fence };
  if (segments.length === 0) return whose === "own" ? [createRow(header)] : [];
  return segments
    .filter(({ source }) =>
      whose === "own" ? source === "local" || (source === "repair" && mayBeRenamed()) : source !== "local",
    )
    .map(({ update }) => createRow({ ...header, update }));
}
