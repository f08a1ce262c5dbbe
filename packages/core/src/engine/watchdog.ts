/**
 * Event loop watchdog: reports what blocked the loop. One timer measures the loop's delay in fixed windows. The
 * `Watchdog` remembers the longest batch of each window, so that the log can name the events, the document and the
 * phase of the step that caused the delay.
 *
 * The peers of a process share one sampler. It logs at most one line per window, through the peer that had the longest
 * batch, and keeps nothing about fast batches.
 */
import { createHistogram } from "node:perf_hooks";
import type { Counters } from "../base/monitoring/counters.ts";
import { LOOP_BLOCKED_MS, LOOP_DELAY_WINDOW_MS } from "../base/limits.ts";
import type { Batch } from "./loop.ts";
import type { LogLine } from "../base/monitoring/log.ts";

const NS_PER_MS = 1_000_000;
/**
 * The sampling interval. Any additional time between two samples counts as delay. Each sample wakes the process, even
 * when it is idle.
 */
const RESOLUTION_MS = 50;
/** A batch is blamed only if it accounts for at least this share of the delay. */
const BLAME_SHARE = 0.5;
/** Number of event types that a log line names, most frequent first. */
const KINDS_MAX = 4;

/** The delays of one window, in ms. */
interface LoopDelays {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
  readonly totalMs: number;
  readonly samples: number;
}

/**
 * Passes each window's statistics to `windowEnded`. Returns a function that stops the sampling.
 *
 * Node's `monitorEventLoopDelay` loses a delay that is in progress when it is reset, and that may be the important one.
 * Here a single timer both samples and ends the windows.
 */
function watchLoopDelay(
  windowEnded: (delays: LoopDelays) => void,
  windowMs: number = LOOP_DELAY_WINDOW_MS,
): () => void {
  const histogram = createHistogram();
  let lookedAt = performance.now();
  let windowEndsAt = lookedAt + windowMs;
  const timer = setInterval(() => {
    const now = performance.now();
    histogram.record(Math.max(1, Math.round((now - lookedAt) * NS_PER_MS)));
    lookedAt = now;
    if (now < windowEndsAt) return;
    windowEndsAt = now + windowMs;
    windowEnded({
      p50Ms: delayMs(histogram.percentile(50)),
      p99Ms: delayMs(histogram.percentile(99)),
      maxMs: delayMs(histogram.max),
      totalMs: histogram.count * delayMs(histogram.mean),
      samples: histogram.count,
    });
    histogram.reset();
  }, RESOLUTION_MS);
  timer.unref();
  return () => clearInterval(timer);
}

function delayMs(betweenNs: number): number {
  return Math.max(0, betweenNs / NS_PER_MS - RESOLUTION_MS);
}

interface Suspect {
  readonly ms: number;
  readonly stepMs: number;
  readonly commitMs: number;
  readonly performMs: number;
  readonly events: string;
  readonly document: string | undefined;
}

export interface WatchdogOptions {
  readonly counters: Counters;
  /** Milliseconds that commits have taken since the start. */
  readonly commitMs: () => number;
  readonly log: (line: LogLine) => void;
}

export class Watchdog {
  static readonly #started = new Set<Watchdog>();
  static #stopSampling: (() => void) | undefined;
  readonly #options: WatchdogOptions;
  #commitMsBefore = 0;
  #longest: Suspect | undefined;

  constructor(options: WatchdogOptions) {
    this.#options = options;
  }

  /** Updates the counters and the log after each window, until the returned function is called. */
  start(windowMs?: number): () => void {
    const started = Watchdog.#started;
    if (started.size === 0) Watchdog.#stopSampling = watchLoopDelay(Watchdog.#endWindow, windowMs);
    started.add(this);
    return () => {
      if (started.delete(this) && started.size === 0) Watchdog.#stopSampling?.();
    };
  }

  static #endWindow(this: void, delays: LoopDelays): void {
    const longestMs = (watchdog: Watchdog): number => watchdog.#longest?.ms ?? 0;
    const all = [...Watchdog.#started];
    const reporter = all.reduce((found, each) => (longestMs(each) > longestMs(found) ? each : found));
    // The spaces of a peer share one set of counters.
    for (const counters of new Set(all.map((watchdog) => watchdog.#options.counters))) {
      counters.loopDelayP50Ms = delays.p50Ms;
      counters.loopDelayP99Ms = delays.p99Ms;
      counters.loopDelayMaxMs = delays.maxMs;
      counters.loopDelayTotalMs += delays.totalMs;
      counters.loopLooks += delays.samples;
    }
    reporter.windowEnded(delays.maxMs);
    for (const watchdog of all) watchdog.#longest = undefined;
  }

  /** Call after every batch. */
  batch(batch: Batch): void {
    const commitMsNow = this.#options.commitMs();
    const commitMs = commitMsNow - this.#commitMsBefore;
    this.#commitMsBefore = commitMsNow;
    const ms = batch.stepMs + batch.performMs;
    if (ms < LOOP_BLOCKED_MS * BLAME_SHARE) return;
    const stepMs = Math.max(0, batch.stepMs - commitMs);
    if (ms >= LOOP_BLOCKED_MS) {
      const { heldMs } = this.#options.counters;
      heldMs.step += stepMs;
      heldMs.commit += commitMs;
      heldMs.perform += batch.performMs;
    }
    if (ms <= (this.#longest?.ms ?? 0)) return;
    const { performMs } = batch;
    this.#longest = { ms, stepMs, commitMs, performMs, events: countKinds(batch), document: documentOf(batch) };
  }

  /** Ends a window, given its longest delay. A delay above the limit is logged with its likely cause. */
  windowEnded(delayMs: number): void {
    const suspect = this.#longest;
    this.#longest = undefined;
    if (delayMs <= LOOP_BLOCKED_MS) return;
    const { counters, log } = this.#options;
    counters.loopBlocked += 1;
    const held = suspect !== undefined && suspect.ms >= delayMs * BLAME_SHARE ? suspect : undefined;
    if (held === undefined) counters.heldMs.elsewhere += delayMs;
    log({
      level: "warn",
      message: "the event loop was blocked",
      fields: { ms: Math.round(delayMs), ...(held === undefined ? ELSEWHERE : describe(held)) },
    });
  }
}

const ELSEWHERE = {
  heldBy: "outside the engine: other code in this process, garbage collection, or a busy machine",
};

function describe({ stepMs, commitMs, performMs, events, document }: Suspect): Record<string, unknown> {
  const parts = { stepMs: Math.round(stepMs), commitMs: Math.round(commitMs), performMs: Math.round(performMs) };
  return { heldBy: events, ...(document === undefined ? {} : { document }), ...parts };
}

/** For example `3 session-frame, 1 link-frame`. A step triggered by a deadline has no events. */
function countKinds({ events }: Batch): string {
  const counts = new Map<string, number>();
  for (const { type } of events) counts.set(type, (counts.get(type) ?? 0) + 1);
  const named = [...counts].sort(([, a], [, b]) => b - a).map(([type, count]) => `${count} ${type}`);
  if (named.length === 0) return "a deadline";
  const rest = named.length - KINDS_MAX;
  return named.slice(0, KINDS_MAX).join(", ") + (rest > 0 ? ` and ${rest} other kinds` : "");
}

/** The document's name, if the batch concerned exactly one. */
function documentOf({ events, effects }: Batch): string | undefined {
  const names = new Set<string>();
  for (const one of [...events, ...effects]) if ("name" in one) names.add(one.name);
  const [only] = names;
  return names.size === 1 ? only : undefined;
}
