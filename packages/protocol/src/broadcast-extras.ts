/** The optional last fields of `broadcast`. Each begins with its tag. Other trailing bytes belong to a later version. */
import type { Encoder } from "./encode-fields.ts";
import { blob, list, raw, uint } from "./encode-fields.ts";
import { APPLIED_TAGS_MAX, BROADCAST_STATE_BYTES_MAX } from "./limits.ts";
import type { AppliedChanges, Broadcast } from "./message.ts";
import { fromHex } from "./reader.ts";
import type { Reader } from "./reader.ts";

const MADE_ON_TAG = 8;
const STATES_TAG = 10;
const APPLIED_TAG = 12;
const BASE_TAG = 13;
const FINGERPRINT_BYTES = 16;

export function encodeExtras(encoder: Encoder, { madeOn, segments, applied }: Broadcast): void {
  if (madeOn !== undefined) {
    uint(encoder, MADE_ON_TAG);
    raw(encoder, fromHex(madeOn));
  }
  if (segments.some(({ state }) => state !== undefined)) {
    uint(encoder, STATES_TAG);
    const indexes = [...segments.keys()].filter((index) => segments[index]!.state !== undefined);
    list(encoder, indexes, (_, index) => {
      uint(encoder, index);
      blob(encoder, segments[index]!.state!);
    });
  }
  if (applied === undefined) return;
  uint(encoder, APPLIED_TAG);
  list(encoder, applied.tags, (_, tag) => raw(encoder, Uint8Array.of(tag >> 8, tag)));
  if (applied.base === undefined) return;
  uint(encoder, BASE_TAG);
  uint(encoder, applied.base);
}

/** Returns the broadcast with the fields that follow it. */
export function decodeExtras(reader: Reader, required: Broadcast): Broadcast {
  if (reader.remaining === 0) return required;
  const hasMadeOn = reader.remaining > FINGERPRINT_BYTES && takeTag(reader, MADE_ON_TAG);
  const madeOn = hasMadeOn ? reader.hex(FINGERPRINT_BYTES) : undefined;
  const segments = [...required.segments];
  for (let left = takeTag(reader, STATES_TAG) ? reader.count(2, segments.length) : 0; left > 0; left--) {
    const index = reader.varUint();
    const segment = segments[index] ?? reader.fail(`a state for segment ${index}, of ${segments.length}`);
    segments[index] = { ...segment, state: reader.blob(BROADCAST_STATE_BYTES_MAX) };
  }
  const applied = takeTag(reader, APPLIED_TAG) ? decodeApplied(reader) : undefined;
  return { ...required, segments, madeOn, applied };
}

function decodeApplied(reader: Reader): AppliedChanges {
  const tags = Array.from({ length: reader.count(2, APPLIED_TAGS_MAX) }, () => (reader.byte() << 8) | reader.byte());
  return { tags, base: takeTag(reader, BASE_TAG) ? reader.varUint() : undefined };
}

function takeTag(reader: Reader, tag: number): boolean {
  if (reader.remaining === 0 || reader.bytes[reader.position] !== tag) return false;
  reader.byte();
  return true;
}
