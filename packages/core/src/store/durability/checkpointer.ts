/**
 * Background checkpoints of the write-ahead log. SQLite's own checkpoint blocks its thread for two syncs, and the next
 * commit blocks for a third when it restarts the log. Here SQLite only copies pages, with its syncs switched off, and
 * the same three syncs run in the thread pool. `sync-schedule.ts` runs the steps and pauses the engine meanwhile.
 *
 * Invariants
 * 1. Only synced frames are copied into the database file.
 * 2. The log is not restarted, truncated or deleted before the database file is synced. A read transaction on a second
 *    connection, the *pin*, enforces 1 and 2 against every connection and process. If the sync fails, the pin outlives
 *    the writer, so the log survives and the next start copies it again.
 * 3. A restarted log's header is synced before its second frame is overwritten. Otherwise a power failure could leave
 *    the old header and a prefix of the old frames, which recovery would apply over newer pages. The log is therefore
 *    restarted by a commit of exactly one frame. Whichever of its sectors reach the disk, recovery finds the whole old
 *    log, an empty log or the new one.
 * 4. Everywhere else the connection uses `synchronous = NORMAL`, so SQLite syncs any other checkpoint or restart.
 */
import Database from "better-sqlite3";
import { unlessFull } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import { SyncedFile } from "./sync-file.ts";

/** A procedure that yields each file that must be synced before it continues. */
export type SyncSteps = Generator<SyncedFile, void, void>;

/**
 * The log's length is read again after this much time spent in commits, which follows the pages written. Reading it
 * after every commit would add noticeably to a keystroke's cost.
 */
const LENGTH_CHECK_MS = 2;
/** If a reader prevented the restart, the next attempt waits until the log has grown by this share of its limit. */
const RETRY_SHARE = 0.25;
/**
 * Edits wait during a checkpoint, and thousands of typists fill the log ten times a second by rewriting the same few
 * pages. Checkpoints of such a log are this far apart, unless it reaches BUSY_LOG_FACTOR times its limit first.
 */
const INTERVAL_MS = 1_000;
const BUSY_LOG_FACTOR = 4;

export class Checkpointer {
  readonly #connection: Connection;
  /** Runs a passive checkpoint, unless checkpoints are suspended. */
  readonly #copy: () => void;
  /** Stays open until the database is closed, because closing it would release SQLite's POSIX locks on the file. */
  #database: SyncedFile | undefined;
  #pin: Database.Database | undefined;
  #checkedAtMs = -Infinity;
  /** The time and the database's size at the last attempt. */
  #attempted = { atMs: -Infinity, databasePages: 0 };
  /** The log's length in pages after the last attempt. */
  #leftPages = 0;

  constructor(connection: Connection, copy: () => void) {
    this.#connection = connection;
    this.#copy = copy;
  }

  /** Whether the log is long enough for a checkpoint. */
  isDue(): boolean {
    const { commitMs, checkpointPages: limit } = this.#connection;
    if (limit === 0 || commitMs - this.#checkedAtMs < LENGTH_CHECK_MS) return false;
    this.#checkedAtMs = commitMs;
    const { pages } = this.#connection.measureLog();
    if (pages < this.#leftPages) this.#leftPages = 0;
    if (pages < Math.max(limit, this.#leftPages + limit * RETRY_SHARE)) return false;
    const { atMs, databasePages } = this.#attempted;
    if (performance.now() - atMs >= INTERVAL_MS || pages >= limit * BUSY_LOG_FACTOR) return true;
    // New pages are copied once in any case, so waiting would only make the checkpoint longer.
    return this.#databasePages() - databasePages >= pages / 2;
  }

  /** Copies the log into the database file, as far as readers allow. On a full disk the log stays as it is. */
  *copyLog(unsyncedLog: SyncedFile | undefined): SyncSteps {
    try {
      this.#database ??= new SyncedFile(this.#connection.file);
      this.#pin = new Database(this.#connection.file, { readonly: true, fileMustExist: true });
      this.#pin.exec("BEGIN; PRAGMA user_version");
    } catch {
      // The process is out of descriptors. SQLite's blocking checkpoint needs none.
      this.#unpin();
      return unlessFull(this.#copy);
    }
    if (unsyncedLog !== undefined) yield unsyncedLog;
    this.#withoutSyncs(this.#copy);
    if (this.#isCopied()) yield this.#database;
    this.#unpin();
  }

  /** Restarts a log that is completely copied. If it returns true, sync the log before the next commit (3). */
  restartLog(): boolean {
    const connection = this.#connection;
    const isCopied = this.#isCopied();
    if (isCopied) {
      // Shortening the file could also leave a prefix of the old log. SQLite does it in the next commit instead.
      const limit = Number(connection.pragma("journal_size_limit"));
      connection.pragma("journal_size_limit = -1");
      try {
        // This rewrites the database's first page unchanged.
        this.#withoutSyncs(() => connection.pragma(`user_version = ${Number(connection.pragma("user_version"))}`));
      } finally {
        connection.pragma(`journal_size_limit = ${limit}`);
      }
    }
    this.#leftPages = connection.measureLog().pages;
    this.#attempted = { atMs: performance.now(), databasePages: this.#databasePages() };
    return isCopied;
  }

  /** Call it after the writer is closed (2). */
  close(): void {
    this.#unpin();
    this.#database?.close();
  }

  #databasePages(): number {
    return Number(this.#connection.pragma("page_count"));
  }

  #isCopied(): boolean {
    const { pages, copied } = this.#connection.measureLog();
    return pages === copied;
  }

  #withoutSyncs(write: () => void): void {
    this.#connection.pragma("synchronous = OFF");
    try {
      unlessFull(write);
    } finally {
      this.#connection.pragma("synchronous = NORMAL");
    }
  }

  #unpin(): void {
    this.#pin?.close();
    this.#pin = undefined;
  }
}
