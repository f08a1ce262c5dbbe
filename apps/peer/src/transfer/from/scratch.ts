/**
 * A temporary copy of a store that would be modified by opening it. The copy is removed on exit, including on a signal.
 */
import { constants, copyFile, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeSync, YarrowError } from "@yarrow/core/command";
import { endBy, onStopSignal } from "../../signals.ts";

/** Retries of the removal. Each waits 100 ms longer than the previous one. */
const REMOVALS_MAX = 5;

export interface Scratch {
  readonly folder: string;
  keepOnly(files: ReadonlySet<string>): Promise<void>;
  remove(): void;
}

export async function createScratch(): Promise<Scratch> {
  const folder = await mkdtemp(join(tmpdir(), "yarrow-import-"));
  const stop = onStopSignal();
  const remove = (): void => {
    stop.release();
    // A copy in progress may add a file while the folder is being emptied.
    removeSync(folder, { recursive: true, force: true, maxRetries: REMOVALS_MAX });
  };
  void stop.requested.then((signal) => {
    remove();
    endBy(signal);
  });
  const keepOnly = async (files: ReadonlySet<string>): Promise<void> => {
    for (const file of await readdir(folder)) if (!files.has(file)) await rm(join(folder, file));
  };
  return { folder, keepOnly, remove };
}

/** Uses a copy-on-write clone if the file system supports it. Errors: YARROW_DISK_SPACE_LOW. */
export async function copyInto({ folder }: Scratch, file: string, name: string): Promise<void> {
  try {
    await copyFile(file, join(folder, name), constants.COPYFILE_FICLONE);
  } catch (cause) {
    if (!(cause instanceof Error && "code" in cause && cause.code === "ENOSPC")) throw cause;
    throw new YarrowError("YARROW_DISK_SPACE_LOW", `not enough disk space to copy ${file} to ${folder}`, {
      cause,
      hint: "Set TMPDIR to a folder with more free space.",
    });
  }
}
