/**
 * A bounds-checked reader for untrusted bytes. Numbers must be in their shortest form, so each value has exactly one
 * encoding and cannot evade a check. Malformed input throws YARROW_FRAME_INVALID.
 */
import * as string from "lib0/string";
import { YarrowError } from "./error.ts";

export class Reader {
  readonly bytes: Uint8Array;
  position: number;
  readonly end: number;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    this.bytes = bytes;
    this.position = start;
    this.end = end;
  }

  get remaining(): number {
    return this.end - this.position;
  }

  fail(what: string): never {
    throw new YarrowError("YARROW_FRAME_INVALID", `invalid frame: ${what} at byte ${this.position}`);
  }

  byte(): number {
    if (this.position >= this.end) this.fail("unexpected end");
    return this.bytes[this.position++]!;
  }

  /** Reads an unsigned integer up to 2^53 - 1: seven bits per byte, low bits first, in the shortest form. */
  varUint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 8; i++) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (i > 0 && byte === 0) this.fail("number not in shortest form");
        if (value > Number.MAX_SAFE_INTEGER) this.fail("number too large");
        return value;
      }
      scale *= 128;
    }
    return this.fail("number too long");
  }

  /**
   * Reads the length of a list whose items take at least `bytesEach` bytes, so a short frame cannot announce a long
   * list.
   */
  count(bytesEach: number, max = Number.MAX_SAFE_INTEGER): number {
    const count = this.varUint();
    if (count > max) this.fail(`count ${count} over the limit ${max}`);
    if (count * bytesEach > this.remaining) this.fail(`count ${count} beyond the end`);
    return count;
  }

  /** A view of the next `length` bytes; shares memory with the frame. */
  take(length: number): Uint8Array {
    if (length > this.remaining) this.fail("unexpected end");
    const view = this.bytes.subarray(this.position, this.position + length);
    this.position += length;
    return view;
  }

  /** Length-prefixed bytes; a view that shares memory with the frame. */
  blob(max: number): Uint8Array {
    const length = this.varUint();
    if (length > max) this.fail(`length ${length} over the limit ${max}`);
    return this.take(length);
  }

  /** Length-prefixed UTF-8. */
  text(bytesMax: number): string {
    const bytes = this.blob(bytesMax);
    try {
      return string.decodeUtf8(bytes);
    } catch {
      return this.fail("text is not UTF-8");
    }
  }

  /** `length` bytes as lowercase hex. */
  hex(length: number): string {
    return toHex(this.take(length));
  }

  finish(): void {
    if (this.position !== this.end) this.fail(`${this.remaining} bytes left over`);
  }
}

const HEX = Array.from({ length: 256 }, (_, value) => value.toString(16).padStart(2, "0"));

/** A string that is built by appending takes 32 bytes for each piece until it is joined, so long ones are cut up. */
const HEX_SLICE_BYTES = 4_096;

/** The client bundles this file, and Safari 16.4 and React Native lack `Uint8Array.prototype.toHex`. */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length > HEX_SLICE_BYTES) {
    const slices: string[] = [];
    for (let at = 0; at < bytes.length; at += HEX_SLICE_BYTES)
      slices.push(Array.from(bytes.subarray(at, at + HEX_SLICE_BYTES), (byte) => HEX[byte]).join(""));
    return slices.join("");
  }
  let hex = "";
  for (let i = 0; i < bytes.length; i++) hex += HEX[bytes[i]!];
  return hex;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Converts lowercase hex digits to bytes. For an id, `Uint8Array.fromHex` takes several times as long. */
export function fromHex(hex: string): Uint8Array {
  const bytes = new Uint8Array(hex.length >> 1);
  for (let i = 0; i < bytes.length; i++) bytes[i] = (digit(hex, 2 * i) << 4) | digit(hex, 2 * i + 1);
  return bytes;
}

function digit(hex: string, at: number): number {
  const code = hex.charCodeAt(at);
  return code >= 97 ? code - 87 : code - 48;
}
