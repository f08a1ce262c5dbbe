/**
 * Free-space scrubbing: overwrites the remains of deleted rows in a database file. VACUUM would rewrite the whole file
 * while every writer waits. `secure_delete` misses rows that were deleted earlier, and leaves copies of rows that moved
 * between pages.
 *
 * 1. Only unused bytes change. Concurrent readers see the same data, and a crash between any two writes leaves a valid
 *    database.
 * 2. It runs while the write-ahead log is empty and no other connection can write, so the file is the current state.
 * 3. The writer must have no cached pages from before, because it would write their old bytes back.
 * 4. The file is processed in batches. SQLite moves whole pages, including their unused bytes, so pages that were
 *    written or freed between two batches are scrubbed again. After the last batch, nothing that was deleted before the
 *    first remains.
 */
import fs from "node:fs";
import { performance } from "../../base/time/performance.ts";
import { readTreePage } from "./tree-page.ts";
import type { Chain } from "./tree-page.ts";

/** Page numbers start at 1. */
export type PageNumber = number;
/** Indexed by page number. 0 means that the page is in use. */
export type FreePages = Readonly<Uint8Array>;

/** The offset of SQLite's lock byte. The page that contains it is never used. */
const LOCK_BYTE = 2 ** 30;
const FILE_HEAD_BYTES = 100;
/** A field of the file header. It is 0 unless the file has pointer-map pages (auto_vacuum). */
const LARGEST_ROOT_AT = 52;
const POINTER_MAP_ENTRY_BYTES = 5;
const NUMBER_BYTES = 4;
const PAGE_BYTES_MAX = 65_536;
/** Pages that are read at a time. */
const PAGES_PER_READ = 64;
/** In a file with more pages, a page number could be mistaken for a B-tree page type. That is a file of 128 GiB. */
const PAGES_MAX = 2 ** 25;

const ZEROS = Buffer.alloc(PAGE_BYTES_MAX);

export class FreeSpaceScrubber {
  readonly #file: number;
  readonly #number = Buffer.alloc(NUMBER_BYTES);
  readonly #pageBytes: number;
  readonly #usableBytes: number;
  /** False if page types cannot be identified reliably, because the file is too large. */
  readonly isFit: boolean;
  readonly #hasPointerMaps: boolean;
  readonly #pages: number;
  /** The pages on the freelist. */
  readonly #free: FreePages;

  /** `file` is a descriptor open for reading and writing. See rule 2. */
  constructor(file: number) {
    this.#file = file;
    const head = Buffer.alloc(FILE_HEAD_BYTES);
    fs.readSync(file, head, 0, FILE_HEAD_BYTES, 0);
    this.#pageBytes = head.readUInt16BE(16) === 1 ? PAGE_BYTES_MAX : head.readUInt16BE(16);
    this.#usableBytes = this.#pageBytes - (head[20] ?? 0);
    this.#pages = Math.floor(fs.fstatSync(file).size / this.#pageBytes);
    this.isFit = this.#pages < PAGES_MAX;
    this.#hasPointerMaps = head.readUInt32BE(LARGEST_ROOT_AT) !== 0;
    this.#free = this.#readFree(head);
  }

  get free(): FreePages {
    return this.#free;
  }

  /** The pages before `below` that are free now and were in use in `then`. */
  freedSince(then: FreePages, below: PageNumber): PageNumber[] {
    const freed: PageNumber[] = [];
    for (let number = 1; number < below; number++) {
      if (this.#free[number] !== 0 && then[number] === 0) freed.push(number);
    }
    return freed;
  }

  /**
   * Scrubs the pages in `again`, then continues at `from` for about `forMs`. Returns the page at which to resume, or
   * undefined at the end of the file.
   */
  wipe(again: Iterable<PageNumber>, from: PageNumber, forMs: number): PageNumber | undefined {
    const until = performance.now() + forMs;
    for (const number of again) this.#wipeOne(number);
    const pages = Buffer.allocUnsafe(PAGES_PER_READ * this.#pageBytes);
    for (let first = from; first <= this.#pages; first += PAGES_PER_READ) {
      if (first > from && performance.now() > until) return first;
      const bytes = fs.readSync(this.#file, pages, 0, pages.length, (first - 1) * this.#pageBytes);
      for (let at = 0; at + this.#pageBytes <= bytes; at += this.#pageBytes) {
        this.#wipePage(first + at / this.#pageBytes, pages.subarray(at, at + this.#pageBytes));
      }
    }
    return undefined;
  }

  #wipeOne(number: PageNumber): void {
    if (number < 1 || number > this.#pages) return;
    const page = Buffer.allocUnsafe(this.#pageBytes);
    fs.readSync(this.#file, page, 0, page.length, (number - 1) * this.#pageBytes);
    this.#wipePage(number, page);
  }

  #wipePage(number: PageNumber, page: Buffer): void {
    if (number === this.#lockPage || this.#isPointerMap(number)) return;
    if (this.#free[number] !== 0) return this.#clear(number, page, this.#free[number] === LIST ? listEnd(page) : 0);
    const tree = readTreePage(page, number === 1 ? FILE_HEAD_BYTES : 0, this.#usableBytes);
    for (const [begin, end] of tree?.unused ?? []) this.#clear(number, page, begin, end);
    for (const chain of tree?.chains ?? []) this.#wipeEnd(chain);
  }

  get #lockPage(): PageNumber {
    return LOCK_BYTE / this.#pageBytes + 1;
  }

  /** A pointer map holds no content, but can look like a B-tree page. Each precedes the pages that it describes. */
  #isPointerMap(number: PageNumber): boolean {
    if (!this.#hasPointerMaps || number < 2) return false;
    const first = number - ((number - 2) % (Math.floor(this.#usableBytes / POINTER_MAP_ENTRY_BYTES) + 1));
    return number === (first === this.#lockPage ? first + 1 : first);
  }

  /** Scrubs the unused tail of the last page of an overflow chain. */
  #wipeEnd({ firstPage, bytes }: Chain): void {
    const each = this.#usableBytes - NUMBER_BYTES;
    let number = firstPage;
    let rest = bytes;
    for (; rest > each; rest -= each) number = this.#readNumber(number);
    if (number < 1 || number > this.#pages || this.#free[number] !== 0) return;
    const page = Buffer.allocUnsafe(this.#pageBytes);
    fs.readSync(this.#file, page, 0, page.length, (number - 1) * this.#pageBytes);
    if (page.readUInt32BE(0) === 0) this.#clear(number, page, NUMBER_BYTES + rest);
  }

  #clear(number: PageNumber, page: Buffer, begin: number, end: number = this.#usableBytes): void {
    if (ZEROS.compare(page, begin, end, 0, end - begin) === 0) return;
    fs.writeSync(this.#file, ZEROS, 0, end - begin, (number - 1) * this.#pageBytes + begin);
  }

  /** Reads the freelist: a chain of trunk pages, each of which lists free leaf pages. */
  #readFree(head: Buffer): FreePages {
    const free = new Uint8Array(this.#pages + 1);
    // Pages beyond the size in the header are left from shrinking. That size is valid if two counters are equal.
    const size = head.readUInt32BE(28);
    if (size > 0 && head.readUInt32BE(24) === head.readUInt32BE(92)) free.fill(EMPTY, size + 1);
    const page = Buffer.allocUnsafe(this.#pageBytes);
    for (let list = head.readUInt32BE(32); list >= 1 && list <= this.#pages && free[list] === 0;) {
      fs.readSync(this.#file, page, 0, page.length, (list - 1) * this.#pageBytes);
      free[list] = LIST;
      for (let at = LIST_HEAD_BYTES; at < listEnd(page); at += NUMBER_BYTES) free[page.readUInt32BE(at)] = EMPTY;
      list = page.readUInt32BE(0);
    }
    return free;
  }

  /** Reads the first four bytes of a page. In an overflow chain they point to the next page. */
  #readNumber(number: PageNumber): PageNumber {
    if (number < 1) return 0;
    fs.readSync(this.#file, this.#number, 0, NUMBER_BYTES, (number - 1) * this.#pageBytes);
    return this.#number.readUInt32BE(0);
  }
}

const LOG_HEAD_BYTES = 32;
const FRAME_HEAD_BYTES = 24;

/** The numbers of the pages in a write-ahead log. */
export function pagesOfLog(log: string): Set<PageNumber> {
  const pages = new Set<PageNumber>();
  using cleanup = new DisposableStack();
  const file = cleanup.adopt(fs.openSync(log, "r"), fs.closeSync);
  const { size } = fs.fstatSync(file);
  const head = Buffer.alloc(LOG_HEAD_BYTES);
  fs.readSync(file, head, 0, LOG_HEAD_BYTES, 0);
  const each = FRAME_HEAD_BYTES + head.readUInt32BE(8);
  for (let at = LOG_HEAD_BYTES; at + each <= size; at += each) {
    fs.readSync(file, head, 0, NUMBER_BYTES, at);
    pages.add(head.readUInt32BE(0));
  }
  return pages;
}

/** The two kinds of free page: a freelist trunk, which lists others, and a leaf, which holds nothing. */
const LIST = 1;
const EMPTY = 2;
const LIST_HEAD_BYTES = 8;

function listEnd(page: Buffer): number {
  return Math.min(page.length, LIST_HEAD_BYTES + page.readUInt32BE(4) * NUMBER_BYTES);
}
