/** The optional last field of `hello` and `neighbour`. */
import type { Encoder } from "./encode-fields.ts";
import { raw, uint } from "./encode-fields.ts";
import type { Reader } from "./reader.ts";

/** The byte that introduces the field. Other trailing bytes belong to a later version. */
const TAG = 8;
const SUM_BYTES = 16;

export function encodeRevocations(encoder: Encoder, sum: Uint8Array | undefined): void {
  if (sum === undefined) return;
  uint(encoder, TAG);
  raw(encoder, sum);
}

export function decodeRevocations(reader: Reader): { readonly revocations?: Uint8Array } {
  return reader.remaining > SUM_BYTES && reader.byte() === TAG ? { revocations: reader.take(SUM_BYTES).slice() } : {};
}
