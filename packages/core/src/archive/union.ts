/** A k-way merge of sorted runs that yields each document with its rows from all of them. */
import type { DocumentKey } from "@yarrow/protocol";
import { sizeOf } from "./archive-object.ts";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import { compareRows } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Run } from "./contents.ts";
import { cutOffPeerOf } from "./keys.ts";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";

export interface ArchivedDocument {
  readonly key: DocumentKey;
  readonly name: string;
  /** Unsorted. */
  readonly rows: readonly ArchiveRow[];
  /** Set if a later batch has more of its rows. */
  readonly continues?: true;
}

export const ALL_KEYS: KeyRange = { after: "", through: "f".repeat(16) as DocumentKey };

/** For readers that take a long log in parts. Lower: less memory, but a base compacts such a document more often. */
export const PART_BYTES = 4 * 1024 * 1024;

/** The approximate budget for compressed bytes buffered across all runs. Each run also has one decompressed block. */
const HELD_BYTES = 4 * 1024 * 1024;
const CHUNK_BYTES_MAX = 256 * 1024;

interface Group extends ArchivedDocument {
  readonly rows: ArchiveRow[];
}

interface Source {
  readonly chunks: AsyncGenerator<ArchiveRow[]>;
  readonly cutOffPeer: string | undefined;
  rows: ArchiveRow[];
}

/**
 * Yields batches of documents in key order. A document with more than `partBytes` of rows comes in several parts,
 * oldest first.
 */
export async function* readUnion(
  reader: ArchiveReader,
  runs: readonly Run[],
  range: KeyRange = ALL_KEYS,
  partBytes = Infinity,
): AsyncGenerator<ArchivedDocument[]> {
  // The rows so far of the key that has been reached.
  let held: ArchiveRow[] = [];
  let heldBytes = 0;
  for await (const { rows, reached } of mergeRuns(reader, runs, range)) {
    const finished: ArchiveRow[] = [];
    if (held[0]?.key !== reached) {
      for (const row of held) finished.push(row);
      held = [];
      heldBytes = 0;
    }
    for (const row of rows) {
      if (row.key === reached) heldBytes += sizeOf(row);
      (row.key === reached ? held : finished).push(row);
    }
    const documents: ArchivedDocument[] = group(finished, range);
    if (heldBytes > partBytes) {
      // Each name keeps one row, so that a last part follows.
      const parts = group(held, range);
      held = parts.map((part) => part.rows.pop()!);
      heldBytes = 0;
      for (const part of parts) if (part.rows.length > 0) documents.push({ ...part, continues: true });
    }
    if (documents.length > 0) yield documents;
  }
}

/**
 * Yields the rows of all runs in batches. A batch is unsorted, but its rows sort before those of later batches. Those can
 * have more rows for the key `reached`, which is undefined in the last batch.
 */
async function* mergeRuns(
  reader: ArchiveReader,
  runs: readonly Run[],
  range: KeyRange,
): AsyncGenerator<{ readonly rows: ArchiveRow[]; readonly reached: DocumentKey | undefined }> {
  const chunkBytes = Math.min(CHUNK_BYTES_MAX, HELD_BYTES / runs.length);
  let sources = runs.map((run): Source => ({
    chunks: reader.read(run, range, chunkBytes),
    cutOffPeer: cutOffPeerOf(run[0]?.key ?? ""),
    rows: [],
  }));
  for (;;) {
    await forEachConcurrently(
      sources.filter(({ rows }) => rows.length === 0),
      readOn,
    );
    sources = sources.filter(({ rows }) => rows.length > 0);
    if (sources.length === 0) break;
    const limit = sources.map(({ rows }) => rows.at(-1)!).reduce((a, b) => (compareRows(a, b) <= 0 ? a : b));
    yield { rows: sources.flatMap((source) => takeThrough(source, limit)), reached: limit.key };
  }
  yield { rows: [], reached: undefined };
}

/** Leaves the source empty at the end of its run. */
async function readOn(source: Source): Promise<void> {
  const next = await source.chunks.next();
  if (next.done === true) return;
  const { cutOffPeer } = source;
  source.rows = cutOffPeer === undefined ? next.value : next.value.map((row) => ({ ...row, cutOffPeer }));
}

function takeThrough(source: Source, limit: ArchiveRow): ArchiveRow[] {
  const { rows } = source;
  // An erasure can disorder the rows of a document, so the search alone might never reach the last one.
  let low = compareRows(rows.at(-1)!, limit) <= 0 ? rows.length : 0;
  let high = rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareRows(rows[middle]!, limit) <= 0) low = middle + 1;
    else high = middle;
  }
  source.rows = rows.slice(low);
  return rows.slice(0, low);
}

function group(rows: readonly ArchiveRow[], { after, through }: KeyRange): Group[] {
  const documents = new Map<string, Group>();
  for (const row of rows) {
    const { key, name } = row;
    if (key <= after || key > through) continue;
    documents.getOrInsert(name, { key, name, rows: [] }).rows.push(row);
  }
  return [...documents.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
}
