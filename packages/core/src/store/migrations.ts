/**
 * Schema migrations. They are local: they change how data is stored, never what is replicated.
 *
 * 1. They run in order and exactly once, even across crashes, because each commits together with its version number.
 * 2. A long migration works in batches, one transaction each, and finds out from the tables where to resume.
 * 3. A database with a newer schema is refused and left untouched.
 */
import type Database from "better-sqlite3";
import { YarrowError } from "@yarrow/protocol";
import { SCHEMA_1 } from "./schema.ts";

export interface Migration {
  /** The resulting schema version. Versions count up from 1 without gaps. */
  readonly version: number;
  /** Runs one batch inside a transaction. Returns `more` to be called again. */
  readonly run: (database: Database.Database) => "done" | "more";
}

export const MIGRATIONS: readonly Migration[] = [
  {
    version: 1,
    run: (database) => {
      database.exec(SCHEMA_1);
      // Nothing here reads this row. After a rollback, a peer would admit every web origin to a folder without it.
      database.prepare("INSERT INTO meta (key, value) VALUES ('origins', 'asked')").run();
      return "done";
    },
  },
  // A log segment may have `unseen`. Earlier rows stay valid, but a program without this version would take such a
  // segment for damage.
  { version: 2, run: () => "done" },
  // Likewise for `sender` and `behind`.
  { version: 3, run: () => "done" },
];

/** The schema version that this release writes. */
export const SCHEMA_NEWEST = MIGRATIONS.at(-1)?.version ?? 0;

/** The oldest version whose tables and rows need no change, so that its backups can be read as they are. */
const SCHEMA_SAME_TABLES = 1;

/**
 * Added to the stored schema version of a folder that uses authentication or membership. Repairs and restores read this
 * mark, and a program that does not know it refuses the folder instead of serving it unprotected.
 */
export const ACCESS_CONTROLLED_OFFSET = 1_000;

/** The version of the tables, given the version that a database or backup manifest stores. */
export function tablesVersion(stored: number): number {
  return stored > ACCESS_CONTROLLED_OFFSET ? stored - ACCESS_CONTROLLED_OFFSET : stored;
}

/** Whether this release can read the database as it is, even through a connection that cannot migrate it. */
export function hasNewestTables(database: Database.Database): boolean {
  const version = tablesVersion(readVersion(database));
  return version >= SCHEMA_SAME_TABLES && version <= SCHEMA_NEWEST;
}

/** Runs the outstanding migrations and returns the version reached. Errors: YARROW_STORE_NEWER. */
export function migrate(
  database: Database.Database,
  folder: string,
  migrations: readonly Migration[] = MIGRATIONS,
): number {
  const newest = migrations.at(-1)?.version ?? 0;
  const stored = readVersion(database);
  let version = tablesVersion(stored);
  const offset = stored - version;
  if (version > newest) {
    throw new YarrowError(
      "YARROW_STORE_NEWER",
      `${folder} has schema ${version}; this release supports schemas up to ${newest}`,
      {
        hint: "Use the release that wrote it, or a later one. To downgrade, restore a backup from before the upgrade.",
      },
    );
  }
  for (const migration of migrations) {
    while (version < migration.version) version = runPortion(database, migration, offset) ? migration.version : version;
  }
  return version;
}

/** Returns true when the migration is complete. */
function runPortion(database: Database.Database, migration: Migration, offset: number): boolean {
  return database
    .transaction(() => {
      if (migration.run(database) === "more") return false;
      database
        .prepare(
          "INSERT INTO meta (key, value) VALUES ('schema_version', ?) ON CONFLICT DO UPDATE SET value = excluded.value",
        )
        .run(String(migration.version + offset));
      return true;
    })
    .immediate();
}

/** 0 for a new file. */
function readVersion(database: Database.Database): number {
  const hasMeta = database.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'meta'").get() !== undefined;
  if (!hasMeta) {
    database.exec("CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID");
    return 0;
  }
  const value = database.prepare("SELECT value FROM meta WHERE key = 'schema_version'").pluck().get();
  return value === undefined ? 0 : Number(value);
}
