/** Backups, restores and exports. */
import type { Erasures } from "../documents/erasures.ts";
import type { Kernel } from "../documents/kernel.ts";
import { Backups } from "./backups.ts";
import type { BackupsParts } from "./backups.ts";

export { HandOvers, canWriteTo } from "./hand-over.ts";
export type { Report } from "./progress.ts";
export { backupSlots, errorOf, runInBackupThread } from "./run-backup.ts";
export type { BackupWatch, ThreadFailure } from "./run-backup.ts";
export { BACKUPS_KEPT_MAX, BACKUP_EVERY_MS_MIN } from "./schedule.ts";

interface Uses extends Pick<BackupsParts, "schedule" | "ended"> {
  readonly erasures: Erasures;
}

export function createBackups(kernel: Kernel, { erasures, ...uses }: Uses): Backups {
  const { store, replica } = kernel;
  const isFilling = (): boolean => {
    const { isNew, isComplete } = replica.initialSync;
    return isNew || (!isComplete && store.syncs.peek(() => store.lastSequence()) === 0);
  };
  const isUnsynced = (): boolean => !replica.initialSync.isComplete && !replica.initialSync.isUnhosted;
  const backups = new Backups({ ...kernel, ...uses, isFilling, isUnsynced });
  erasures.register({ kind: "reported", holding: (name, erasure) => backups.holding(name, erasure) });
  return backups;
}
