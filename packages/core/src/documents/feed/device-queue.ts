/**
 * The one queue in which the polls and transfers of devices, in all spaces, wait for the main thread. A *turn* is the
 * work that follows a wake-up without waiting for anything else. The queue measures each turn, and gives out only the
 * time that writers and editors leave.
 *
 * 1. While the event loop has other work, turns take a fixed small share of the time, so they never stop.
 * 2. A transfer, such as a comparison, costs the same whenever it runs, so it may use all idle time.
 * 3. A poll that is answered later carries more changes, and its device asks less often. Polls therefore get only a part
 *    of the idle time, and overload makes devices later instead of filling the thread.
 * 4. The two kinds alternate. Within each, spaces take turns, then their prefixes, and then those prefixes' users.
 * 5. Node accepts one connection in each iteration of the event loop. While connections are arriving, as after a
 *    failover, turns therefore stand back, so that a writer or a health check does not wait long behind them.
 * 6. Work that is done once for each change must keep pace with the writers, or it falls ever further behind an import.
 *    In each iteration, it may take as long as the other work has.
 *
 * The number of open requests bounds the queue.
 */
import { FairQueue } from "../../base/concurrency/fair-queue.ts";
import type { Wait } from "../../base/concurrency/waits.ts";
import { setImmediate, setTimeout } from "../../base/time/background.ts";
import { idleMs, performance } from "../../base/time/performance.ts";
import {
  ACCEPTING_MS_MAX,
  BUSY_SHARE,
  LOAD_MEMORY_MS,
  LOAD_SHARE,
  LOAD_SPAN_MS,
  PACE_MS_MAX,
  POLL_BURST_MS,
  POLL_FLOOR_SHARE,
  POLL_IDLE_SHARE,
  POLL_PAUSE_MS,
  QUIET_ITERATION_MS,
  ROUND_MS_MAX,
  ROUND_TURNS_MAX,
  TURN_MS,
} from "./feed-limits.ts";

export type TurnKind = "poll" | "transfer";

export type Lane = readonly [space: object, prefix: string, user: string | undefined];

/** The clocks and timers of the main thread. */
export interface ThreadTime {
  readonly nowMs: () => number;
  /** The total time in which the event loop has waited for work. */
  readonly idleMs: () => number;
  /** Runs the callback after the next poll for I/O. Promises settle between two such callbacks. */
  readonly soon: (callback: () => void) => void;
  readonly after: (callback: () => void, delayMs: number) => void;
}

export const REAL_TIME: ThreadTime = { nowMs: () => performance.now(), idleMs, soon: setImmediate, after: setTimeout };

export class DeviceQueue {
  readonly #time: ThreadTime;
  readonly #waiting: Record<TurnKind, FairQueue<() => void>> = { poll: new FairQueue(), transfer: new FairQueue() };
  /** The time that any turns may take in this iteration of the event loop. */
  #allowanceMs = TURN_MS;
  #pollCreditMs = POLL_BURST_MS;
  #lastKind: TurnKind = "transfer";
  #running: { readonly kind: TurnKind; readonly beganMs: number } | undefined;
  #lastRound = { endedMs: 0, idleMs: 0 };
  #paceEndsAtMs = 0;
  #loadedUntilMs = 0;
  /** The time that polls have taken since the span began. */
  #span = { beganMs: 0, pollMs: 0 };
  #hasNewConnection = false;
  /** Set while the rounds give no turns, because connections are arriving. */
  #acceptingSinceMs: number | undefined;
  #isPlanned = false;

  constructor(time: ThreadTime) {
    this.#time = time;
  }

  /** Whether polls have recently taken much time, or wanted more than there was. */
  get isLoaded(): boolean {
    return this.#time.nowMs() < this.#loadedUntilMs;
  }

  get size(): number {
    return this.#waiting.poll.size + this.#waiting.transfer.size;
  }

  get hasWaiting(): boolean {
    return this.size > 0;
  }

  /** Until when the turns that keep pace with the writers may last in this iteration. */
  get paceEndsAtMs(): number {
    return this.#paceEndsAtMs;
  }

  noteConnection(): void {
    this.#hasNewConnection = true;
  }

  whenTurn(kind: TurnKind, lane: Lane): Wait {
    return (wake) => {
      this.#waiting[kind].add(lane, wake);
      if (!this.#isPlanned) this.#start();
      return () => this.#waiting[kind].delete(lane, wake);
    };
  }

  #start(): void {
    this.#isPlanned = true;
    this.#lastKind = "transfer";
    this.#planRound();
  }

  /** Each turn has a callback of its own, so that its promises have settled when the next one reads the clock. */
  #planRound(): void {
    this.#time.soon(() => this.#beginRound());
    for (let left = Math.min(this.size, ROUND_TURNS_MAX); left > 1; left--) this.#time.soon(() => this.#giveTurn());
    this.#time.soon(() => this.#endRound());
  }

  #beginRound(): void {
    const nowMs = this.#time.nowMs();
    const sinceMs = this.#acceptingSinceMs ?? nowMs;
    this.#acceptingSinceMs = this.#hasNewConnection && nowMs - sinceMs < ACCEPTING_MS_MAX ? sinceMs : undefined;
    this.#hasNewConnection = false;
    const passedMs = Math.max(0, nowMs - this.#lastRound.endedMs);
    const idledMs = Math.max(0, this.#time.idleMs() - this.#lastRound.idleMs);
    const busyMs = Math.max(0, passedMs - idledMs);
    this.#paceEndsAtMs = nowMs + Math.min(busyMs, PACE_MS_MAX);
    this.#creditPolls(idledMs * POLL_IDLE_SHARE + passedMs * POLL_FLOOR_SHARE);
    this.#allowanceMs = Math.min(ROUND_MS_MAX, this.#allowanceMs + busyMs * BUSY_SHARE);
    if (idledMs > 0 || busyMs < QUIET_ITERATION_MS) this.#allowanceMs = Math.max(this.#allowanceMs, TURN_MS);
    this.#giveTurn();
  }

  #giveTurn(): void {
    this.#chargeTurn();
    const kind = this.#allowanceMs > 0 && this.#acceptingSinceMs === undefined ? this.#nextKind() : undefined;
    if (kind === undefined) return;
    this.#lastKind = kind;
    this.#running = { kind, beganMs: this.#time.nowMs() };
    this.#waiting[kind].shift()!();
  }

  #endRound(): void {
    this.#chargeTurn();
    const endedMs = this.#time.nowMs();
    this.#lastRound = { endedMs, idleMs: this.#time.idleMs() };
    if (this.#waiting.poll.size > 0 && this.#pollCreditMs <= 0) this.#loadedUntilMs = endedMs + LOAD_MEMORY_MS;
    if (this.size === 0) this.#isPlanned = false;
    else if (this.#nextKind() === undefined) this.#time.after(() => this.#planRound(), POLL_PAUSE_MS);
    else this.#planRound();
  }

  #nextKind(): TurnKind | undefined {
    const mayPoll = this.#waiting.poll.size > 0 && this.#pollCreditMs > 0;
    if (this.#waiting.transfer.size === 0) return mayPoll ? "poll" : undefined;
    return mayPoll && this.#lastKind === "transfer" ? "poll" : "transfer";
  }

  #chargeTurn(): void {
    if (this.#running === undefined) return;
    const { kind, beganMs } = this.#running;
    this.#running = undefined;
    // A longer turn has kept pace, met a garbage collection or lost the processor, for which later devices should not wait.
    const usedMs = Math.min(this.#time.nowMs() - beganMs, ROUND_MS_MAX);
    this.#allowanceMs -= usedMs;
    // Transfers use time that would otherwise be idle, and must not take the polls' part of it.
    if (kind === "transfer") this.#creditPolls(usedMs * POLL_IDLE_SHARE);
    else this.#chargePolls(beganMs, usedMs);
  }

  #chargePolls(nowMs: number, usedMs: number): void {
    this.#pollCreditMs -= usedMs;
    if (nowMs - this.#span.beganMs >= LOAD_SPAN_MS) this.#span = { beganMs: nowMs, pollMs: 0 };
    this.#span.pollMs += usedMs;
    if (this.#span.pollMs > LOAD_SHARE * LOAD_SPAN_MS) this.#loadedUntilMs = nowMs + LOAD_MEMORY_MS;
  }

  #creditPolls(ms: number): void {
    this.#pollCreditMs = Math.min(POLL_BURST_MS, this.#pollCreditMs + ms);
  }
}

let shared = new DeviceQueue(REAL_TIME);

/** The queue of this thread. */
export function deviceQueue(): DeviceQueue {
  return shared;
}

/** Test hook: later turns wait in another queue, such as one whose clock makes it full. Returns the previous one. */
export function replaceDeviceQueue(queue: DeviceQueue): DeviceQueue {
  const previous = shared;
  shared = queue;
  return previous;
}
