/**
 * Decodes the records on a B-tree page whose bytes may be anything. Every offset and length is checked before it is
 * used, and the work for a whole file is linear in its size.
 */
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import {
  INNER_INDEX,
  INNER_TABLE,
  LEAF_INDEX,
  LEAF_TABLE,
  localBytes,
  readVarint,
} from "../store/scrubbing/tree-page.ts";
import { FILE_HEAD_BYTES } from "./page-file.ts";
import type { PageFile } from "./page-file.ts";

/** A longer record counts as damaged. Edits from several peers can take a document beyond its limit. */
const RECORD_BYTES_MAX = 4 * DOCUMENT_BYTES_MAX;
const COLUMNS_MAX = 16;
/** How many records may use one overflow page. It belongs to one, but stale copies of others may still point to it. */
const OVERFLOW_USES_MAX = 8;
const NUMBER_BYTES = 4;
/** The sizes of the serial types below 12. Types 7, 10 and 11 occur in no table. */
const INTEGER_BYTES = [0, 1, 2, 3, 4, 6, 8, undefined, 0, 0];

export type Value = null | number | string | Buffer;

export interface StoredRecord {
  /**
   * `table` or `index`, a space, and a letter for each column: null, integer, text or blob. The latter is also the form
   * of tables without row ids.
   */
  readonly shape: string;
  readonly rowid: number;
  /** Blobs are valid only until the next record is read. */
  readonly values: readonly Value[];
  /** Whether an overflow page is lost. The values that lay on overflow pages are then null. */
  readonly isCut: boolean;
}

export interface TreeNode {
  readonly type: number;
  /** The offsets of the cells. */
  readonly cells: readonly number[];
  /** Empty for a leaf. */
  readonly children: readonly number[];
}

/** Returns undefined unless the page has a valid B-tree header. */
export function readNode(bytes: Buffer, page: number): TreeNode | undefined {
  const start = page === 1 ? FILE_HEAD_BYTES : 0;
  const type = bytes[start]!;
  const isInner = type === INNER_INDEX || type === INNER_TABLE;
  if (!isInner && type !== LEAF_INDEX && type !== LEAF_TABLE) return undefined;
  const first = start + (isInner ? 12 : 8);
  const end = first + 2 * bytes.readUInt16BE(start + 3);
  const content = bytes.readUInt16BE(start + 5) || 65_536;
  if (end > content || content > bytes.length) return undefined;
  const cells: number[] = [];
  for (let at = first; at < end; at += 2) cells.push(bytes.readUInt16BE(at));
  if (!isInner) return { type, cells, children: [] };
  const children = cells.map((cell) => (cell + NUMBER_BYTES <= bytes.length ? bytes.readUInt32BE(cell) : 0));
  return { type, cells, children: [...children, bytes.readUInt32BE(start + 8)] };
}

export class RecordReader {
  readonly #file: PageFile;
  readonly #overflow: Buffer;
  readonly #uses: Uint8Array;
  #joined = Buffer.alloc(0);

  constructor(file: PageFile) {
    this.#file = file;
    this.#overflow = Buffer.alloc(file.pageBytes);
    this.#uses = new Uint8Array(file.pages + 1);
  }

  /** Whether a record that was read continues on the page. */
  isOverflow(page: number): boolean {
    return this.#uses[page]! > 0;
  }

  /** Reads a cell of any page but a table's inner one, which has no records. Returns undefined if it is malformed. */
  read(bytes: Buffer, type: number, cell: number): StoredRecord | undefined {
    const [length, behind] = readVarint(bytes, type === INNER_INDEX ? cell + NUMBER_BYTES : cell);
    const [rowid, start] = type === LEAF_TABLE ? readVarint(bytes, behind) : [0, behind];
    if (length > RECORD_BYTES_MAX || !Number.isSafeInteger(rowid)) return undefined;
    const end = start + localBytes(type, length, bytes.length);
    const isWhole = end - start === length;
    if (end + (isWhole ? 0 : NUMBER_BYTES) > bytes.length) return undefined;
    const local = bytes.subarray(start, end);
    const header = readHeader(local, length);
    if (header === undefined) return undefined;
    const payload = isWhole ? local : (this.#join(local, length, bytes.readUInt32BE(end)) ?? local);
    let at = header.length;
    let shape = type === LEAF_TABLE ? "table " : "index ";
    const values = header.types.map((serial) => {
      const from = at;
      at += bytesOf(serial)!;
      shape += serial === 0 ? "n" : serial < 12 ? "i" : serial % 2 === 0 ? "b" : "t";
      return at > payload.length ? null : readValue(payload, serial, from, at);
    });
    if (values.some((value) => typeof value === "number" && !Number.isSafeInteger(value))) return undefined;
    return { shape, rowid, values, isCut: payload.length < length };
  }

  #join(local: Buffer, length: number, firstPage: number): Buffer | undefined {
    const overflow = this.#overflow;
    if (length > this.#file.pages * overflow.length) return undefined;
    if (this.#joined.length < length) this.#joined = Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(length)));
    let at = local.copy(this.#joined);
    for (let page = firstPage; at < length; page = overflow.readUInt32BE(0)) {
      if (this.#uses[page] === OVERFLOW_USES_MAX || !this.#file.read(page, overflow)) return undefined;
      // A stale record may point to what is now a B-tree page, whose first bytes are no page number.
      if (overflow.readUInt32BE(0) > this.#file.pages) return undefined;
      this.#uses[page]!++;
      at += overflow.copy(this.#joined, at, NUMBER_BYTES, Math.min(overflow.length, NUMBER_BYTES + length - at));
    }
    return this.#joined.subarray(0, length);
  }
}

/** Returns undefined unless the sizes of the columns add up to the record's length. */
function readHeader(
  local: Buffer,
  recordBytes: number,
): { readonly length: number; readonly types: number[] } | undefined {
  const [length, first] = readVarint(local, 0);
  if (length > local.length) return undefined;
  const types: number[] = [];
  let total = length;
  for (let at = first; at < length;) {
    const [serial, behind] = readVarint(local, at);
    const bytes = bytesOf(serial);
    if (bytes === undefined || types.push(serial) > COLUMNS_MAX) return undefined;
    total += bytes;
    at = behind;
  }
  return total === recordBytes ? { length, types } : undefined;
}

function bytesOf(serial: number): number | undefined {
  return serial < 12 ? INTEGER_BYTES[serial] : Math.floor((serial - 12) / 2);
}

function readValue(payload: Buffer, serial: number, from: number, to: number): Value {
  if (serial >= 12) return serial % 2 === 0 ? payload.subarray(from, to) : payload.toString("utf8", from, to);
  if (serial === 0) return null;
  if (serial >= 8) return serial - 8;
  return serial === 6 ? Number(payload.readBigInt64BE(from)) : payload.readIntBE(from, to - from);
}
