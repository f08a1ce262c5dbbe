/**
 * Divides the work of one request into turns of the queue of devices. A request also runs when it arrives and when an
 * event wakes it. The queue cannot limit the number of those turns, so they are short.
 */
import { firstOf, whenAborted } from "../../base/concurrency/waits.ts";
import type { Wait } from "../../base/concurrency/waits.ts";
import { performance } from "../../base/time/performance.ts";
import { deviceQueue } from "./device-queue.ts";
import type { TurnKind } from "./device-queue.ts";
import { TURN_MS, UNQUEUED_TURN_MS } from "./feed-limits.ts";
import type { Asker, WaitingDevices } from "./waiting-devices.ts";

export class Turns {
  readonly #devices: WaitingDevices;
  readonly #asker: Asker;
  readonly #signal: AbortSignal | undefined;
  #endsAtMs = performance.now() + UNQUEUED_TURN_MS;

  constructor(devices: WaitingDevices, asker: Asker, signal?: AbortSignal) {
    this.#devices = devices;
    this.#asker = asker;
    this.#signal = signal;
  }

  get isOver(): boolean {
    return performance.now() >= this.#endsAtMs;
  }

  /** Waits for a turn, or for one of the other events. Rejects with the signal's reason. */
  async next(kind: TurnKind, ...others: readonly Wait[]): Promise<void> {
    let isGiven = false;
    const whenTurn = this.#devices.whenTurn(kind, this.#asker);
    const whenGiven: Wait = (wake) =>
      whenTurn(() => {
        isGiven = true;
        wake();
      });
    await this.after(whenGiven, ...others);
    if (!isGiven) return;
    this.#endsAtMs = Math.max(performance.now() + TURN_MS, this.#asker.keepsPace ? deviceQueue().paceEndsAtMs : 0);
  }

  /** Call it between the steps of long work. It waits only if the turn is over. */
  async pause(): Promise<void> {
    if (this.isOver) await this.next("transfer");
  }

  /** Waits for the first of the events, which begins a turn. Rejects with the signal's reason. */
  async after(...events: readonly Wait[]): Promise<void> {
    await firstOf(...events, whenAborted(this.#signal));
    this.#signal?.throwIfAborted();
    this.#endsAtMs = performance.now() + UNQUEUED_TURN_MS;
  }
}
