/** Creates files and folders durably and with owner-only permissions, as the data folder requires. */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { removeSync, renameSync } from "./held-files.ts";
import { openFile } from "./open-file.ts";
import { usableDataFolder, usablePath } from "./windows-path.ts";
import { OPEN_UNSHARED, restrictAccess } from "./windows-access.ts";
import { messageOf } from "../errors/error-message.ts";

/**
 * Creates the folder and its parents if needed, and syncs them to disk. Node's recursive `mkdir` is avoided because it
 * loops forever where a folder exists but nothing can be created in it, as in /proc. Errors: YARROW_STORE_FAILED.
 */
export function createPrivateFolder(folder: string): void {
  usablePath(folder);
  try {
    const isNew = !fs.existsSync(folder);
    makeFolder(folder);
    if (isNew) restrictAccess(folder, "folder");
  } catch (error) {
    const detail = messageOf(error);
    throw new YarrowError("YARROW_STORE_FAILED", `cannot use data folder ${folder}: ${detail}`, {
      cause: error,
      hint: "Choose another folder, or give this user write permission for it.",
    });
  }
}

/** Like {@link createPrivateFolder}. On Windows it also restricts an existing folder, whose files inherit its access. */
export function createDataFolder(folder: string): void {
  if (fs.existsSync(usableDataFolder(folder))) restrictAccess(folder, "folder");
  createPrivateFolder(folder);
}

/** Writes a secret to a new file that only its owner can read, in any folder. Fails with EEXIST if the file exists. */
export function writeSecretFile(file: string, content: string | Uint8Array): void {
  if (process.platform !== "win32") return fs.writeFileSync(file, content, { mode: 0o600, flag: "wx", flush: true });
  // The file is not shared, because a handle that was opened before the restriction would keep its access.
  const { O_CREAT, O_EXCL, O_WRONLY } = fs.constants;
  const descriptor = fs.openSync(usablePath(file), O_CREAT | O_EXCL | O_WRONLY | OPEN_UNSHARED);
  try {
    restrictAccess(file, "file");
    fs.writeFileSync(descriptor, content);
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/**
 * Like {@link writeSecretFile}, but another process never sees the file partly written, and the name is synced. Unlike
 * a rename, a hard link never replaces a file. `prepare` is called with the written file before it gets its name.
 */
export function publishSecretFile(file: string, content: string | Uint8Array, prepare?: (name: string) => void): void {
  const folder = path.dirname(path.resolve(file));
  const aside = `${usablePath(file)}.${randomBytes(4).toString("hex")}`;
  const write = (name: string): void => {
    writeSecretFile(name, content);
    prepare?.(name);
  };
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  write(aside);
  try {
    fs.linkSync(aside, file);
  } catch {
    // Some file systems have no hard links. If the name exists, this fails too.
    write(file);
  } finally {
    removeSync(aside);
  }
  syncFolder(folder);
}

function makeFolder(folder: string): void {
  const found = fs.statSync(folder, { throwIfNoEntry: false });
  if (found?.isDirectory() === true) return;
  if (found !== undefined) throw new Error(`ENOTDIR: ${folder} is not a folder`);
  const above = path.dirname(folder);
  if (above !== folder) makeFolder(above);
  fs.mkdirSync(folder, { mode: 0o700 });
  giveToOwner(folder);
  syncFolder(above);
}

/**
 * When running as root, gives a new file to the owner of its parent folder. Otherwise a peer that runs as its own user
 * could not open it. Other users cannot change ownership and do not need to.
 */
export function giveToOwner(file: string): void {
  if (process.geteuid?.() !== 0) return;
  const { uid, gid } = fs.statSync(path.dirname(file));
  try {
    fs.lchownSync(file, uid, gid);
  } catch {
    // Some file systems have a single owner, and some containers forbid chown. If opening the file fails later, the
    // error names its owner.
  }
}

/**
 * Creates an empty file if it is missing. SQLite gives its journals the same mode. An existing file is not even opened,
 * because closing it would release the locks that SQLite holds on it in this process.
 */
export function createPrivateFile(file: string): void {
  if (fs.existsSync(file)) return;
  fs.closeSync(fs.openSync(file, "a", 0o600));
  syncFolder(path.dirname(file));
}

/** Like {@link createPrivateFile}, and also gives the file to the data folder's owner. */
export function createDataFile(file: string): void {
  if (fs.existsSync(file)) return;
  createPrivateFile(file);
  giveToOwner(file);
}

/**
 * Replaces a file atomically, by writing a temporary file and renaming it. Unless `isDurable` is false, the file and its
 * folder are synced, so the new content survives a power failure.
 */
export function replaceFile(file: string, content: string | Uint8Array, { isDurable = true } = {}): void {
  // Two processes may create a key at once. A file that is rewritten all the time must not pile up leftovers instead.
  const temporary = `${file}.${isDurable ? randomBytes(4).toString("hex") : "new"}`;
  if (!isDurable) removeSync(temporary, { force: true });
  try {
    fs.writeFileSync(temporary, content, { mode: 0o600, flag: "wx", flush: isDurable });
    giveToOwner(temporary);
    renameSync(temporary, file);
  } catch (error) {
    removeSync(temporary, { force: true });
    throw error;
  }
  if (isDurable) syncFolder(path.dirname(file));
}

/** Skips a write that a later start repeats, if the disk has no space for it. */
export function unlessDiskFull(write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!["ENOSPC", "EDQUOT"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

/**
 * Error codes that mean a folder cannot be synced, for example on a network file system or if it is writable but not
 * readable.
 */
const NO_SYNC_OF_FOLDERS = new Set(["EINVAL", "EBADF", "ENOTSUP", "EISDIR", "EACCES"]);
/** Windows documents no way to sync a folder. */
const CAN_SYNC_FOLDERS = process.platform !== "win32";

export function syncFile(file: string): void {
  const descriptor = fs.openSync(file, "r+");
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Syncs a folder's created, renamed and removed entries to disk, if its file system supports that. */
export function syncFolder(folder: string): void {
  if (!CAN_SYNC_FOLDERS) return;
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(folder, "r");
    fs.fsyncSync(descriptor);
  } catch (error) {
    rethrowDiskFailure(error);
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
}

/** {@link syncFolder} for a file system that may stop responding. */
export async function syncFolderAsync(folder: string): Promise<void> {
  if (!CAN_SYNC_FOLDERS) return;
  try {
    await using opened = await openFile(folder, "r");
    await opened.sync();
  } catch (error) {
    rethrowDiskFailure(error);
  }
}

function rethrowDiskFailure(error: unknown): void {
  if (!NO_SYNC_OF_FOLDERS.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
}
