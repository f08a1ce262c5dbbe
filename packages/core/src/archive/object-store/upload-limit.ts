/**
 * The size of upload that a line can finish. A proxy may end every request after a fixed time, and a poor line breaks
 * sooner or later, so repeating a long upload at the same size may never succeed.
 *
 * Invariants
 * 1. After a long upload has failed, the next ones take a fraction of its time even on the slowest line.
 * 2. Each success doubles the limit, as far as its speed keeps uploads within that time.
 * 3. The limit also doubles as time passes, because only a longer upload shows that the obstacle is gone.
 */

/** Lower: many more objects and requests. */
const UPLOAD_BYTES_MIN = 64 * 1024;
/** The share of the failed upload's time to aim for. Several uploads may have to share the line. */
const TIME_SHARE = 1 / 3;
/** Lower: a proxy's limit wastes an upload more often. */
const DOUBLING_MS = 15 * 60_000;

interface Cut {
  /** Before the growth with time. */
  bytes: number;
  readonly targetMs: number;
  readonly atMs: number;
}

export class UploadLimit {
  readonly #longMs: number;
  readonly #slowestBytesPerMs: number;
  #cut: Cut | undefined;

  /** A failure before `longMs` says nothing about the size. */
  constructor(longMs: number, slowestBytesPerMs: number) {
    this.#longMs = longMs;
    this.#slowestBytesPerMs = slowestBytesPerMs;
  }

  /** Infinite until an upload has failed. */
  get bytes(): number {
    if (this.#cut === undefined) return Infinity;
    return this.#cut.bytes * 2 ** Math.floor((performance.now() - this.#cut.atMs) / DOUBLING_MS);
  }

  /** Returns true if uploads should now be smaller than this one. */
  failed(bytes: number, tookMs: number): boolean {
    if (tookMs < this.#longMs || bytes <= UPLOAD_BYTES_MIN) return false;
    const targetMs = tookMs * TIME_SHARE;
    const safeBytes = Math.min(bytes / 2, this.#slowestBytesPerMs * targetMs);
    this.#cut = { bytes: Math.max(UPLOAD_BYTES_MIN, safeBytes), targetMs, atMs: performance.now() };
    return true;
  }

  succeeded(bytes: number, tookMs: number): void {
    const cut = this.#cut;
    if (cut === undefined) return;
    const fittingBytes = (bytes / tookMs) * cut.targetMs;
    if (fittingBytes > cut.bytes) cut.bytes = Math.min(2 * cut.bytes, fittingBytes);
  }
}
