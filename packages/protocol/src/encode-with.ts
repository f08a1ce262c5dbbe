/** Encodes small values in a reused buffer, because allocating an encoder's buffer costs more than encoding a keystroke. */
import * as encoding from "lib0/encoding";

const SCRATCH_BYTES = 4_096;

/** Undefined while it is in use. */
let spare: Uint8Array<ArrayBuffer> | undefined;

/** Returns a copy of the bytes that `write` has written, which may have any size. */
export function encodeWith(write: (encoder: encoding.Encoder) => void): Uint8Array {
  const scratch = spare ?? new Uint8Array(SCRATCH_BYTES);
  spare = undefined;
  const encoder: encoding.Encoder = { cbuf: scratch, cpos: 0, bufs: [] };
  write(encoder);
  spare = scratch;
  return encoder.bufs.length === 0 ? scratch.slice(0, encoder.cpos) : encoding.toUint8Array(encoder);
}
