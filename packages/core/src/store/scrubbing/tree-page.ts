/**
 * Parses an SQLite B-tree page to find its unused bytes, following https://www.sqlite.org/fileformat2.html. Deleted
 * rows remain there until something overwrites them.
 */

/** A byte range whose end is exclusive. */
type Range = readonly [from: number, to: number];

/** The overflow pages that hold the rest of a large cell. */
export interface Chain {
  readonly firstPage: number;
  readonly bytes: number;
}

export interface TreePage {
  readonly unused: readonly Range[];
  readonly chains: readonly Chain[];
}

export const INNER_INDEX = 2;
export const INNER_TABLE = 5;
export const LEAF_INDEX = 10;
export const LEAF_TABLE = 13;

const NUMBER_BYTES = 4;
/** The header of a freeblock: the offset of the next freeblock and the size of this one. */
const BLOCK_HEAD_BYTES = 4;
const VARINT_BYTES_MAX = 9;

/**
 * Returns undefined if the page is not a well-formed B-tree page, in which case it must be left alone. `start` is the
 * offset of the page header, which on the first page follows the file header.
 */
export function readTreePage(page: Buffer, start: number, usableBytes: number): TreePage | undefined {
  const type = page[start];
  const isInner = type === INNER_INDEX || type === INNER_TABLE;
  if (!isInner && type !== LEAF_INDEX && type !== LEAF_TABLE) return undefined;
  const cells = page.readUInt16BE(start + 3);
  const places = start + (isInner ? 12 : 8);
  const gap: Range = [places + 2 * cells, page.readUInt16BE(start + 5) || 65_536];
  if (gap[0] > gap[1] || gap[1] > usableBytes) return undefined;
  const unused = [gap];
  for (let block = page.readUInt16BE(start + 1), end = gap[1]; block !== 0;) {
    if (block < end || block + BLOCK_HEAD_BYTES > usableBytes) return undefined;
    end = block + page.readUInt16BE(block + 2);
    if (end < block + BLOCK_HEAD_BYTES || end > usableBytes) return undefined;
    unused.push([block + BLOCK_HEAD_BYTES, end]);
    block = page.readUInt16BE(block);
  }
  const chains: Chain[] = [];
  if (type === INNER_TABLE) return { unused, chains };
  for (let index = 0; index < cells; index++) {
    const cell = page.readUInt16BE(places + 2 * index);
    if (cell < gap[1] || cell >= usableBytes) return undefined;
    const chain = readChain(page, type, cell, usableBytes);
    if (chain !== undefined) chains.push(chain);
  }
  return { unused, chains };
}

function readChain(page: Buffer, type: number, cell: number, usableBytes: number): Chain | undefined {
  const [payload, behind] = readVarint(page, type === INNER_INDEX ? cell + NUMBER_BYTES : cell);
  const here = localBytes(type, payload, usableBytes);
  if (here === payload) return undefined;
  const content = type === LEAF_TABLE ? readVarint(page, behind)[1] : behind;
  return { firstPage: page.readUInt32BE(content + here), bytes: payload - here };
}

/** How many bytes of a cell's payload are on the page itself. */
export function localBytes(type: number, payload: number, usableBytes: number): number {
  const most = type === LEAF_TABLE ? usableBytes - 35 : share(usableBytes, 64);
  if (payload <= most) return payload;
  const least = share(usableBytes, 32);
  const fitting = least + ((payload - least) % (usableBytes - NUMBER_BYTES));
  return fitting <= most ? fitting : least;
}

function share(usableBytes: number, of255: number): number {
  return Math.floor(((usableBytes - 12) * of255) / 255) - 23;
}

/** Returns the value and the offset after it. */
export function readVarint(page: Buffer, at: number): readonly [value: number, behind: number] {
  let value = 0;
  for (let index = 0; index < VARINT_BYTES_MAX - 1; index++) {
    const byte = page[at + index] ?? 0;
    value = value * 0x80 + (byte & 0x7f);
    if (byte < 0x80) return [value, at + index + 1];
  }
  return [value * 0x100 + (page[at + VARINT_BYTES_MAX - 1] ?? 0), at + VARINT_BYTES_MAX];
}
