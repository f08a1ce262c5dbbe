/** Test helpers: real SQLite files, opened with each kind of driver. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import BetterSqlite from "better-sqlite3";
import { onTestFinished } from "vitest";
import { temporaryFolder } from "@yarrow/core/test/peers.ts";
import { sqliteStorage } from "../../src/sqlite.ts";

/** Answers in a later task and with ArrayBuffers, as drivers on phones do. */
function adapt(database) {
  return async (sql, parameters) => {
    await setImmediate();
    const rows = database.prepare(sql).all(...parameters);
    for (const row of rows) if (row.value instanceof Uint8Array) row.value = row.value.slice().buffer;
    return rows;
  };
}

export const DRIVERS = ["node:sqlite", "better-sqlite3", "an asynchronous adapter"];

export const newFile = () => join(temporaryFolder(), "yarrow.db");

export function openStorage(file = newFile(), driver = DRIVERS[0]) {
  const database = driver === "better-sqlite3" ? new BetterSqlite(file) : new DatabaseSync(file);
  const storage = sqliteStorage(driver === DRIVERS[2] ? adapt(database) : database);
  let closed;
  const close = () => (closed ??= storage.idle().then(() => void database.close()));
  onTestFinished(close);
  return { file, database, storage, close };
}

/** The database, its log and any journal, one after the other. */
export function bytesOnDisk(file) {
  return Buffer.concat(globSync(`${file}*`).map((path) => readFileSync(path)));
}
