/** Locates the plain values in a validated update, without decoding them. */
import * as Y from "yjs";
import { ANY, HAS_ORIGIN, HAS_PARENT_KEY, UpdateReader } from "./update-reader.ts";

/** An update in which one client puts plain values after existing items, with nothing to their right. */
export interface AppendedValues {
  readonly values: readonly { readonly id: Y.ID; readonly origin: Y.ID; readonly offset: number }[];
  readonly deletions: readonly { readonly id: Y.ID; readonly length: number }[];
}

/** The start and end offset of each value of a map or an array, in ascending order. Nested values are not listed. */
export function findValues(update: Uint8Array): readonly number[] {
  const reader = new ValueFinder(update, "YARROW_UPDATE_INVALID");
  for (let sections = reader.readVarUint(); sections > 0; sections--) {
    const structs = reader.readVarUint();
    const client = reader.readClient();
    for (let index = 0, clock = reader.readClock(); index < structs; index++) clock += reader.skipStruct(client, clock);
  }
  return reader.offsets;
}

/** Undefined for any other kind of update. */
export function readAppendedValues(update: Uint8Array): AppendedValues | undefined {
  const reader = new ValueFinder(update, "YARROW_UPDATE_INVALID");
  if (reader.readVarUint() !== 1) return undefined;
  const structs = reader.readVarUint();
  const client = reader.readClient();
  const values = [];
  for (let index = 0, clock = reader.readClock(); index < structs; index++) {
    if ((reader.readByte() & ~HAS_PARENT_KEY) !== (HAS_ORIGIN | ANY)) return undefined;
    let origin = Y.createID(reader.readClient(), reader.readClock());
    for (let count = reader.readVarUint(); count > 0; count--) {
      const id = Y.createID(client, clock++);
      values.push({ id, origin, offset: reader.offset });
      reader.skipElement(ANY);
      origin = id;
    }
  }
  const deletions = [];
  for (let clients = reader.readVarUint(); clients > 0; clients--)
    for (let owner = reader.readClient(), count = reader.readVarUint(); count > 0; count--)
      deletions.push({ id: Y.createID(owner, reader.readClock()), length: reader.readVarUint() });
  return { values, deletions };
}

class ValueFinder extends UpdateReader {
  readonly offsets: number[] = [];

  protected override skipAny(depth: number): void {
    const start = this.offset;
    this.#skipValue();
    if (depth === 1) this.offsets.push(start, this.offset);
  }

  /** Validating the keys and strings again would take most of the time. */
  #skipValue(): void {
    switch (this.readByte()) {
      case 123: // float64
        return this.skip(8);
      case 119: // string
        return this.skip(this.readVarUint());
      case 118: // object
        for (let count = this.readVarUint(); count > 0; count--) {
          this.skip(this.readVarUint());
          this.#skipValue();
        }
        return;
      case 117: // array
        for (let count = this.readVarUint(); count > 0; count--) this.#skipValue();
        return;
      default:
        this.offset--;
        super.skipAny(1);
    }
  }
}
