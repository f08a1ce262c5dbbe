/**
 * Records a period in which the system clock ran ahead. It is one value in `meta`, written when the error is detected
 * and again when it has passed.
 */
import type { Connection } from "../connections/connection.ts";

const KEY = "clock_gap";

export class ClockGapRow {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Undefined if no gap is stored or the value is unreadable. Arrival times are then taken at face value. */
  read(): ClockGap | undefined {
    const numbers = (this.#connection.meta.read(KEY) ?? "").split(" ").map(Number);
    const [fromMs = NaN, sinceMs = NaN, aheadMs = NaN, untilMs = NaN] = numbers;
    if (numbers.length !== 4 || !numbers.every((ms) => Number.isSafeInteger(ms) && ms >= 0)) return undefined;
    return { fromMs, sinceMs, aheadMs, untilMs: untilMs === 0 ? undefined : untilMs };
  }

  write({ fromMs, sinceMs, aheadMs, untilMs = 0 }: ClockGap): void {
    this.#connection.transaction(() => this.#connection.meta.write(KEY, `${fromMs} ${sinceMs} ${aheadMs} ${untilMs}`));
  }
}

/** Times are in ms since 1970. */
export interface ClockGap {
  /** The last arrival before the system clock jumped ahead. */
  readonly fromMs: number;
  /** When the error was detected, according to the corrected clock. */
  readonly sinceMs: number;
  /** The largest amount by which arrival times were ahead. */
  readonly aheadMs: number;
  /** When the corrected clock caught up with the arrival times. Undefined until then. */
  readonly untilMs: number | undefined;
}
