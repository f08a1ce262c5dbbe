/**
 * Returns the free pages of `yarrow.db` to the file system while the peer serves.
 *
 * 1. Each batch is an ordinary transaction of SQLite's incremental vacuum, and the checkpoint after it shortens the
 *    file. Crashes, readers, backups and free-space scrubbing therefore treat it like any other write.
 * 2. No batch runs while the write-ahead log is long, so a reader that blocks checkpoints cannot make this fill the disk.
 * 3. The only space that it needs is the log of one batch. On a full disk it moves one page at a time, in space that it
 *    borrows from the reserve, until it has returned enough for larger batches.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { StoreFullError } from "@yarrow/replica";
import { sleep } from "../../base/time/background.ts";
import type { Connection } from "../connections/connection.ts";
import { releaseKeptLogs } from "../durability/idle-checkpoint.ts";
import { requestConversion } from "./conversion.ts";
import { borrowReservedSpace } from "./reserved-space.ts";
import { INCREMENTAL } from "./vacuum.ts";

/** The most pages that `yarrow compact` frees per transaction. Edits wait while they are synced and checkpointed. */
const SHRINK_BATCH_PAGES = 256;
/** A batch ends early after this time, because SQLite searches the list of free pages once for each page. */
const BATCH_MS = 8;
const STEP_PAGES = 8;
/** Rule 2. */
const LOG_PAGES_MAX = 4_096;
/** How long `yarrow compact` waits for a backup or another reader that keeps the database from shrinking. */
export const SHRINK_WAIT_MS = 10_000;
const RETRY_MS = 100;

/** Why free pages remain. */
export type ShrinkObstacle = "reader" | "full disk" | "old format";

export interface ShrinkerParts {
  readonly connection: Connection;
  /** See `SqliteStore.checkpoint`. */
  readonly checkpoint: (mode: "passive" | "truncate") => boolean;
  readonly isClosed: () => boolean;
  readonly waitMs: number;
}

export class FileShrinker {
  readonly #parts: ShrinkerParts;
  readonly #connection: Connection;
  #progressedAt = performance.now();
  #refillReserve: (() => void) | undefined;

  constructor(parts: ShrinkerParts) {
    this.#parts = parts;
    this.#connection = parts.connection;
  }

  /** Resolves to undefined when the file has no free pages left. Errors: YARROW_PEER_CLOSED, YARROW_STORE_FAILED. */
  async run(): Promise<ShrinkObstacle | undefined> {
    try {
      return (await this.#freePages()) ?? (await this.#shortenFiles());
    } catch (error) {
      if (error instanceof StoreFullError) return "full disk";
      throw error;
    } finally {
      if (!this.#parts.isClosed()) this.#refillReserve?.();
    }
  }

  async #freePages(): Promise<ShrinkObstacle | undefined> {
    // Pages that other writes free meanwhile are not counted, so that this ends on a busy peer.
    let left = this.#read("freelist_count");
    if (left > 0 && this.#read("auto_vacuum") !== INCREMENTAL) {
      await this.#write(() => requestConversion(this.#connection));
      return "old format";
    }
    for (let pages = SHRINK_BATCH_PAGES; left > 0 && this.#read("freelist_count") > 0;) {
      const began = performance.now();
      if (this.#connection.measureLog().pages <= LOG_PAGES_MAX) {
        const freed = await this.#tryBatch(pages);
        left -= freed;
        pages = freed === 0 ? 1 : Math.min(2 * pages, SHRINK_BATCH_PAGES);
      } else if (!(await this.#waitForReader())) return "reader";
      await this.#afterCheckpoint(() => undefined);
      await this.#pause(Math.min(performance.now() - began, RETRY_MS));
    }
    return undefined;
  }

  /** Returns the pages freed, or 0 if the disk is full. Errors: StoreFullError if nothing smaller is left to try. */
  async #tryBatch(pages: number): Promise<number> {
    try {
      const freed = await this.#write(() => this.#batch(pages));
      this.#progressedAt = performance.now();
      return freed;
    } catch (error) {
      if (!(error instanceof StoreFullError) || (pages === 1 && this.#refillReserve !== undefined)) throw error;
      if (pages === 1) this.#refillReserve = borrowReservedSpace(path.dirname(this.#connection.file));
      return 0;
    }
  }

  #batch(pages: number): number {
    const until = performance.now() + BATCH_MS;
    const step = Math.min(pages, STEP_PAGES);
    let freed = 0;
    do {
      this.#connection.execute(`PRAGMA incremental_vacuum(${step})`);
      freed += step;
    } while (freed < pages && performance.now() < until);
    return freed;
  }

  /** A checkpoint shortens the database file only if no reader keeps it from copying the whole log. */
  async #shortenFiles(): Promise<ShrinkObstacle | undefined> {
    const shorten = (): boolean => {
      if (this.#parts.checkpoint("truncate")) return true;
      // A reader keeps old content in the log for now.
      releaseKeptLogs();
      return fs.statSync(this.#connection.file).size <= this.#read("page_count") * this.#read("page_size");
    };
    while (!(await this.#afterCheckpoint(shorten))) if (!(await this.#waitForReader())) return "reader";
    return undefined;
  }

  /** Returns false when it has waited long enough. */
  async #waitForReader(): Promise<boolean> {
    if (performance.now() - this.#progressedAt >= this.#parts.waitMs) return false;
    await this.#pause(RETRY_MS);
    return true;
  }

  async #write<T>(body: () => T): Promise<T> {
    const result = await this.#connection.syncs.write(() => this.#connection.transaction(body));
    this.#assertOpen();
    return result;
  }

  async #afterCheckpoint<T>(body: () => T): Promise<T> {
    const result = await this.#connection.syncs.afterCheckpoint(body);
    this.#assertOpen();
    return result;
  }

  async #pause(ms: number): Promise<void> {
    await sleep(ms);
    this.#assertOpen();
  }

  #assertOpen(): void {
    if (this.#parts.isClosed()) throw new YarrowError("YARROW_PEER_CLOSED", "the peer is closed");
  }

  #read(pragma: string): number {
    this.#assertOpen();
    return Number(this.#connection.pragma(pragma));
  }
}
