/** Divides the work of one request into turns of the queue of devices. Its first turn is free, because it is running. */
import { firstOf, whenAborted } from "../../base/concurrency/waits.ts";
import type { Wait } from "../../base/concurrency/waits.ts";
import { performance } from "../../base/time/performance.ts";
import type { TurnKind } from "./device-queue.ts";
import { TURN_MS } from "./feed-limits.ts";
import type { Asker, WaitingDevices } from "./waiting-devices.ts";

export class Turns {
  readonly #devices: WaitingDevices;
  readonly #asker: Asker;
  readonly #signal: AbortSignal;
  #beganMs = performance.now();

  constructor(devices: WaitingDevices, asker: Asker, signal: AbortSignal) {
    this.#devices = devices;
    this.#asker = asker;
    this.#signal = signal;
  }

  get isOver(): boolean {
    return performance.now() - this.#beganMs >= TURN_MS;
  }

  /** Waits for a turn, or for one of the other events. Rejects with the signal's reason. */
  next(kind: TurnKind, ...others: readonly Wait[]): Promise<void> {
    return this.after(this.#devices.whenTurn(kind, this.#asker), ...others);
  }

  /** Call it between the steps of long work. It waits only if the turn is over. */
  async pause(): Promise<void> {
    if (this.isOver) await this.next("transfer");
  }

  /** Waits for the first of the events, which begins a turn. Rejects with the signal's reason. */
  async after(...events: readonly Wait[]): Promise<void> {
    await firstOf(...events, whenAborted(this.#signal));
    this.#signal.throwIfAborted();
    this.#beganMs = performance.now();
  }
}
