/**
 * A strict reader for lib0's variable-length encodings. It accepts only the shortest form of a number, never reads past
 * the end, and rejects unsafe integers. A byte string therefore means the same here as in Yjs.
 */
import { YarrowError, type YarrowErrorCode } from "@yarrow/protocol";
import { CLIENT_ID_MAX, CLOCK_MAX } from "./update-limits.ts";

/** Place value of the eighth byte of a variable-length number; a ninth would exceed 53 bits. */
const LAST_PLACE = 2 ** 49;
/** From this length on, reading whole words is worth the cost of creating a DataView. */
const LONG_TEXT_BYTES = 128;

export class ByteReader {
  readonly bytes: Uint8Array;
  offset = 0;
  private readonly code: YarrowErrorCode;

  /** Every error from this reader has the given `code`. */
  constructor(bytes: Uint8Array, code: YarrowErrorCode) {
    this.bytes = bytes;
    this.code = code;
  }

  fail(reason: string): never {
    throw new YarrowError(this.code, `${reason} at byte ${this.offset} of ${this.bytes.length}`);
  }

  remaining(): number {
    return this.bytes.length - this.offset;
  }

  readByte(): number {
    if (this.offset >= this.bytes.length) this.fail("ends too early");
    return this.bytes[this.offset++] as number;
  }

  readVarUint(): number {
    const { bytes, offset } = this;
    if (offset >= bytes.length) this.fail("ends too early");
    const first = bytes[offset] as number;
    if (first < 0x80) {
      this.offset = offset + 1;
      return first;
    }
    // Nearly all clocks take two bytes at most, and need no floating-point arithmetic.
    const second = offset + 1 < bytes.length ? (bytes[offset + 1] as number) : 0;
    if (second === 0 || second >= 0x80) return this.readLongVarUint(first);
    this.offset = offset + 2;
    return (first & 0x7f) | (second << 7);
  }

  private readLongVarUint(first: number): number {
    const { bytes } = this;
    let offset = this.offset + 1;
    let byte: number;
    let value = first & 0x7f;
    for (let place = 0x80; ; place *= 0x80) {
      if (offset >= bytes.length) this.fail("ends too early");
      if (place > LAST_PLACE) this.fail("number too long");
      byte = bytes[offset++] as number;
      value += (byte & 0x7f) * place;
      if (byte < 0x80) break;
    }
    if (byte === 0) this.fail("number not in its shortest form");
    if (value > Number.MAX_SAFE_INTEGER) this.fail("number too large");
    this.offset = offset;
    return value;
  }

  /** lib0's signed form: the first byte holds 6 bits and the sign. */
  skipVarInt(): void {
    let byte = this.readByte();
    if (byte < 0x80) return;
    let value = byte & 0x3f;
    for (let place = 0x40; byte >= 0x80; place *= 0x80) {
      if (place > LAST_PLACE) this.fail("number too long");
      byte = this.readByte();
      value += (byte & 0x7f) * place;
    }
    if (byte === 0) this.fail("number not in its shortest form");
    if (value > Number.MAX_SAFE_INTEGER) this.fail("number too large");
  }

  readClient(): number {
    const client = this.readVarUint();
    if (client > CLIENT_ID_MAX) this.fail("client id too large");
    return client;
  }

  readClock(): number {
    const clock = this.readVarUint();
    if (clock > CLOCK_MAX) this.fail("clock too large");
    return clock;
  }

  /** Reads a count, and checks that the remaining bytes can hold that many elements of at least `bytesEach` bytes. */
  readCount(bytesEach: number, what: string): number {
    const count = this.readVarUint();
    if (count > this.remaining() / bytesEach) this.fail(`count of ${what} exceeds the remaining bytes`);
    return count;
  }

  skip(length: number): void {
    if (length > this.remaining()) this.fail("ends too early");
    this.offset += length;
  }

  /**
   * Skips a length-prefixed string, which must be valid UTF-8. Returns its length in UTF-16 units, as Yjs counts it.
   */
  skipText(bytesMax = Number.MAX_SAFE_INTEGER): number {
    const length = this.readVarUint();
    if (length > this.remaining()) this.fail("string length exceeds the remaining bytes");
    if (length > bytesMax) this.fail(`string of ${length} bytes exceeds ${bytesMax}`);
    return this.skipCharacters(length);
  }

  /** Like `skipText`, after the length prefix. The caller has checked that `length` bytes remain. */
  skipCharacters(length: number): number {
    const end = this.offset + length;
    let units = length >= LONG_TEXT_BYTES ? this.skipAsciiWords(end) : 0;
    while (this.offset < end) {
      // Try ASCII first: it makes up nearly all text.
      const { bytes, offset } = this;
      let at = offset;
      while (at < end && (bytes[at] as number) < 0x80) at++;
      units += at - offset;
      this.offset = at;
      if (at < end) units += this.skipWideCharacter(end);
    }
    return units;
  }

  /** Skips eight bytes at a time while all are ASCII. Returns the number of bytes skipped. */
  private skipAsciiWords(end: number): number {
    const { bytes, offset } = this;
    const words = new DataView(bytes.buffer, bytes.byteOffset, end);
    let at = offset;
    while (at + 8 <= end && ((words.getInt32(at, true) | words.getInt32(at + 4, true)) & 0x80808080) === 0) at += 8;
    this.offset = at;
    return at - offset;
  }

  /**
   * Unicode 15, table 3-7: well-formed UTF-8 byte sequences of two to four bytes. Returns the length in UTF-16 units.
   */
  private skipWideCharacter(end: number): number {
    const { bytes, offset } = this;
    const first = bytes[offset] as number;
    const size = first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : first < 0xf5 ? 4 : 0;
    if (size === 0 || offset + size > end) this.fail("not UTF-8");
    const second = bytes[offset + 1] as number;
    const low = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
    const high = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
    if (second < low || second > high) this.fail("not UTF-8");
    for (let index = 2; index < size; index++) {
      if (((bytes[offset + index] as number) & 0xc0) !== 0x80) this.fail("not UTF-8");
    }
    this.offset = offset + size;
    return size === 4 ? 2 : 1;
  }
}
