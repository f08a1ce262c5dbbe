/**
 * Maps a requested time to the arrival timestamps by which history is indexed.
 *
 * The two agree while the system clock is correct. If the clock was ahead for a while, the timestamps written then are
 * also ahead, and later ones continue from there because timestamps never decrease (see `clock.ts`). This leaves a gap:
 *
 *     wall clock      ──────── from ┄┄┄┄ it was ahead ┄┄┄┄ since ─────────── until ────
 *     arrivals        ──────── from                          since + ahead ──────────────
 *
 * 1. A time up to `from`, or after `until`, is used as given.
 * 2. A relative time ("10 minutes ago") is measured on the peer's clock, and is exact if it goes back no further than
 *    `since`.
 * 3. Any other time in the gap is ambiguous. It is accepted if nothing changed between its possible meanings, or if a
 *    change arrived at exactly that time, as is true of times taken from the history. Otherwise it is rejected.
 */
import { YarrowError } from "@yarrow/protocol";
import type { Clock } from "../../base/time/clock.ts";
import { formatInstant } from "./history-gone.ts";
import type { ClockGap } from "../../store/metadata/clock-gap-row.ts";

export interface ArrivalTime {
  /** Includes everything that arrived up to this time. */
  readonly timeMs: number;
  /** For an imprecise time, the end of the range that it may refer to. */
  readonly orUntilMs?: number;
}

/** An absolute or a relative time. */
export type Moment = { readonly atMs: number } | { readonly agoMs: number };

export interface GapStore {
  /** The timestamp of the last arrival at or before `ms`, or 0 if there is none. */
  lastArrivalThrough(ms: number): number;
  readClockGap(): ClockGap | undefined;
  /** Errors: YARROW_STORE_FULL. */
  writeClockGap(gap: ClockGap): void;
}

function placeOf(moment: Moment, gap: ClockGap | undefined, nowMs: number, wallMs: number): ArrivalTime {
  const timeMs = "atMs" in moment ? moment.atMs : wallMs - moment.agoMs;
  const exact = "atMs" in moment ? timeMs : nowMs - moment.agoMs;
  if (gap === undefined) return { timeMs: exact };
  const { fromMs, sinceMs, aheadMs, untilMs } = gap;
  if (timeMs <= fromMs || (untilMs !== undefined && timeMs > untilMs)) return { timeMs };
  // A time later than the system clock can only have been taken from the history.
  if ("atMs" in moment ? timeMs > wallMs : untilMs === undefined && timeMs > sinceMs) return { timeMs: exact };
  return { timeMs, orUntilMs: Math.max(timeMs, sinceMs) + aheadMs };
}

export function ambiguousInstant(timeMs: number): YarrowError {
  return new YarrowError(
    "YARROW_CONFIG_INVALID",
    `${formatInstant(timeMs)} is ambiguous: this machine's clock was ahead for a while, so the timestamps of later changes are ahead too`,
    { hint: "Use a time that `yarrow history NAME` prints, or a relative time such as -10m." },
  );
}

export class ArrivalTimes {
  readonly #clock: Clock;
  readonly #store: GapStore;
  #gap: ClockGap | undefined;

  constructor(clock: Clock, store: GapStore) {
    this.#clock = clock;
    this.#store = store;
    this.#gap = store.readClockGap();
    this.#look();
  }

  /** The timestamp that a change arriving now would get. */
  get nowMs(): number {
    return this.#clock();
  }

  locate(moment: Moment): ArrivalTime {
    this.#look();
    return placeOf(moment, this.#gap, this.#clock(), this.#clock.wall());
  }

  /** A timestamp before which every change is certainly at least `ageMs` old, even if the clock is or was ahead. */
  olderThan(ageMs: number): number {
    this.#look();
    const beforeMs = this.#clock() - this.#clock.doubtMs() - ageMs;
    const rightMs = this.#clock.wall() - ageMs;
    // Timestamps from before the gap are comparable only with the corrected system clock.
    return this.#gap !== undefined && rightMs < this.#gap.fromMs ? Math.min(beforeMs, rightMs) : beforeMs;
  }

  /** Updates the gap when the two clocks start to disagree, disagree again after a restart, or agree again. */
  #look(): void {
    const found = this.#clock.disagreement();
    const gap = this.#gap;
    if (found === undefined) {
      if (gap !== undefined && gap.untilMs === undefined) this.#set({ ...gap, untilMs: this.#clock.wall() });
      return;
    }
    const { sinceMs, aheadMs } = found;
    if (gap?.untilMs === undefined && gap?.sinceMs === sinceMs) return;
    // Only one gap is stored, so a second one extends the first, and the time between them counts as ambiguous.
    const fromMs = gap?.fromMs ?? this.#store.lastArrivalThrough(sinceMs);
    this.#set({ fromMs, sinceMs, aheadMs: Math.max(aheadMs, gap?.aheadMs ?? 0), untilMs: undefined });
  }

  #set(gap: ClockGap): void {
    this.#gap = gap;
    try {
      this.#store.writeClockGap(gap);
    } catch (error) {
      // If the disk is full, the gap is kept only in memory.
      if (!(error instanceof YarrowError)) throw error;
    }
  }
}
