/** Looks up file ownership for "permission denied" messages. */
import fs from "node:fs";
import { readOrEmpty } from "./read-or-empty.ts";

const READ_WRITE = fs.constants.R_OK | fs.constants.W_OK;

/** Explains why this user cannot open a file or folder. Returns undefined if they can, or if it does not exist. */
export function explainDeniedAccess(file: string, mode = READ_WRITE): string | undefined {
  try {
    fs.accessSync(file, mode);
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EACCES") return undefined;
  }
  const found = fs.statSync(file, { throwIfNoEntry: false });
  const self = process.geteuid?.();
  if (found === undefined || self === undefined) return undefined;
  if (found.uid === self) return `the permissions of ${file} deny access to its owner, ${userName(self)}`;
  return `${file} belongs to ${userName(found.uid)}, but this process runs as ${userName(self)}`;
}

/**
 * Returns a user's name, or their id if the machine has no name for it, as in containers and with systemd's
 * `DynamicUser`.
 */
export function userName(uid: number): string {
  return nameOf(uid) ?? `user ${uid}`;
}

/** Returns the current user in a form that `chown` accepts. */
export function ownName(): string {
  const self = process.geteuid?.() ?? 0;
  return nameOf(self) ?? String(self);
}

function nameOf(uid: number): string | undefined {
  // Some systems have no /etc/passwd.
  const lines = readOrEmpty("/etc/passwd").split("\n");
  return lines.map((line) => line.split(":")).find((fields) => fields[2] === String(uid))?.[0];
}
