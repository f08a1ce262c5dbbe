/** Progress reporting, cancellation and throttling for jobs in the backup thread. */
import { setMaxListeners } from "node:events";
import { YarrowError } from "@yarrow/protocol";
import type { BackupProgress } from "../api/backup.ts";
import { performance } from "../base/time/performance.ts";

/** The minimum time between reports: often enough for a progress bar, and cheap. */
const REPORT_INTERVAL_MS = 100;

export class Report {
  readonly #send: (progress: BackupProgress) => void;
  /** A flag shared between threads: 0 to continue, 1 to stop. */
  readonly #stop: Int32Array<SharedArrayBuffer>;
  #stage: BackupProgress["stage"] = "copy";
  #sentAt = -Infinity;
  #sent = { done: 0, total: 0 };

  constructor(send: (progress: BackupProgress) => void, stop: Int32Array<SharedArrayBuffer>) {
    this.#send = send;
    this.#stop = stop;
  }

  begin(stage: BackupProgress["stage"]): void {
    this.#stage = stage;
    this.#sentAt = -Infinity;
  }

  /** Reports progress. Throws if the job has been cancelled. */
  at(done: number, total: number): void {
    if (Atomics.load(this.#stop, 0) !== 0) throw cancelled();
    const now = performance.now();
    if (now - this.#sentAt < REPORT_INTERVAL_MS && done < total) return;
    this.#sentAt = now;
    this.#sent = { done, total };
    this.#send({ stage: this.#stage, done, total });
  }

  /** Reports why the job has begun to wait for an archive's store, or without a reason that it continues. */
  waiting(reason: string | undefined): void {
    this.#send({ stage: this.#stage, ...this.#sent, ...(reason === undefined ? {} : { waiting: reason }) });
  }

  /** Returns a signal that aborts when the job is cancelled, for waits in which it reports no progress. */
  signal(): AbortSignal {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    const { value } = Atomics.waitAsync(this.#stop, 0, 0);
    void Promise.resolve(value).then(() => controller.abort(cancelled()));
    return controller.signal;
  }

  /** Sleeps, and wakes early if the job is cancelled. */
  pause(ms: number): void {
    if (ms > 0) Atomics.wait(this.#stop, 0, 0, ms);
  }
}

function cancelled(): YarrowError {
  return new YarrowError("YARROW_BACKUP_FAILED", "the operation was cancelled");
}
