/** Backup sets: the folder that `yarrow backup` writes for a peer with spaces, with one backup file per replica. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  assertNew,
  BACKUP_SET_INDEX,
  backupInSet,
  doubtAbout,
  doubtfulName,
  isBackupSet,
  listNames,
  readSummary,
  replaceFile,
  setAsideError,
  storedReplicas,
  syncFolder,
  UNLISTED,
  YarrowError,
  restrictAccess,
  removeSync,
  renameSync,
} from "@yarrow/core/command";
import type { Part } from "@yarrow/core/command";
import { runAll } from "./each-space.ts";

/**
 * Calls `write` for each replica in turn. The folder appears only when it is complete, and only then is an earlier
 * backup of that name removed. If one of the new files is doubtful, the earlier backup stays, and the whole set gets
 * the name for doubtful backups. Errors: YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED, and those of `write`.
 */
export async function writeBackupSet<T>(
  folder: string,
  spaces: readonly string[],
  force: boolean,
  write: (space: string, file: string) => Promise<T>,
): Promise<Part<T>[]> {
  assertReplaceable(folder, force);
  const sibling = `${folder}.${randomBytes(4).toString("hex")}`;
  const [partial, replaced] = [`${sibling}.partial`, `${sibling}.replaced`];
  try {
    orFail(folder, () => mkdirSync(partial, { mode: 0o700 }));
    restrictAccess(partial, "folder");
    const parts = await runAll(spaces, (space) => write(space, backupInSet(partial, space)));
    assertReplaceable(folder, force);
    const doubt = existsSync(folder) ? doubtAboutSet(partial, folder, spaces) : undefined;
    const place = doubt === undefined ? folder : doubtfulName(folder);
    if (place !== folder) assertReplaceable(place, force);
    orFail(place, () => {
      replaceFile(join(partial, BACKUP_SET_INDEX), `${JSON.stringify({ spaces })}\n`);
      if (existsSync(place)) renameSync(place, replaced);
      renameSync(partial, place);
      syncFolder(dirname(folder));
      removeSync(replaced, { recursive: true, force: true });
    });
    if (doubt !== undefined) throw setAsideError(folder, doubt);
    return parts;
  } finally {
    if (existsSync(partial)) removeSync(partial, { recursive: true });
  }
}

/** The backup of one space: its file in a backup set, or else the source itself. Errors: YARROW_SPACE_UNKNOWN. */
export function backupOf(source: string, space: string | undefined): string {
  if (space === undefined || !isBackupSet(source)) return source;
  const stored = storedReplicas(source);
  const file = stored.get(space);
  if (file !== undefined) return file;
  throw new YarrowError("YARROW_SPACE_UNKNOWN", `${source} has no backup of the space ${space}`, {
    hint: `It has ${listNames([...stored.keys()])}.`,
  });
}

/** `earlier` is a backup set, or one file from before the peer had spaces. */
function doubtAboutSet(folder: string, earlier: string, spaces: readonly string[]): string | undefined {
  for (const space of spaces) {
    const summary = readSummary(backupInSet(folder, space));
    const before = space === UNLISTED && !isBackupSet(earlier) ? earlier : backupInSet(earlier, space);
    const doubt = summary === undefined ? "its file cannot be read" : doubtAbout(summary, readSummary(before));
    if (doubt !== undefined) return `in ${space}, ${doubt}`;
  }
  return undefined;
}

/** Even `--force` removes no folder that holds anything but a backup set. */
function assertReplaceable(folder: string, force: boolean): void {
  if (!isBackupSet(folder)) return assertNew(folder, force);
  const own = [BACKUP_SET_INDEX, ...[...storedReplicas(folder).values()].map((file) => basename(file))];
  const other = readdirSync(folder).find((name) => !own.includes(name));
  if (force && other === undefined) return;
  throw new YarrowError("YARROW_BACKUP_EXISTS", `${folder} already exists`, {
    hint: force
      ? `It also contains ${other}. Choose another name.`
      : "Choose another name, or pass --force to replace it.",
  });
}

function orFail(folder: string, work: () => void): void {
  try {
    work();
  } catch (cause) {
    const message = `the backup ${folder} could not be written: ${(cause as Error).message}`;
    throw new YarrowError("YARROW_BACKUP_FAILED", message, {
      cause,
      hint: "Check that its parent folder exists, is writable and has enough free space.",
    });
  }
}
