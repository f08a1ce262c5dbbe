/**
 * Renames and removes files. Windows refuses both while another process has the file open, as a virus scanner does for
 * a moment with each new file, so there they are retried. On other systems these are the plain calls.
 */
import fs from "node:fs";
import { rename, rm } from "node:fs/promises";
import { sleep } from "../time/background.ts";

/** The pauses between attempts, about two seconds in all. */
const PAUSES_MS = process.platform === "win32" ? [1, 5, 20, 50, 100, 200, 400, 600, 600] : [];
const HELD = new Set(["EBUSY", "EPERM", "EACCES", "ENOTEMPTY"]);

export function renameSync(from: string, to: string): void {
  retrySync(() => fs.renameSync(from, to));
}

export function removeSync(file: string, options?: fs.RmOptions): void {
  retrySync(() => fs.rmSync(file, options));
}

export function renameAsync(from: string, to: string): Promise<void> {
  return retry(() => rename(from, to));
}

export function removeAsync(file: string, options?: fs.RmOptions): Promise<void> {
  return retry(() => rm(file, options));
}

function retrySync(change: () => void): void {
  for (const pauseMs of PAUSES_MS) {
    try {
      return change();
    } catch (error) {
      if (!isHeld(error)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0, pauseMs);
    }
  }
  change();
}

async function retry(change: () => Promise<void>): Promise<void> {
  for (const pauseMs of PAUSES_MS) {
    try {
      return await change();
    } catch (error) {
      if (!isHeld(error)) throw error;
      await sleep(pauseMs);
    }
  }
  return change();
}

function isHeld(error: unknown): boolean {
  return HELD.has((error as NodeJS.ErrnoException).code ?? "");
}
