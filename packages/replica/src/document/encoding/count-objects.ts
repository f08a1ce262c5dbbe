/** Counts the objects that Yjs would build from updates, without building them. */
import { scanWith } from "./scan-update.ts";
import { CLOCK_MAX } from "./update-limits.ts";
import { ANY, BINARY, JSON_VALUES, SUBDOCUMENT, TYPE, UpdateReader } from "./update-reader.ts";
import type { Reference } from "./update-reader.ts";

export interface UpdateObjects {
  readonly bytes: number;
  readonly clients: number;
  readonly structs: number;
  /** The positions at which an insertion or a deletion may divide a struct. */
  readonly splits: number;
  /** Shared types, including roots. */
  readonly types: number;
  readonly subdocuments: number;
  /** Plain values, including nested ones. */
  readonly values: number;
  /** Arrays, among them those that hold the values of a struct, and byte strings. */
  readonly arrays: number;
  readonly objects: number;
  readonly fields: number;
  /** The elements that V8 reserves for keys that are numbers. `{ 1000: 0 }` has 1,517. */
  readonly slots: number;
}

// lib0's tags of values.
const [BYTES_TAG, ARRAY_TAG, OBJECT_TAG] = [116, 117, 118];
/** V8 makes an object a dictionary if a key lies this far beyond its slots, or if more than that many would be mostly empty. */
const [SLOT_GAP, SLOTS_MAX] = [1_024, 5_000];
const [QUOTE, COMMA, ZERO, COLON, BRACKET, BACKSLASH, BRACE] = [0x22, 0x2c, 0x30, 0x3a, 0x5b, 0x5c, 0x7b];

/** The updates must be valid. */
export function countObjects(updates: readonly Uint8Array[]): UpdateObjects {
  const tally = new Tally();
  for (const update of updates) {
    const { sections, deletes } = scanWith(new ObjectCounter(update, tally));
    tally.counts.bytes += update.length;
    for (const { client, end } of sections) tally.addEdge(client, end, false);
    for (const { client, ranges } of deletes) for (const clock of ranges) tally.addEdge(client, clock, true);
  }
  return tally.finish();
}

class Tally {
  readonly counts = {
    bytes: 0,
    structs: 0,
    types: 0,
    subdocuments: 0,
    values: 0,
    arrays: 0,
    objects: 0,
    fields: 0,
    slots: 0,
  };
  readonly roots = new Set<string>();
  readonly #indexes = new Map<number, number>();
  /** The client's index, the clock, and a last bit that is 0 for the edge of a struct and 1 for a cut. */
  readonly #edges: number[] = [];

  addEdge(client: number, clock: number, isCut: boolean): void {
    let index = this.#indexes.get(client);
    if (index === undefined) this.#indexes.set(client, (index = this.#indexes.size));
    this.#edges.push(2 * (index * (CLOCK_MAX + 2) + clock) + Number(isCut));
  }

  finish(): UpdateObjects {
    let [splits, previous] = [0, -Infinity];
    for (const edge of Float64Array.from(this.#edges).sort()) {
      if (edge % 2 === 1 && edge - previous > 1) splits++;
      previous = edge;
    }
    this.counts.types += this.roots.size;
    this.counts.arrays += this.roots.size;
    return { ...this.counts, clients: this.#indexes.size, splits };
  }
}

class ObjectCounter extends UpdateReader {
  readonly #tally: Tally;

  constructor(update: Uint8Array, tally: Tally) {
    super(update, "YARROW_UPDATE_INVALID");
    this.#tally = tally;
  }

  override skipStruct(client: number, clock: number): number {
    this.#tally.counts.structs++;
    this.#tally.addEdge(client, clock, false);
    return super.skipStruct(client, clock);
  }

  protected override refersTo(as: Reference, client: number, clock: number): void {
    if (as !== "parent") this.#tally.addEdge(client, as === "left" ? clock + 1 : clock, true);
  }

  protected override skipRootName(): void {
    const start = this.offset;
    super.skipRootName();
    this.#tally.roots.add(String.fromCharCode(...this.bytes.subarray(start, this.offset)));
  }

  protected override skipContent(kind: number): number {
    const { counts } = this.#tally;
    if (kind === TYPE) counts.types++;
    if (kind === SUBDOCUMENT) counts.subdocuments++;
    if (kind === ANY || kind === JSON_VALUES || kind === BINARY) counts.arrays++;
    return super.skipContent(kind);
  }

  protected override skipAny(depth: number): void {
    const { counts } = this.#tally;
    const tag = this.bytes[this.offset];
    counts.values++;
    if (tag === OBJECT_TAG) return this.#skipObject(depth);
    if (tag === BYTES_TAG || tag === ARRAY_TAG) counts.arrays++;
    super.skipAny(depth);
  }

  #skipObject(depth: number): void {
    const { counts } = this.#tally;
    let [slots, isDictionary] = [0, false];
    this.offset++;
    for (let left = this.readVarUint(); left > 0; left--) {
      const index = this.#readIndex();
      isDictionary ||= index >= slots + SLOT_GAP;
      if (index >= slots && !isDictionary) slots = Math.min(SLOTS_MAX, Math.ceil(1.5 * index) + 17);
      counts.fields++;
      this.skipAny(depth + 1);
    }
    counts.objects++;
    counts.slots += slots;
  }

  /** Reads a key, and returns its value if it is a number without a leading zero, or else -1. */
  #readIndex(): number {
    const length = this.readVarUint();
    const start = this.offset;
    this.skip(length);
    if (length === 0 || length > 4 || (length > 1 && this.bytes[start] === ZERO)) return -1;
    let index = 0;
    for (let at = start; at < this.offset; at++) {
      const digit = this.bytes[at]! - ZERO;
      if (digit < 0 || digit > 9) return -1;
      index = 10 * index + digit;
    }
    return index;
  }

  /** Each nested value follows a comma, a bracket or a brace. */
  protected override skipJson(undefinedToo: boolean): void {
    const { counts } = this.#tally;
    const start = this.offset;
    super.skipJson(undefinedToo);
    counts.values++;
    let isQuoted = false;
    this.offset = start;
    for (const end = this.readVarUint() + this.offset; this.offset < end; this.offset++) {
      const byte = this.bytes[this.offset];
      if (byte === QUOTE) isQuoted = !isQuoted;
      else if (byte === BACKSLASH) this.offset++;
      if (isQuoted) continue;
      if (byte === COMMA || byte === BRACKET || byte === BRACE) counts.values++;
      if (byte === BRACKET) counts.arrays++;
      if (byte === BRACE) counts.objects++;
      if (byte === COLON) counts.fields++;
    }
  }
}
