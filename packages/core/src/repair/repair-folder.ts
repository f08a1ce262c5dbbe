/** Checks and repairs the database of a data folder on which no peer runs. This is a job of the backup thread. */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { StoreFullError } from "@yarrow/replica";
import { removeSync } from "../base/files/held-files.ts";
import { shellQuote } from "../base/errors/shell-quote.ts";
import { syncFile } from "../base/files/private-file.ts";
import { UploadFolder } from "../features/files/index.ts";
import { PROJECTION_FILE } from "../features/query/index.ts";
import { checkRights, checkWritable, FREE_BYTES_MIN, readFreeBytes } from "../store/startup/boot-check.ts";
import { mayRepairItself, withdrawRepairRequest } from "../store/damage/damage-mark.ts";
import { databaseFile, LOCK_FILE } from "../store/database-file.ts";
import { keepForOperator, retainedFileOf } from "../store/damage/old-files.ts";
import { lockFolders } from "../store/startup/lock.ts";
import { commitRepair, draftOf, NEXT_REPAIRS_FILE, settleRepair } from "../store/damage/repaired-file.ts";
import { translateError } from "../store/connections/sqlite-error.ts";
import { DiskReader } from "./disk-reader.ts";
import { findDamage, hasDamagedLog } from "./inspection.ts";
import type { Inspected } from "./inspection.ts";
import { PageFile } from "./page-file.ts";
import { PageSurvey } from "./page-survey.ts";
import { rebuildDatabase } from "./rebuild-database.ts";
import type { Rebuilt } from "./rebuild-database.ts";
import {
  describeLoss,
  hasLost,
  LOST_KEYS_MAX,
  readRepairRecord,
  REPAIRS_PER_DAY_MAX,
  writeRepairRecord,
} from "./repair-record.ts";
import type { Loss } from "./repair-record.ts";

export interface RepairJob {
  readonly kind: "repair";
  readonly folder: string;
  /** Keep the damaged file under another name. */
  readonly keep: boolean;
  /** Given if a starting peer asks for the repair, and not an operator. */
  readonly starting?: Pick<Inspected, "durability"> | undefined;
  /** The pauses before a failed read is tried again. */
  readonly pausesMs?: readonly number[];
}

export interface Repair {
  /** False if the file had no damage, and was left alone. */
  readonly repaired: boolean;
  readonly loss: Loss;
  /** The path of the damaged file, if it was kept. */
  readonly kept: string | undefined;
}

/** The space for the new file and the evidence, in relation to the pages in use. */
const SPACE_FACTOR = 1.2;
/** How often the work begins if read errors come and go, and the time after which it does not begin again. */
const ATTEMPTS_MAX = 3;
const ATTEMPTS_MS_MAX = 20_000;
const DAY_MS = 24 * 60 * 60_000;

const SOUND: Repair = {
  repaired: false,
  loss: { incomplete: 0, names: [], missing: 0, mayLackDocuments: false, history: false },
  kept: undefined,
};

type Task = RepairJob & Inspected;

interface Draft extends Rebuilt {
  /** Whether the repair's own reading has found damage. */
  readonly isDamaged: boolean;
}

/** Errors: YARROW_STORE_LOCKED, YARROW_STORE_CORRUPT, YARROW_STORE_NEWER, YARROW_STORE_FAILED, YARROW_DISK_SPACE_LOW. */
export function repairFolder(job: RepairJob): Repair {
  const folder = path.resolve(job.folder);
  const file = databaseFile(folder);
  checkWritable(path.dirname(file));
  checkRights(folder, [folder, path.join(folder, LOCK_FILE), file, `${file}-wal`]);
  using _lock = lockFolders([folder, path.dirname(file)]);
  settleRepair(folder, file);
  try {
    const repair = repairLocked({ ...job, folder, file, durability: job.starting?.durability ?? "full" });
    withdrawRepairRequest(folder);
    return repair;
  } finally {
    settleRepair(folder, file);
  }
}

function repairLocked(task: Task): Repair {
  const { folder, file, starting, pausesMs = [] } = task;
  const began = performance.now();
  for (let attempt = 1; ; attempt++) {
    const disk = new DiskReader(folder, file, { pausesMs, onFailingDisk: starting ? "stop" : "salvage" });
    const pages = new PageFile(file, disk);
    let outcome: ReturnType<typeof examine>;
    try {
      outcome = examine(task, pages);
    } finally {
      pages.close();
    }
    if (outcome === "sound") return SOUND;
    if (outcome !== "undecided") {
      const mayBeLastCopy = attempt > 1 || disk.lastError !== undefined || !mayRepairItself(folder);
      return { repaired: true, loss: outcome.loss, kept: replace(task, outcome, mayBeLastCopy) };
    }
    if (attempt === ATTEMPTS_MAX || performance.now() - began > ATTEMPTS_MS_MAX) throw disk.failure();
    settleRepair(folder, file);
  }
}

/** Writes a draft if the file is damaged. `undecided`: read errors have come and gone, so the findings prove nothing. */
function examine(task: Task, pages: PageFile): Draft | "sound" | "undecided" {
  const { disk } = pages;
  let damage = findDamage(task, pages);
  if (damage !== undefined) {
    pages.probeDisk();
    damage = findDamage(task, pages);
  }
  if (disk.hasRecovered()) return "undecided";
  if (damage === undefined) return task.starting ? "sound" : examineRows(task, pages);
  // SQLite does not retry, so its word counts only if the disk has been reliable.
  const isUnreliable = (): boolean => disk.lastError !== undefined && !disk.hasGivenUp;
  const refusal = task.starting && refusalOf(task, pages, damage);
  const draft = refusal ?? writeDraft(task, pages, !isUnreliable());
  if (draft instanceof YarrowError) {
    if (isUnreliable()) return "undecided";
    throw draft;
  }
  // The whole disk may have failed during the last reads.
  if (disk.hasGivenUp) pages.probeDisk();
  if (disk.hasRecovered()) return "undecided";
  if (draft.isDamaged) return draft;
  if (findDamage(task, pages) === undefined) return "sound";
  return isUnreliable() ? "undecided" : draft;
}

/** For an operator, it also looks for damaged and stale rows in a sound structure, which a running peer would mend. */
function examineRows(task: Task, pages: PageFile): Draft | "sound" {
  // The draft would take the commits that a power cut has torn for damage.
  if (pages.log.strandedCommits > 0) return "sound";
  const draft = writeDraft(task, pages, false);
  return draft instanceof YarrowError || !draft.isDamaged || pages.disk.hasGivenUp ? "sound" : draft;
}

/** Why a starting peer may not repair itself. Any peer may rescue the commits that SQLite would drop from its log. */
function refusalOf(task: Task, pages: PageFile, damage: string): YarrowError | undefined {
  const { folder } = task;
  const command = `\`yarrow repair --data ${shellQuote(folder)}\``;
  if (!mayRepairItself(folder) && (!hasDamagedLog(task, pages) || pages.disk.hasGivenUp)) {
    return new YarrowError("YARROW_STORE_CORRUPT", damage, {
      hint: `No other peer is known to have this data. Restore a backup with \`yarrow restore\`, or run ${command} to keep what is still readable.`,
    });
  }
  const recent = readRepairRecord(folder).times.filter((ms) => Math.abs(Date.now() - ms) < DAY_MS);
  if (recent.length < REPAIRS_PER_DAY_MAX) return undefined;
  const message = `${damage}; it has been repaired ${recent.length} times within a day, so replace this disk`;
  return new YarrowError("YARROW_STORE_CORRUPT", message, {
    hint: `Copy the data folder to a new disk, and run ${command} there.`,
  });
}

/** Returns an error if the disk lacks space. */
function writeDraft(task: Task, pages: PageFile, mayRemoveUploads: boolean): Draft | YarrowError {
  const { folder, file } = task;
  const survey = new PageSurvey(pages);
  const neededBytes = Math.ceil(survey.usedBytes * SPACE_FACTOR) + FREE_BYTES_MIN;
  const missingBytes = (): number => neededBytes - readFreeBytes(path.dirname(file));
  // A peer that cannot start never expires its unfinished uploads.
  if (mayRemoveUploads) new UploadFolder(folder).makeSpace(path.dirname(file), missingBytes());
  if (missingBytes() > 0) return lacksSpace(file, neededBytes);
  try {
    const rebuilt = rebuildDatabase(survey, folder, file);
    return { ...rebuilt, isDamaged: survey.isDamaged || hasLost(rebuilt.loss) || hasDamagedLog(task, pages) };
  } catch (error) {
    const translated = translateError(error, folder);
    if (translated instanceof StoreFullError) return lacksSpace(file, 2 * neededBytes);
    throw translated;
  }
}

/** Returns the old file's new path, if it is kept. */
function replace({ folder, file, keep }: Task, { loss, lostKeys }: Draft, mayBeLastCopy: boolean): string | undefined {
  syncFile(draftOf(file));
  // A file from which everything was saved does not displace an earlier one.
  const retains = mayBeLastCopy && !keep && (hasLost(loss) || !fs.existsSync(retainedFileOf(file)));
  const { count, times, mayLackDocuments, ...earlier } = readRepairRecord(folder);
  const record = {
    count: count + 1,
    times: [...times, Date.now()].slice(-REPAIRS_PER_DAY_MAX),
    summary: describeLoss(loss),
    isUnequal: true,
    mayLackDocuments: mayLackDocuments || loss.mayLackDocuments,
    lostKeys: [...earlier.lostKeys, ...lostKeys].slice(-LOST_KEYS_MAX),
    retainedMs: retains ? Date.now() : earlier.retainedMs,
  };
  writeRepairRecord(folder, record, NEXT_REPAIRS_FILE);
  const kept = keep ? keepForOperator(file, record.count) : undefined;
  // The index would keep the text of documents that are gone.
  if (hasLost(loss))
    for (const suffix of ["-wal", "-shm", ""]) removeSync(path.join(folder, PROJECTION_FILE + suffix), { force: true });
  commitRepair(folder, file, retains);
  return retains ? retainedFileOf(file) : kept;
}

function lacksSpace(file: string, neededBytes: number): YarrowError {
  const message = `${file} is damaged, and its repair needs ${neededBytes} free bytes on that disk`;
  return new YarrowError("YARROW_DISK_SPACE_LOW", message, {
    hint: "Free that much space, or move the data folder to a larger disk. The file has not been changed.",
  });
}
