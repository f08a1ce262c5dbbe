/**
 * Commit timestamps, used to compute how far the query projection lags behind the replica.
 *
 * A mark records that the commits from its sequence up to the next mark happened at its time or up to COMMIT_MARK_MS
 * later. The reported lag is therefore never less than the true lag.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import { COMMIT_MARKS_MAX, COMMIT_MARK_MS, QUERY_TIMEOUT_MAX_MS } from "./query-limits.ts";

interface Mark {
  readonly first: ArrivalSequence;
  readonly atMs: number;
}

export class CommitMarks {
  #marks: Mark[] = [];
  #last: ArrivalSequence;

  /** The projection contains everything up to `projected`. Later changes, up to `last`, count as committed now. */
  constructor(last: ArrivalSequence, projected: ArrivalSequence, nowMs: number) {
    this.#last = last;
    if (projected < last) this.#marks.push({ first: projected + 1, atMs: nowMs });
  }

  /** The last sequence that is committed. */
  get last(): ArrivalSequence {
    return this.#last;
  }

  /** The last sequence that may have been committed by this time. */
  committedBy(timeMs: number): ArrivalSequence {
    const later = this.#marks.find(({ atMs }) => atMs > timeMs);
    return later === undefined ? this.#last : later.first - 1;
  }

  /** Records that everything up to `sequence` is committed. Returns false if that was already known. */
  committed(sequence: ArrivalSequence, nowMs: number): boolean {
    if (sequence <= this.#last) return false;
    const newest = this.#marks.at(-1);
    if (newest === undefined || nowMs - newest.atMs >= COMMIT_MARK_MS) {
      this.#marks.push({ first: this.#last + 1, atMs: nowMs });
      // Merge neighbouring marks and keep the earlier time, which can only overstate the lag.
      if (this.#marks.length > COMMIT_MARKS_MAX) this.#marks = this.#marks.filter((_, index) => index % 2 === 0);
    }
    this.#last = sequence;
    return true;
  }

  /** Drops the marks up to `sequence`, which is now projected, except those that a running query may still need. */
  projected(sequence: ArrivalSequence, nowMs: number): void {
    const kept = this.#marks.findIndex(({ first }, index) => {
      const next = this.#marks[index + 1];
      const isProjected = (next?.first ?? this.#last + 1) <= sequence + 1 && first <= sequence;
      return !isProjected || (next?.atMs ?? nowMs) > nowMs - QUERY_TIMEOUT_MAX_MS;
    });
    this.#marks = kept === -1 ? [] : this.#marks.slice(kept);
  }

  /** The age of the oldest commit after `sequence`, or 0 if there is none. */
  lagMs(sequence: ArrivalSequence, nowMs: number): number {
    if (sequence >= this.#last) return 0;
    const mark = this.#marks.findLast(({ first }) => first <= sequence + 1) ?? this.#marks[0];
    return mark === undefined ? 0 : Math.max(0, nowMs - mark.atMs);
  }
}
