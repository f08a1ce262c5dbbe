/**
 * Backup download, for a caller that cannot share a folder with the peer (a systemd unit with a private /tmp, a
 * container, another machine). The peer writes the backup in its data folder and then streams it to the caller.
 */
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { mkdir, stat } from "node:fs/promises";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { removeAsync, removeSync, renameAsync } from "../base/files/held-files.ts";
import { messageOf } from "../base/errors/error-message.ts";
import { openFile } from "../base/files/open-file.ts";
import { syncFolder } from "../base/files/private-file.ts";
import { assertNew } from "./assert-new.ts";
import { doubtfulName, readSummary, reasonToSpare, setAsideError } from "./doubtful.ts";
import type { BackupProgress } from "../api/backup.ts";

/** The subfolder of the data folder where backups wait. */
const FOLDER = "hand-over";
/** A backup that is not downloaded is deleted after this long. */
const WAIT_MS = 60_000;

/**
 * Identifies a folder by device and inode, so that two processes can tell whether a path means the same folder to both.
 */
export interface SeenFolder {
  readonly path: string;
  readonly device: string;
  readonly number: string;
}

/** Errors: YARROW_BACKUP_FAILED if the folder does not exist. */
export function lookAtFolder(folder: string): SeenFolder {
  try {
    const { dev, ino } = fs.statSync(folder, { bigint: true });
    return { path: folder, device: String(dev), number: String(ino) };
  } catch (error) {
    throw failed(`to ${folder}`, error);
  }
}

/** Whether this process sees the same folder at that path and can write to it. */
export function canWriteTo(seen: SeenFolder): boolean {
  try {
    fs.accessSync(seen.path, fs.constants.W_OK | fs.constants.X_OK);
    const found = lookAtFolder(seen.path);
    if (found.device !== seen.device || found.number !== seen.number) return false;
    // On Windows, `access` ignores access control lists.
    if (process.platform === "win32") {
      const probe = path.join(seen.path, `yarrow-${randomBytes(4).toString("hex")}.partial`);
      fs.writeFileSync(probe, "", { flag: "wx" });
      removeSync(probe);
    }
    return true;
  } catch {
    return false;
  }
}

/** The peer's side: backups that are waiting to be downloaded, by name. */
export class HandOvers {
  readonly #folder: string;
  readonly #waiting = new Map<string, NodeJS.Timeout>();

  constructor(dataFolder: string) {
    this.#folder = path.join(dataFolder, FOLDER);
  }

  /** Takes a backup with `write` and keeps it for `WAIT_MS`. `offered` is the name to download it by. */
  async take<Result>(
    write: (file: string) => Promise<Result>,
  ): Promise<{ readonly offered: string; readonly written: Result }> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const offered = randomBytes(8).toString("hex");
    try {
      const written = await write(this.#fileOf(offered));
      this.#waiting.set(
        offered,
        setTimeout(() => void this.#drop(offered), WAIT_MS),
      );
      return { offered, written };
    } catch (error) {
      await this.#drop(offered);
      throw error;
    }
  }

  /**
   * Streams a backup once, and deletes it when the stream ends or is abandoned. Resolves to undefined for an unknown
   * name.
   */
  async give(
    offered: string,
  ): Promise<{ readonly size: number; readonly bytes: AsyncIterable<Uint8Array> } | undefined> {
    if (!this.#waiting.has(offered)) return undefined;
    clearTimeout(this.#waiting.get(offered));
    this.#waiting.delete(offered);
    const file = this.#fileOf(offered);
    const { size } = await stat(file);
    const drop = (): Promise<void> => this.#drop(offered);
    const bytes = async function* (): AsyncGenerator<Uint8Array> {
      try {
        yield* fs.createReadStream(file, { highWaterMark: 1024 * 1024 }) as AsyncIterable<Uint8Array>;
      } finally {
        await drop();
      }
    };
    return { size, bytes: bytes() };
  }

  /** Deletes all waiting backups, including those left by an earlier process. */
  async clear(): Promise<void> {
    for (const timer of this.#waiting.values()) clearTimeout(timer);
    this.#waiting.clear();
    await removeAsync(this.#folder, { recursive: true, force: true });
  }

  async #drop(offered: string): Promise<void> {
    clearTimeout(this.#waiting.get(offered));
    this.#waiting.delete(offered);
    await removeAsync(this.#fileOf(offered), { force: true });
  }

  #fileOf(offered: string): string {
    return path.join(this.#folder, `${offered}.backup`);
  }
}

export interface Fetch {
  readonly bytes: AsyncIterable<Uint8Array>;
  readonly size: number;
  readonly file: string;
  readonly force: boolean;
  readonly onProgress: ((progress: BackupProgress) => void) | undefined;
}

/**
 * The caller's side: saves a download. The file appears only when it is complete and synced. Errors:
 * YARROW_BACKUP_EXISTS, YARROW_BACKUP_FAILED.
 */
export async function fetchBackup({ bytes, size, file, force, onProgress }: Fetch): Promise<void> {
  const partial = `${file}.${randomBytes(4).toString("hex")}.partial`;
  try {
    assertNew(file, force);
    await using target = await openFile(partial, "wx+", 0o600);
    let done = 0;
    for await (const chunk of bytes) {
      await target.appendFile(chunk);
      done += chunk.length;
      onProgress?.({ stage: "copy", done, total: size });
    }
    if (done !== size) throw new Error("the download ended early");
    await target.sync();
    assertNew(file, force);
    const summary = readSummary(partial);
    if (summary === undefined) throw new Error("the download is not a complete backup");
    const doubt = reasonToSpare(file, summary);
    await renameAsync(partial, doubt === undefined ? file : doubtfulName(file));
    syncFolder(path.dirname(file));
    if (doubt !== undefined) throw setAsideError(file, doubt);
  } catch (error) {
    throw error instanceof YarrowError ? error : failed(`to ${file}`, error);
  } finally {
    await removeAsync(partial, { force: true });
  }
}

function failed(where: string, cause: unknown): YarrowError {
  const detail = messageOf(cause);
  return new YarrowError("YARROW_BACKUP_FAILED", `the backup could not be written ${where}: ${detail}`, { cause });
}
