/**
 * Runs each backup or restore job in its own worker thread, because it hashes and waits for disks for seconds at a
 * time.
 */
import { YarrowError } from "@yarrow/protocol";
import type { YarrowErrorCode } from "@yarrow/protocol";
import { SavedContext } from "../base/time/background.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { checkThreads } from "../base/threads/check-threads.ts";
import { BACKUP_LONG_MS, BACKUPS_AT_ONCE_MAX } from "../base/limits.ts";
import { Slots } from "../base/concurrency/shared-slots.ts";
import { startThread } from "../base/threads/start-thread.ts";
import type { BackupManifest, BackupProgress } from "../api/backup.ts";
import type { RestoreBackup, RestoredBackup } from "./restore-backup.ts";
import type { RestorePast, RestoredPast } from "./restore-past.ts";
import type { VerifyBackup } from "./verify-backup.ts";
import type { WriteBackup } from "./write-backup.ts";

export type BackupJob = WriteBackup | VerifyBackup | RestoreBackup | RestorePast;

type ResultOf<J extends BackupJob> = J extends RestoreBackup
  ? RestoredBackup
  : J extends RestorePast
    ? RestoredPast
    : BackupManifest;

export interface BackupRequest<Job> {
  readonly job: Job;
  readonly stop: Int32Array<SharedArrayBuffer>;
  readonly extraCas: readonly string[] | undefined;
}

export type BackupThreadMessage =
  | { readonly kind: "progress"; readonly progress: BackupProgress }
  | { readonly kind: "done"; readonly result: unknown }
  | ThreadFailure;

/** An error in a form that can be sent between threads. */
export interface ThreadFailure {
  readonly kind: "failed";
  readonly message: string;
  readonly name?: string;
  readonly code?: YarrowErrorCode;
  readonly hint?: string | undefined;
}

export interface BackupWatch {
  /** Cancels the job. Partial results are removed, and then the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
}

/** Limits the backups and restores that the peers of a process run at once. */
export const backupSlots: Slots = new Slots(BACKUPS_AT_ONCE_MAX, BACKUP_LONG_MS);

export function runBackup<J extends BackupJob>(job: J, watch?: BackupWatch): Promise<ResultOf<J>> {
  return runInBackupThread(job, watch);
}

/**
 * Runs any job of `backup-thread.ts` and resolves when the thread has exited. `extraCas` are additional trusted
 * certificates, as PEM. Errors: YARROW_INSTALL_INCOMPLETE, and the job's.
 */
export async function runInBackupThread<Result>(
  job: { readonly kind: string },
  watch: BackupWatch = {},
  extraCas?: readonly string[],
): Promise<Result> {
  const { signal, onProgress } = watch;
  signal?.throwIfAborted();
  const stop = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const onAbort = (): void => {
    Atomics.store(stop, 0, 1);
    Atomics.notify(stop, 0);
  };
  checkThreads();
  const thread = startThread<BackupRequest<unknown>, BackupThreadMessage>("backup");
  let outcome: BackupThreadMessage | undefined;
  const context = new SavedContext();
  const take = (message: BackupThreadMessage): void => {
    if (message.kind === "progress") context.runInAsyncScope(() => onProgress?.(message.progress));
    else outcome = message;
  };
  thread.open(take).send({ job, stop, extraCas });
  signal?.addEventListener("abort", onAbort, { once: true });
  const { code, error } = await thread.ended;
  signal?.removeEventListener("abort", onAbort);
  if (outcome?.kind === "done") return outcome.result as Result;
  if (outcome?.kind === "failed") throw signal?.aborted === true ? signal.reason : errorOf(outcome);
  throw error ?? new YarrowError("YARROW_BACKUP_FAILED", `the backup thread exited with code ${code}`);
}

export function describeFailure(error: unknown): ThreadFailure {
  const message = messageOf(error);
  const known = error instanceof YarrowError ? { name: error.name, code: error.code, hint: error.hint } : {};
  return { kind: "failed", message, ...known };
}

export function errorOf({ message, name, code, hint }: ThreadFailure): Error {
  if (code === undefined) return new Error(message);
  return Object.assign(new YarrowError(code, message, hint === undefined ? {} : { hint }), name && { name });
}
