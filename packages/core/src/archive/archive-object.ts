/**
 * The binary format of archive objects: sorted rows in separately compressed blocks, followed by an index and a
 * trailer. Reading one document takes only the end of the object and one block.
 *
 * Blocks are columnar (all names, then all numbers, then all updates), because similar values compress best together.
 *
 *   object  = block* index trailer
 *   index   = rows, blocks, { first key (8 bytes), length, checksum (4 bytes) }*     numbers as LEB128
 *   trailer = length of the index (4 bytes), its checksum (4 bytes), "YARROWA1"
 */
import zlib from "node:zlib";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { toHex } from "@yarrow/protocol";
import type { DocumentKey } from "@yarrow/protocol";
import { keyOf } from "./archive-row.ts";
import type { ArchiveRow } from "./archive-row.ts";
import { DamagedObjectError } from "./object-errors.ts";
import { checksumOf } from "../store/damage/checksum.ts";

export interface Block {
  /** The key of the block's first row. The previous block may end with rows of the same document. */
  readonly firstKey: DocumentKey;
  readonly from: number;
  readonly to: number;
  readonly checksum: number;
}

export interface ObjectIndex {
  /** The size of the whole object. */
  readonly bytes: number;
  readonly rows: number;
  readonly blocks: readonly Block[];
}

export type PackedRows = () => ArchiveRow[];

const NOTHING = new Uint8Array(0);
const MAGIC = "YARROWA1";
const TRAILER_BYTES = 8 + MAGIC.length;
const KEY_BYTES = 8;
/** The minimum uncompressed block size. Lower: reading one document fetches less, but compression gets worse. */
const BLOCK_BYTES_MIN = 4 * 1024;
/** The Brotli quality. Above this, each percent saved doubles the time. */
const QUALITY = 5;

/** `rows` must be sorted and not empty. */
export function encodeObject(rows: readonly ArchiveRow[]): Uint8Array {
  const parts: Uint8Array[] = [];
  const blocks = encoding.createEncoder();
  // Reading a document fetches the index and one block. The total is smallest when the two are about the same size.
  const blockBytes = Math.max(BLOCK_BYTES_MIN, 8 * Math.sqrt(rows.reduce((sum, row) => sum + sizeOf(row), 0)));
  let count = 0;
  for (let from = 0; from < rows.length; count++) {
    let to = from;
    for (let bytes = 0; to < rows.length && bytes < blockBytes; to++) bytes += sizeOf(rows[to]!);
    const block = compress(encodeBlock(rows.slice(from, to)));
    parts.push(block);
    encoding.writeUint8Array(blocks, Buffer.from(rows[from]!.key, "hex"));
    encoding.writeVarUint(blocks, block.length);
    encoding.writeUint32(blocks, checksumOf(block, 0));
    from = to;
  }
  const head = encoding.createEncoder();
  encoding.writeVarUint(head, rows.length);
  encoding.writeVarUint(head, count);
  const index = Buffer.concat([encoding.toUint8Array(head), encoding.toUint8Array(blocks)]);
  const trailer = Buffer.alloc(TRAILER_BYTES);
  trailer.writeUInt32LE(index.length, 0);
  trailer.writeUInt32LE(checksumOf(index, 0), 4);
  trailer.write(MAGIC, 8, "latin1");
  return Buffer.concat([...parts, index, trailer]);
}

/** The approximate uncompressed size of a row. */
export function sizeOf({ name, fence, update }: ArchiveRow): number {
  return name.length + fence.length + update.length + 8;
}

/**
 * Estimates how many trailing bytes contain the index. The estimate is too low if rows compressed more than eightfold.
 */
export function likelyEndBytes(bytes: number): number {
  return TRAILER_BYTES + Math.ceil(5 * Math.sqrt(bytes));
}

/**
 * Parses the index from the last bytes of an object. If they are too few, returns the number of bytes needed. Errors:
 * YARROW_ARCHIVE_DAMAGED.
 */
export function readIndex(object: string, bytes: number, end: Uint8Array): ObjectIndex | number {
  const tail = Buffer.from(end.buffer, end.byteOffset, end.byteLength);
  const at = tail.length - TRAILER_BYTES;
  if (at < 0 || tail.toString("latin1", at + 8) !== MAGIC)
    throw new DamagedObjectError(object, "its trailer is missing");
  const length = tail.readUInt32LE(at);
  if (length + TRAILER_BYTES > bytes) throw new DamagedObjectError(object, "its index is larger than the object");
  if (length > at) return length + TRAILER_BYTES;
  const index = tail.subarray(at - length, at);
  if (checksumOf(index, 0) !== tail.readUInt32LE(at + 4))
    throw new DamagedObjectError(object, "its index has a wrong checksum");
  const decoder = decoding.createDecoder(index);
  const rows = decoding.readVarUint(decoder);
  const count = decoding.readVarUint(decoder);
  const blocks: Block[] = [];
  for (let from = 0; blocks.length < count;) {
    const firstKey = toHex(decoding.readUint8Array(decoder, KEY_BYTES)) as DocumentKey;
    const to = from + decoding.readVarUint(decoder);
    blocks.push({ firstKey, from, to, checksum: decoding.readUint32(decoder) });
    from = to;
  }
  return { bytes: (blocks.at(-1)?.to ?? 0) + length + TRAILER_BYTES, rows, blocks };
}

/**
 * Verifies a block's checksum now, and returns a function that decompresses it later, because rows take far more
 * memory. Errors: YARROW_ARCHIVE_DAMAGED.
 */
export function readBlock(object: string, block: Block, bytes: Uint8Array): PackedRows {
  if (checksumOf(bytes, 0) !== block.checksum) {
    throw new DamagedObjectError(object, `bytes ${block.from} to ${block.to} have a wrong checksum`);
  }
  return () => decodeBlock(zlib.brotliDecompressSync(bytes));
}

function encodeBlock(rows: readonly ArchiveRow[]): Uint8Array {
  const startMs = rows.reduce((least, { arrivedMs }) => Math.min(least, arrivedMs), Infinity);
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, rows.length);
  encoding.writeVarUint(encoder, startMs);
  let before = "";
  for (const { name } of rows) {
    encoding.writeVarString(encoder, name === before ? "" : name);
    before = name;
  }
  for (const { incarnation } of rows) encoding.writeVarUint(encoder, incarnation);
  for (const { arrivedMs } of rows) encoding.writeVarUint(encoder, arrivedMs - startMs);
  for (const { fence } of rows) encoding.writeVarUint8Array(encoder, fence);
  for (const { update } of rows) encoding.writeVarUint(encoder, update.length);
  for (const { update } of rows) encoding.writeUint8Array(encoder, update);
  return encoding.toUint8Array(encoder);
}

function decodeBlock(bytes: Buffer): ArchiveRow[] {
  const decoder = decoding.createDecoder(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  const count = decoding.readVarUint(decoder);
  const startMs = decoding.readVarUint(decoder);
  const each = <T>(read: () => T): T[] => Array.from({ length: count }, read);
  const names = each(() => decoding.readVarString(decoder));
  const incarnations = each(() => decoding.readVarUint(decoder));
  const times = each(() => decoding.readVarUint(decoder));
  const fences = each(() => readBytes(decoder, decoding.readVarUint(decoder)));
  const lengths = each(() => decoding.readVarUint(decoder));
  let [name, key] = ["", "" as DocumentKey];
  return names.map((next, i) => {
    if (next !== "") [name, key] = [next, keyOf(next)];
    const [incarnation, arrivedMs] = [incarnations[i]!, startMs + times[i]!];
    return { key, name, incarnation, arrivedMs, fence: fences[i]!, update: readBytes(decoder, lengths[i]!) };
  });
}

/** Most rows have no fence and many have no update, so they share one empty array. */
function readBytes(decoder: decoding.Decoder, length: number): Uint8Array {
  return length === 0 ? NOTHING : decoding.readUint8Array(decoder, length);
}

function compress(bytes: Uint8Array): Uint8Array {
  const params = {
    [zlib.constants.BROTLI_PARAM_QUALITY]: QUALITY,
    [zlib.constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  };
  return zlib.brotliCompressSync(bytes, { params });
}
