/**
 * Cuts an update into parts that Yjs stores but cannot apply, and a closing update that makes it apply all of them in
 * one transaction. An editor must never see part of a document: its binding deletes the nodes that violate the schema,
 * such as a list item whose paragraph has not arrived, and that deletion is an edit like any other.
 *
 * Invariants
 * 1. Yjs applies a client's structs only in order. So the parts leave out each client's first clock that the receiver
 *    lacks, its *head*, and are pending whatever else they contain.
 * 2. The heads and all deletions are in the closing update.
 * 3. The work for a part is proportional to its size, and to the structs before it that the receiver already has.
 */
import * as encoding from "lib0/encoding";
import { RUN_CLOCK, RUN_FIELDS, RUN_KIND, RUN_SKIP, scanUpdate } from "../encoding/scan-update.ts";
import { writePieceHeader } from "../structs/struct-pieces.ts";
import { ANY, CONTENT_KIND, JSON_VALUES, STRING, UpdateReader } from "../encoding/update-reader.ts";

/** A struct, or a piece of a string or list that is encoded as one. */
interface Struct {
  readonly client: number;
  readonly clock: number;
  readonly length: number;
  readonly bytes: Uint8Array;
}

/** A longer string or list is cut for its head, because thousands of heads share the closing update. */
const HEAD_BYTES = 32;
const NO_DELETIONS = Uint8Array.of(0);

export class WithheldUpdate {
  readonly #structs: StructCutter;
  readonly #known: Map<number, number>;
  readonly #heads = new Map<number, Struct>();
  /** A value that did not fit into the last part. */
  #carried: Struct | undefined;

  /** The update must be validated. `known` is the receiver's state vector, and is modified. */
  constructor(update: Uint8Array, known: Map<number, number>) {
    this.#structs = new StructCutter(update);
    this.#known = known;
  }

  /**
   * The receiver has gained content from elsewhere, such as its offline copy, so later heads must move. Returns false
   * if it has less than before, which the rest of this update would not make up for.
   */
  receiverHas(clocks: ReadonlyMap<number, number>): boolean {
    for (const [client, clock] of this.#known) if ((clocks.get(client) ?? 0) < clock) return false;
    for (const [client, clock] of clocks) this.#known.set(client, clock);
    return true;
  }

  /** The same, from an update that the receiver has sent. Throws the errors of `scanUpdate`. */
  receiverSent(update: Uint8Array): void {
    for (const { client, start, end, runs } of scanUpdate(update).sections) {
      const known = this.#known.get(client) ?? 0;
      // Structs behind a gap are pending there too.
      const gap = runs.findIndex((value, at) => at % RUN_FIELDS === RUN_KIND && value === RUN_SKIP);
      const applied = gap < 0 ? end : runs[gap - RUN_KIND + RUN_CLOCK]!;
      if (start <= known && applied > known) this.#known.set(client, applied);
    }
  }

  /** Returns about this many bytes, or one larger value. Returns undefined when only the closing update is left. */
  nextPart(bytesMax: number): Uint8Array | undefined {
    const structs: Struct[] = [];
    for (let left = bytesMax; left > 0;) {
      const struct = this.#next(left);
      if (struct === undefined) break;
      const known = this.#known.get(struct.client) ?? 0;
      if (struct.clock + struct.length <= known) continue;
      if (struct.clock <= known) this.#heads.set(struct.client, struct);
      else if (struct.bytes.length > left && structs.length > 0) {
        this.#carried = struct;
        break;
      } else {
        structs.push(struct);
        left -= struct.bytes.length;
      }
    }
    return structs.length === 0 ? undefined : encodeStructs(structs, NO_DELETIONS);
  }

  /** Call it when {@link nextPart} has returned undefined. */
  closing(): Uint8Array {
    return encodeStructs([...this.#heads.values()], this.#structs.rest());
  }

  #next(bytesMax: number): Struct | undefined {
    const carried = this.#carried;
    this.#carried = undefined;
    if (carried !== undefined || !this.#structs.hasMore()) return carried;
    const { client, clock } = this.#structs;
    const known = this.#known.get(client) ?? 0;
    if (clock < known) return this.#structs.take(Infinity, known - clock);
    return this.#structs.take(clock === known ? HEAD_BYTES : bytesMax, Infinity);
  }
}

/** Reads an update's structs in order. It divides strings and lists, which compaction joins without limit. */
class StructCutter {
  /** Where the next piece begins. They are valid after {@link hasMore} has returned true. */
  client = 0;
  clock = 0;
  readonly #reader: UpdateReader;
  #sectionsLeft: number;
  #structsLeft = 0;
  /** The current struct, and the offset of its content that has not been taken. */
  #struct = { start: 0, contentStart: 0, end: 0, clock: 0, length: 0 };
  #offset = 0;

  constructor(update: Uint8Array) {
    this.#reader = new UpdateReader(update, "YARROW_UPDATE_INVALID");
    this.#sectionsLeft = this.#reader.readVarUint();
    this.#offset = this.#struct.end = this.#reader.offset;
  }

  hasMore(): boolean {
    if (this.#offset < this.#struct.end) return true;
    const reader = this.#reader;
    reader.offset = this.#offset;
    if (this.#structsLeft === 0) {
      if (this.#sectionsLeft === 0) return false;
      this.#sectionsLeft--;
      this.#structsLeft = reader.readVarUint();
      this.client = reader.readClient();
      this.clock = reader.readClock();
    }
    this.#structsLeft--;
    const start = (this.#offset = reader.offset);
    const length = reader.skipStruct(this.client, this.clock);
    this.#struct = { start, contentStart: reader.contentStart, end: reader.offset, clock: this.clock, length };
    return true;
  }

  /** Takes the next struct, or as much of it as fits both limits, but at least one character or value. */
  take(bytesMax: number, clocksMax: number): Struct {
    const { client, clock } = this;
    const { bytes } = this.#reader;
    const { start, contentStart, end, length } = this.#struct;
    const kind = bytes[start]! & CONTENT_KIND;
    const from = clock - this.#struct.clock;
    const isDivisible = kind === STRING || kind === ANY || kind === JSON_VALUES;
    if (from === 0 && (!isDivisible || (end - contentStart <= bytesMax && length <= clocksMax))) {
      this.#offset = end;
      this.clock += length;
      return { client, clock, length, bytes: bytes.subarray(start, end) };
    }
    const content = this.#takeContent(kind, bytesMax, clocksMax);
    const piece = encoding.encode((encoder) => {
      writePieceHeader(encoder, { ...this.#struct, bytes, client }, from, kind);
      encoding.writeVarUint(encoder, kind === STRING ? content.length : this.clock - clock);
      encoding.writeUint8Array(encoder, content);
    });
    return { client, clock, length: this.clock - clock, bytes: piece };
  }

  /** The delete set, once all structs have been taken. */
  rest(): Uint8Array {
    return this.#reader.bytes.subarray(this.#offset);
  }

  #takeContent(kind: number, bytesMax: number, clocksMax: number): Uint8Array {
    const reader = this.#reader;
    const { start, contentStart, end } = this.#struct;
    reader.offset = this.#offset === start ? contentStart : this.#offset;
    // The content begins with its count.
    if (this.#offset === start) reader.readVarUint();
    const first = (this.#offset = reader.offset);
    const lastClock = this.clock + clocksMax;
    do {
      // Clocks count UTF-16 units, of which a character of four bytes has two.
      const width = kind === STRING ? utf8Width(reader.bytes[reader.offset]!) : 0;
      if (kind === STRING) reader.offset += width;
      else reader.skipElement(kind);
      if (this.#offset > first && reader.offset - first > bytesMax) break;
      this.#offset = reader.offset;
      this.clock += width === 4 ? 2 : 1;
    } while (this.#offset < end && this.clock < lastClock);
    return reader.bytes.subarray(first, this.#offset);
  }
}

function utf8Width(firstByte: number): number {
  return firstByte < 0x80 ? 1 : firstByte < 0xe0 ? 2 : firstByte < 0xf0 ? 3 : 4;
}

/** The structs must come by descending client, and each client's without a gap. */
function encodeStructs(structs: readonly Struct[], deleteSet: Uint8Array): Uint8Array {
  const sections = Map.groupBy(structs, ({ client }) => client);
  return encoding.encode((encoder) => {
    encoding.writeVarUint(encoder, sections.size);
    for (const [client, section] of sections) {
      for (const number of [section.length, client, section[0]!.clock]) encoding.writeVarUint(encoder, number);
      for (const { bytes } of section) encoding.writeUint8Array(encoder, bytes);
    }
    encoding.writeUint8Array(encoder, deleteSet);
  });
}
