/** Reads archive objects with range requests, and caches their indexes. Objects are immutable, except for erasures. */
import { isDeepStrictEqual } from "node:util";
import type { DocumentKey } from "@yarrow/protocol";
import { CACHE_KINDS } from "../base/caches/cache-kinds.ts";
import { Cache } from "../base/caches/cache.ts";
import type { SpaceCaches } from "../base/caches/space-caches.ts";
import { likelyEndBytes, readBlock, readIndex } from "./archive-object.ts";
import type { Block, ObjectIndex, PackedRows } from "./archive-object.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Piece, Run } from "./contents.ts";
import { ObjectGoneError, ObjectRewrittenError } from "./object-errors.ts";
import type { ObjectStore } from "./object-store/object-store.ts";

/** The document keys greater than `after`, up to and including `through`. */
export interface KeyRange {
  readonly after: DocumentKey | "";
  readonly through: DocumentKey;
}

interface Opened {
  readonly index: ObjectIndex;
  /** The whole object, if it is small. */
  readonly whole: Uint8Array | undefined;
}

/** Objects up to this size are fetched in one request. */
const WHOLE_BYTES = 4 * 1024;
/** How often in a row a read continues after an erasure without getting further. */
const REWRITES_MAX = 5;

/** A lookup of many documents fetches up to this much per request. */
const LOOKUP_BYTES = 256 * 1024;
/** It fetches the unwanted blocks between two wanted ones if they are no larger than this, to save a request. */
const LOOKUP_GAP_BYTES = 16 * 1024;

/** How far a read has come: the key of its last row, and the number of rows with that key. */
interface Position {
  readonly key: DocumentKey;
  readonly rows: number;
}

export class ArchiveReader {
  readonly storage: ObjectStore;
  readonly #signal: AbortSignal | undefined;
  readonly #opened: Cache<string, Opened>;
  /** Totals over all reads, for reports and benchmarks. */
  bytesRead = 0;
  requests = 0;

  /** A reader that outlives one job needs the `caches` of its space. */
  constructor(storage: ObjectStore, signal?: AbortSignal, caches?: SpaceCaches) {
    this.#opened = caches?.of("archive-indexes") ?? new Cache(CACHE_KINDS["archive-indexes"]);
    this.storage = storage;
    this.#signal = signal;
  }

  /**
   * Yields the rows of a run that may lie in a key range, in order, one block at a time. Fetches about `chunkBytes` per
   * request, and reads one request ahead. If an erasure rewrites an object, it continues with the next row of the new one,
   * because a slow base would otherwise start again after each erasure.
   */
  async *read(run: Run, range: KeyRange, chunkBytes: number): AsyncGenerator<ArchiveRow[]> {
    let position: Position | undefined;
    for (let rewrites = 0; ; rewrites++) {
      const blocks =
        position === undefined
          ? this.#readRun(run, range, chunkBytes)
          : skipThrough(position, this.#readRun(run, { ...range, after: justBefore(position.key) }, chunkBytes));
      try {
        for await (const rows of blocks) {
          position = advance(position, rows);
          rewrites = 0;
          yield rows;
        }
        return;
      } catch (error) {
        if (!(error instanceof ObjectRewrittenError) || rewrites >= REWRITES_MAX) throw error;
      }
    }
  }

  async *#readRun(run: Run, range: KeyRange, chunkBytes: number): AsyncGenerator<ArchiveRow[]> {
    let ahead: Promise<PackedRows[]> | undefined;
    for (const piece of within(run, range)) {
      const opened = await this.#open(piece);
      for (const blocks of chunksOf(within(opened.index.blocks, range), chunkBytes)) {
        const next = this.#readBlocks(piece, opened, blocks);
        // The promise is awaited later or never, so prevent an unhandled rejection.
        next.catch(() => undefined);
        for (const unpack of (await ahead) ?? []) yield unpack();
        ahead = next;
      }
    }
    for (const unpack of (await ahead) ?? []) yield unpack();
  }

  /** Yields the blocks of an object that may hold rows with one of the sorted keys. */
  async *readKeys(piece: Piece, keys: readonly DocumentKey[]): AsyncGenerator<ArchiveRow[]> {
    if (!hasKeyWithin(keys, piece.firstKey, piece.lastKey)) return;
    const opened = await this.#open(piece);
    const all = opened.index.blocks;
    const wanted = all.filter(({ firstKey }, i) => hasKeyWithin(keys, firstKey, all[i + 1]?.firstKey));
    for (const blocks of chunksOf(wanted, LOOKUP_BYTES)) {
      for (const unpack of await this.#readBlocks(piece, opened, blocks)) yield unpack();
    }
  }

  /** Returns every row of an object. */
  async readAll(piece: Pick<Piece, "key" | "bytes">): Promise<ArchiveRow[]> {
    const opened = await this.#open(piece);
    return (await this.#readBlocks(piece, opened, opened.index.blocks)).flatMap((unpack) => unpack());
  }

  /** Empties the cache, which would otherwise hide that a small object has been lost. */
  forget(): void {
    this.#opened.clear();
  }

  async countRows(piece: Piece): Promise<number> {
    return (await this.#open(piece)).index.rows;
  }

  async #open(piece: Pick<Piece, "key" | "bytes">): Promise<Opened> {
    const known = this.#opened.get(piece.key);
    if (known !== undefined) return known;
    let end = await this.#get(piece, {
      from: -(piece.bytes > WHOLE_BYTES ? likelyEndBytes(piece.bytes) : piece.bytes),
    });
    let index = readIndex(piece.key, piece.bytes, end);
    if (typeof index === "number") {
      end = await this.#get(piece, { from: -index });
      index = readIndex(piece.key, piece.bytes, end) as ObjectIndex;
    }
    const opened = { index, whole: end.length === index.bytes ? end : undefined };
    this.#opened.set(piece.key, opened);
    return opened;
  }

  /** Also throws ObjectGoneError if the object has been replaced since its index was read. */
  async #readBlocks(
    piece: Pick<Piece, "key" | "bytes">,
    before: Opened,
    blocks: readonly Block[],
  ): Promise<PackedRows[]> {
    try {
      return await this.#fetchBlocks(piece, before, blocks);
    } catch (error) {
      this.#opened.delete(piece.key);
      const { index } = await this.#open(piece);
      if (isDeepStrictEqual(index, before.index)) throw error;
      throw index.rows === before.index.rows ? new ObjectRewrittenError(piece.key) : new ObjectGoneError(piece.key);
    }
  }

  async #fetchBlocks(
    piece: Pick<Piece, "key" | "bytes">,
    { whole }: Opened,
    blocks: readonly Block[],
  ): Promise<PackedRows[]> {
    const [from, to] = [blocks[0]?.from ?? 0, blocks.at(-1)?.to ?? 0];
    const bytes = whole?.subarray(from, to) ?? (await this.#get(piece, { from, to }));
    return blocks.map((block) => readBlock(piece.key, block, bytes.subarray(block.from - from, block.to - from)));
  }

  async #get({ key }: Pick<Piece, "key">, range: { readonly from: number; readonly to?: number }): Promise<Uint8Array> {
    const bytes = await this.storage.get(key, range, this.#signal);
    if (bytes === undefined) throw new ObjectGoneError(key);
    this.requests++;
    this.bytesRead += bytes.length;
    return bytes;
  }
}

function advance(before: Position | undefined, rows: readonly ArchiveRow[]): Position {
  const { key } = rows.at(-1)!;
  const last = rows.length - 1 - rows.findLastIndex((row) => row.key !== key);
  return { key, rows: before?.key === key ? before.rows + last : last };
}

/** Leaves out the rows up to a position. */
async function* skipThrough(position: Position, blocks: AsyncIterable<ArchiveRow[]>): AsyncGenerator<ArchiveRow[]> {
  let seen = 0;
  for await (const rows of blocks) {
    const later = rows.filter(({ key }) => key > position.key || (key === position.key && ++seen > position.rows));
    if (later.length > 0) yield later;
  }
}

/** A prefix sorts before the key itself. */
function justBefore(key: DocumentKey): DocumentKey {
  return key.slice(0, -1) as DocumentKey;
}

/** Selects the sorted parts that may overlap a key range. A part may end with the key that the next one starts with. */
function within<T extends Pick<Piece, "firstKey" | "lastKey">>(parts: readonly T[], range: KeyRange): T[] {
  return parts.filter(({ firstKey, lastKey }, i) => {
    const end = lastKey ?? parts[i + 1]?.firstKey;
    return firstKey <= range.through && (end === undefined || end > range.after);
  });
}

/** Both bounds are inclusive. */
function hasKeyWithin(sorted: readonly DocumentKey[], first: DocumentKey | "", last: DocumentKey | undefined): boolean {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < first) low = middle + 1;
    else high = middle;
  }
  const next = sorted[low];
  return next !== undefined && (last === undefined || next <= last);
}

function chunksOf(blocks: readonly Block[], chunkBytes: number): Block[][] {
  const chunks: Block[][] = [];
  let bytes = Infinity;
  for (const block of blocks) {
    const gap = block.from - (chunks.at(-1)?.at(-1)?.to ?? 0);
    bytes += gap;
    if (bytes >= chunkBytes || gap > LOOKUP_GAP_BYTES) {
      chunks.push([]);
      bytes = 0;
    }
    chunks.at(-1)!.push(block);
    bytes += block.to - block.from;
  }
  return chunks;
}
