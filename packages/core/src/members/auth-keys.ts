/**
 * The token signing keys that a peer trusts when it is started without `--auth`. They come from its invitation. A
 * restored folder has no invitation and would accept any client, so the restore writes the backup's keys to a file.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { replaceFile } from "../base/files/private-file.ts";
import { checkLines, withChecksum } from "./checked-lines.ts";
import { readMemberFile } from "./member-file.ts";

const FILE = "sign-in";
export const WITHDRAWN_FILE = "sign-in-withdrawn";

/** Takes the place of an invitation's keys once all are withdrawn. The peer must then be started with `--auth`. */
export const SIGN_IN_WITHDRAWN = "withdrawn";

/**
 * The keys of an invitation (by default the one that the folder remembers), without those that were withdrawn.
 * Errors: YARROW_STORE_FAILED.
 */
export function readSignInKeys(folder: string, invited = readStoredKeys(folder)): readonly string[] {
  if (invited.length === 0) return [];
  const withdrawn = readWithdrawn(folder);
  if (withdrawn === undefined) {
    const message = `the list of replaced signing keys is damaged: ${path.join(folder, WITHDRAWN_FILE)}`;
    throw new YarrowError("YARROW_STORE_FAILED", message, { hint: "Start this peer with --auth and the current key." });
  }
  const left = invited.filter((key) => !withdrawn.includes(key));
  return left.length === 0 ? [SIGN_IN_WITHDRAWN] : left;
}

/** Unreadable keys must not prevent a backup. A folder that is restored from it then needs `--auth`. */
export function readKeysForBackup(folder: string): readonly string[] {
  try {
    return readSignInKeys(folder);
  } catch {
    return [SIGN_IN_WITHDRAWN];
  }
}

/**
 * Records that the operator chose these keys with `--auth`. The invitation's other keys count as withdrawn, so that a
 * later start without `--auth`, or a restored backup, does not trust them again.
 */
export function recordKeysInUse(folder: string, keys: readonly string[]): void {
  let stored: readonly string[];
  try {
    stored = readStoredKeys(folder);
  } catch {
    // Opening that folder fails with the same error, which must not stop other spaces.
    return;
  }
  const withdrawn = stored.filter((key) => key.includes(":") && !keys.includes(key));
  if (withdrawn.join() !== readWithdrawn(folder)?.join()) writeWithdrawn(folder, withdrawn);
}

/** Adds a checksum to a file that has none. Call it before `members` gets one. */
export function upgradeWithdrawn(folder: string): void {
  const file = path.join(folder, WITHDRAWN_FILE);
  if (!fs.existsSync(file) || checkLines(readLines(file))?.checked !== undefined) return;
  const withdrawn = readWithdrawn(folder);
  if (withdrawn !== undefined) writeWithdrawn(folder, withdrawn);
}

/** Returns undefined if the file is damaged. */
function readWithdrawn(folder: string): readonly string[] | undefined {
  const file = path.join(folder, WITHDRAWN_FILE);
  if (!fs.existsSync(file)) return [];
  const found = checkLines(readLines(file));
  if (found === undefined || found.checked !== undefined) return found?.checked;
  // An empty file is valid only in a folder whose files have no checksums.
  if (found.rest.length === 0) return readMemberFile(folder)?.isChecked === true ? undefined : [];
  return found.rest.every((key) => /^\S+:/.test(key)) ? found.rest : undefined;
}

function writeWithdrawn(folder: string, keys: readonly string[]): void {
  replaceFile(path.join(folder, WITHDRAWN_FILE), withChecksum(keys).join("\n"));
}

function readStoredKeys(folder: string): readonly string[] {
  return readMemberFile(folder)?.signInKeys ?? readRestoredKeys(path.join(folder, FILE));
}

/** The file is never written without keys. One that a power failure has left empty must not turn authentication off. */
function readRestoredKeys(file: string): readonly string[] {
  const keys = readLines(file);
  return keys.length === 0 && fs.existsSync(file) ? [SIGN_IN_WITHDRAWN] : keys;
}

function readLines(file: string): readonly string[] {
  if (!fs.existsSync(file)) return [];
  return fs
    .readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line !== "");
}

/** Stores the keys in a folder that is being restored. */
export function writeSignInKeys(folder: string, keys: readonly string[] = []): void {
  if (keys.length > 0)
    fs.writeFileSync(path.join(folder, FILE), `${keys.join("\n")}\n`, { mode: 0o600, flag: "wx", flush: true });
}
