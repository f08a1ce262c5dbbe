/** The entry point of the backup thread, started by `run-backup.ts`. It runs one job and exits. */
import { restoreArchive } from "../archive/restore-archive.ts";
import type { RestoreArchive } from "../archive/restore-archive.ts";
import { verifyArchive } from "../archive/verify-archive.ts";
import type { VerifyArchive } from "../archive/verify-archive.ts";
import { serveJobs } from "../base/threads/child-channel.ts";
import { lowerThreadPriority } from "../base/threads/lower-priority.ts";
import { Authorities, setDefaultAuthorities } from "../base/network/trusted-authorities.ts";
import { describeFailure } from "../backup/run-backup.ts";
import type { BackupJob, BackupRequest, BackupThreadMessage } from "../backup/run-backup.ts";
import { Report } from "../backup/progress.ts";
import { restoreBackup } from "../backup/restore-backup.ts";
import { restorePast } from "../backup/restore-past.ts";
import { verifyBackup } from "../backup/verify-backup.ts";
import { writeBackup } from "../backup/write-backup.ts";
import { checkCopy } from "../database-transfer/check-copy.ts";
import type { CheckCopy } from "../database-transfer/check-copy.ts";
import { writeCopy } from "../database-transfer/write-copy.ts";
import type { WriteCopy } from "../database-transfer/write-copy.ts";
import { checkFile } from "../repair/file-check.ts";
import type { FileCheckJob } from "../repair/file-check.ts";
import { repairFolder } from "../repair/repair-folder.ts";
import type { RepairJob } from "../repair/repair-folder.ts";

type Job = BackupJob | RestoreArchive | VerifyArchive | RepairJob | FileCheckJob | WriteCopy | CheckCopy;

serveJobs<BackupRequest<Job>, BackupThreadMessage>(async ({ job, stop, extraCas }, say) => {
  if (extraCas !== undefined) setDefaultAuthorities(new Authorities(extraCas));
  if (job.kind === "write" || job.kind === "write-copy" || job.kind === "check-file") lowerThreadPriority(10);
  const report = new Report((progress) => say({ kind: "progress", progress }), stop);
  try {
    say({ kind: "done", result: await run(job, report) });
  } catch (error) {
    say(describeFailure(error));
  }
  process.exit();
});

function run(wanted: Job, report: Report): unknown {
  switch (wanted.kind) {
    case "write":
      return writeBackup(wanted, report);
    case "verify":
      return verifyBackup(wanted, report);
    case "restore":
      return restoreBackup(wanted, report);
    case "restore-past":
      return restorePast(wanted, report);
    case "restore-archive":
      return restoreArchive(wanted, report);
    case "verify-archive":
      return verifyArchive(wanted, report);
    case "write-copy":
      return writeCopy(wanted, report);
    case "check-copy":
      return checkCopy(wanted, report);
    case "check-file":
      return checkFile(wanted);
    case "repair":
      return repairFolder(wanted);
  }
}
