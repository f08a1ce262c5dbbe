/** A bounds-checked binary reader for the framing that other servers store around updates. */
import { YarrowError } from "@yarrow/core/command";

export class StoredBytes {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  take(length: number): Buffer {
    if (length > this.#bytes.length - this.#at) {
      throw new YarrowError(
        "YARROW_UPDATE_INVALID",
        `the data is truncated in the field that starts at byte ${this.#at}`,
      );
    }
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }

  /**
   * Little-endian, as bincode writes lengths. A value too large for a number loses precision but still fails the bounds
   * check.
   */
  takeUint64(): number {
    return Number(this.take(8).readBigUInt64LE());
  }

  /** Reads lib0's `varUint8Array` or `varString`: a length with seven bits per byte, followed by that many bytes. */
  takeVarBytes(): Buffer {
    let length = 0;
    for (let place = 1; ; place *= 0x80) {
      const byte = this.take(1).readUInt8();
      length += (byte & 0x7f) * place;
      if (byte < 0x80) return this.take(length);
    }
  }
}
