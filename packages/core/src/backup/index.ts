/** Backups, restores and exports. */
export { Backups } from "./backups.ts";
export { HandOvers, canWriteTo } from "./hand-over.ts";
export type { Report } from "./progress.ts";
export { backupSlots, errorOf, runInBackupThread } from "./run-backup.ts";
export type { BackupWatch, ThreadFailure } from "./run-backup.ts";
export { BACKUPS_KEPT_MAX, BACKUP_EVERY_MS_MIN } from "./schedule.ts";
export type { FullSchedule } from "./schedule.ts";
