/**
 * Runs free-space scrubbing in batches after an erasure, so that the peer keeps serving. A value in `meta` records that
 * scrubbing is due. It is set in the erasing transaction and cleared when scrubbing is complete, so the work resumes
 * after a crash.
 */
import fs from "node:fs";
import { promisify } from "node:util";
import { tryTransaction } from "@yarrow/replica";
import type { Connection } from "../connections/connection.ts";
import { FreeSpaceScrubber, pagesOfLog } from "./free-space-scrub.ts";
import type { FreePages, PageNumber } from "./free-space-scrub.ts";
import { sideSync } from "../durability/sync-pool.ts";

const KEY = "wiping";
export const DUE = "due";
/** Scrubbing is due although nothing was erased. */
export const DUE_AFTER_REPAIR = "repaired";
export const WIPED = "done";

/**
 * If more than this was written while a reader blocked checkpoints, scrubbing restarts. Tracking every page would take
 * too long.
 */
const NOTED_BYTES_MAX = 16 * 1024 * 1024;
const AGAIN_MAX = 4_096;

/** `waiting`: a reader or a full disk prevents scrubbing, so retry later. `unfit`: this file cannot be scrubbed. */
export type ScrubResult = "all" | "more" | "waiting" | "unfit";

export class ScrubSchedule {
  /** Whether scrubbing is due because of an erasure. */
  isErasing: boolean;
  readonly #connection: Connection;
  /** The page at which to resume. Undefined once the end of the file is reached. */
  #from: PageNumber | undefined;
  #isDue = false;
  /** False if the database has no record of scrubbing yet. */
  #isMarked: boolean;
  /** Pages that were written or freed after they had been scrubbed. */
  readonly #again = new Set<PageNumber>();
  /** The freelist as of the last batch. It is needed because a page can be freed without being written. */
  #free: FreePages = new Uint8Array();
  /** Stays open until the database is closed, because closing it would release SQLite's POSIX locks on the file. */
  #file: number | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
    const mark = connection.meta.read(KEY);
    this.#isMarked = mark !== undefined;
    this.isErasing = mark === DUE;
    if (this.isErasing || mark === DUE_AFTER_REPAIR) this.restart();
  }

  get isDue(): boolean {
    return this.#isDue;
  }

  get isMarked(): boolean {
    return this.#isMarked;
  }

  /** Records that no erased data remains. */
  markDone(): void {
    this.#connection.meta.write(KEY, WIPED);
    this.#isMarked = true;
  }

  /** Records that the open transaction erases data. */
  begin(): void {
    this.#connection.meta.write(KEY, DUE);
    this.isErasing = true;
    this.#isMarked = true;
    this.restart();
  }

  /** Starts over from the first page. Call it when pages may have been written without being tracked. */
  restart(): void {
    this.#isDue = true;
    this.#from = 1;
    this.#again.clear();
  }

  /** Tracks the pages in the write-ahead log. Call it before each checkpoint, which discards that information. */
  noteLog(): void {
    if (this.#from === undefined || this.#from === 1) return;
    const log = `${this.#connection.file}-wal`;
    const isLong = fs.statSync(log).size > NOTED_BYTES_MAX;
    if (!isLong) for (const page of pagesOfLog(log)) this.#again.add(page);
    if (isLong || this.#again.size > AGAIN_MAX) this.restart();
  }

  /** Scrubs for about `forMs`. `empty` truncates the write-ahead log and returns whether it succeeded. */
  portion(forMs: number, empty: () => boolean): ScrubResult {
    if (this.#from === undefined) return "all";
    if (!empty()) return "waiting";
    const from = this.#from;
    const connection = this.#connection;
    this.#file ??= fs.openSync(connection.file, "r+");
    const leftovers = new FreeSpaceScrubber(this.#file);
    if (!leftovers.isFit) return "unfit";
    connection.pragma("shrink_memory");
    const isAlone = connection.transaction(() => {
      if (fs.statSync(`${connection.file}-wal`).size > 0) return false;
      for (const page of leftovers.freedSince(this.#free, from)) this.#again.add(page);
      this.#free = leftovers.free;
      if (this.#again.size > AGAIN_MAX) {
        this.restart();
        return true;
      }
      this.#from = leftovers.wipe(this.#again, from, forMs);
      this.#again.clear();
      return true;
    });
    if (!isAlone) return "waiting";
    return this.#from === undefined ? "all" : "more";
  }

  /**
   * Syncs the file and records completion. Resolves to false if more was erased in the meantime or the disk is full.
   */
  async finish(): Promise<boolean> {
    const file = this.#file;
    if (file !== undefined) await sideSync(() => promisify(fs.fdatasync)(file));
    return this.#connection.syncs.write(() => this.#recordDone());
  }

  #recordDone(): boolean {
    if (this.#from !== undefined) return false;
    if (!tryTransaction(this.#connection, () => this.markDone())) return false;
    this.#isDue = false;
    this.isErasing = false;
    return true;
  }

  /** Call it after the database is closed. */
  close(): void {
    if (this.#file !== undefined) fs.closeSync(this.#file);
  }
}
