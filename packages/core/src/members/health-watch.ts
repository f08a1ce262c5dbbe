/** Keeps the engine informed of this peer's health, which it reports to its neighbours. */
import type { Event } from "@yarrow/replica";
import type { Problem, Problems } from "../base/monitoring/problems.ts";
import { onInterval } from "../base/time/shared-timer.ts";

const POLL_MS = 5_000;
const URGENT_POLL_MS = 250;
const FREE_PERCENT_STEP = 5;
/** Free space must leave its step by this many percentage points before the report changes. */
const FREE_PERCENT_MARGIN = 1;

export interface HealthWatch {
  readonly appVersion?: string | undefined;
  readonly problems: Pick<Problems, "all">;
  /** The problems of the process, which include those that the application's hook returns. */
  readonly otherProblems: () => readonly Problem[];
  readonly disk: () => { readonly freeBytes: number; readonly totalBytes: number } | undefined;
  readonly isDiskFull: () => boolean;
  /** Whether the neighbours act on `isDiskFull`, and must learn of a change at once. */
  readonly isUrgent?: boolean;
  readonly repairs: () => number;
  readonly submit: (event: Event) => void;
}

/** Returns a function that stops watching. It never reads the store, so a hung disk does not block it. */
export function watchHealth(watch: HealthWatch): () => void {
  const { appVersion, problems, otherProblems, disk, isDiskFull, isUrgent = false, repairs, submit } = watch;
  let wasFull = false;
  let freePercent: number | undefined;
  let told: string | undefined;
  const poll = (): void => {
    const space = disk();
    freePercent = space && stepFreePercent((100 * space.freeBytes) / space.totalBytes, freePercent);
    const parts = [...new Set([...partsOf(() => problems.all), ...partsOf(otherProblems)])].sort();
    wasFull = isDiskFull();
    const health = { problems: parts, freePercent, isDiskFull: wasFull, repairs: repairs(), appVersion };
    if (JSON.stringify(health) === told) return;
    told = JSON.stringify(health);
    submit({ type: "set-health", health, ...(isUrgent && { isUrgent }) });
  };
  poll();
  const stops = [onInterval(POLL_MS, poll)];
  const pollIfChanged = (): void => (isDiskFull() === wasFull ? undefined : poll());
  if (isUrgent) stops.push(onInterval(URGENT_POLL_MS, pollIfChanged));
  return () => stops.forEach((stop) => stop());
}

/** Rounds down to a step, but keeps the `last` one while the value is close to it. */
export function stepFreePercent(percent: number, last: number | undefined): number {
  const isClose =
    last !== undefined &&
    percent >= last - FREE_PERCENT_MARGIN &&
    percent < last + FREE_PERCENT_STEP + FREE_PERCENT_MARGIN;
  return isClose ? last : Math.floor(percent / FREE_PERCENT_STEP) * FREE_PERCENT_STEP;
}

/** A hook that throws must not end the process from a timer. Its error reaches the callers of `status`. */
function partsOf(problems: () => readonly Problem[]): string[] {
  try {
    return problems().map(({ part }) => (typeof part === "string" ? part : "other"));
  } catch {
    return [];
  }
}
