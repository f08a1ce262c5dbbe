/** Encoders for the fields that several messages share. The counterpart is `decode-fields.ts`. */
import * as encoding from "lib0/encoding";

export type Encoder = encoding.Encoder;

/** Writes an optional number: 0 for undefined, otherwise the number plus one. */
export function maybe(encoder: Encoder, value: number | undefined): void {
  uint(encoder, value === undefined ? 0 : value + 1);
}

export function uint(encoder: Encoder, value: number): void {
  encoding.writeVarUint(encoder, value);
}

export function raw(encoder: Encoder, bytes: Uint8Array): void {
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
  encoding.writeVarString(encoder, value);
}

export function list<T>(encoder: Encoder, items: readonly T[], encodeItem: (encoder: Encoder, item: T) => void): void {
  encoding.writeVarUint(encoder, items.length);
  for (const item of items) encodeItem(encoder, item);
}
