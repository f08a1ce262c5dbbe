/**
 * Reads the pages of a damaged database and its write-ahead log without SQLite, following
 * https://www.sqlite.org/fileformat2.html. Nothing in either file is trusted.
 */
import fs from "node:fs";
import os from "node:os";
import type { DiskReader } from "./disk-reader.ts";

const DEFAULT_PAGE_BYTES = 4_096;
const PAGE_BYTES_MIN = 512;
const PAGE_BYTES_MAX = 65_536;
const MAGIC = "SQLite format 3\0";
export const FILE_HEAD_BYTES = 100;

/** The lowest bit gives the byte order of the checksums. */
const LOG_MAGIC = 0x377f0682;
const LOG_HEAD_BYTES = 32;
const FRAME_HEAD_BYTES = 24;

interface Log {
  /** The offset of each page's last committed version. */
  readonly offsets: ReadonlyMap<number, number>;
  /** The size of the database in pages after the last commit, or 0 without one. */
  readonly pages: number;
  /** The commits that follow a damaged frame. SQLite ignores them. */
  readonly strandedCommits: number;
  /** Whether SQLite ignores anything that was written, which includes an unfinished commit. */
  readonly isCutShort: boolean;
}

export class PageFile {
  readonly pageBytes: number;
  /** Pages are numbered from 1. A cut-off file has fewer than its trees refer to. */
  readonly pages: number;
  readonly log: Log;
  readonly disk: DiskReader;
  readonly #file: number;
  readonly #logFile: number | undefined;

  /**
   * No connection of this process may have the database open, because `close` would release its locks. Errors, also of
   * the methods: those of `DiskReader.read`.
   */
  constructor(file: string, disk: DiskReader) {
    this.disk = disk;
    this.#file = fs.openSync(file, "r");
    try {
      this.#logFile = fs.existsSync(`${file}-wal`) ? fs.openSync(`${file}-wal`, "r") : undefined;
      this.pageBytes = readPageBytes(disk, this.#file, this.#logFile);
      this.log = readLog(disk, this.#logFile, this.pageBytes);
    } catch (error) {
      this.close();
      throw error;
    }
    const stored = Math.floor(fs.fstatSync(this.#file).size / this.pageBytes);
    this.pages = Math.max(stored, Math.min(this.log.pages, stored + 2 * this.log.offsets.size + CUT_PAGES_MAX));
  }

  /** Fills `into` with a page. Returns false if it is missing or the disk cannot read it. */
  read(page: number, into: Buffer): boolean {
    if (page < 1 || page > this.pages) return false;
    const logged = this.log.offsets.get(page);
    if (logged !== undefined) return this.disk.read(this.#logFile!, into, logged);
    return this.disk.read(this.#file, into, (page - 1) * this.pageBytes);
  }

  /** Reads every page, to find out whether the disk is failing. Errors: YARROW_STORE_FAILED also if none is readable. */
  probeDisk(): void {
    const bytes = Buffer.alloc(this.pageBytes);
    let readable = 0;
    for (let page = 1; page <= this.pages; page++) if (this.read(page, bytes)) readable++;
    if (readable === 0 && this.disk.hasGivenUp) throw this.disk.failure();
  }

  /** Checks the fields whose damage SQLite takes for a read-only file, a later format or another page size. */
  hasSoundHead(): boolean {
    const page = Buffer.alloc(this.pageBytes);
    if (!this.read(1, page) || !isFileHead(page)) return false;
    const [writeVersion, schemaFormat] = [page[18]!, page.readUInt32BE(44)];
    return statedPageBytes(page) === this.pageBytes && writeVersion <= 2 && schemaFormat <= 4;
  }

  close(): void {
    fs.closeSync(this.#file);
    if (this.#logFile !== undefined) fs.closeSync(this.#logFile);
  }
}

/** How far beyond the end of a cut-off file the pages of its log are accepted: 64 GiB. Each costs a few bytes of memory. */
const CUT_PAGES_MAX = 2 ** 24;

/** Yarrow never changes the page size, so another one needs a second witness: the file's length or its log. */
function readPageBytes(disk: DiskReader, file: number, logFile: number | undefined): number {
  const head = Buffer.alloc(FILE_HEAD_BYTES);
  if (!disk.read(file, head, 0) || !isFileHead(head)) return DEFAULT_PAGE_BYTES;
  const bytes = statedPageBytes(head);
  if (bytes < PAGE_BYTES_MIN || (bytes & (bytes - 1)) !== 0) return DEFAULT_PAGE_BYTES;
  if (bytes * head.readUInt32BE(28) === fs.fstatSync(file).size) return bytes;
  const isInLog = logFile !== undefined && disk.read(logFile, head, 0) && head.readUInt32BE(8) === bytes;
  return isInLog ? bytes : DEFAULT_PAGE_BYTES;
}

function statedPageBytes(head: Buffer): number {
  return head.readUInt16BE(16) === 1 ? PAGE_BYTES_MAX : head.readUInt16BE(16);
}

export function isFileHead(page: Buffer): boolean {
  return page.toString("latin1", 0, MAGIC.length) === MAGIC;
}

/**
 * SQLite stops at the first damaged frame. But a checkpoint may already have copied later frames into the database, so
 * the frames before it would undo only a part of those commits. Every frame stores the checksum that the next one
 * continues, so each sound frame is used, and only the damaged ones leave stale pages.
 */
function readLog(disk: DiskReader, file: number | undefined, pageBytes: number): Log {
  const log = { offsets: new Map<number, number>(), pages: 0, strandedCommits: 0, isCutShort: false };
  const size = file === undefined ? 0 : fs.fstatSync(file).size;
  if (file === undefined || size <= LOG_HEAD_BYTES) return log;
  const head = Buffer.alloc(LOG_HEAD_BYTES);
  let isAnyReadable = disk.read(file, head, 0);
  const order = head.readUInt32BE(0) - LOG_MAGIC;
  const hasHead =
    head.readUInt32BE(8) === pageBytes && hasSums(head, 24, addToSums([0, 0], head.subarray(0, 24), order === 1));
  const isBigEndian = hasHead ? order === 1 : os.endianness() === "BE";
  // Frames with another salt remain from before the log was last restarted, so they follow the current ones.
  let salt = hasHead ? head.readBigUInt64BE(16) : undefined;
  let sums: Sums = [head.readUInt32BE(24), head.readUInt32BE(28)];
  const frame = Buffer.alloc(FRAME_HEAD_BYTES + pageBytes);
  const uncommitted = new Map<number, number>();
  let isBroken = !hasHead;
  log.isCutShort = isBroken;
  for (let at = LOG_HEAD_BYTES; at + frame.length <= size; at += frame.length) {
    const isRead = disk.read(file, frame, at);
    isAnyReadable ||= isRead;
    const isCurrent = isRead && frame.readUInt32BE(0) > 0 && (salt === undefined || frame.readBigUInt64BE(8) === salt);
    log.isCutShort ||= isCurrent;
    if (isCurrent) {
      sums = addToSums(sums, frame.subarray(0, 8), isBigEndian);
      sums = addToSums(sums, frame.subarray(FRAME_HEAD_BYTES), isBigEndian);
    }
    const isSound = isCurrent && hasSums(frame, 16, sums);
    sums = [frame.readUInt32BE(16), frame.readUInt32BE(20)];
    isBroken ||= !isSound;
    if (!isSound) continue;
    salt ??= frame.readBigUInt64BE(8);
    uncommitted.set(frame.readUInt32BE(0), at + FRAME_HEAD_BYTES);
    if (frame.readUInt32BE(4) === 0) continue;
    for (const [page, offset] of uncommitted) log.offsets.set(page, offset);
    uncommitted.clear();
    log.pages = frame.readUInt32BE(4);
    if (isBroken) log.strandedCommits++;
    log.isCutShort = isBroken;
  }
  if (!isAnyReadable) disk.suspectDisk();
  return log;
}

type Sums = readonly [number, number];

function addToSums(sums: Sums, bytes: Buffer, isBigEndian: boolean): Sums {
  let [first, second] = sums;
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at < bytes.length; at += 8) {
    first = (first + words.getInt32(at, !isBigEndian) + second) | 0;
    second = (second + words.getInt32(at + 4, !isBigEndian) + first) | 0;
  }
  return [first >>> 0, second >>> 0];
}

function hasSums(bytes: Buffer, at: number, [first, second]: Sums): boolean {
  return bytes.readUInt32BE(at) === first && bytes.readUInt32BE(at + 4) === second;
}
