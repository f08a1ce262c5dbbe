/** Decides when the next base is due. */
import type { Contents, Piece, Sources } from "./contents.ts";
import type { DeletionWindow } from "./deleted-content.ts";

const DAY_MS = 24 * 3_600_000;
/** The minimum log size at which a base is worth writing. */
const LOG_BYTES_MIN = 1024 * 1024;
/** With a retention period, data waits for a base for at most this fraction of it, and outlives the period by as much. */
const RETENTION_SHARE = 1 / 8;
/**
 * Each base lists all earlier objects, so checking them all costs the square of their number. Every base therefore adds
 * this much to the pause before the next, which allows about 150 in ten years. Higher: a restore replays a longer log.
 */
const PAUSE_MS_PER_BASE = DAY_MS / 3;
const PAUSE_MS_MIN = DAY_MS;
const PAUSE_MS_MAX = 60 * DAY_MS;

export interface BaseTimes {
  readonly nowMs: number;
  readonly keepMs: number | undefined;
  readonly deletions: DeletionWindow | undefined;
}

/** `sources` must be the latest state of `contents`. */
export function isBaseDue(contents: Pick<Contents, "bases">, sources: Sources, times: BaseTimes): boolean {
  return isNeededForRetention(sources, times) || (hasOutgrownBase(sources) && isPauseOver(contents, times.nowMs));
}

/** Whether rewriting a piece may drop content that was deleted before a time. */
export function hasAgedDeletions({ recentMs = 0 }: Piece, beforeMs: number): boolean {
  return recentMs !== null && recentMs < beforeMs;
}

/** Retention can delete a log object, or a piece with deleted content, only after a base has replaced it. */
function isNeededForRetention({ bases, log }: Sources, { nowMs, keepMs, deletions }: BaseTimes): boolean {
  if (keepMs === undefined) return false;
  const waitMs = keepMs * RETENTION_SHARE;
  if (log.some(({ writtenMs }) => writtenMs < nowMs - waitMs)) return true;
  if (deletions === undefined) return false;
  return bases.some(({ base }) => base.pieces.some((piece) => hasAgedDeletions(piece, deletions.sinceMs - waitMs)));
}

/** Waiting until the log is as large as the last base ensures that bases cost no more than the log. */
function hasOutgrownBase({ bases, log }: Sources): boolean {
  return sum(log) >= Math.max(LOG_BYTES_MIN, sum(bases.flatMap(({ base }) => base.pieces)));
}

function isPauseOver({ bases }: Pick<Contents, "bases">, nowMs: number): boolean {
  const pauseMs = Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, bases.length * PAUSE_MS_PER_BASE));
  return bases.every(({ writtenMs }) => writtenMs <= nowMs - pauseMs);
}

function sum(objects: readonly { readonly bytes: number }[]): number {
  return objects.reduce((total, { bytes }) => total + bytes, 0);
}
