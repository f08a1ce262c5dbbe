/** The optional last field of `digest` and `beat`. Trailing bytes without its marker belong to a later version. */
import * as read from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { list, raw, uint } from "./encode-fields.ts";
import type { PeerId } from "./ids.ts";
import { fromHex } from "./reader.ts";
import type { Reader } from "./reader.ts";

/** The positions in one peer's log up to which the conflicts and the authors are recorded. */
export interface SearchMarks {
  readonly conflicts: number;
  readonly authors: number;
}

/** The sender's marks. Neither is beyond `position`. */
export interface SearchProgress extends SearchMarks {
  /** The end of the sender's log. */
  readonly position: number;
  /** The fingerprint of the sender's documents at that position. */
  readonly root: Uint8Array;
  /** The further writers that have sent the sender content, and have not yet reported it as searched. */
  readonly awaited: readonly PeerId[];
}

/** Keeps the digests of an office with many metered sites small. */
export const REPORTED_WRITERS_MAX = 8;

const MARKER = 10;
const ROOT_BYTES = 16;
const PEER_ID_BYTES = 16;

/** A digest has the root already, and so passes `withRoot: false`. */
export function encodeProgress(encoder: Encoder, progress: SearchProgress | undefined, withRoot: boolean): void {
  if (progress === undefined) return;
  const { position, conflicts, authors, awaited, root } = progress;
  uint(encoder, MARKER);
  uint(encoder, position);
  uint(encoder, position - conflicts);
  uint(encoder, position - authors);
  list(encoder, awaited, (_, peerId) => raw(encoder, fromHex(peerId)));
  if (withRoot) raw(encoder, root);
}

export function decodeProgress(reader: Reader, root?: Uint8Array): { readonly progress?: SearchProgress } {
  if (reader.remaining <= 4 || reader.byte() !== MARKER) return {};
  const position = reader.varUint();
  const conflicts = position - reader.varUint();
  const authors = position - reader.varUint();
  if (conflicts < 0 || authors < 0) reader.fail("a search mark before the start of the log");
  const awaited = read.list(reader, PEER_ID_BYTES, REPORTED_WRITERS_MAX, () => reader.hex(PEER_ID_BYTES) as PeerId);
  return { progress: { position, conflicts, authors, awaited, root: root ?? reader.take(ROOT_BYTES) } };
}
