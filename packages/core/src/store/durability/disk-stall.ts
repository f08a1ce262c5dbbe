/**
 * Detects a *stalled* disk: a sync in the thread pool that has not returned for `stallMs`. The peer then
 * turns its clients away, so that they use another peer instead of typing into one that cannot save.
 *
 * It counts timer ticks during one sync instead of reading a clock. A machine that wakes from sleep, or a process that
 * was stopped, sees one tick however long it was away.
 */
import { onInterval } from "../../base/time/shared-timer.ts";
import type { SyncSchedule } from "./sync-schedule.ts";

/** Clients and anonymous health checks see this text. */
export const DISK_STALLED = "this peer's disk is not responding";

const TICKS = 20;

export class DiskStall {
  readonly #changed: (isStalled: boolean) => void;
  #isStalled = false;

  constructor(changed: (isStalled: boolean) => void) {
    this.#changed = changed;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** Returns a function that stops watching. */
  start(syncs: Pick<SyncSchedule, "runningSync" | "onceSyncReturns">, stallMs: number): () => void {
    let watched: object | undefined;
    let ticks = 0;
    return onInterval(Math.ceil(stallMs / TICKS), () => {
      const sync = syncs.runningSync;
      ticks = sync !== undefined && sync === watched ? ticks + 1 : 0;
      watched = sync;
      if (ticks !== TICKS) return;
      this.#set(true);
      syncs.onceSyncReturns(() => this.#set(false));
    });
  }

  #set(isStalled: boolean): void {
    this.#isStalled = isStalled;
    this.#changed(isStalled);
  }
}
