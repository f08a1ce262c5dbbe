/** Writes a sorted stream of rows into objects of bounded size. */
import { sizeOf } from "./archive-object.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { GuardedJob } from "./erasure-guard.ts";

/** The uncompressed size of one object, which the writer holds in memory. Lower: more objects and more requests. */
export const BATCH_BYTES = 8 * 1024 * 1024;

export interface WrittenObject {
  readonly key: string;
  readonly bytes: number;
  readonly rows: readonly ArchiveRow[];
}

export class ObjectWriter {
  readonly #job: GuardedJob;
  readonly #name: (rows: readonly ArchiveRow[], isFull: boolean) => string;
  readonly #written: (object: WrittenObject) => void;
  #rows: ArchiveRow[] = [];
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

  /** The rows of one call are never split between objects. */
  async add(rows: readonly ArchiveRow[], signal: AbortSignal): Promise<void> {
    for (const row of rows) {
      this.#rows.push(row);
      this.#bytes += sizeOf(row);
    }
    if (this.#bytes >= BATCH_BYTES) await this.flush(signal);
  }

  async flush(signal: AbortSignal): Promise<void> {
    const rows = this.#rows;
    if (rows.length === 0) return;
    const key = this.#name(rows, this.#bytes >= BATCH_BYTES);
    const bytes = await this.#job.put(key, rows, signal);
    this.#rows = [];
    this.#bytes = 0;
    this.#written({ key, bytes, rows });
  }
}
