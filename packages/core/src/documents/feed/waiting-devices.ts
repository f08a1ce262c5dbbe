/** One space's part of the queue of devices. It counts their waits, and reports a problem if they stay late. */
import type { Wait } from "../../base/concurrency/waits.ts";
import type { Counters } from "../../base/monitoring/counters.ts";
import type { Problems } from "../../base/monitoring/problems.ts";
import { performance } from "../../base/time/performance.ts";
import { deviceQueue } from "./device-queue.ts";
import type { TurnKind } from "./device-queue.ts";
import { LATE_LASTING_MS, LATE_TURN_MS, ON_TIME_MS } from "./feed-limits.ts";

/** The request that asks for a turn. An operator has no user. */
export interface Asker {
  readonly prefix: string;
  readonly user: string | undefined;
  /** It works for several requests, and is not counted as a device itself. */
  readonly isShared?: true;
  /** Its work is done once for each change, so its turns grow with the time that writers take. */
  readonly keepsPace?: true;
}

const LATE = `devices have been waiting ${LATE_TURN_MS / 1_000} s or longer for their changes, for over ${LATE_LASTING_MS / 1_000} s`;

export class WaitingDevices {
  readonly #counters: Counters;
  readonly #problems: Problems;
  readonly #nowMs: () => number;
  #late = { firstMs: -Infinity, lastMs: -Infinity };

  constructor(counters: Counters, problems: Problems, nowMs: () => number = () => performance.now()) {
    this.#counters = counters;
    this.#problems = problems;
    this.#nowMs = nowMs;
  }

  whenTurn(kind: TurnKind, { prefix, user, isShared }: Asker): Wait {
    return (wake) => {
      const endWait = isShared ? undefined : this.#beginWait();
      const beganMs = this.#nowMs();
      const cancel = deviceQueue().whenTurn(kind, [this, prefix, user])(wake);
      return () => {
        cancel();
        endWait?.();
        this.#noteDelay(this.#nowMs() - beganMs);
      };
    };
  }

  /** Counts a device as waiting until the work that it shares with others has ended. */
  counting<T>(work: Promise<T>): Promise<T> {
    return work.finally(this.#beginWait());
  }

  /** Work for devices can be late although each of its turns comes soon. Call the result between its steps. */
  timeWork(): () => void {
    const beganMs = this.#nowMs();
    return () => this.#noteLateness(this.#nowMs() - beganMs);
  }

  #beginWait(): () => void {
    this.#counters.devicesWaiting += 1;
    return () => void this.#counters.devicesWaiting--;
  }

  #noteDelay(delayMs: number): void {
    this.#counters.deviceTurns += 1;
    this.#counters.deviceDelayMsTotal += delayMs;
    this.#noteLateness(delayMs);
  }

  #noteLateness(delayMs: number): void {
    if (delayMs < LATE_TURN_MS) return;
    const lastMs = this.#nowMs();
    const firstMs = lastMs - this.#late.lastMs < ON_TIME_MS ? this.#late.firstMs : lastMs;
    this.#late = { firstMs, lastMs };
    if (lastMs - firstMs >= LATE_LASTING_MS) this.#problems.report("devices", LATE, ON_TIME_MS);
  }
}
