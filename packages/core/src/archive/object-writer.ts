/** Writes a sorted stream of rows into objects of bounded size. */
import { sizeOf } from "./archive-object.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { GuardedJob } from "./erasure-guard.ts";
import { UploadTooLongError } from "./object-store/object-store.ts";

/** The uncompressed size of one object, which the writer holds in memory. Lower: more objects and more requests. */
export const BATCH_BYTES = 8 * 1024 * 1024;

export interface WrittenObject {
  readonly key: string;
  readonly bytes: number;
  readonly rows: readonly ArchiveRow[];
  /** The number of calls of `add` whose rows it holds. */
  readonly groups: number;
}

interface Group {
  readonly rows: readonly ArchiveRow[];
  readonly bytes: number;
}

export class ObjectWriter {
  readonly #job: GuardedJob;
  readonly #name: (rows: readonly ArchiveRow[], isFull: boolean) => string;
  readonly #written: (object: WrittenObject) => void;
  readonly #groups: Group[] = [];
  #bytes = 0;

  constructor(
    job: GuardedJob,
    name: (rows: readonly ArchiveRow[], isFull: boolean) => string,
    written: (object: WrittenObject) => void = () => undefined,
  ) {
    this.#job = job;
    this.#name = name;
    this.#written = written;
  }

  /** The rows of one call, of which there must be some, are never split between objects. */
  async add(rows: readonly ArchiveRow[], signal: AbortSignal): Promise<void> {
    const bytes = rows.reduce((sum, row) => sum + sizeOf(row), 0);
    this.#groups.push({ rows, bytes });
    this.#bytes += bytes;
    while (this.#bytes >= this.#fullBytes()) await this.#writeNext(this.#groups.length, signal);
  }

  async flush(signal: AbortSignal): Promise<void> {
    while (this.#bytes > 0) await this.#writeNext(this.#groups.length, signal);
  }

  #fullBytes(): number {
    return Math.min(BATCH_BYTES, this.#job.uploadBytesMax());
  }

  /** An upload that takes too long is repeated with fewer groups, so the job keeps what it has already written. */
  async #writeNext(groupsMax: number, signal: AbortSignal): Promise<void> {
    const fullBytes = this.#fullBytes();
    let groups = 0;
    let size = 0;
    for (; groups < groupsMax && size < fullBytes; groups++) size += this.#groups[groups]!.bytes;
    const rows = this.#groups.slice(0, groups).flatMap((group) => group.rows);
    const key = this.#name(rows, size >= fullBytes);
    let bytes: number;
    try {
      bytes = await this.#job.put(key, rows, signal, { isBulk: true, isDivisible: groups > 1 });
    } catch (error) {
      if (!(error instanceof UploadTooLongError)) throw error;
      return this.#writeNext(Math.ceil(groups / 2), signal);
    }
    this.#groups.splice(0, groups);
    this.#bytes -= size;
    this.#written({ key, bytes, rows, groups });
  }
}
