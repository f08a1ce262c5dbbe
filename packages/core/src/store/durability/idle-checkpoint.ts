/**
 * Copies the write-ahead log into the database file after a pause in writes, and truncates the log if it is large.
 * SQLite checkpoints the log as it grows but never shrinks it. A small log keeps its blocks, because growing it again
 * makes commits slower and doubles the bytes that they write.
 */
import { StoreFullError } from "@yarrow/replica";
import { IDLE_CHECKPOINT_MS } from "../../base/limits.ts";
import type { SqliteStore } from "../sqlite-store.ts";
import type { SyncSchedule } from "./sync-schedule.ts";

type Checkpointed = Pick<SqliteStore, "checkpoint"> & {
  readonly syncs: Pick<SyncSchedule, "afterCheckpoint" | "logBytes">;
};

/** The largest log that an idle space keeps. Higher: more disk space for each space. Lower: more bytes for each burst. */
export const KEPT_LOG_BYTES_MAX = 1024 * 1024;

/** The idle spaces that keep their log, and the number of calls of {@link releaseKeptLogs}. */
const keepers = new Set<IdleCheckpoint>();
let releases = 0;

/** Makes each space of the process truncate its log once it is idle, however small the log is. They may share a disk. */
export function releaseKeptLogs(): void {
  releases++;
  for (const keeper of keepers) keeper.postpone();
}

export class IdleCheckpoint {
  readonly #store: Checkpointed;
  readonly #onFailed: (error: unknown) => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #releasesAtTruncation = releases;

  constructor(store: Checkpointed, onFailed: (error: unknown) => void) {
    this.#store = store;
    this.#onFailed = onFailed;
  }

  /** Restarts the idle timer. Call it after each commit. */
  postpone(): void {
    if (this.#isStopped) return;
    keepers.delete(this);
    if (this.#timer === undefined) {
      this.#timer = setTimeout(() => {
        this.#timer = undefined;
        void this.run();
      }, IDLE_CHECKPOINT_MS).unref();
    } else this.#timer.refresh();
  }

  /** Does what is due after a pause, without blocking the event loop. */
  async run(): Promise<void> {
    // This rejects only when the peer closes or the disk fails, and the loop reports the latter.
    await this.#store.syncs.afterCheckpoint(() => this.#keepOrTruncate()).catch(() => undefined);
  }

  /** Truncates a log of any size, and blocks on the disk. On a full disk the log may stay as it is, which loses nothing. */
  runNow(): void {
    try {
      if (this.#store.checkpoint("truncate")) this.#releasesAtTruncation = releases;
    } catch (error) {
      if (!(error instanceof StoreFullError)) this.#onFailed(error);
    }
  }

  /** Stops permanently, because a backup that the shutdown interrupts calls `postpone` afterwards. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#isStopped = true;
    keepers.delete(this);
  }

  /** `afterCheckpoint` has copied the log, and restarts it from its beginning afterwards. */
  #keepOrTruncate(): void {
    const mayKeep = this.#releasesAtTruncation === releases && this.#store.syncs.logBytes <= KEPT_LOG_BYTES_MAX;
    if (!mayKeep) this.runNow();
    else if (!this.#isStopped) keepers.add(this);
  }
}
