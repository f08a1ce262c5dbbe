/** Lists a document's change history, newest first. Log rows that are close in time are summarized in one entry. */
import type { Incarnation } from "@yarrow/protocol";
import { isAlive } from "@yarrow/protocol";
import type { ArrivalSequence, DocumentRow, LogRow, LogSegment, SegmentSource } from "../store.ts";
import type { PastStore } from "./past.ts";

/** Maximum number of rows read for one page. */
const ROWS_MAX = 10_000;
/** Rows held in memory at once. A single row may contain a whole document. */
const ROWS_PER_READ = 16;

export interface HistoryQuery {
  /** Maximum number of entries. */
  readonly limit: number;
  /** Only rows before this one. */
  readonly before?: ArrivalSequence | undefined;
  /** Rows of one incarnation within this time span form one entry. With 0, every row is its own entry. */
  readonly togetherMs: number;
}

export interface HistoryWriter {
  /** The author, or "" if unknown. */
  readonly principal: string;
  readonly source: SegmentSource;
  readonly updates: number;
  readonly bytes: number;
}

/** Divides a segment's bytes among its authors. */
export type WritersOf = (
  segment: LogSegment,
  incarnation: Incarnation,
) => Iterable<readonly [principal: string, bytes: number]>;

const asLogged: WritersOf = ({ principal, update }) => [[principal, update.length]];

export interface HistoryEntry {
  /** The entry's last and first rows. They are equal if it has only one. */
  readonly sequence: ArrivalSequence;
  readonly firstSequence: ArrivalSequence;
  readonly atMs: number;
  readonly firstMs: number;
  readonly incarnation: Incarnation;
  /** `created` and `recreated` mean that the entry includes the first row of an incarnation. */
  readonly kind: "created" | "recreated" | "changed" | "deleted";
  readonly rows: number;
  readonly updates: number;
  readonly bytes: number;
  /** Sorted by number of updates, highest first. */
  readonly writers: readonly HistoryWriter[];
  /** Rows that could not be read. */
  readonly damaged: number;
}

export interface HistoryPage {
  readonly entries: readonly HistoryEntry[];
  /** `before` of the next page; undefined when this is the last. */
  readonly next: ArrivalSequence | undefined;
  /** History before this time is no longer available for any document. 0 if nothing has been pruned. */
  readonly oldestMs: number;
}

/** Returns undefined if the document has never existed. */
export function readHistory(
  store: PastStore,
  name: string,
  query: HistoryQuery,
  writersOf = asLogged,
): HistoryPage | undefined {
  const row = store.readDocument(name);
  if (row === undefined || row.incarnation === 0) return undefined;
  const entries: HistoryEntry[] = [];
  let together: Together | undefined;
  let looked = 0;
  const close = (): void => {
    if (together !== undefined) entries.push(entryOf(store, row, together));
    together = undefined;
  };
  const page = (next: ArrivalSequence | undefined): HistoryPage => ({
    entries,
    next,
    oldestMs: store.prunedThroughMs(),
  });
  for (const logRow of rowsBackwards(store, row, query.before ?? Number.MAX_SAFE_INTEGER)) {
    if (together !== undefined && !belongs(together, logRow, query.togetherMs)) {
      close();
      if (entries.length >= query.limit || looked >= ROWS_MAX) return page(entries.at(-1)?.firstSequence);
    }
    together = add(together, logRow, writersOf);
    looked++;
  }
  close();
  return page(undefined);
}

function* rowsBackwards(
  store: PastStore,
  row: DocumentRow,
  before: ArrivalSequence,
): Generator<LogRow, void, undefined> {
  for (let from = before; ;) {
    const rows = store.readLogBefore(row.id, from, ROWS_PER_READ);
    yield* rows;
    const last = rows.at(-1);
    if (last === undefined || rows.length < ROWS_PER_READ) return;
    from = last.sequence;
  }
}

/** Running totals for one entry. The rows' content is not retained. */
interface Together {
  readonly newest: RowPosition;
  oldest: RowPosition;
  rows: number;
  updates: number;
  damaged: number;
  readonly writers: Map<string, { principal: string; source: SegmentSource; updates: number; bytes: number }>;
}

type RowPosition = Pick<LogRow, "sequence" | "incarnation" | "arrivedMs">;

/** Limits an entry's total span, so that a long editing session yields several points to revert to. */
function belongs({ newest }: Together, next: RowPosition, togetherMs: number): boolean {
  return togetherMs > 0 && next.incarnation === newest.incarnation && newest.arrivedMs - next.arrivedMs <= togetherMs;
}

function add(
  together: Together | undefined,
  { sequence, incarnation, arrivedMs, segments, deletedBy }: LogRow,
  writersOf: WritersOf,
): Together {
  const place = { sequence, incarnation, arrivedMs };
  const sum: Together = together ?? {
    newest: place,
    oldest: place,
    rows: 0,
    updates: 0,
    damaged: 0,
    writers: new Map(),
  };
  sum.oldest = place;
  sum.rows++;
  if (segments === undefined) sum.damaged++;
  if (deletedBy !== undefined)
    sum.writers.set(`local ${deletedBy}`, { principal: deletedBy, source: "local", updates: 0, bytes: 0 });
  for (const segment of segments ?? []) {
    const { source } = segment;
    sum.updates++;
    for (const [principal, bytes] of writersOf(segment, incarnation)) {
      const key = `${source} ${principal}`;
      const writer = sum.writers.getOrInsert(key, { principal, source, updates: 0, bytes: 0 });
      writer.updates++;
      writer.bytes += bytes;
    }
  }
  return sum;
}

function entryOf(
  store: PastStore,
  row: DocumentRow,
  { newest, oldest, rows, updates, damaged, writers }: Together,
): HistoryEntry {
  const busiest = [...writers.values()].sort((a, b) => b.updates - a.updates);
  return {
    sequence: newest.sequence,
    firstSequence: oldest.sequence,
    atMs: newest.arrivedMs,
    firstMs: oldest.arrivedMs,
    incarnation: newest.incarnation,
    kind: kindOf(store, row, oldest),
    rows,
    updates,
    bytes: busiest.reduce((sum, { bytes }) => sum + bytes, 0),
    writers: busiest,
    damaged,
  };
}

function kindOf(store: PastStore, row: DocumentRow, { incarnation, sequence }: RowPosition): HistoryEntry["kind"] {
  if (!isAlive(incarnation)) return "deleted";
  const [first] = store.readLog(row.id, incarnation, 0, 1);
  if (first?.sequence !== sequence || hasSnapshotBefore(store, row, incarnation, sequence)) return "changed";
  return incarnation === 1 ? "created" : "recreated";
}

/** True if earlier rows of this incarnation have been removed from the log. */
function hasSnapshotBefore(
  store: PastStore,
  row: DocumentRow,
  incarnation: Incarnation,
  sequence: ArrivalSequence,
): boolean {
  return (["base", "head"] as const).some((kind) => {
    const snapshot = store.readSnapshot(row.id, incarnation, kind);
    return snapshot !== undefined && snapshot.sequence < sequence;
  });
}
