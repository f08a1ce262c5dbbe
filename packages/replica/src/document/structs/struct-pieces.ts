/** Writes pieces of a struct from its bytes. Its values are never built, which can take a thousand times their size. */
import * as encoding from "lib0/encoding";
import { decodeUtf8 } from "lib0/string";
import type { StoredStruct } from "./stored-structs.ts";
import {
  CONTENT_KIND,
  DELETED,
  GC,
  HAS_ORIGIN,
  HAS_RIGHT_ORIGIN,
  STRING,
  UpdateReader,
} from "../encoding/update-reader.ts";

type Struct = Omit<StoredStruct, "span" | "fate">;

/** Up to this length, copying in a loop is faster than creating a view. */
const SHORT_BYTES_MAX = 32;

/** Encodes an item or a GC struct without its first `from` clocks. */
export function encodeTail(struct: Struct, from: number): Uint8Array {
  const encoder = encoding.createEncoder();
  const kind = (struct.bytes[struct.start] as number) & CONTENT_KIND;
  if (kind === GC) encoding.writeUint8(encoder, GC);
  else writePieceHeader(encoder, struct, from, kind);
  if (kind === GC || kind === DELETED) encoding.writeVarUint(encoder, struct.length - from);
  else new ContentCutter(struct, kind).write(encoder, from, struct.length);
  return encoding.toUint8Array(encoder);
}

/** The size of an item's right origin, with which its header ends. */
export function rightOriginBytes({
  bytes,
  start,
  contentStart,
}: Pick<StoredStruct, "bytes" | "start" | "contentStart">): number {
  const info = bytes[start] as number;
  if ((info & HAS_RIGHT_ORIGIN) === 0) return 0;
  return contentStart - ((info & HAS_ORIGIN) === 0 ? start + 1 : afterNumber(bytes, afterNumber(bytes, start + 1)));
}

/**
 * Writes the header of the piece of an item that starts `from` clocks into it. As in Yjs, a later piece has the
 * preceding clock as its origin, and keeps the right origin.
 */
export function writePieceHeader(
  encoder: encoding.Encoder,
  { bytes, start, contentStart, client, clock }: Omit<Struct, "end" | "length">,
  from: number,
  kind: number,
): void {
  const info = bytes[start] as number;
  encoding.writeUint8(encoder, (info & ~CONTENT_KIND) | kind | (from === 0 ? 0 : HAS_ORIGIN));
  if (from === 0) return copy(encoder, bytes, start + 1, contentStart);
  encoding.writeVarUint(encoder, client);
  encoding.writeVarUint(encoder, clock + from - 1);
  copy(encoder, bytes, contentStart - rightOriginBytes({ bytes, start, contentStart }), contentStart);
}

/** Writes pieces of a string or list of values. Pieces must be requested in order. */
export class ContentCutter {
  readonly #kind: number;
  readonly #reader: UpdateReader;
  /** Set for a string with non-ASCII characters, where clocks do not count bytes. */
  readonly #text: string | undefined;
  #element = 0;

  constructor({ bytes, contentStart, end, length }: Struct, kind: number) {
    this.#kind = kind;
    this.#reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
    const start = (this.#reader.offset = afterNumber(bytes, contentStart));
    this.#text = kind === STRING && end - start !== length ? decodeUtf8(bytes.subarray(start, end)) : undefined;
  }

  write(encoder: encoding.Encoder, from: number, to: number): void {
    // Half of a surrogate pair is written as U+FFFD, which is also what Yjs makes of it.
    if (this.#text !== undefined) return encoding.writeVarString(encoder, this.#text.slice(from, to));
    encoding.writeVarUint(encoder, to - from);
    copy(encoder, this.#reader.bytes, this.#offsetOf(from), this.#offsetOf(to));
  }

  #offsetOf(element: number): number {
    if (this.#kind === STRING) return this.#reader.offset + element;
    for (; this.#element < element; this.#element++) this.#reader.skipElement(this.#kind);
    return this.#reader.offset;
  }
}

export function copy(encoder: encoding.Encoder, bytes: Uint8Array, start: number, end: number): void {
  if (end - start > SHORT_BYTES_MAX) return encoding.writeUint8Array(encoder, bytes.subarray(start, end));
  for (let at = start; at < end; at++) encoding.writeUint8(encoder, bytes[at] as number);
}

/** The offset after the variable-length number at `start`. */
function afterNumber(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at] as number) >= 0x80) at++;
  return at + 1;
}
