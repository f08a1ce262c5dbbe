/**
 * A checksummed copy of the values in `meta` that no other peer can supply. Without them a repaired peer would get a new
 * id, a follower would become a writer, the checks of origin, access and isolation would be off, and lost author
 * records could not be written again. A repair uses the values, and so does a process with spaces before it opens any.
 *
 * The copy also names the peer's last start. If the database has a later one, that start has written no copy,
 * and this one may be outdated.
 */
import path from "node:path";
import { removeSync } from "../../base/files/held-files.ts";
import { replaceFile } from "../../base/files/private-file.ts";
import { readOrEmpty } from "../../base/files/read-or-empty.ts";
import { SETTING_KEYS } from "../metadata/settings-rows.ts";
import { textSeed } from "./checksum.ts";
import type { Connection } from "../connections/connection.ts";

export const META_COPY_FILE = "meta-copy";
/**
 * A copy may lack a setting although the table has it, because not every writer of the copy knows them all. The absence
 * of any other key has a meaning too.
 */
export const COPIED_KEYS = [
  ...SETTING_KEYS,
  "cluster_id",
  "keep_deleted",
  "origins",
  "peer_id",
  "phase",
  "recording_from",
  "role",
  "schema_version",
];

/** The keys whose value, or absence, these copied values decide. */
export function keysDecidedBy(values: ReadonlyMap<string, string>): string[] {
  return COPIED_KEYS.filter((key) => values.has(key) || !SETTING_KEYS.includes(key));
}

/** The key of the last start's epoch. */
export const BOOT_KEY = "boot";
/** The key of the durability with which that start has written its log. Only the copy has it, and may lack it. */
export const DURABILITY_KEY = "durability";
/** Selects what the copy should contain. */
export const SELECT_COPIED = `SELECT key, value FROM meta WHERE key IN ('${COPIED_KEYS.join("', '")}')
  UNION ALL SELECT '${BOOT_KEY}', epoch FROM boot WHERE number = (SELECT max(number) FROM boot)`;

/** Keeps the copy equal to the database. */
export class MetaCopy {
  readonly #connection: Connection;
  #isOutdated = true;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Call it in a transaction that changes one of the values. */
  outdate(): void {
    this.#isOutdated = true;
  }

  /** Call it after each commit. If the file cannot be written, the next commit tries again. */
  update(): void {
    if (!this.#isOutdated) return;
    const { folder, syncs, durability } = this.#connection;
    const query = this.#connection.query<[string, string]>(SELECT_COPIED);
    try {
      const json = JSON.stringify([...syncs.peek(() => query.all()), [DURABILITY_KEY, durability]]);
      if (readSound(folder) !== json) replaceFile(path.join(folder, META_COPY_FILE), `${textSeed(json)} ${json}`);
      this.#isOutdated = false;
    } catch {
      // The commit has succeeded, so nothing may be thrown. An outdated copy must not overrule the database.
      rmQuietly(path.join(folder, META_COPY_FILE));
    }
  }
}

/** Undefined if the copy is missing or damaged. */
export function readMetaCopy(folder: string): Map<string, string> | undefined {
  const json = readSound(folder);
  return json === undefined ? undefined : new Map(JSON.parse(json) as [string, string][]);
}

function rmQuietly(file: string): void {
  try {
    removeSync(file, { force: true });
  } catch {}
}

function readSound(folder: string): string | undefined {
  const [, checksum, json = ""] = /^(\d+) (.+)$/.exec(readOrEmpty(path.join(folder, META_COPY_FILE))) ?? [];
  return textSeed(json) === Number(checksum) ? json : undefined;
}
