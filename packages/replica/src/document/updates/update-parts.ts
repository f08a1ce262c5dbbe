/**
 * Divides an update that is too large for one message into parts. Each part is an ordinary update, so a peer of any
 * release can take it, and an interrupted transfer resumes like any other difference.
 *
 * Invariants
 * 1. No part depends on a later one, so none becomes pending when they are applied in order.
 * 2. A part lists the deletions of its own structs. Otherwise readers would see deleted content between two parts.
 * 3. A part exceeds the wanted size only by those deletions, or if it holds one value that cannot be divided. Such a
 *    value once arrived in an update of its own, so it fits into a message.
 */
import * as encoding from "lib0/encoding";
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";
import { encodeDeleteSet } from "../encoding/delete-set.ts";
import { Ranges, type FlatRanges } from "../encoding/ranges.ts";
import { findMissingDependency } from "./resolve-sections.ts";
import { scanUpdate, type ScannedSection, type ScannedUpdate } from "../encoding/scan-update.ts";
import { writePieceHeader } from "../structs/struct-pieces.ts";
import { MERGED_LIMITS } from "../encoding/update-limits.ts";
import { ANY, CONTENT_KIND, JSON_VALUES, STRING, UpdateReader } from "../encoding/update-reader.ts";

/**
 * Size of the parts in which peers send an update that exceeds the size limit of a document. It leaves space for a
 * deleted range after every second byte.
 */
const UPDATE_PART_BYTES = DOCUMENT_BYTES_MAX / 8;

/** Upper bounds on the encoded size of one deleted range, and of a client's headers in both halves of an update. */
const RANGE_BYTES_MAX = 10;
const CLIENT_BYTES_MAX = 32;

/** Divides a validated update. Applying the parts in order has the same effect as applying the update. */
export function divideUpdate(update: Uint8Array, partBytes: number = UPDATE_PART_BYTES): Uint8Array[] {
  const scanned = scanUpdate(update, MERGED_LIMITS);
  const parts = new PartWriter(scanned, partBytes);
  const cursors = new Map(scanned.sections.map((section) => [section.client, new Cursor(update, section)]));
  // Clocks outside the update are the receiver's concern, and a cycle has no valid order.
  const clockOf = (client: number): number => {
    const cursor = cursors.get(client);
    return cursor === undefined || cursor.isDone || cursor.isWaiting ? Number.POSITIVE_INFINITY : cursor.clock;
  };
  for (const first of cursors.values()) {
    const stack = [first];
    while (!first.isDone) {
      const top = stack.at(-1)!;
      const lacking = top.missingDependency(clockOf);
      top.isWaiting = lacking !== undefined;
      if (lacking !== undefined) stack.push(cursors.get(lacking)!);
      else {
        top.moveTo(parts, partBytes);
        if (stack.length > 1) stack.pop();
      }
    }
  }
  return parts.finish();
}

/** The next struct of one client that is in no part yet. */
class Cursor {
  clock: number;
  /** The struct waits for another client's. */
  isWaiting = false;
  readonly #section: ScannedSection;
  readonly #reader: UpdateReader;
  #start = 0;
  #length = 0;

  constructor(update: Uint8Array, section: ScannedSection) {
    this.#section = section;
    this.#reader = new UpdateReader(update, "YARROW_UPDATE_INVALID");
    this.#reader.offset = section.byteStart;
    this.clock = section.start;
    this.#read();
  }

  get isDone(): boolean {
    return this.clock === this.#section.end;
  }

  missingDependency(clockOf: (client: number) => number): number | undefined {
    const { bytes, dependent } = this.#reader;
    return dependent ? findMissingDependency(bytes, this.#start, this.#section.client, clockOf) : undefined;
  }

  /** Adds the struct to the parts. Compaction joins adjacent insertions, so one struct can exceed any limit. */
  moveTo(parts: PartWriter, partBytes: number): void {
    const { client } = this.#section;
    const { bytes, contentStart, offset: end } = this.#reader;
    const kind = bytes[this.#start]! & CONTENT_KIND;
    if (end - this.#start <= partBytes || (kind !== STRING && kind !== ANY && kind !== JSON_VALUES)) {
      parts.add(client, this.clock, this.#length, bytes.subarray(this.#start, end));
    } else {
      const struct = { bytes, start: this.#start, contentStart, client, clock: this.clock };
      let from = 0;
      for (const { count, content } of divideContent(bytes.subarray(contentStart, end), kind, partBytes)) {
        const piece = encoding.encode((encoder) => {
          writePieceHeader(encoder, struct, from, kind);
          encoding.writeVarUint(encoder, count);
          encoding.writeUint8Array(encoder, content);
        });
        const length = new UpdateReader(piece, "YARROW_UPDATE_INVALID").skipStruct(client, this.clock + from);
        parts.add(client, this.clock + from, length, piece);
        from += length;
      }
    }
    this.clock += this.#length;
    if (!this.isDone) this.#read();
  }

  #read(): void {
    this.#start = this.#reader.offset;
    this.#length = this.#reader.skipStruct(this.#section.client, this.clock);
  }
}

/** Cuts a string between characters, or a list between values. `count` is the number that precedes such content. */
function* divideContent(
  bytes: Uint8Array,
  kind: number,
  partBytes: number,
): Generator<{ readonly count: number; readonly content: Uint8Array }> {
  const reader = new UpdateReader(bytes, "YARROW_UPDATE_INVALID");
  reader.readVarUint();
  for (let start = reader.offset, end = start; start < bytes.length; start = end) {
    let count = 0;
    if (kind === STRING) {
      end = Math.min(bytes.length, start + partBytes);
      while (end < bytes.length && (bytes[end]! & 0xc0) === 0x80) end++;
      count = end - start;
    } else {
      for (reader.offset = start; end < bytes.length; end = reader.offset, count++) {
        reader.skipElement(kind);
        if (count > 0 && reader.offset - start > partBytes) break;
      }
    }
    yield { count, content: bytes.subarray(start, end) };
  }
}

/** The structs of one client in one part. */
interface PartSection {
  readonly start: number;
  end: number;
  structs: number;
  readonly encoder: encoding.Encoder;
}

class PartWriter {
  readonly #partBytes: number;
  readonly #parts: Uint8Array[] = [];
  /** The deletions that are in no part yet. */
  readonly #deletes: Map<number, Ranges>;
  readonly #sections = new Map<number, PartSection>();
  readonly #listed = new Map<number, Ranges>();
  #bytes = 0;

  constructor({ deletes }: ScannedUpdate, partBytes: number) {
    this.#partBytes = partBytes;
    this.#deletes = new Map(deletes.map(({ client, ranges }) => [client, Ranges.from(ranges)]));
  }

  add(client: number, clock: number, length: number, struct: Uint8Array): void {
    this.#reserve(struct.length + (this.#sections.has(client) ? 0 : CLIENT_BYTES_MAX));
    let section = this.#sections.get(client);
    if (section === undefined) {
      section = { start: clock, end: clock, structs: 0, encoder: encoding.createEncoder() };
      this.#sections.set(client, section);
    }
    encoding.writeUint8Array(section.encoder, struct);
    section.structs++;
    section.end = clock + length;
  }

  /** The last parts hold the deletions of structs that the update does not contain. */
  finish(): Uint8Array[] {
    this.#endPart();
    for (const [client, ranges] of this.#deletes) this.#addDeletes(client, ranges.view());
    this.#endPart();
    return this.#parts;
  }

  #addDeletes(client: number, flat: FlatRanges): void {
    for (let index = 0; index < flat.length; index += 2) {
      this.#reserve(RANGE_BYTES_MAX + (this.#listed.has(client) ? 0 : CLIENT_BYTES_MAX));
      if (!this.#listed.has(client)) this.#listed.set(client, Ranges.empty());
      this.#listed.get(client)!.add(flat[index]!, flat[index + 1]!);
    }
  }

  #reserve(bytes: number): void {
    if (this.#bytes + bytes > this.#partBytes) this.#endPart();
    this.#bytes += bytes;
  }

  #endPart(): void {
    if (this.#bytes === 0) return;
    const part = encoding.createEncoder();
    encoding.writeVarUint(part, this.#sections.size);
    for (const [client, { start, end, structs, encoder }] of [...this.#sections].sort(([a], [b]) => b - a)) {
      for (const number of [structs, client, start]) encoding.writeVarUint(part, number);
      encoding.writeBinaryEncoder(part, encoder);
      const left = this.#deletes.get(client);
      if (left === undefined) continue;
      const own = left.split(start).above.split(end).below;
      this.#listed.set(client, own);
      this.#deletes.set(client, Ranges.from(left.minus(own)));
    }
    encoding.writeUint8Array(part, encodeDeleteSet(this.#listed));
    this.#parts.push(encoding.toUint8Array(part));
    this.#sections.clear();
    this.#listed.clear();
    this.#bytes = 0;
  }
}
