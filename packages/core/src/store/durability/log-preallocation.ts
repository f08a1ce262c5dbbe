/**
 * Extends the write-ahead log with zeros ahead of small commits. Syncing a file that has grown must also write its size
 * and its block allocation, which costs more than the commit itself. A log grows after each start and each
 * truncation, and with a few commits per second it takes minutes to reach the length at which SQLite reuses it.
 *
 * 1. Zeros are written only past the end of the file, and only under SQLite's write lock, so no frame is overwritten.
 * 2. Zeros are never a valid frame. Recovery stops at them, as it does at the old frames of a reused log.
 * 3. A failed write is ignored. The commit then extends the file itself, or reports the error.
 */
import fs from "node:fs";

/** A shorter log is left alone, so that a peer that rarely writes takes no extra space. */
const LOG_BYTES_MIN = 64 * 1024;
/** A log that grows by more than this per commit is left alone, because it would outgrow the zeros at once. */
const SMALL_COMMIT_BYTES = 64 * 1024;
/** Higher: fewer syncs allocate blocks, but each of those takes longer. */
const STEP_BYTES = 256 * 1024;
/** A step lasts for fewer commits than this. A log that has not grown for so long is being reused. */
const REUSED_COMMITS = 64;

let zeros: Buffer | undefined;

export class LogPreallocation {
  readonly #descriptor: number;
  #bytes = 0;
  #commitsSinceChange = 0;

  /** The caller keeps ownership of the descriptor. */
  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Call it inside a write transaction, right before the commit. */
  beforeCommit(): void {
    // Reading the size adds to a keystroke's cost, so a reused log is checked only now and then.
    if (++this.#commitsSinceChange > REUSED_COMMITS && this.#commitsSinceChange % REUSED_COMMITS !== 0) return;
    try {
      const { size } = fs.fstatSync(this.#descriptor);
      const growth = size - this.#bytes;
      if (growth === 0) return;
      this.#bytes = size;
      this.#commitsSinceChange = 0;
      if (size < LOG_BYTES_MIN || growth < 0 || growth > SMALL_COMMIT_BYTES) return;
      this.#bytes += fs.writeSync(this.#descriptor, (zeros ??= Buffer.alloc(STEP_BYTES)), 0, STEP_BYTES, size);
    } catch {}
  }
}
