/** The pace at which simulated tabs type, and the timing of what they receive. */
import { clockMs } from "../../clients/keystrokes.ts";
import { quantile } from "../../measuring/statistics.ts";
import { pause } from "../../waiting.ts";

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Some messages had not arrived when the wait ended, so the figures are lower bounds. */
  readonly isCutOff: boolean;
}

export const TABS_PER_DOCUMENT = 3;
/** One tab in this many types. A document of the working day therefore has at most one typist. */
export const TABS_PER_TYPIST = 10;
export const KEY_INTERVAL_MS = 200;
/** How long to wait for outstanding keystrokes. One that is still missing then counts as at least this late. */
const DRAIN_MS = 5_000;

/** The arrival times of one kind of message during a typing step. */
export class Arrivals {
  expected = 0;
  readonly #startMs = clockMs();
  readonly #latenciesMs: number[] = [];

  /** A server may repeat an older awareness state, which is not counted. */
  readonly record = (stampMs: number): void => {
    if (stampMs >= this.#startMs) this.#latenciesMs.push(clockMs() - stampMs);
  };

  get missing(): number {
    return Math.max(0, this.expected - this.#latenciesMs.length);
  }

  summarize(): Latency {
    const sorted = Float64Array.from([...this.#latenciesMs, ...Array<number>(this.missing).fill(DRAIN_MS)]).sort();
    return { p50Ms: quantile(sorted, 0.5), p99Ms: quantile(sorted, 0.99), isCutOff: this.missing > 0 };
  }
}

export async function drain(arrivals: Arrivals): Promise<void> {
  const deadline = performance.now() + DRAIN_MS;
  while (arrivals.missing > 0 && performance.now() < deadline) await pause(10);
}

/** Calls `act` once per interval for each tab, evenly spaced, until the returned function is called. */
export function spread<Tab>(chosen: readonly Tab[], intervalMs: number, act: (tab: Tab) => void): () => void {
  const startMs = performance.now();
  let done = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) / intervalMs) * chosen.length;
    while (done < due) act(chosen[done++ % chosen.length]!);
  }, 1);
  return () => clearInterval(timer);
}
