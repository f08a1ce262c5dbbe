/**
 * Truncates the write-ahead log when the peer is idle. SQLite checkpoints the log as it grows but never shrinks it.
 * A truncated log makes commits slower until it has grown again, so this waits for a pause in writes.
 */
import { StoreFullError } from "@yarrow/replica";
import { IDLE_CHECKPOINT_MS } from "../../base/limits.ts";
import type { SqliteStore } from "../sqlite-store.ts";
import type { SyncSchedule } from "./sync-schedule.ts";

type Checkpointed = Pick<SqliteStore, "checkpoint"> & { readonly syncs: Pick<SyncSchedule, "afterCheckpoint"> };

export class IdleCheckpoint {
  readonly #store: Checkpointed;
  readonly #onFailed: (error: unknown) => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(store: Checkpointed, onFailed: (error: unknown) => void) {
    this.#store = store;
    this.#onFailed = onFailed;
  }

  /** Restarts the idle timer. Call it after each commit. */
  postpone(): void {
    if (this.#isStopped) return;
    if (this.#timer === undefined) {
      this.#timer = setTimeout(() => {
        this.#timer = undefined;
        void this.run();
      }, IDLE_CHECKPOINT_MS).unref();
    } else this.#timer.refresh();
  }

  /** Truncates the log without blocking the event loop. */
  async run(): Promise<void> {
    // This rejects only when the peer closes or the disk fails, and the loop reports the latter.
    await this.#store.syncs.afterCheckpoint(() => this.runNow()).catch(() => undefined);
  }

  /** Blocks on the disk. On a full disk the checkpoint is skipped and the log stays as it is, which loses nothing. */
  runNow(): void {
    try {
      this.#store.checkpoint("truncate");
    } catch (error) {
      if (!(error instanceof StoreFullError)) this.#onFailed(error);
    }
  }

  /** Stops permanently, because a backup that the shutdown interrupts calls `postpone` afterwards. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#isStopped = true;
  }
}
