/**
 * CRC-32 checksums for stored rows. SQLite has none of its own: in a trial with 400 single bit flips, most were
 * returned as wrong bytes without an error.
 *
 * The threat is bit rot, not an attacker, who could forge any checksum. CRC-32 ships with zlib and is fast (several
 * GB/s, about 0.2 µs for a short row). It detects every burst error of up to 32 bits and misses one in 2^32 other
 * errors. A cryptographic hash would cost ten times as much as inserting a short row.
 *
 * Each checksum is seeded with the numbers that identify its row (document, sequence and so on). This also detects
 * bytes that end up in the wrong row, and corruption of those numbers.
 */
import zlib from "node:zlib";

/** Mixes a number of up to 53 bits into a seed. It is a bijection of the seed, so earlier differences survive. */
export function mixSeed(seed: number, value: number): number {
  let mixed = Math.imul(seed ^ (value | 0), 0x9e3779b1);
  mixed ^= mixed >>> 15;
  mixed = Math.imul(mixed ^ ((value / 0x1_0000_0000) | 0), 0x85ebca6b);
  return mixed ^ (mixed >>> 13);
}

/** The 32-bit checksum of the bytes, seeded with the identity of their row. */
export function checksumOf(bytes: Uint8Array, seed: number): number {
  // A short array has no buffer until one is asked for. If Node.js 26 has to make it inside `crc32`, that allocation can
  // start a garbage collection which aborts the process.
  void bytes.buffer;
  return zlib.crc32(bytes, seed >>> 0);
}

/** Returns the bytes without copying them, or undefined if they fail the checksum. */
export function checked(bytes: Buffer, checksum: number, seed: number): Uint8Array | undefined {
  return checksumOf(bytes, seed) === checksum ? plain(bytes) : undefined;
}

/** A Uint8Array view of a Buffer. `Buffer.slice` shares memory, which code written for Uint8Array does not expect. */
export function plain(bytes: Buffer): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** The checksum seed for a row with a text key. */
export function textSeed(text: string): number {
  return zlib.crc32(text);
}
