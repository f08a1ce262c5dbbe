/** The record of a folder's finished repairs. It is a file, so that it outlives the next damage and is in no backup. */
import fs from "node:fs";
import path from "node:path";
import { replaceFile } from "../base/files/private-file.ts";
import { REPAIRS_FILE } from "../store/damage/repaired-file.ts";

/** What a repair could not save. */
export interface Loss {
  /** The number of documents that have lost content or their fence, and are quarantined. */
  readonly incomplete: number;
  /** The first {@link NAMES_MAX} of them. */
  readonly names: readonly string[];
  /** The number of documents that are known to be gone, together with their names. */
  readonly missing: number;
  /** Whether documents may be gone. If the pages that would tell are damaged, this is true even if `missing` is 0. */
  readonly mayLackDocuments: boolean;
  /** Whether rows of the history or pending updates were lost. */
  readonly history: boolean;
}

export const NAMES_MAX = 1_000;
/** After a repair, this many documents that have lost their name are told apart from names that never existed. */
export const LOST_KEYS_MAX = 10_000;
/** A peer that has repaired itself this often within a day refuses to do it again, because its disk is failing. */
export const REPAIRS_PER_DAY_MAX = 3;

export interface RepairRecord {
  readonly count: number;
  /** When the latest repairs finished, oldest first, in ms since 1970. */
  readonly times: readonly number[];
  /** A summary of what the last repair lost. */
  readonly summary: string;
  /** These three end when the peer has been equal to a neighbour. */
  readonly isUnequal: boolean;
  readonly mayLackDocuments: boolean;
  /** The keys of documents that have lost their name, in hex. */
  readonly lostKeys: readonly string[];
  /** When a repair last retained the old file, in ms since 1970. */
  readonly retainedMs?: number | undefined;
}

const NONE: RepairRecord = {
  count: 0,
  times: [],
  summary: "",
  isUnequal: false,
  mayLackDocuments: false,
  lostKeys: [],
};

/** A file that is missing or damaged counts as no repairs. */
export function readRepairRecord(folder: string): RepairRecord {
  try {
    const stored = JSON.parse(fs.readFileSync(path.join(folder, REPAIRS_FILE), "utf8")) as Partial<RepairRecord>;
    const record = { ...NONE, ...stored };
    const { count, times, summary, retainedMs = 0, lostKeys } = record;
    const isValid = [count, retainedMs, ...times].every(Number.isSafeInteger) && typeof summary === "string";
    return isValid && Array.isArray(lostKeys) ? record : NONE;
  } catch {
    return NONE;
  }
}

export function writeRepairRecord(folder: string, record: RepairRecord, name = REPAIRS_FILE): void {
  replaceFile(path.join(folder, name), JSON.stringify(record));
}

export function hasLost({ incomplete, mayLackDocuments, history }: Loss): boolean {
  return incomplete > 0 || mayLackDocuments || history;
}

export function describeLoss({ incomplete, missing, mayLackDocuments, history }: Loss): string {
  const parts = [
    incomplete > 0 && `${documents(incomplete)} incomplete`,
    missing > 0 ? `${documents(missing)} missing` : mayLackDocuments && "documents may be missing",
    history && "part of the history was lost",
  ].filter((part) => part !== false);
  return parts.length === 0 ? "nothing was lost" : parts.join(", ");
}

function documents(count: number): string {
  return count === 1 ? "1 document is" : `${count} documents are`;
}
