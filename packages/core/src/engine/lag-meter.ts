/** Has a follower's replication lag measured again before it is read, because the figure grows between heartbeats. */
import type { Waited } from "@yarrow/replica";
import { firstOf, whenElapsed } from "../base/concurrency/waits.ts";
import type { Requests } from "./requests.ts";

/** A lag up to `maxLagMs` needs no new measurement. The caller waits for one for at most `timeoutMs`. */
export interface LagDemand {
  readonly maxLagMs: number;
  readonly timeoutMs: number;
}

/** For the status and the metrics. The console takes a peer for unreachable after 1.5 s. */
export const LAG_FOR_DISPLAY: LagDemand = { maxLagMs: 40, timeoutMs: 1_200 };

/** The longest wait of a health check. The engine ends it sooner, unless the line is very long. */
export const HEALTH_CHECK_WAIT_MS = 5_000;

export interface LagMeterParts {
  readonly requests: Requests;
  readonly lagMs: () => number | undefined;
  readonly isStalled: () => boolean;
}

/** A request to the engine, with the callers that wait for its answer. */
interface Measurement {
  readonly maxLagMs: number;
  readonly waiting: Set<() => void>;
}

/** Callers may be anonymous, so all of them share one request to the engine. */
export class LagMeter {
  readonly #parts: LagMeterParts;
  #running: Measurement | undefined;

  constructor(parts: LagMeterParts) {
    this.#parts = parts;
  }

  /** Resolves when the lag is small enough, or a longer wait would not help. Never rejects. */
  async measure({ maxLagMs, timeoutMs }: LagDemand): Promise<void> {
    const { lagMs, isStalled } = this.#parts;
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const presentMs = lagMs();
      if (presentMs === undefined || presentMs === 0 || isStalled()) return;
      // Even if this caller need not wait, the engine learns what the next one will need.
      const running = (this.#running ??= this.#start(maxLagMs));
      if (presentMs <= maxLagMs) return;
      await firstOf(whenElapsed(Math.max(0, deadline - performance.now())), (wake) => {
        running.waiting.add(wake);
        return () => running.waiting.delete(wake);
      });
      // A request with a higher limit may have ended too soon for this caller.
      if (running.maxLagMs <= maxLagMs || running === this.#running || performance.now() >= deadline) return;
    }
  }

  #start(maxLagMs: number): Measurement {
    const waiting = new Set<() => void>();
    const answered = this.#parts.requests.ask<Waited>((request) => ({ type: "measure-lag", request, maxLagMs }));
    const end = (): void => {
      this.#running = undefined;
      for (const wake of waiting) wake();
    };
    // A request is rejected only by a peer that has closed, which the caller then sees for itself.
    answered.then(end, end);
    return { maxLagMs, waiting };
  }
}
