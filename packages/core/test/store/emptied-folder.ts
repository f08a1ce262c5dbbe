/** Data folders in which most pages are free, and the checks that shrinking them lost nothing. */
import fs from "node:fs";
import Database from "better-sqlite3";
import type { SqliteStore } from "../../src/store/sqlite-store.ts";
import { append, databaseOf, openFilled } from "../backup/backup-folder.ts";

const BYTES = 20_000;

/** Writes documents and removes the content of all but every fifth, so that the free pages are spread over the file. */
export function openEmptied(folder: string, documents = 100): SqliteStore {
  const store = openFilled(folder, 0);
  store.transaction(() => {
    for (let index = 1; index <= documents; index++) append(store, `document ${index}`, BYTES);
  });
  store.transaction(() => {
    for (let id = 1; id <= documents; id++) {
      if (id % 5 === 0) continue;
      store.deleteLog(id, 1, store.lastSequence());
      store.deleteSnapshot(id, 1, "head");
      store.clearPending(id);
    }
  });
  store.checkpoint("truncate");
  return store;
}

/** Rewrites a closed database without incremental vacuum, and with a megabyte of free pages. */
export function makeOldFormat(file: string): void {
  const database = new Database(file);
  database.exec("PRAGMA auto_vacuum = NONE; VACUUM");
  database.exec("CREATE TABLE gone AS SELECT zeroblob(1000000); DROP TABLE gone");
  database.close();
}

/** The state of a file's pages, and the snapshots in it if it has any. */
export function inspect(file: string): { integrity: unknown; freePages: unknown; mode: unknown; snapshots: unknown[] } {
  const database = new Database(file, { readonly: true });
  try {
    const read = (pragma: string): unknown => database.pragma(pragma, { simple: true });
    const snapshots = "SELECT id, document, content_checksum, hex(content) FROM snapshot ORDER BY id";
    return {
      integrity: read("integrity_check"),
      freePages: read("freelist_count"),
      mode: read("auto_vacuum"),
      snapshots: file.endsWith("query.db") ? [] : database.prepare(snapshots).raw().all(),
    };
  } finally {
    database.close();
  }
}

export function sizeOf(folder: string): number {
  return fs.statSync(databaseOf(folder)).size;
}
