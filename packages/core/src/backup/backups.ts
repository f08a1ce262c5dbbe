/** The backup queue of a running peer: runs one backup at a time and tracks the results. */
import fs from "node:fs";
import path from "node:path";
import type { Incarnation } from "@yarrow/protocol";
import { YarrowError } from "@yarrow/protocol";
import { ChildController } from "../base/concurrency/child-controller.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { BACKUP_BYTES_PER_SECOND } from "../base/limits.ts";
import { performance } from "../base/time/performance.ts";
import { unlessAborted } from "../base/concurrency/unless-aborted.ts";
import type { BackupManifest, BackupOptions, BackupStatus, BackupProgress } from "../api/backup.ts";
import type { Kernel, Uses } from "../documents/kernel.ts";
import { doubtfulName } from "./doubtful.ts";
import { mayHold } from "./may-hold.ts";
import { backupSlots, runBackup } from "./run-backup.ts";
import { ScheduledBackups } from "./schedule.ts";
import type { FullSchedule } from "./schedule.ts";
import type { WriteBackup } from "./write-backup.ts";
import type { Erasures } from "../documents/erasures.ts";

interface BackupsParts extends Pick<Kernel, "replica" | "store" | "log" | "problems" | "closing"> {
  readonly schedule: FullSchedule | undefined;
  /** Called after each backup, once checkpoints are allowed again. */
  readonly ended: () => void;
  readonly erasures: Erasures;
}

/** A larger difference between the wall clock and the monotonic clock means that the wall clock was set back. */
const CLOCK_SET_MS = 1_000;

export class Backups {
  readonly #parts: BackupsParts;
  readonly #scheduled: ScheduledBackups | undefined;
  #status: BackupStatus = { running: undefined, last: undefined, taken: 0, failures: 0, lastFailure: undefined };
  /** When the last backup was taken, on the monotonic clock. */
  #takenAt = 0;
  /** The file that the last unscheduled backup was meant for. A doubtful backup is beside it, or beside its set. */
  #requested: string | undefined;
  /** Resolves when all requested backups have ended. Never rejects. */
  #current: Promise<unknown> = Promise.resolve();
  /** Progress listeners of the backups that are waiting for the current one. */
  readonly #waiting = new Set<(progress: BackupProgress) => void>();

  constructor(kernel: Kernel, uses: Uses<BackupsParts>) {
    const parts = { ...kernel, ...uses };
    this.#parts = parts;
    parts.erasures.register({ kind: "reported", holding: (name, erasure) => this.#holding(name, erasure) });
    const { schedule } = parts;
    if (schedule === undefined) return;
    this.#scheduled = new ScheduledBackups({
      schedule,
      peerId: parts.store.readPeerId(),
      backups: this,
      clock: () => Date.now(),
      isFilling: () => this.#isFilling(),
      problems: parts.problems,
    });
  }

  /** Starts the schedule, if there is one. Errors: YARROW_CONFIG_INVALID. */
  start(): void {
    this.#scheduled?.start();
  }

  get status(): BackupStatus {
    const { last } = this.#status;
    if (last === undefined) return this.#status;
    // If the clock has been set back, the backup would otherwise look too recent or lie in the future.
    const takenMs = Math.round(Date.now() - (performance.now() - this.#takenAt));
    if (takenMs > last.takenMs - CLOCK_SET_MS) return this.#status;
    return { ...this.#status, last: { ...last, takenMs } };
  }

  /** Whether the documents are still to arrive with the initial sync. */
  #isFilling(): boolean {
    const { store, replica } = this.#parts;
    const { isNew, isComplete } = replica.initialSync;
    return isNew || (!isComplete && store.syncs.peek(() => store.lastSequence()) === 0);
  }

  /** Returns the known backups that may contain an erased document's content. */
  #holding(name: string, erasure: Incarnation): string[] {
    const files = [
      ...(this.#scheduled?.files() ?? []),
      ...placesOf(this.#requested),
      ...placesOf(this.#status.last?.file),
    ];
    return [...new Set(files)].filter((file) => fs.existsSync(file) && mayHold(file, name, erasure)).toSorted();
  }

  /** See `Peer.backup`. `order` is stored in the manifest. */
  async write(file: string, options: BackupOptions & Pick<BackupManifest, "order"> = {}): Promise<BackupManifest> {
    this.#parts.closing.throwIfAborted();
    const { maxBytesPerSecond = BACKUP_BYTES_PER_SECOND, force = false, order } = options;
    if (!(maxBytesPerSecond > 0)) {
      throw new YarrowError("YARROW_CONFIG_INVALID", `maxBytesPerSecond must be above 0, not ${maxBytesPerSecond}`);
    }
    options.signal?.throwIfAborted();
    const before = this.#current;
    const job = { file: path.resolve(file), force, bytesPerSecond: maxBytesPerSecond, order };
    const cancelled = new ChildController(this.#parts.closing, options.signal);
    const { signal } = cancelled;
    const begin = async (): Promise<BackupManifest> => {
      // A restored standby would otherwise search its last edits for conflicts again.
      const { store } = this.#parts;
      await unlessAborted(
        store.syncs.write(() => store.searchMarks.save()),
        signal,
      );
      return backupSlots.run(() => this.#run(job, options), signal);
    };
    const run = this.#turn(before, signal, options).then(begin).finally(cancelled.release);
    this.#current = Promise.allSettled([before, run]);
    return run;
  }

  /** Waits for the earlier backups, so that two never run at once. Rejects if this one is cancelled first. */
  async #turn(before: Promise<unknown>, signal: AbortSignal, { onProgress }: BackupOptions): Promise<void> {
    const tell = ({ done, total }: BackupProgress): void => onProgress?.({ stage: "wait", done, total });
    this.#waiting.add(tell);
    try {
      await unlessAborted(before, signal);
    } finally {
      this.#waiting.delete(tell);
    }
  }

  /** Records a backup that was taken before this process started. */
  adopt(last: NonNullable<BackupStatus["last"]>): void {
    if (this.#status.last !== undefined) return;
    this.#status = { ...this.#status, last };
    this.#takenAt = performance.now() - (Date.now() - last.takenMs);
  }

  /** Resolves when nothing uses the folder any more. The kernel's `closing` has cancelled all backups. */
  async close(): Promise<void> {
    this.#scheduled?.stop();
    await this.#current;
  }

  async #run(
    job: Omit<WriteBackup, "kind" | "folder">,
    { signal, onProgress, toldAs: file = job.file }: BackupOptions,
  ): Promise<BackupManifest> {
    const { store, ended } = this.#parts;
    const { folder } = store;
    this.#status = { ...this.#status, running: { stage: "copy", done: 0, total: 0 } };
    if (job.order === undefined) this.#requested = file;
    const { isComplete, isUnhosted } = this.#parts.replica.initialSync;
    // The initial sync may be unfinished even if clients no longer wait for it.
    const filling = (!isComplete && !isUnhosted) || undefined;
    const startedAt = performance.now();
    store.holdCheckpoints(true);
    let held = true;
    const letGo = (): void => {
      if (held) store.holdCheckpoints(false);
      held = false;
    };
    using cancelled = new ChildController(signal, this.#parts.closing);
    try {
      const manifest = await runBackup(
        { kind: "write", folder, filling, ...job },
        {
          signal: cancelled.signal,
          onProgress: (progress) => {
            this.#status = { ...this.#status, running: progress };
            // After the copy stage, the thread has released its snapshot and checkpointed the write-ahead log.
            if (progress.stage !== "copy") letGo();
            onProgress?.(progress);
            for (const tell of this.#waiting) tell(progress);
          },
        },
      );
      const last = { takenMs: manifest.takenMs, file, bytes: manifest.database.bytes };
      this.#status = { ...this.#status, last, taken: this.#status.taken + 1, lastFailure: undefined };
      const now = performance.now();
      this.#takenAt = now - Math.min(Math.max(0, Date.now() - manifest.takenMs), now - startedAt);
      this.#tell(manifest, file);
      return manifest;
    } catch (error) {
      // A cancelled backup does not count as a failure.
      if (signal?.aborted === true && error === signal.reason) throw error;
      const lastFailure = messageOf(error);
      this.#status = { ...this.#status, failures: this.#status.failures + 1, lastFailure };
      throw error;
    } finally {
      this.#status = { ...this.#status, running: undefined };
      letGo();
      ended();
    }
  }

  #tell({ rows, database, root, lastSequence, unreadable }: BackupManifest, file: string): void {
    const { log } = this.#parts;
    const fields = { file, bytes: database.bytes, root, lastSequence };
    log({ level: "info", message: "backed up", fields });
    if (unreadable) log({ level: "warn", message: "the backup lacks lost documents", fields: { file, unreadable } });
    if (rows.damaged === 0) return;
    const { damaged, examples } = rows;
    log({
      level: "error",
      message: "the backup contains rows that are damaged in the data folder",
      fields: { file, damaged, examples },
    });
  }
}

/** A backup, and the names of a doubtful one that was meant to replace it or its backup set. */
function placesOf(file: string | undefined): string[] {
  if (file === undefined) return [];
  return [file, doubtfulName(file), path.join(doubtfulName(path.dirname(file)), path.basename(file))];
}
