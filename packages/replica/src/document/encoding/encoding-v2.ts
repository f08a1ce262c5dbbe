/**
 * Detects Yjs updates in encoding V2, and converts imported ones to V1 within the document size limit. Yarrow neither
 * stores nor sends V2, because its run-length encoding lets a few bytes expand to gigabytes.
 *
 * A V2 update is a zero, nine length-prefixed columns, and the remaining data. See src/utils/UpdateEncoder.js in Yjs
 * 13.
 */
import { DOCUMENT_BYTES_MAX, YarrowError } from "@yarrow/protocol";
import * as Y from "yjs";
import { ByteReader } from "./byte-reader.ts";

const COLUMNS = 9;
/** Index of the string column, which holds all strings concatenated, then their lengths. */
const TEXTS = 5;
/** Minimum size of the data after the columns: no structs and no deletions. */
const REST_BYTES_MIN = 2;
/** Minimum size of a struct in V1. */
const STRUCT_BYTES_MIN = 2;

/** The empty state vector. */
const NOTHING = Uint8Array.of(0);

/** Whether bytes that failed to parse as V1 have the layout of a V2 update. */
export function isEncodingV2(bytes: Uint8Array): boolean {
  if (bytes[0] !== 0) return false;
  const reader = new ByteReader(bytes, "YARROW_UPDATE_INVALID");
  try {
    reader.skip(1);
    for (let column = 0; column < COLUMNS; column++) {
      const length = reader.readVarUint();
      const end = reader.offset + length;
      if (column === TEXTS) reader.skipText();
      if (reader.offset > end) return false;
      reader.skip(end - reader.offset);
    }
  } catch {
    return false;
  }
  return reader.remaining() >= REST_BYTES_MIN;
}

/**
 * Converts an update to V1. Time and memory are proportional to the result, which is capped at the document size limit.
 * Throws YARROW_UPDATE_TOO_LARGE, or Yjs's own error for unreadable bytes.
 */
export function convertFromV2(bytes: Uint8Array): Uint8Array {
  const update = Y.diffUpdateV2(bytes, NOTHING, BoundedDecoder, Y.UpdateEncoderV1);
  if (update.length > DOCUMENT_BYTES_MAX) throw tooLarge();
  return update;
}

/** Limits the output by counting what can repeat without consuming input: structs and formatting keys. */
class BoundedDecoder extends Y.UpdateDecoderV2 {
  #bytesLeft = DOCUMENT_BYTES_MAX;

  override readInfo(): number {
    this.#take(STRUCT_BYTES_MIN);
    return super.readInfo();
  }

  override readKey(): string {
    const key = super.readKey();
    this.#take(key.length);
    return key;
  }

  #take(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft < 0) throw tooLarge();
  }
}

function tooLarge(): YarrowError {
  return new YarrowError("YARROW_UPDATE_TOO_LARGE", `this V2 update expands to more than ${DOCUMENT_BYTES_MAX} bytes`);
}
