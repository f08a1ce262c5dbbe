/**
 * Fast path for merging updates that only insert text. Most editor updates are of this kind, and decoding and
 * re-encoding them with Yjs would be the most expensive part of handling a keystroke.
 *
 * A piece of text extends the previous run if it has the same client and the next clock, its origin is the run's last
 * character, and both have the same right origin. Yjs merges two items of a document under the same conditions, so the
 * result is equivalent. It is also smaller than the output of `Y.mergeUpdates`, which keeps every piece as its own
 * struct. All other updates are left to Yjs.
 */
import { ByteReader } from "../encoding/byte-reader.ts";

const STRUCT_REF = 0x1f;
const STRING_REF = 4;
const HAS_ORIGIN = 0x80;
const HAS_RIGHT_ORIGIN = 0x40;
const HAS_PARENT_SUB = 0x20;
const PARENT_BY_NAME = 1;

/** Up to this length, copying in a loop is faster than creating a view. */
const SHORT_BYTES_MAX = 64;
/** Maximum size of a variable-length number in an update. */
const NUMBER_BYTES_MAX = 8;

/** A struct, described by offsets. Creating a view of its bytes would cost more than all the other work on it. */
interface Piece {
  readonly bytes: Uint8Array;
  /** The header runs from the info byte up to the string's length prefix. */
  readonly headerStart: number;
  readonly headerEnd: number;
  readonly textStart: number;
  readonly textEnd: number;
  /** Length in UTF-16 units, as clocks count. */
  readonly length: number;
  /** The right origin, or -1 if there is none. */
  readonly rightClient: number;
  readonly rightClock: number;
  /** True if its origin is the same client's previous clock. */
  readonly follows: boolean;
}

/** Pieces that become one struct. */
type Run = [first: Piece, ...rest: Piece[]];

interface Section {
  readonly client: number;
  readonly clock: number;
  end: number;
  readonly runs: Run[];
}

/** The parts must have been validated. Returns undefined unless all of them are text insertions without gaps. */
export function joinTyping(parts: readonly Uint8Array[]): Uint8Array | undefined {
  // An update without deletions ends with a zero byte. This rejects most other updates without parsing them.
  if (parts.some((part) => part[part.length - 1] !== 0)) return undefined;
  const sections = new Map<number, Section>();
  for (const part of parts) {
    if (!addPart(sections, part)) return undefined;
  }
  return writeSections([...sections.values()].sort((left, right) => right.client - left.client));
}

/** Returns false if the part is not plain typing, or leaves a gap. */
function addPart(sections: Map<number, Section>, part: Uint8Array): boolean {
  const reader = new ByteReader(part, "YARROW_UPDATE_INVALID");
  for (let clients = reader.readVarUint(); clients > 0; clients--) {
    let structs = reader.readVarUint();
    const client = reader.readVarUint();
    const clock = reader.readVarUint();
    let section = sections.get(client);
    if (section === undefined) sections.set(client, (section = { client, clock, end: clock, runs: [] }));
    if (clock !== section.end) return false;
    for (; structs > 0; structs--) {
      const piece = readPiece(reader, client, section.end);
      if (piece === undefined) return false;
      addPiece(section, piece);
    }
  }
  // Only an empty delete set may follow.
  return reader.offset + 1 === part.length;
}

function addPiece(section: Section, piece: Piece): void {
  section.end += piece.length;
  const run = piece.follows ? section.runs.at(-1) : undefined;
  if (run?.[0].rightClock === piece.rightClock && run[0].rightClient === piece.rightClient) run.push(piece);
  else section.runs.push([piece]);
}

function readPiece(reader: ByteReader, client: number, clock: number): Piece | undefined {
  const { bytes, offset: headerStart } = reader;
  const info = reader.readByte();
  if ((info & STRUCT_REF) !== STRING_REF || (info & HAS_PARENT_SUB) !== 0) return undefined;
  let follows = false;
  if ((info & HAS_ORIGIN) !== 0) {
    const originClient = reader.readVarUint();
    follows = reader.readVarUint() === clock - 1 && originClient === client;
  }
  const rightClient = (info & HAS_RIGHT_ORIGIN) === 0 ? -1 : reader.readVarUint();
  const rightClock = (info & HAS_RIGHT_ORIGIN) === 0 ? -1 : reader.readVarUint();
  if ((info & (HAS_ORIGIN | HAS_RIGHT_ORIGIN)) === 0) skipParent(reader);
  const headerEnd = reader.offset;
  const textBytes = reader.readVarUint();
  if (textBytes > reader.remaining()) return undefined;
  const textStart = reader.offset;
  const length = reader.skipCharacters(textBytes);
  return { bytes, headerStart, headerEnd, textStart, textEnd: reader.offset, length, rightClient, rightClock, follows };
}

function skipParent(reader: ByteReader): void {
  if (reader.readVarUint() === PARENT_BY_NAME) return reader.skip(reader.readVarUint());
  reader.readClient();
  reader.readClock();
}

function writeSections(sections: readonly Section[]): Uint8Array {
  const joined = new Uint8Array(bytesAtMost(sections));
  let at = writeNumber(joined, 0, sections.length);
  for (const { client, clock, runs } of sections) {
    for (const number of [runs.length, client, clock]) at = writeNumber(joined, at, number);
    for (const run of runs) {
      at = copy(joined, at, run[0].bytes, run[0].headerStart, run[0].headerEnd);
      at = writeNumber(joined, at, textBytesOf(run));
      for (const { bytes, textStart, textEnd } of run) at = copy(joined, at, bytes, textStart, textEnd);
    }
  }
  return joined.subarray(0, writeNumber(joined, at, 0));
}

function bytesAtMost(sections: readonly Section[]): number {
  let bytes = (2 + 3 * sections.length) * NUMBER_BYTES_MAX;
  for (const { runs } of sections) {
    for (const run of runs) bytes += run[0].headerEnd - run[0].headerStart + NUMBER_BYTES_MAX + textBytesOf(run);
  }
  return bytes;
}

function textBytesOf(run: Run): number {
  let bytes = 0;
  for (const { textStart, textEnd } of run) bytes += textEnd - textStart;
  return bytes;
}

/** Returns the next write offset. */
function writeNumber(target: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) target[at++] = 0x80 | (rest & 0x7f);
  target[at] = rest;
  return at + 1;
}

/** Returns the next write offset. */
function copy(target: Uint8Array, at: number, source: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (length > SHORT_BYTES_MAX) target.set(source.subarray(start, end), at);
  else for (let index = 0; index < length; index++) target[at + index] = source[start + index] as number;
  return at + length;
}
