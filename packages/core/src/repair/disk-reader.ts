/**
 * Reads with retries, and tells a bad sector from a failing disk. A bad sector fails every time while the rest of the
 * file is readable. A loose cable or a lost network volume fails anywhere, and the data is still there.
 */
import fs from "node:fs";
import path from "node:path";
import { YarrowError } from "@yarrow/protocol";
import { shellQuote } from "../base/errors/shell-quote.ts";

/** A peer does not repair itself if more pages than this stay unreadable. Higher: a failing disk can cost more data. */
const UNREADABLE_PAGES_MAX = 8;
/** After failed reads and their pauses have taken this long, the disk counts as failing. */
const FAILED_READS_MS_MAX = 30_000;
/** The retries that follow a failed read at once, before those with pauses. */
const QUICK_RETRIES = [0, 0, 0];

export interface ReadPolicy {
  readonly pausesMs: readonly number[];
  /** What to do on a failing disk. `salvage` continues without pauses. */
  readonly onFailingDisk: "stop" | "salvage";
}

export class DiskReader {
  /** The code of the last failed read, even if its retry has succeeded. */
  lastError: string | undefined;
  readonly #folder: string;
  readonly #file: string;
  readonly #policy: ReadPolicy;
  /** The places that were given up. They stay unreadable, so that each pass over the file sees the same pages. */
  readonly #unreadable = new Map<string, readonly [descriptor: number, bytes: number, at: number]>();
  #failedMs = 0;

  constructor(folder: string, file: string, policy: ReadPolicy) {
    this.#folder = folder;
    this.#file = file;
    this.#policy = policy;
  }

  get hasGivenUp(): boolean {
    return this.#unreadable.size > 0;
  }

  /** Fills `into`. Returns false if the file ends earlier or the place stays unreadable. Errors: YARROW_STORE_FAILED. */
  read(descriptor: number, into: Buffer, at: number): boolean {
    if (this.hasGivenUp && this.#unreadable.has(`${descriptor} ${at}`)) return false;
    const began = performance.now();
    let isFilled = this.#attempt(descriptor, into, at);
    if (isFilled !== undefined) return isFilled;
    const isFailing = this.#unreadable.size >= UNREADABLE_PAGES_MAX || this.#failedMs > FAILED_READS_MS_MAX;
    for (const pauseMs of [...QUICK_RETRIES, ...(isFailing ? [] : this.#policy.pausesMs)]) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0, pauseMs);
      isFilled = this.#attempt(descriptor, into, at);
      if (isFilled !== undefined || this.#failedMs + performance.now() - began > FAILED_READS_MS_MAX) break;
    }
    this.#failedMs += performance.now() - began;
    if (isFilled !== undefined) return isFilled;
    if (isFailing) this.suspectDisk();
    this.#unreadable.set(`${descriptor} ${at}`, [descriptor, into.length, at]);
    return false;
  }

  /** Whether a place that was given up can be read now. */
  hasRecovered(): boolean {
    return [...this.#unreadable.values()].some(
      ([descriptor, bytes, at]) => this.#attempt(descriptor, Buffer.alloc(bytes), at) !== undefined,
    );
  }

  /** Errors: YARROW_STORE_FAILED, unless the policy is to salvage. */
  suspectDisk(): void {
    if (this.#policy.onFailingDisk === "stop") throw this.failure();
  }

  failure(): YarrowError {
    const message = `the disk under ${path.dirname(this.#file)} keeps failing to read ${path.basename(this.#file)} or its log (${this.lastError}); the file has been left as it is`;
    return new YarrowError("YARROW_STORE_FAILED", message, {
      hint: `Check the disk, its cable and the system log, then start again. If the errors stay, \`yarrow repair --data ${shellQuote(this.#folder)}\` saves what is readable.`,
    });
  }

  /** Undefined if the read fails. Systems report a bad sector with many codes, such as EIO, EBADMSG and UNKNOWN. */
  #attempt(descriptor: number, into: Buffer, at: number): boolean | undefined {
    try {
      return fs.readSync(descriptor, into, 0, into.length, at) === into.length;
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException;
      if (syscall === undefined) throw error;
      this.lastError = code;
      return undefined;
    }
  }
}
