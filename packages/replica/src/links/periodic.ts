/**
 * Schedules periodic messages on whole seconds of the clock. The links of a peer, and the spaces of a process, then
 * share their wake-ups, which cost an idle process more than the messages do.
 */

const GRID_MS = 1_000;
/** A shorter interval is left alone, because rounding would change it too much. */
const ALIGNED_INTERVAL_MS_MIN = 5 * GRID_MS;

/** When a message with this interval is due next. It is never later than `now + intervalMs`. */
export function nextPeriod(now: number, intervalMs: number): number {
  const dueAt = now + intervalMs;
  return intervalMs < ALIGNED_INTERVAL_MS_MIN ? dueAt : Math.floor(dueAt / GRID_MS) * GRID_MS;
}
