/**
 * Measures a follower's lag again for a caller that is about to read it, because the figure grows between beats.
 * Health checks are anonymous, so nothing here crosses a metered link.
 *
 * Invariants
 * 1. All callers share one request for a beat, and its deadline. While it is overdue, callers do not wait at all.
 * 2. Where a round trip takes too long to wait for, the lag is kept below a limit for as long as callers repeat it.
 */
import type { ReplicaConfig } from "../config.ts";
import type { Effect } from "../effect.ts";
import type { MeasureLag, RequestId } from "../event.ts";
import type { Lag } from "./lag.ts";

/** The wait for a beat, beyond its usual round trip. Kubernetes gives a probe one second. */
const WAIT_MS = 750;
/** From this round trip to the writers, the lag is measured ahead of the callers. */
const LONG_ROUND_TRIP_MS = 400;
/** How long that goes on after the last caller, and the shortest time between its requests. */
const AHEAD_MS = 60_000;
const AHEAD_INTERVAL_MS_MIN = 50;

export interface LagProbeParts {
  readonly config: ReplicaConfig;
  readonly lag: Pick<Lag, "lagMs" | "delayMs" | "hasUnmeteredUpstream" | "unmeteredAsks">;
  readonly emit: (effect: Effect) => void;
}

export class LagProbe {
  readonly #parts: LagProbeParts;
  /** The limit of each waiting caller. */
  readonly #waiting = new Map<RequestId, number>();
  /** The request that no beat has answered yet. */
  #open: { readonly askedAt: number; readonly deadline: number } | undefined;
  #ahead: { readonly maxLagMs: number; readonly until: number } | undefined;
  #lastAskAt = Number.NEGATIVE_INFINITY;

  constructor(parts: LagProbeParts) {
    this.#parts = parts;
  }

  start({ request, maxLagMs }: MeasureLag, now: number): void {
    this.#waiting.set(request, maxLagMs);
    this.expect(maxLagMs, now);
  }

  /** Notes that a caller needs this lag. Asking when half of it is used spares a frequent caller the wait. */
  expect(maxLagMs: number, now: number): void {
    const { lag, config } = this.#parts;
    const lagMs = lag.lagMs(now);
    // A follower that is catching up gets a beat without asking, as soon as its lag is known.
    if (lagMs === undefined || !lag.hasUnmeteredUpstream) return;
    if (this.#needsAhead(maxLagMs) && maxLagMs <= (this.#ahead?.maxLagMs ?? maxLagMs))
      this.#ahead = { maxLagMs, until: now + AHEAD_MS };
    if (lagMs <= maxLagMs / 2) return;
    if (this.#open !== undefined && now < this.#lastAskAt + config.lagReportMs) return;
    this.#open ??= { askedAt: now, deadline: now + WAIT_MS + 2 * lag.delayMs };
    this.#ask(now);
  }

  wake(now: number): void {
    if (this.#open === undefined && this.#ahead === undefined && this.#waiting.size === 0) return;
    const { lag, emit } = this.#parts;
    const lagMs = lag.lagMs(now) ?? Number.POSITIVE_INFINITY;
    if (this.#open !== undefined && lagMs <= Math.max(this.#parts.config.beatIntervalMs, now - this.#open.askedAt))
      this.#open = undefined;
    const isOver = this.#open === undefined || now >= this.#open.deadline;
    for (const [request, maxLagMs] of this.#waiting) {
      if (!isOver && lagMs > maxLagMs) continue;
      this.#waiting.delete(request);
      emit({ type: "waited", request, failure: undefined });
    }
    if (this.#ahead !== undefined && (now >= this.#ahead.until || !this.#needsAhead(this.#ahead.maxLagMs)))
      this.#ahead = undefined;
    if (now >= this.#aheadDueAt) this.#ask(now);
  }

  nextDeadline(): number {
    const deadline = this.#waiting.size > 0 ? this.#open?.deadline : undefined;
    return Math.min(deadline ?? Number.POSITIVE_INFINITY, this.#aheadDueAt);
  }

  /** False also for a limit that the line cannot meet, and for one that the beats with the pongs meet anyway. */
  #needsAhead(maxLagMs: number): boolean {
    const { lag, config } = this.#parts;
    const slackMs = maxLagMs - lag.delayMs;
    return 2 * lag.delayMs >= LONG_ROUND_TRIP_MS && slackMs > 0 && slackMs < 2 * config.pingIntervalMs;
  }

  get #aheadDueAt(): number {
    if (this.#ahead === undefined) return Number.POSITIVE_INFINITY;
    const slackMs = this.#ahead.maxLagMs - this.#parts.lag.delayMs;
    return Math.max(0, this.#lastAskAt + Math.max(AHEAD_INTERVAL_MS_MIN, slackMs / 2));
  }

  #ask(now: number): void {
    this.#parts.lag.unmeteredAsks.add(this.#parts.config.beatIntervalMs);
    this.#lastAskAt = now;
  }
}
