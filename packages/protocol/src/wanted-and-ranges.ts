/** The optional last fields of `cover-ask` and `statements`. */
import { list as readList, path } from "./decode-fields.ts";
import type { Encoder } from "./encode-fields.ts";
import { list, raw, text, uint } from "./encode-fields.ts";
import { STATEMENTS_MAX } from "./limits.ts";
import type { Reader } from "./reader.ts";
import { fromHex } from "./reader.ts";

/** One step of a comparison of membership statements. A statement's id is the beginning of its SHA-256. */
export interface StatementRange {
  /** The hex digits with which the ids in the range begin. */
  readonly path: string;
  /**
   * - `sums`: a hash of the sender's ids in each sixteenth of the range.
   * - `have`: all of the sender's ids in the range.
   * - `want`: ids that the sender lacks.
   */
  readonly kind: (typeof KINDS)[number];
  /** In hex. */
  readonly hashes: readonly string[];
}

/** The size of a statement's id, and of a sum. Part of the wire format. */
export const STATEMENT_HASH_BYTES = 8;
/** Hashes in a range of statements, and ranges in a message. Part of the wire format. */
export const STATEMENT_HASHES_MAX = 16;
export const STATEMENT_RANGES_MAX = 2 * STATEMENTS_MAX;

const KINDS = ["sums", "have", "want"] as const;
/** The byte that introduces these fields. Other trailing bytes belong to a later version. */
const TAG = 7;

export function encodeWanted(encoder: Encoder, wanted: number | undefined): void {
  if (wanted === undefined) return;
  uint(encoder, TAG);
  uint(encoder, wanted);
}

export function decodeWanted(reader: Reader): { readonly wanted?: number } {
  if (!hasTag(reader)) return {};
  const wanted = reader.varUint();
  return wanted === 0 ? reader.fail("a request for 0 acknowledgements") : { wanted };
}

export function encodeRanges(encoder: Encoder, ranges: readonly StatementRange[] = []): void {
  if (ranges.length === 0) return;
  uint(encoder, TAG);
  list(encoder, ranges, (_, range) => {
    text(encoder, range.path);
    uint(encoder, KINDS.indexOf(range.kind));
    list(encoder, range.hashes.map(fromHex), raw);
  });
}

export function decodeRanges(reader: Reader): { readonly ranges?: StatementRange[] } {
  return hasTag(reader) ? { ranges: readList(reader, 3, STATEMENT_RANGES_MAX, decodeRange) } : {};
}

function decodeRange(reader: Reader): StatementRange {
  const digits = path(reader);
  const kind = KINDS[reader.byte()] ?? reader.fail("unknown kind of a range of statements");
  const hashes = readList(reader, STATEMENT_HASH_BYTES, STATEMENT_HASHES_MAX, () => reader.hex(STATEMENT_HASH_BYTES));
  if (kind === "sums" && (hashes.length < STATEMENT_HASHES_MAX || digits.length === 2 * STATEMENT_HASH_BYTES))
    reader.fail("sums that do not divide their range of statements");
  return { path: digits, kind, hashes };
}

function hasTag(reader: Reader): boolean {
  return reader.remaining > 0 && reader.byte() === TAG;
}
