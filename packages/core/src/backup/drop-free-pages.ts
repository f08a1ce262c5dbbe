/** Removes the free pages from the copy of a database that is about to become a backup. */
import Database from "better-sqlite3";
import { convertToIncremental, countFreePages, isIncremental } from "../store/disk-space/vacuum.ts";

/** If the copy is damaged or the disk is too full for this, it stays as it is, because it is still worth keeping. */
export function dropFreePages(file: string): void {
  const database = new Database(file, { fileMustExist: true });
  try {
    // The caller syncs the file, and a crash leaves no backup.
    database.pragma("synchronous = OFF");
    database.pragma("cell_size_check = ON");
    if (countFreePages(database) === 0) return;
    // A commit in full mode drops all free pages in linear time. An incremental vacuum takes quadratic time.
    if (isIncremental(database))
      database.exec("BEGIN; PRAGMA auto_vacuum = FULL; COMMIT; PRAGMA auto_vacuum = INCREMENTAL");
    else convertToIncremental(database);
  } catch (error) {
    if (!(error instanceof Database.SqliteError) || !/^SQLITE_(FULL|CORRUPT)/.test(error.code)) throw error;
  } finally {
    database.close();
  }
}
