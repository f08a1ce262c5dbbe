/** Encoders for the fields that several messages share. The counterpart is `decode-fields.ts`. */
import * as encoding from "lib0/encoding";

export type Encoder = encoding.Encoder;

/** A field of this size is not copied into the encoder, which would allocate three times as much for it. */
const BORROWED_BYTES_MIN = 4_096;
/** The first buffer for the fields after such a one. */
const FOLLOWING_BYTES = 256;
/** No length prefix is longer. */
const PREFIX_BYTES = 8;

/** Writes an optional number: 0 for undefined, otherwise the number plus one. */
export function maybe(encoder: Encoder, value: number | undefined): void {
  uint(encoder, value === undefined ? 0 : value + 1);
}

export function uint(encoder: Encoder, value: number): void {
  encoding.writeVarUint(encoder, value);
}

/** The bytes must not change until the encoder's result has been taken. */
export function raw(encoder: Encoder, bytes: Uint8Array): void {
  if (bytes.length >= BORROWED_BYTES_MIN) return borrow(encoder, bytes);
  // lib0 takes a subarray, which makes V8 move a small array, such as an id, to a buffer outside its heap.
  if (encoder.cpos + bytes.length > encoder.cbuf.length) return encoding.writeUint8Array(encoder, bytes);
  encoder.cbuf.set(bytes, encoder.cpos);
  encoder.cpos += bytes.length;
}

export function blob(encoder: Encoder, bytes: Uint8Array): void {
  uint(encoder, bytes.length);
  raw(encoder, bytes);
}

export function text(encoder: Encoder, value: string): void {
  if (!tryAscii(encoder, value)) encoding.writeVarString(encoder, value);
}

export function list<T>(encoder: Encoder, items: readonly T[], encodeItem: (encoder: Encoder, item: T) => void): void {
  encoding.writeVarUint(encoder, items.length);
  for (const item of items) encodeItem(encoder, item);
}

function borrow(encoder: Encoder, bytes: Uint8Array): void {
  encoder.bufs.push(encoder.cbuf.subarray(0, encoder.cpos), bytes);
  encoder.cbuf = new Uint8Array(FOLLOWING_BYTES);
  encoder.cpos = 0;
}

/** Writes the text if it is ASCII and fits into the current buffer, as most names and awareness states do. */
function tryAscii(encoder: Encoder, value: string): boolean {
  const { cbuf, cpos } = encoder;
  const { length } = value;
  if (cpos + PREFIX_BYTES + length > cbuf.length) return false;
  uint(encoder, length);
  const start = encoder.cpos;
  let bits = 0;
  for (let at = 0; at < length; at++) bits |= cbuf[start + at] = value.charCodeAt(at);
  encoder.cpos = bits < 0x80 ? start + length : cpos;
  return bits < 0x80;
}
