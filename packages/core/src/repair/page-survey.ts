/**
 * Finds the pages of a damaged database that are in use, and reads their records.
 *
 * Following the trees is not enough. The leaves below a damaged or stale inner page are still in the file, and a stale
 * inner page can point to free pages, which keep old rows with valid checksums. So three witnesses vote on each page:
 * the trees, the freelist and the pointer map. A damaged witness abstains, and a stale one is outvoted. A tie counts as
 * in use, because later steps discard outdated rows, while a row that is left out may be the only copy.
 */
import { INNER_TABLE } from "../store/scrubbing/tree-page.ts";
import { isFileHead } from "./page-file.ts";
import type { PageFile } from "./page-file.ts";
import { readNode, RecordReader } from "./page-records.ts";
import type { StoredRecord } from "./page-records.ts";

export const SCHEMA = "sqlite_schema";
const NUMBER_BYTES = 4;
/** Fields of the file header. */
const FIRST_TRUNK_AT = 32;
const FREE_PAGES_AT = 36;
/** The offset of SQLite's lock byte. The page that contains it is never used. */
const LOCK_BYTE = 2 ** 30;
const MAP_ENTRY_BYTES = 5;
const MAP_ROOT = 1;
const MAP_FREE = 2;
const MAP_TYPE_MAX = 5;

/** Returns the names of the trees that can hold such a record, or none if it is not valid. */
type Take = (record: StoredRecord, page: number) => readonly string[];

export class PageSurvey {
  readonly #file: PageFile;
  readonly #reader: RecordReader;
  readonly #bytes: Buffer;
  /** The pages that the trees reach, in the order of their keys. */
  readonly #reached: number[] = [];
  /** For each page, its index in `#trees` plus one, or 0 if no tree reaches it. */
  readonly #treeOf: Uint8Array;
  readonly #trees: string[] = [];
  readonly #broken = new Set<string>();
  /** For each page, the votes of the freelist and the pointer map: 1 for in use and -1 for free. */
  readonly #votes: Int8Array;
  /** Whether a page was unreadable, or the witnesses disagreed. Final once the records have been read. */
  isDamaged = false;

  constructor(file: PageFile) {
    this.#file = file;
    this.#reader = new RecordReader(file);
    this.#bytes = Buffer.alloc(file.pageBytes);
    this.#treeOf = new Uint8Array(file.pages + 1);
    this.#votes = new Int8Array(file.pages + 1);
    this.#walk(SCHEMA, 1);
    for (const [name, root] of this.#readRoots()) this.#walk(name, root);
    this.#askFreelist(this.#askPointerMaps());
  }

  /** An upper bound on the space that the rows take. */
  get usedBytes(): number {
    const pages = this.#votes.reduce((count, votes) => count + (votes >= 0 ? 1 : 0), 0);
    return pages * this.#file.pageBytes;
  }

  /** Whether every page of a table or index was readable. Final once the records have been read. */
  isIntact(name: string): boolean {
    return this.#trees.includes(name) && !this.#broken.has(name);
  }

  /** Calls `take` for each record on a page in use. */
  readRecords(take: Take): void {
    const unreached = this.#broken.size > 0 ? 0 : -1;
    for (const page of this.#reached) {
      if (this.#votes[page]! + 1 >= 0) this.#readPage(page, take);
      else this.#break(page);
    }
    for (let page = 1; page <= this.#file.pages; page++) {
      if (this.#treeOf[page] !== 0 || this.#reader.isOverflow(page) || this.#votes[page]! + unreached < 0) continue;
      if (this.#readPage(page, take)) this.isDamaged = true;
    }
  }

  /** Returns false if it is not a B-tree page. */
  #readPage(page: number, take: Take): boolean {
    const node = this.#file.read(page, this.#bytes) ? readNode(this.#bytes, page) : undefined;
    if (node === undefined || node.type === INNER_TABLE) return node !== undefined;
    const tree = this.#trees[this.#treeOf[page]! - 1] ?? "";
    for (const cell of node.cells) {
      const record = this.#reader.read(this.#bytes, node.type, cell);
      if (record === undefined || !take(record, page).includes(tree)) this.#break(page);
    }
    return true;
  }

  #break(page: number): void {
    this.isDamaged = true;
    const tree = this.#trees[this.#treeOf[page]! - 1];
    if (tree !== undefined) this.#broken.add(tree);
  }

  /** Visits each page at most once, so that no cycle can hold it up. */
  #walk(name: string, root: number): void {
    const tree = this.#trees.push(name);
    for (const stack = [root]; stack.length > 0;) {
      const page = stack.pop()!;
      const isNew = this.#treeOf[page] === 0 && this.#file.read(page, this.#bytes);
      const node = isNew ? readNode(this.#bytes, page) : undefined;
      const children = node?.children.filter((child) => this.#treeOf[child] === 0) ?? [];
      if (children.length !== node?.children.length || stack.length > this.#file.pages) {
        this.isDamaged = true;
        this.#broken.add(name);
      }
      if (node === undefined) continue;
      this.#treeOf[page] = tree;
      this.#reached.push(page);
      if (stack.length <= this.#file.pages) stack.push(...children.toReversed());
    }
  }

  #readRoots(): Map<string, number> {
    const roots = new Map<string, number>();
    for (const page of this.#reached) {
      this.#readPage(page, ({ shape, values: [, name, , root] }) => {
        if (!shape.startsWith("table ttti") || roots.size >= TREES_MAX) return [];
        roots.set(name as string, root as number);
        return [SCHEMA];
      });
    }
    if (roots.size === 0) this.#break(1);
    return roots;
  }

  /** Returns whether all of them were readable. A file without incremental vacuum has none. */
  #askPointerMaps(): boolean {
    const { pages, pageBytes } = this.#file;
    const bytes = this.#bytes;
    const entries = Math.floor(pageBytes / MAP_ENTRY_BYTES);
    let isComplete = true;
    for (let first = 2; first <= pages; first += entries + 1) {
      const map = first === LOCK_BYTE / pageBytes + 1 ? first + 1 : first;
      const count = Math.min(first + entries, pages) - map;
      const types = this.#file.read(map, bytes) ? readMapTypes(bytes, count) : undefined;
      isComplete &&= types !== undefined;
      for (const [index, type] of types?.entries() ?? []) {
        if (type !== 0) this.#votes[map + 1 + index] = type === MAP_FREE ? -1 : 1;
      }
    }
    return isComplete;
  }

  #askFreelist(hasMaps: boolean): void {
    const { pages, log } = this.#file;
    const bytes = this.#bytes;
    const listed = new Uint8Array(pages + 1);
    const hasHead = this.#file.read(1, bytes) && isFileHead(bytes);
    let missing = hasHead ? bytes.readUInt32BE(FREE_PAGES_AT) : Number.NaN;
    for (let trunk = hasHead ? bytes.readUInt32BE(FIRST_TRUNK_AT) : 0; listed[trunk] === 0;) {
      const leaves = this.#readTrunk(trunk);
      if (leaves === undefined) break;
      for (const page of [trunk, ...leaves]) listed[page] = 1;
      missing -= 1 + leaves.length;
      trunk = bytes.readUInt32BE(0);
    }
    // The trunks after a break in the chain are recognized by their form, if no other witness is left.
    const searched = missing === 0 || hasMaps ? 0 : pages;
    for (let page = 2; page <= searched; page++) {
      if (this.#treeOf[page] === 0 && this.#votes[page] === 0)
        for (const leaf of this.#readTrunk(page) ?? []) listed[leaf] = 1;
    }
    // A file is cut to the size of its last commit only at the next checkpoint.
    if (log.pages > 0) listed.fill(1, log.pages + 1);
    for (let page = 1; page <= pages; page++) this.#votes[page]! += listed[page] === 1 ? -1 : missing === 0 ? 1 : 0;
  }

  /** The free pages that a trunk page of the freelist lists, or undefined if it is not one. */
  #readTrunk(page: number): number[] | undefined {
    const bytes = this.#bytes;
    if (!this.#file.read(page, bytes)) return undefined;
    const count = bytes.readUInt32BE(NUMBER_BYTES);
    if (bytes.readUInt32BE(0) >= PAGES_MAX || count > bytes.length / NUMBER_BYTES - 2) return undefined;
    const leaves = Array.from({ length: count }, (_, index) => bytes.readUInt32BE((index + 2) * NUMBER_BYTES));
    return leaves.every((leaf) => leaf > 2 && leaf < PAGES_MAX) && new Set(leaves).size === count ? leaves : undefined;
  }
}

/** The schema has about twenty tables and indexes. */
const TREES_MAX = 200;
/** A higher number, which would be that of a file of 128 GiB, begins with the same byte as a B-tree page. */
const PAGES_MAX = 2 ** 25;

/** The type of each page that a pointer map describes, 0 if it has none, or undefined if the page is not such a map. */
function readMapTypes(bytes: Buffer, count: number): number[] | undefined {
  const types: number[] = [];
  for (let at = 0; types.length < count; at += MAP_ENTRY_BYTES) {
    const [type, parent] = [bytes[at]!, bytes.readUInt32BE(at + 1)];
    const hasParent = type > MAP_FREE;
    if (type > MAP_TYPE_MAX || hasParent !== parent > 0 || parent >= PAGES_MAX) return undefined;
    types.push(type);
  }
  return types.some((type) => type >= MAP_ROOT) ? types : undefined;
}
