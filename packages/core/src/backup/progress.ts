/** Progress reporting, cancellation and throttling for jobs in the backup thread. */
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
    if (Atomics.load(this.#stop, 0) !== 0) throw new YarrowError("YARROW_BACKUP_FAILED", "the operation was cancelled");
    const now = performance.now();
    if (now - this.#sentAt < REPORT_INTERVAL_MS && done < total) return;
    this.#sentAt = now;
    this.#send({ stage: this.#stage, done, total });
  }

  /** Sleeps, and wakes early if the job is cancelled. */
  pause(ms: number): void {
    if (ms > 0) Atomics.wait(this.#stop, 0, 0, ms);
  }
}
