/**
 * Upgrades a `query.db` of releases 0.6.0 to 0.12.0 in place, so that `where`, `sort` and SQL need not wait for a rebuild.
 *
 * One transaction replaces the full-text indexes by empty ones, raises the version, and lists the remaining work in
 * `upgrade_tasks`. That work therefore survives a restart, and an earlier release rebuilds the file instead of using it.
 */
import type Database from "better-sqlite3";
import { TEXT_SCHEMA } from "./projection-schema.ts";
import { TEXT_INDEXES, markUnfilled, readUnfilled } from "./text-indexes.ts";
import type { TextIndex } from "./text-indexes.ts";

/**
 * - `scrub`: the file's free space may have the words of documents that an earlier release has erased.
 * - `attributes`: the file lacks those of the documents that `search_index` does not cover yet.
 * - A full-text index: it was in use, so it is filled without waiting for a query.
 */
export type UpgradeTask = "scrub" | "attributes" | TextIndex;

/** Its tables differ from the current ones only in `TEXT_SCHEMA`. */
export const UPGRADABLE_VERSION = 4;

/** Call it in a transaction. */
export function upgradeSchema(database: Database.Database, version: number): void {
  const unfilled = readUnfilled(database);
  const used = TEXT_INDEXES.filter((index) => unfilled.get(index) !== 0);
  database.exec(`
    DROP TABLE documents_fts; DROP TABLE search_index; DROP TABLE IF EXISTS unfilled_indexes;
    ${TEXT_SCHEMA} PRAGMA user_version = ${version}`);
  markUnfilled(database);
  const add = database.prepare<[UpgradeTask]>("INSERT INTO upgrade_tasks VALUES (?)");
  for (const task of ["scrub", "attributes", ...used] as const) add.run(task);
}

export class UpgradeTasks {
  readonly #database: Database.Database;
  readonly #pending: Set<UpgradeTask>;

  constructor(database: Database.Database) {
    this.#database = database;
    this.#pending = new Set(database.prepare<[], UpgradeTask>("SELECT name FROM upgrade_tasks").pluck().all());
  }

  get pending(): ReadonlySet<UpgradeTask> {
    return this.#pending;
  }

  finish(task: UpgradeTask): void {
    if (this.#pending.delete(task)) this.#database.prepare("DELETE FROM upgrade_tasks WHERE name = ?").run(task);
  }
}
