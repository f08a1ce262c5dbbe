/** What worker threads use of this feature. */
export { checkRows } from "./check-rows.ts";
export { Report } from "./progress.ts";
export { openAtRest } from "./read-database.ts";
export { explainFailure, restoreBackup } from "./restore-backup.ts";
export { restorePast } from "./restore-past.ts";
export { describeFailure } from "./run-backup.ts";
export type { BackupJob, BackupRequest, BackupThreadMessage } from "./run-backup.ts";
export { verifyBackup } from "./verify-backup.ts";
export { writeBackup } from "./write-backup.ts";
export { carriedSettings } from "./carried-settings.ts";
