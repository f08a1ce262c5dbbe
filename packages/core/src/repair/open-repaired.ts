/** Opens a peer's store. An error that may mean damage leads to a check of the file, and only a failed check to a repair. */
import { runInBackupThread } from "../backup/index.ts";
import type { LogLine } from "../base/monitoring/log.ts";
import { requestRepair } from "../store/damage/damage-mark.ts";
import { openSqliteStore } from "../store/open-store.ts";
import type { SqliteStoreOptions } from "../store/open-store.ts";
import type { SqliteStore } from "../store/sqlite-store.ts";
import { inspectionOf, suspicionOf } from "./inspection.ts";
import type { Repair, RepairJob } from "./repair-folder.ts";
import { describeLoss } from "./repair-record.ts";

/** One start checks the file at most this often. A read can fail again right after a check. */
const CHECKS_MAX = 2;
/** The pauses before a failed read is tried again. Higher: a dead disk takes longer to give its error. */
const READ_PAUSES_MS = [10, 50, 200, 500, 1_000];
const NAMES_PER_LINE = 50;
const LOG_CUT_SHORT =
  "the end of the write-ahead log is incomplete, as after a power cut, and was dropped; the last edits may be missing";

/** Errors: those of `openSqliteStore`, `beforeRepair` and `repairFolder`. */
export async function openRepaired(
  options: SqliteStoreOptions,
  log: (line: LogLine) => void,
  beforeRepair: () => Promise<void>,
): Promise<SqliteStore> {
  const { folder, durability } = options;
  const onLogCutShort = (): void => log({ level: "warn", message: LOG_CUT_SHORT, fields: { folder } });
  for (let checks = 0; ; checks++) {
    try {
      return openSqliteStore({ ...options, inspection: inspectionOf(options, checks > 0, onLogCutShort) });
    } catch (error) {
      const detail = suspicionOf(error, folder);
      if (detail !== undefined) requestRepair(folder, detail);
      if (detail === undefined || checks === CHECKS_MAX) throw error;
      log({ level: "warn", message: "the database may be damaged; checking it", fields: { folder, detail } });
    }
    if (checks === 0) await beforeRepair();
    const began = performance.now();
    const repair = await runRepair(folder, false, { durability });
    logResult(repair, { folder, ms: Math.round(performance.now() - began) }, log);
  }
}

/** Repairs in a worker thread, so that the other spaces and the application keep running. */
export function runRepair(folder: string, keep: boolean, starting?: RepairJob["starting"]): Promise<Repair> {
  const job: RepairJob = { kind: "repair", folder, keep, starting, pausesMs: READ_PAUSES_MS };
  return runInBackupThread<Repair>(job);
}

function logResult({ repaired, loss, kept }: Repair, fields: LogLine["fields"], log: (line: LogLine) => void): void {
  if (!repaired) {
    const message = "the database has no damage, so a read must have failed; check the disk";
    return log({ level: "warn", message, fields });
  }
  log({ level: "warn", message: "repaired the database", fields: { ...fields, result: describeLoss(loss), kept } });
  for (let at = 0; at < loss.names.length; at += NAMES_PER_LINE) {
    const message = "these documents are incomplete until another peer supplies the rest";
    log({ level: "warn", message, fields: { names: JSON.stringify(loss.names.slice(at, at + NAMES_PER_LINE)) } });
  }
}
