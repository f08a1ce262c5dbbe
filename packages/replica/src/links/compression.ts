/**
 * Compresses the fragments that one link sends. Each fragment uses the preceding bytes of its own message as the
 * dictionary. The small fragments of a slow line therefore shrink almost as much as a whole stream would, although
 * neither peer keeps a compressor's state. Two messages are never compressed together, so the length of a live edit
 * reveals nothing about another document.
 */

/** Raw DEFLATE with a preset dictionary, which the I/O layer provides. */
export interface Compression {
  deflate(bytes: Uint8Array, dictionary: Uint8Array): Uint8Array;
  /** Returns undefined if the data is invalid or inflates to more than `bytesMax`. */
  inflate(bytes: Uint8Array, dictionary: Uint8Array, bytesMax: number): Uint8Array | undefined;
}

/** The distance that DEFLATE can refer back. Part of the wire format. */
const DICTIONARY_BYTES = 32 * 1024;
/** Compressing a smaller message would save less than its acknowledgement costs. */
const DEFLATE_BYTES_MIN = 256;
/** A fragment is sent uncompressed unless it shrinks to this share. */
const DEFLATED_SHARE_MAX = 0.95;
/** Limits how far a fragment exceeds its intended size when the data suddenly stops shrinking. */
const EXPECTED_RATIO_MAX = 4;

export class Deflater {
  /** The factor by which the next fragment is expected to shrink. */
  ratio = 1;
  readonly #compression: Compression;
  readonly #isWorthwhile: () => boolean;
  /** The offset in the current message before which no further attempt is made. */
  #retryOffset = 0;

  constructor(compression: Compression, isWorthwhile: () => boolean) {
    this.#compression = compression;
    this.#isWorthwhile = isWorthwhile;
  }

  /** Returns undefined if this part of the message should be sent as it is. */
  deflate(message: Uint8Array, offset: number, length: number): Uint8Array | undefined {
    if (offset === 0) this.#retryOffset = 0;
    if (length < DEFLATE_BYTES_MIN) return undefined;
    this.ratio = 1;
    if (offset < this.#retryOffset || !this.#isWorthwhile()) return undefined;
    const bytes = this.#compression.deflate(message.subarray(offset, offset + length), dictionaryAt(message, offset));
    if (bytes.length > length * DEFLATED_SHARE_MAX) {
      // Photos and archives do not shrink, so the attempts back off exponentially.
      this.#retryOffset = 2 * (offset + length);
      return undefined;
    }
    this.ratio = Math.min(EXPECTED_RATIO_MAX, length / bytes.length);
    return bytes;
  }
}

export function dictionaryAt(message: Uint8Array, offset: number): Uint8Array {
  return message.subarray(Math.max(0, offset - DICTIONARY_BYTES), offset);
}
