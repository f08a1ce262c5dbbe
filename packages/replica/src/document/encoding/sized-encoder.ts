/**
 * Encoders for output whose size is roughly known. A plain encoder collects chunks and copies them once more at the end,
 * and each such copy of a large document stays in memory until the next garbage collection.
 */
import * as encoding from "lib0/encoding";

/** Enough for a section's count of structs, client and clock, unless they are unusually large. */
const SECTION_HEADER_BYTES = 16;

/** An encoder for this many bytes, and the headers of this many sections. It still grows if it has to. */
export function createSizedEncoder(bytes: number, sections: number): encoding.Encoder {
  const encoder = encoding.createEncoder();
  const capacity = bytes + SECTION_HEADER_BYTES * (sections + 1);
  if (capacity > encoder.cbuf.length) encoder.cbuf = new Uint8Array(capacity);
  return encoder;
}

/** What has been written, without a copy unless the encoder has grown. */
export function writtenBytes(encoder: encoding.Encoder): Uint8Array {
  return encoder.bufs.length === 0 ? encoder.cbuf.subarray(0, encoder.cpos) : encoding.toUint8Array(encoder);
}
