/** Fills the table `meta` of a repaired database from the old one and from its copy in the data folder. */
import type Database from "better-sqlite3";
import { YarrowError } from "@yarrow/protocol";
import { isSoundMeta } from "../store/tables/identity-table.ts";
import { BOOT_KEY, COPIED_KEYS, keysDecidedBy, readMetaCopy } from "../store/damage/meta-copy.ts";
import { migrate } from "../store/migrations.ts";
import type { PageSurvey } from "./page-survey.ts";

/** Call it in a transaction, after `salvageRows`. Errors: YARROW_STORE_CORRUPT, YARROW_STORE_NEWER. */
export function salvageMeta(database: Database.Database, survey: PageSurvey, folder: string): void {
  const values = chooseIdentity(database, survey, folder);
  if (values === undefined) {
    throw new YarrowError(
      "YARROW_STORE_CORRUPT",
      `cannot repair ${folder}: the peer's id, role and access settings are lost`,
      {
        hint: "Restore a backup, or move the folder away and start with an empty one, which fetches the documents from other peers.",
      },
    );
  }
  // The new file has no write-ahead log, which the flag `open` would report as missing.
  database.exec("DELETE FROM meta; INSERT INTO meta SELECT key, value FROM old.value WHERE key <> 'open'");
  // The recorded conflicts and authors may be among the lost rows, so a promotion must look for them again.
  database.exec("DELETE FROM meta WHERE key IN ('searched_through', 'attributed_through')");
  for (const key of keysDecidedBy(values)) {
    database.prepare("DELETE FROM meta WHERE key = ?").run(key);
    if (values.has(key)) database.prepare("INSERT INTO meta VALUES (?, ?)").run(key, values.get(key));
  }
  // This refuses the file of a later release, whose other tables would be lost.
  migrate(database, folder);
}

/** The copy wins, because a page of the table may be stale, unless it belongs to another database or an earlier start. */
function chooseIdentity(
  database: Database.Database,
  survey: PageSurvey,
  folder: string,
): ReadonlyMap<string, string> | undefined {
  const rows = database
    .prepare<string[], [string, string, number]>(
      `SELECT key, value, page FROM old.value WHERE key IN (${COPIED_KEYS.map(() => "?").join(", ")})`,
    )
    .raw()
    .all(...COPIED_KEYS);
  const stored = new Map(rows.map(([key, value]) => [key, value]));
  // Keys are sorted, so a page that has the first and the last of them proves which others are absent.
  const isOnOnePage = stored.has("cluster_id") && new Set(rows.map(([, , page]) => page)).size === 1;
  const isWhole =
    (survey.isIntact("meta") || isOnOnePage) &&
    stored.has("peer_id") &&
    /^[1-9][0-9]{0,3}$/.test(stored.get("schema_version") ?? "") &&
    rows.every(([key, value]) => isSoundMeta(key, value));
  const copy = readMetaCopy(folder);
  if (!isWhole) return copy;
  const hasLaterBoot = database
    .prepare("SELECT 1 FROM boot WHERE number > (SELECT max(number) FROM boot WHERE epoch = ?)")
    .get(copy?.get(BOOT_KEY) ?? "");
  return copy?.get("peer_id") === stored.get("peer_id") && hasLaterBoot === undefined ? copy : stored;
}
