/** A k-way merge of sorted runs that yields each document with its rows from all of them. */
import type { DocumentKey } from "@yarrow/protocol";
import type { ArchiveReader, KeyRange } from "./archive-reader.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Run } from "./contents.ts";
import { forEachConcurrently } from "../base/concurrency/concurrently.ts";

export interface ArchivedDocument {
  readonly key: DocumentKey;
  readonly name: string;
  /** Unsorted. */
  readonly rows: readonly ArchiveRow[];
}

export const ALL_KEYS: KeyRange = { after: "", through: "f".repeat(16) as DocumentKey };

/** The approximate budget for compressed bytes buffered across all runs. Each run also has one decompressed block. */
const HELD_BYTES = 4 * 1024 * 1024;
const CHUNK_BYTES_MAX = 256 * 1024;

interface Source {
  readonly chunks: AsyncGenerator<ArchiveRow[]>;
  rows: ArchiveRow[];
  isDone: boolean;
}

/** Yields batches of documents in key order. */
export async function* readUnion(
  reader: ArchiveReader,
  runs: readonly Run[],
  range: KeyRange = ALL_KEYS,
): AsyncGenerator<ArchivedDocument[]> {
  const chunkBytes = Math.min(CHUNK_BYTES_MAX, HELD_BYTES / runs.length);
  const sources = runs.map((run): Source => ({ chunks: reader.read(run, range, chunkBytes), rows: [], isDone: false }));
  let hungry = sources;
  while (hungry.length > 0 || sources.some(({ rows }) => rows.length > 0)) {
    await forEachConcurrently(hungry, readOn);
    const open = sources.filter(({ isDone }) => !isDone);
    // Only keys below the smallest key reached by any open run are complete. That run may have more rows for that key.
    const reached = open.map(({ rows }) => rows.at(-1)!.key).reduce((a, b) => (a < b ? a : b), "~");
    const taken = sources.flatMap((source) => takeBefore(source, reached));
    hungry = open.filter(({ rows }) => rows.length === 0 || rows.at(-1)!.key === reached);
    const documents = group(taken, range);
    if (documents.length > 0) yield documents;
  }
}

async function readOn(source: Source): Promise<void> {
  const next = await source.chunks.next();
  if (next.done === true) source.isDone = true;
  else source.rows = source.rows.length === 0 ? next.value : [...source.rows, ...next.value];
}

function takeBefore(source: Source, key: string): ArchiveRow[] {
  const { rows } = source;
  let [low, high] = [0, rows.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rows[middle]!.key < key) low = middle + 1;
    else high = middle;
  }
  source.rows = rows.slice(low);
  return rows.slice(0, low);
}

function group(rows: readonly ArchiveRow[], { after, through }: KeyRange): ArchivedDocument[] {
  const documents = new Map<string, { key: DocumentKey; name: string; rows: ArchiveRow[] }>();
  for (const row of rows) {
    const { key, name } = row;
    if (key <= after || key > through) continue;
    const document = documents.get(name);
    if (document === undefined) documents.set(name, { key, name, rows: [row] });
    else document.rows.push(row);
  }
  return [...documents.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
}
