/**
 * A strict decoder for untrusted client bytes. Unlike lib0's decoder, it accepts only the shortest encoding of a
 * number. Otherwise a frame could pass a check of its first bytes and still mean something else.
 */
import { YarrowError } from "@yarrow/protocol";
import * as string from "lib0/string";

const LAST_GROUP = 0x80;
/** The number of 7-bit groups in 2^53 - 1. */
const GROUPS_MAX = 8;

export function invalidFrame(detail: string): YarrowError {
  return new YarrowError("YARROW_FRAME_INVALID", detail);
}

/** Every method throws a YarrowError with YARROW_FRAME_INVALID if the bytes are malformed. */
export class FrameReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  /** Reads an unsigned integer up to 2^53 - 1: seven bits per byte, low bits first, in the shortest form. */
  varUint(): number {
    let value = 0;
    let unit = 1;
    for (let group = 0; group < GROUPS_MAX; group++) {
      const byte = this.#bytes[this.#at];
      if (byte === undefined) throw invalidFrame("number cut short");
      this.#at += 1;
      value += (byte % LAST_GROUP) * unit;
      unit *= LAST_GROUP;
      if (byte < LAST_GROUP) {
        if (byte === 0 && group > 0) throw invalidFrame("number not in its shortest form");
        if (value > Number.MAX_SAFE_INTEGER) throw invalidFrame("number too large");
        return value;
      }
    }
    throw invalidFrame("number too large");
  }

  /** Reads length-prefixed bytes. Returns a view, not a copy. */
  varBytes(): Uint8Array {
    const length = this.skipVarBytes();
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  /** Returns the number of bytes skipped after the length. */
  skipVarBytes(): number {
    const length = this.varUint();
    if (length > this.remaining) throw invalidFrame("bytes cut short");
    this.#at += length;
    return length;
  }

  byte(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw invalidFrame("cut short");
    this.#at += 1;
    return byte;
  }
}

/** Returns undefined if the bytes are not valid UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return string.decodeUtf8(bytes);
  } catch {
    return undefined;
  }
}
