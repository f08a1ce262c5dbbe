/**
 * Erasures that a peer has taken in and that its archive has yet to follow. Each is done twice: while an archive is written, some peer may be
 * moving what was erased from object to object, or have brought it a moment later.
 */
import type { ArchiveRow } from "./archive-row.ts";
import { lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";

export interface ArchiveErasure {
  readonly name: string;
  /** In ms since 1970. */
  readonly dueMs: number;
  readonly isLast: boolean;
}

/** Longer than a merge takes, with the time for which what it replaced stays. */
const AGAIN_MS = 10 * 60_000;
/** Beyond it the oldest are done once only. */
const ERASURES_MAX = 10_000;

/**
 * Tells erasures by the rows of the log. Any row behind one tells of it: a peer that was away may get none of the erasure itself, only of what
 * was written under the name since. What this forgets, at each start too, is looked for once more.
 */
export class ErasureWatch {
  readonly #erasuresByName = new Map<string, Incarnation>();

  /** Names with an erasure that no row before these has told of. */
  news(rows: readonly ArchiveRow[]): string[] {
    if (this.#erasuresByName.size > ERASURES_MAX) this.#erasuresByName.clear();
    return rows.flatMap(({ name, incarnation }) => {
      const erasure = lastErasure(incarnation);
      if (erasure <= (this.#erasuresByName.get(name) ?? 0)) return [];
      this.#erasuresByName.set(name, erasure);
      return name;
    });
  }
}

export function withName(erasures: readonly ArchiveErasure[], name: string, nowMs: number): readonly ArchiveErasure[] {
  const others = erasures.filter((one) => one.name !== name).slice(-ERASURES_MAX + 1);
  return [...others, { name, dueMs: nowMs, isLast: false }];
}

/** Undefined: none is due. */
export function nextDue(erasures: readonly ArchiveErasure[], nowMs: number): ArchiveErasure | undefined {
  // One that seems to be due much later is of a clock that was wrong.
  return erasures.find(({ dueMs }) => dueMs <= nowMs || dueMs > nowMs + AGAIN_MS);
}

export function afterDoing(
  erasures: readonly ArchiveErasure[],
  done: ArchiveErasure,
  nowMs: number,
): readonly ArchiveErasure[] {
  const others = erasures.filter((one) => one !== done);
  return done.isLast ? others : [...others, { name: done.name, dueMs: nowMs + AGAIN_MS, isLast: true }];
}
