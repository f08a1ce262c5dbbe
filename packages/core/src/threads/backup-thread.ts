/** The entry point of the backup thread, started by `run-backup.ts`. It runs one job and exits. */
import { restoreArchive, verifyArchive } from "../archive/thread.ts";
import type { RestoreArchive, VerifyArchive } from "../archive/thread.ts";
import { serveJobs } from "../base/threads/child-channel.ts";
import { lowerThreadPriority } from "../base/threads/lower-priority.ts";
import { Authorities, setDefaultAuthorities } from "../base/network/trusted-authorities.ts";
import { Report, describeFailure, restoreBackup, restorePast, verifyBackup, writeBackup } from "../backup/thread.ts";
import type { BackupJob, BackupRequest, BackupThreadMessage } from "../backup/thread.ts";
import { checkCopy, writeCopy } from "../database-transfer/thread.ts";
import type { CheckCopy, WriteCopy } from "../database-transfer/thread.ts";
import { checkFile, repairFolder } from "../repair/thread.ts";
import type { FileCheckJob, RepairJob } from "../repair/thread.ts";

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
