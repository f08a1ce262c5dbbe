/** The optional last field of `lag-report`. Trailing bytes without its marker belong to a later version. */
import * as read from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { list, raw, uint } from "./encode-fields.ts";
import type { PeerId } from "./ids.ts";
import { BEAT_WRITERS_MAX } from "./limits.ts";
import { fromHex } from "./reader.ts";
import type { Reader } from "./reader.ts";

const MARKER = 9;
const PEER_ID_BYTES = 16;

export function encodeOtherWriters(encoder: Encoder, writers: readonly PeerId[] | undefined): void {
  if (writers === undefined) return;
  uint(encoder, MARKER);
  list(encoder, writers, (_, peerId) => raw(encoder, fromHex(peerId)));
}

export function decodeOtherWriters(reader: Reader): PeerId[] | undefined {
  if (reader.remaining <= PEER_ID_BYTES || reader.byte() !== MARKER) return undefined;
  return read.list(reader, PEER_ID_BYTES, BEAT_WRITERS_MAX, () => reader.hex(PEER_ID_BYTES) as PeerId);
}
