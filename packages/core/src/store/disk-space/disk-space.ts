/**
 * The free space under a data folder, and who may use it. Edits have the first claim, so as the disk fills:
 *
 * 1. Unfinished uploads stop growing at the *reserve*.
 * 2. The problem `disk-space` begins.
 * 3. Those uploads are removed, oldest first: here at the *floor*, and by a commit that finds the disk full. The floor
 *    is for the writes that cannot be repeated, such as a sync.
 */
import fs from "node:fs";
import { YarrowError } from "@yarrow/protocol";
import { DISK_LOW_BYTES, DISK_LOW_SHARE, DISK_RESERVE_BYTES, DISK_RESERVE_SHARE } from "../../base/limits.ts";
import type { Problems } from "../../base/monitoring/problems.ts";
import { onInterval } from "../../base/time/shared-timer.ts";
import { blockBytesOf } from "../startup/boot-check.ts";
import { evictOldest } from "./expendable-files.ts";

export interface DiskSize {
  /** The space that is available to this user. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export const DISK_SPACE_POLL_MS = 5_000;
/** The detail of the problem `disk-space` while `failoverWhenFull` acts. */
export const TURNS_USERS_AWAY = "this peer turns users away until it has stored the changes that did not fit";
const FLOOR_SHARE_OF_RESERVE = 1 / 16;
/** The problem ends only this far above its threshold, because the write-ahead log keeps growing and shrinking. */
const RECOVERED_FACTOR = 1.1;
const MIB = 1024 * 1024;

export class DiskSpace {
  /** The latest measurement. Undefined if the file system reports no size. */
  current: DiskSize | undefined;
  #isLow = false;
  #turnsUsersAway = false;

  /** Returns a function that stops polling. */
  start(folder: string, problems: Problems): () => void {
    let isStopped = false;
    // A volume that hangs must not take one thread after another.
    let isPolling = false;
    const poll = async (): Promise<void> => {
      isPolling = true;
      do {
        this.current = await measure(folder);
        if (isStopped) return;
      } while (this.#isBelowFloor && evictOldest(folder));
      this.#report(problems);
      isPolling = false;
    };
    try {
      this.current = sizeOf(fs.statfsSync(folder));
    } catch {}
    this.#report(problems);
    const stop = onInterval(DISK_SPACE_POLL_MS, () => void (isPolling || poll()));
    return () => {
      isStopped = true;
      stop();
    };
  }

  /** The problem lasts meanwhile, however much space is free. */
  noteTurningAway(turnsUsersAway: boolean, problems: Problems): void {
    this.#turnsUsersAway = turnsUsersAway;
    this.#report(problems);
  }

  get #isBelowFloor(): boolean {
    return this.current !== undefined && this.current.freeBytes < floorOf(this.current);
  }

  #report(problems: Problems): void {
    const { freeBytes = 0, totalBytes = 0 } = this.current ?? {};
    const lowBytes = Math.min(DISK_LOW_BYTES, totalBytes * DISK_LOW_SHARE);
    this.#isLow = freeBytes < lowBytes * (this.#isLow ? RECOVERED_FACTOR : 1);
    if (this.#turnsUsersAway) return problems.report("disk-space", TURNS_USERS_AWAY);
    // The detail names the threshold, because each new detail is logged.
    if (this.#isLow) problems.report("disk-space", `free space has fallen below ${Math.ceil(lowBytes / MIB)} MiB`);
    else problems.end("disk-space");
  }
}

/** Call it before an unfinished upload grows by this much. Errors: YARROW_STORE_FULL. */
export function checkUploadMayGrow(folder: string, bytes: number): Promise<void> {
  return checkLeaves(folder, bytes, reserveOf);
}

/**
 * Call it before a complete upload is copied into the store. It may use the reserve, because its own space is freed
 * afterwards. Errors: YARROW_STORE_FULL.
 */
export function checkUploadFits(folder: string, bytes: number): Promise<void> {
  return checkLeaves(folder, bytes, floorOf);
}

async function checkLeaves(folder: string, bytes: number, keptOf: (size: DiskSize) => number): Promise<void> {
  const size = await measure(folder);
  if (size === undefined || size.freeBytes - bytes >= keptOf(size)) return;
  throw new YarrowError("YARROW_STORE_FULL", "the disk is nearly full, and its remaining space is kept for edits", {
    hint: "Free some space on the data folder's disk, and then continue or repeat the upload.",
  });
}

function reserveOf({ totalBytes }: DiskSize): number {
  return Math.min(DISK_RESERVE_BYTES, totalBytes * DISK_RESERVE_SHARE);
}

function floorOf(size: DiskSize): number {
  return reserveOf(size) * FLOOR_SHARE_OF_RESERVE;
}

function measure(folder: string): Promise<DiskSize | undefined> {
  return fs.promises.statfs(folder).then(sizeOf, () => undefined);
}

function sizeOf(stats: fs.StatsFs): DiskSize | undefined {
  const { bavail, blocks } = stats;
  const blockBytes = blockBytesOf(stats);
  return blocks > 0 ? { freeBytes: bavail * blockBytes, totalBytes: blocks * blockBytes } : undefined;
}
