/** Disk syncs (`fdatasync`) of the database's files, and the measurement that tells a slow disk from a fast one. */
import fs from "node:fs";
import type { ArrivalSequence } from "@yarrow/replica";
import { syncInPool } from "./sync-pool.ts";

/**
 * A disk whose syncs take longer than this on average is slow. Higher: the event loop waits longer for the disk. Lower:
 * more disks are synced in the thread pool, which costs processor time.
 */
const SLOW_SYNC_MS = 1;
/** The weight of one sync in the average. */
const SMOOTHING = 1 / 8;
/** A sync counts as at most this long, so that one outlier does not make a fast disk slow. */
const SAMPLE_MS_MAX = 4 * SLOW_SYNC_MS;
/** The number of fast syncs after which a slow disk counts as fast again. */
const FAST_SYNCS_MIN = 16;

/** A file that can be synced on the calling thread and in the thread pool, even at the same time. */
export class SyncedFile {
  /** Linux reports a write error once per descriptor. With a shared one, one of two concurrent syncs would succeed. */
  readonly #inline: number;
  readonly #pooled: number;
  /** Starts at the threshold, so that the first sync decides. */
  #averageMs = SLOW_SYNC_MS;
  /** The fast syncs that are still needed before the disk counts as fast. */
  #fastSyncsDue = 0;

  constructor(path: string) {
    this.#inline = fs.openSync(path, "r+");
    try {
      this.#pooled = fs.openSync(path, "r+");
    } catch (error) {
      fs.closeSync(this.#inline);
      throw error;
    }
  }

  /** A descriptor for writing to the file. */
  get descriptor(): number {
    return this.#inline;
  }

  get isSlow(): boolean {
    return this.#fastSyncsDue > 0;
  }

  syncNow(): void {
    const began = performance.now();
    fs.fdatasyncSync(this.#inline);
    const ms = Math.min(performance.now() - began, SAMPLE_MS_MAX);
    if (this.isSlow) return;
    this.#averageMs += (ms - this.#averageMs) * SMOOTHING;
    if (this.#averageMs <= SLOW_SYNC_MS) return;
    this.#averageMs = SLOW_SYNC_MS / 2;
    this.#fastSyncsDue = FAST_SYNCS_MIN;
  }

  syncLater(done: (error: Error | null) => void): void {
    const began = performance.now();
    syncInPool(this.#pooled, (error) => {
      // This time includes waiting for a thread and for the event loop, so it can only prove that the disk is fast.
      if (this.isSlow && performance.now() - began <= SLOW_SYNC_MS) this.#fastSyncsDue--;
      done(error);
    });
  }

  close(): void {
    fs.closeSync(this.#inline);
    fs.closeSync(this.#pooled);
  }
}

/** The snapshot that this thread synced last. */
let lastSnapshot = "";

/**
 * Makes a snapshot durable before its reader uses it. A second connection sees a commit before the peer has synced it,
 * and cannot ask the peer from another thread or process. Call it after the snapshot's first read, with its last
 * sequence. It blocks, so it is not for the peer's own thread.
 */
export function syncSnapshot(database: string, sequence: ArrivalSequence): void {
  const snapshot = `${sequence} ${database}`;
  if (snapshot === lastSnapshot) return;
  let log: number;
  try {
    // SQLite never locks this file, so closing the descriptor releases none of its POSIX locks.
    log = fs.openSync(`${database}-wal`, process.platform === "win32" ? "r+" : "r");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    throw error;
  }
  try {
    fs.fdatasyncSync(log);
    lastSnapshot = snapshot;
  } catch (error) {
    // A read-only medium that cannot be synced has no writer either.
    if (!["EINVAL", "EROFS"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  } finally {
    fs.closeSync(log);
  }
}
