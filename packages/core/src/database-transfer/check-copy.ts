/**
 * The receiver's job in the backup thread: checks the files in the staging folder, and makes them those of a new peer.
 *
 * 1. No row of a file is read before its schema has been compared with this release's, so no foreign SQL runs.
 * 2. The giver's own state is removed unless a list here allows it. A new table or `meta` key therefore stays behind.
 */
import fs from "node:fs";
import path from "node:path";
import Database from "better-sqlite3";
import type { ClusterId } from "@yarrow/protocol";
import { carriedSettings, checkRows } from "../backup/thread.ts";
import type { Report } from "../backup/index.ts";
import { syncFile } from "../base/files/private-file.ts";
import {
  PROJECTION_FILE,
  PROJECTION_SCHEMA,
  markUnfilled,
  readVersion,
  removeProjection,
  storedVersion,
} from "../features/query/index.ts";
import { DATABASE_FILE } from "../store/database-file.ts";
import { SETTING_KEYS } from "../store/metadata/settings-rows.ts";
import { unsealId } from "../store/tables/identity-table.ts";
import { migrate } from "../store/migrations.ts";
import { openSqliteStore } from "../store/open-store.ts";
import { WIPED } from "../store/scrubbing/scrub-schedule.ts";
import { stagingFolder } from "./staging.ts";

export interface CheckCopy {
  readonly kind: "check-copy";
  readonly folder: string;
  readonly clusterId: ClusterId;
}

/** The tables that hold documents and their history. `meta` is filtered by key. */
const ALLOWED_TABLES = new Set([
  "bucket",
  "checkpoint",
  "document",
  "ended",
  "fence",
  "log_place",
  "meta",
  "pending",
  "snapshot",
  "totals",
  "update_log",
]);

/** GLOB patterns for the `meta` keys that describe those tables, and not the peer that had them. */
const ALLOWED_KEYS = [
  "cluster_id",
  "clock_gap",
  "fence_changed *",
  "keep_deleted",
  "pruned_through",
  "pruned_through_ms",
  "scrub",
  "swept_through",
  "unreadable:*",
  "wiping",
  // Every writer does this work, so the receiver takes on what is still due. Authors are recorded only by the giver.
  "conflicts_through",
  "files_through",
  "lineage_through",
  // `carriedSettings` chooses among these.
  ...SETTING_KEYS,
];

/** An index holds no code that a write would run, and the projection has one for each indexed field. */
const WITHOUT_INDEXES = "type <> 'index'";

/** Throws if the files must not be used. */
export function checkCopy({ folder, clusterId }: CheckCopy, report: Report): void {
  const staging = stagingFolder(folder);
  withDatabase(path.join(staging, DATABASE_FILE), (database) =>
    withDatabase(":memory:", (fresh) => {
      migrate(fresh, folder);
      checkReplica(database, fresh, clusterId, report);
      removeOwnState(database, fresh);
    }),
  );
  const store = openSqliteStore({ folder: staging, durability: "full", now: Date.now });
  try {
    store.settings.write(carriedSettings(store.settings.read()));
    store.renewIdentity();
    // The initial sync brings what has changed since the copy, and users wait for it.
    store.transaction(() => store.writePhase("filling"));
  } finally {
    store.close();
  }
  const projection = path.join(staging, PROJECTION_FILE);
  if (fs.existsSync(projection) && !withDatabase(projection, adoptProjection)) removeProjection(staging);
  for (const name of fs.readdirSync(staging)) syncFile(path.join(staging, name));
}

function checkReplica(database: Database.Database, fresh: Database.Database, cluster: ClusterId, report: Report): void {
  if (schemaOf(database) !== schemaOf(fresh)) throw new Error(`${DATABASE_FILE} has another schema`);
  const { damaged, examples } = checkRows(database, report);
  if (damaged > 0) throw new Error(`${DATABASE_FILE} is damaged: ${examples.join(", ")}`);
  const meta = database.prepare<[string], string>("SELECT value FROM meta WHERE key = ?").pluck();
  if (unsealId(meta.get("cluster_id") ?? "") !== cluster) throw new Error(`${DATABASE_FILE} is of another cluster`);
  if (meta.get("wiping") !== WIPED) throw new Error(`${DATABASE_FILE} was copied during an erasure`);
}

/** The other keys get the values of a new folder. One without `origins` would be open to all web pages. */
function removeOwnState(database: Database.Database, fresh: Database.Database): void {
  const tables = fresh.prepare<[], string>("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all();
  const defaults = fresh.prepare<[], [string, string]>("SELECT key, value FROM meta").raw().all();
  database.pragma("secure_delete = ON");
  database.transaction(() => {
    // The daily check keeps its schedule. Otherwise a file that daily deploys pass on would never be checked.
    database.exec("INSERT OR IGNORE INTO meta SELECT 'scrub', started_ms FROM boot ORDER BY number LIMIT 1");
    for (const table of tables) if (!ALLOWED_TABLES.has(table)) database.exec(`DELETE FROM ${table}`);
    const isAllowed = ALLOWED_KEYS.map(() => "key GLOB ?").join(" OR ");
    database.prepare(`DELETE FROM meta WHERE NOT (${isAllowed})`).run(...ALLOWED_KEYS);
    for (const row of defaults) database.prepare("INSERT INTO meta VALUES (?, ?)").run(...row);
  })();
}

/**
 * Returns false if the projection has another version. Its position is a cursor of the giver, so it is removed. The
 * projector then sweeps, which compares each row with the replica and projects only the documents that differ.
 */
function adoptProjection(database: Database.Database): boolean {
  const { version, hasUnfilled } = readVersion(database);
  if (version !== storedVersion()) return false;
  const expected = withDatabase(":memory:", (fresh) => {
    fresh.exec(PROJECTION_SCHEMA);
    if (hasUnfilled) markUnfilled(fresh);
    return schemaOf(fresh, WITHOUT_INDEXES);
  });
  if (schemaOf(database, WITHOUT_INDEXES) !== expected) throw new Error(`${PROJECTION_FILE} has another schema`);
  const finding = String(database.pragma("quick_check(1)", { simple: true }));
  if (finding !== "ok") throw new Error(`${PROJECTION_FILE} is damaged: ${finding}`);
  database.exec("DELETE FROM projection");
  return true;
}

function schemaOf(database: Database.Database, condition = "true"): string {
  const select = `SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND ${condition} ORDER BY name`;
  return JSON.stringify(database.prepare(select).pluck().all());
}

function withDatabase<T>(file: string, use: (database: Database.Database) => T): T {
  const database = new Database(file, { fileMustExist: file !== ":memory:" });
  try {
    database.pragma("trusted_schema = OFF");
    database.pragma("cell_size_check = ON");
    return use(database);
  } finally {
    database.close();
  }
}
