/**
 * Admission control for the open file limit (`ulimit -n`). If clients used up all file descriptors, the peer could not
 * answer commands, take a backup or start a thread. A connection is therefore accepted only while a reserve remains.
 */
import fs from "node:fs";
import { devNull } from "node:os";
import { readOrEmpty } from "./read-or-empty.ts";

/**
 * File descriptors reserved for the peer itself: its database, commands, a backup and query processes. Lower: commands
 * and backups fail when many clients are connected.
 */
const KEPT = 48;
/** Further file descriptors reserved for other peers and health checks, which client sessions cannot use. */
const KEPT_FROM_SESSIONS = 16;
/** With a low limit, at most this share of it is reserved. */
const KEPT_SHARE = 1 / 3;

export class FileLimit {
  /** Infinity if the system does not report a limit. Then only complete exhaustion is detected. */
  readonly max: number;
  readonly #kept: number;

  constructor(max = readOpenFilesMax()) {
    this.max = max;
    this.#kept = Math.min(KEPT, Math.floor(max * KEPT_SHARE));
  }

  get description(): string {
    if (this.max === Infinity) return "this process has reached the system's limit on open files";
    return `this process may have ${this.max} files and connections open (ulimit -n)`;
  }

  /** Which kinds of connection can still be accepted. */
  admits(): "everybody" | "peers" | "nobody" {
    const left = this.#left();
    if (left <= this.#kept) return "nobody";
    return left <= this.#kept + KEPT_FROM_SESSIONS ? "peers" : "everybody";
  }

  /**
   * Estimates the free descriptors. The system assigns the lowest free number, so opening a file shows how many are in
   * use below it.
   */
  #left(): number {
    try {
      const lowest = fs.openSync(devNull, "r");
      fs.closeSync(lowest);
      return this.max - lowest;
    } catch {
      return 0;
    }
  }
}

/**
 * Returns the limit, which Node has already raised to the maximum at start-up, or Infinity if the system does not
 * report it.
 */
export function readOpenFilesMax(): number {
  const [, limit] = /^Max open files +(\d+)/m.exec(readOrEmpty("/proc/self/limits")) ?? [];
  return limit === undefined ? Infinity : Number(limit);
}
