/**
 * One part of the monthly check of the database file, which runs in a thread. The daily check reads every document, but
 * cannot see an index that lacks entries, a page that nothing refers to, or a wrong list of free pages.
 */
import Database from "better-sqlite3";
import { databaseFile } from "../store/database-file.ts";
import { mayBeDamage, translateError } from "../store/connections/sqlite-error.ts";

export interface FileCheckJob {
  readonly kind: "check-file";
  readonly folder: string;
  /** Each table with its indexes is one part, counted from 0. The last part accounts for all pages. */
  readonly part: number;
}

export interface FileCheckResult {
  /** SQLite's description of the first damage. */
  readonly damage: string | undefined;
  readonly isLast: boolean;
}

/** Reads a snapshot on its own connection, and neither marks the folder nor stops the peer. */
export function checkFile(job: FileCheckJob): FileCheckResult {
  const result = checkPart(job);
  // A failed read looks like damage.
  return result.damage === undefined ? result : checkPart(job);
}

function checkPart({ folder, part }: FileCheckJob): FileCheckResult {
  let database: Database.Database | undefined;
  try {
    database = new Database(databaseFile(folder), { readonly: true, fileMustExist: true });
    const tables = database.prepare<[], string>("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name");
    const table = tables.pluck().all()[part];
    const check = table === undefined ? "quick_check(1)" : `integrity_check('${table.replaceAll("'", "''")}')`;
    const finding = String(database.pragma(check, { simple: true }));
    const damage = finding === "ok" ? undefined : finding.split("\n").find((line) => !line.startsWith("***"));
    return { damage, isLast: table === undefined };
  } catch (error) {
    const translated = translateError(error, folder);
    if (!mayBeDamage(translated)) throw translated;
    return { damage: translated.message, isLast: false };
  } finally {
    database?.close();
  }
}
