/**
 * The queue of erasures that a peer still has to apply to its archive. Each erasure runs again after a pause, until
 * a repetition finds nothing, because another peer may have been merging or uploading the content (`erasure-guard.ts`).
 *
 * The queue is lost with the data folder. A survey of the replica therefore queues the erasures for which the archive has no
 * record of a search.
 */
import { lastErasure } from "@yarrow/protocol";
import type { DocumentKey, Incarnation } from "@yarrow/protocol";
import type { DocumentRow, Store } from "@yarrow/replica";
import { Cache } from "../base/caches/cache.ts";
import { readLineage } from "../companions/records.ts";
import { LineageReader, ownIdentity } from "../features/lineage/index.ts";
import type { ArchiveRow } from "./archive-row.ts";
import type { Erased } from "./erasure-guard.ts";

export interface ArchiveErasure {
  readonly name: string;
  /** In ms since the Unix epoch. */
  readonly dueMs: number;
  readonly isLast: boolean;
  /** Set if a survey has queued it. It gets no repetition and no note unless its search finds content. */
  readonly isSurveyed?: true;
}

/** The progress of a survey, in key order. */
export interface Survey {
  readonly after: DocumentKey | "";
  /** Set if an earlier archive has returned. It may lie among the records of another, so every erasure is done again. */
  readonly repeatsAll?: true;
}

/** The queue limit. Beyond it, the oldest entries are dropped, and a survey finds those that have had no search. */
export const ERASURES_MAX = 10_000;
/** The number of documents that one step of a survey reads. */
export const SURVEYED_MAX = 4_096;
/** An erasure that has been due for this long is reported. */
const OVERDUE_MS = 3_600_000;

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

/** What is erased of a name on this peer. */
export function erasedOf(store: Store, name: string): Erased {
  const also = [...readLineage(store, name)].flatMap(([one, lineage]) => (lineage.erased === undefined ? [] : one));
  return { name, end: lastErasure(store.readDocument(name)?.incarnation ?? 0), also };
}

export function restarted(survey: Survey | undefined): Survey {
  return { ...survey, after: "" };
}

/** Reads one step of a survey. `next` is undefined after the last. */
export function surveyErasures(store: Store, survey: Survey): { erased: Erased[]; next: Survey | undefined } {
  const rows = store.listDocumentsByKey(survey.after, SURVEYED_MAX);
  return {
    erased: rows.filter((row) => hasErasure(store, row)).map(({ name }) => erasedOf(store, name)),
    next: rows.length < SURVEYED_MAX ? undefined : { ...survey, after: rows.at(-1)!.key },
  };
}

/** A record of lineage may concern another site's document of the same name, so only this peer's own counts. */
function hasErasure(store: Store, { name, incarnation }: DocumentRow): boolean {
  if (lastErasure(incarnation) > 0) return true;
  if (incarnation <= 1) return false;
  const reader = new LineageReader(store);
  const ended = erasedOf(store, name).also.filter((one) => one < incarnation);
  return ended.some((one) => {
    const place = { name, incarnation: one };
    return reader.following(ownIdentity(store, place)).lineageOf(place).erased !== undefined;
  });
}

/** Makes the names due, and keeps the time of those that are due already. The result may exceed the limit. */
export function withNames(
  erasures: readonly ArchiveErasure[],
  names: readonly string[],
  nowMs: number,
  isSurveyed = false,
): readonly ArchiveErasure[] {
  const byName = new Map(erasures.map((one) => [one.name, one]));
  for (const name of names) {
    const queued = byName.get(name);
    const dueMs = Math.min(queued?.dueMs ?? nowMs, nowMs);
    byName.delete(name);
    byName.set(
      name,
      isSurveyed && queued === undefined ? { name, dueMs, isLast: true, isSurveyed } : { name, dueMs, isLast: false },
    );
  }
  return [...byName.values()];
}

export function isDue({ dueMs }: ArchiveErasure, nowMs: number, againMs: number): boolean {
  // A due time far in the future means that the clock was wrong, so treat it as due.
  return dueMs <= nowMs || dueMs > nowMs + againMs;
}

export function countOverdue(erasures: readonly ArchiveErasure[], nowMs: number): number {
  return erasures.filter(({ dueMs }) => dueMs < nowMs - OVERDUE_MS).length;
}

/** `counts` has the number of objects that still held each name. A name that was queued again meanwhile stays due. */
export function afterDoing(
  erasures: readonly ArchiveErasure[],
  done: ReadonlySet<ArchiveErasure>,
  counts: ReadonlyMap<string, number>,
  nextMs: number,
): readonly ArchiveErasure[] {
  return erasures.flatMap((one) => {
    if (!done.has(one)) return one;
    return one.isLast && !counts.has(one.name) ? [] : { name: one.name, dueMs: nextMs, isLast: true };
  });
}
