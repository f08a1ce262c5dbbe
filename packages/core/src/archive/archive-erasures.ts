/**
 * The queue of erasures that a peer still has to apply to its archive. Each erasure runs again after a pause, until
 * a repetition finds nothing, because another peer may have been merging or uploading the content (`erasure-guard.ts`).
 */
import { Cache } from "../base/caches/cache.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { lastErasure } from "@yarrow/protocol";
import type { Incarnation } from "@yarrow/protocol";

export interface ArchiveErasure {
  readonly name: string;
  /** In ms since the Unix epoch. */
  readonly dueMs: number;
  readonly isLast: boolean;
}

/** The queue limit. Beyond it, the oldest entries are dropped and lose their second pass. */
const ERASURES_MAX = 10_000;

/**
 * Detects erasures from log rows. Any row written after an erasure reveals it, which matters because a peer that was
 * offline may receive only later writes to the name. A name is forgotten on restart or by eviction, which costs only
 * a repeated search.
 */
export class ErasureWatch {
  readonly #erasuresByName = new Cache<string, Incarnation>({ sizeMax: ERASURES_MAX });

  /** Returns the names for which these rows reveal a new erasure. */
  news(rows: readonly ArchiveRow[]): string[] {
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

/** Returns undefined if no erasure is due. */
export function nextDue(
  erasures: readonly ArchiveErasure[],
  nowMs: number,
  againMs: number,
): ArchiveErasure | undefined {
  // A due time far in the future means that the clock was wrong, so treat it as due.
  return erasures.find(({ dueMs }) => dueMs <= nowMs || dueMs > nowMs + againMs);
}

/** `objects` is the number that still had the content. */
export function afterDoing(
  erasures: readonly ArchiveErasure[],
  done: ArchiveErasure,
  objects: number,
  nextMs: number,
): readonly ArchiveErasure[] {
  const others = erasures.filter((one) => one !== done);
  return done.isLast && objects === 0 ? others : [...others, { name: done.name, dueMs: nextMs, isLast: true }];
}
