/**
 * Leaves the plain values of a replay encoded until they are read. A whiteboard's log has every frame of every stroke.
 * Decoded, they take ten times their size, and a search reads only a few. Which ones is known only afterwards, so none
 * can be dropped.
 *
 * Yjs decodes whatever it applies. It therefore gets updates with references in place of values, and the content of the
 * resulting items is exchanged before anything reads it.
 */
import { findValues } from "@yarrow/replica/content";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { isKeyValue } from "../model/identity.ts";

/** A value up to this size costs less than a reference to it. */
const SMALL_BYTES = 32;

// The tags of lib0's values.
const ARRAY = 117;
const OBJECT = 118;
const STRING = 119;

export class LazyValues {
  readonly #values: EncodedValue[] = [];

  /** The update with references. A reference is an array that holds an index, so every array is replaced. */
  extract(update: Uint8Array): Uint8Array {
    const offsets = findValues(update);
    let encoder: encoding.Encoder | undefined;
    let copied = 0;
    for (let at = 0; at < offsets.length; at += 2) {
      const start = offsets[at]!;
      const end = offsets[at + 1]!;
      if (end - start <= SMALL_BYTES && update[start] !== ARRAY) continue;
      encoding.writeUint8Array((encoder ??= encoding.createEncoder()), update.subarray(copied, start));
      encoding.writeAny(encoder, [this.#values.push(new EncodedValue(update, start)) - 1]);
      copied = end;
    }
    if (encoder === undefined) return update;
    encoding.writeUint8Array(encoder, update.subarray(copied));
    return encoding.toUint8Array(encoder);
  }

  /** Call it at the end of a transaction that has applied updates from {@link extract}. */
  resolve({ doc, beforeState }: Y.Transaction): void {
    const valueOf = (value: unknown): unknown => (Array.isArray(value) ? this.#values[value[0] as number] : value);
    for (const [client, structs] of doc.store.clients) {
      const known = beforeState.get(client) ?? 0;
      for (let at = structs.length - 1; at >= 0 && structs[at]!.id.clock >= known; at--) {
        const item = structs[at];
        if (item instanceof Y.Item && item.content instanceof Y.ContentAny && !(item.content instanceof LazyContent))
          item.content = new LazyContent(item.content.arr.map(valueOf));
      }
    }
  }
}

/** The content of an item with the one value at this offset. */
export function lazyContentAt(update: Uint8Array, offset: number): Y.ContentAny {
  return new LazyContent([new EncodedValue(update, offset)]);
}

/** Undefined unless the element is an entry of YKeyValue. Its `val` stays encoded. */
export function keyAt(content: Y.ContentAny, at: number): string | undefined {
  const value: unknown = (content instanceof LazyContent ? content.values : content.arr)[at];
  return value instanceof EncodedValue ? value.key : keyOf(value);
}

function keyOf(value: unknown): string | undefined {
  return isKeyValue(value) ? value.key : undefined;
}

class EncodedValue {
  readonly #update: Uint8Array;
  readonly #start: number;
  #decoded: unknown;

  constructor(update: Uint8Array, start: number) {
    this.#update = update;
    this.#start = start;
  }

  get decoded(): unknown {
    return (this.#decoded ??= decoding.readAny(this.#decoder()) as unknown);
  }

  get key(): string | undefined {
    const decoder = this.#decoder();
    if (decoding.readUint8(decoder) !== OBJECT || decoding.readVarUint(decoder) !== 2) return undefined;
    const first = decoding.readVarString(decoder);
    if (first === "val") return keyOf(decoding.readAny(this.#decoder()));
    if (first !== "key" || decoding.readUint8(decoder) !== STRING) return undefined;
    const key = decoding.readVarString(decoder);
    return decoding.readVarString(decoder) === "val" ? key : undefined;
  }

  #decoder(): decoding.Decoder {
    const decoder = decoding.createDecoder(this.#update);
    decoder.pos = this.#start;
    return decoder;
  }
}

/** Yjs joins the successive values of a key into one item, so each element is decoded by itself. */
const DECODING: ProxyHandler<unknown[]> = {
  get(values, property) {
    const value: unknown = Reflect.get(values, property);
    return value instanceof EncodedValue ? value.decoded : value;
  },
};

class LazyContent extends Y.ContentAny {
  /** What `arr` shows, with some elements still encoded. */
  values: unknown[];

  constructor(values: unknown[]) {
    // In development mode, Yjs reads and freezes all of this argument.
    super([]);
    this.values = values;
    this.arr = new Proxy(values, DECODING);
  }

  override getLength(): number {
    return this.values.length;
  }

  override copy(): Y.ContentAny {
    return new Y.ContentAny(this.arr.slice());
  }

  override splice(offset: number): LazyContent {
    return new LazyContent(this.values.splice(offset));
  }

  /** A long run is not copied for each value that joins it. */
  override mergeWith(right: LazyContent): boolean {
    if (right.values.length <= this.values.length) for (const value of right.values) this.values.push(value);
    else this.arr = new Proxy((this.values = this.values.concat(right.values)), DECODING);
    return true;
  }
}
