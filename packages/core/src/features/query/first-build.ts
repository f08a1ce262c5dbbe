/**
 * The wait of an ephemeral peer for its projection. Each deploy starts without one, and the first user who finds a record
 * would otherwise wait for the whole build.
 */
import type { ArrivalSequence } from "@yarrow/replica";
import type { Scheduler } from "../../base/time/scheduler.ts";
import type { Projection } from "./projection.ts";

/** How long readiness waits for the projection once the documents have arrived. Lower: the first queries wait instead. */
export const FIRST_BUILD_MS = 60_000;

export interface FirstBuildParts {
  readonly projection: Projection;
  readonly scheduler: Scheduler;
  /** Whether the peer has the documents with which it will serve users. */
  readonly hasArrived: () => boolean;
}

export class FirstBuild {
  readonly #parts: FirstBuildParts;
  /** Set when the documents have arrived: the end of the log then, and the time at which the wait is given up. */
  #goal: { readonly through: ArrivalSequence; readonly untilAt: number } | undefined;
  #isOver = false;

  constructor(parts: FirstBuildParts) {
    this.#parts = parts;
  }

  /** Once this is false, it stays false. A projection that fails holds nothing back. */
  get isAwaited(): boolean {
    if (this.#goal === undefined || this.#isOver) return !this.#isOver;
    const { projection, scheduler } = this.#parts;
    const { state } = projection.state;
    const hasCaughtUp = state === "ready" && projection.sequence >= this.#goal.through;
    this.#isOver = hasCaughtUp || state === "failing" || scheduler.now() >= this.#goal.untilAt;
    return !this.#isOver;
  }

  /** Call after every step, with the end of the log. */
  committed(sequence: ArrivalSequence): void {
    const { projection, scheduler, hasArrived } = this.#parts;
    if (this.#goal !== undefined || !hasArrived()) return;
    this.#goal = { through: sequence, untilAt: scheduler.now() + FIRST_BUILD_MS };
    projection.hurry();
  }
}
