/** The optional last field of `broadcast`. */
import type { Encoder } from "./encode-fields.ts";
import { raw, uint } from "./encode-fields.ts";
import { fromHex } from "./reader.ts";
import type { Reader } from "./reader.ts";

/** The byte that introduces the field. Other trailing bytes belong to a later version. */
const TAG = 8;
const FINGERPRINT_BYTES = 16;

export function encodeMadeOn(encoder: Encoder, fingerprint: string | undefined): void {
  if (fingerprint === undefined) return;
  uint(encoder, TAG);
  raw(encoder, fromHex(fingerprint));
}

export function decodeMadeOn(reader: Reader): string | undefined {
  return reader.remaining > FINGERPRINT_BYTES && reader.byte() === TAG ? reader.hex(FINGERPRINT_BYTES) : undefined;
}
