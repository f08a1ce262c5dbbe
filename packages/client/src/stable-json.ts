/**
 * Converts Yjs types and plain values to JSON in which unchanged parts keep their identity, as React's `memo` needs.
 *
 * A Yjs type is converted again only after it has been invalidated. A plain value is copied and compared each time,
 * because the application may have modified it in place before it set it again.
 */
import * as Y from "yjs";
import { fieldOf, isJsonObject, isObject, setField } from "./collection/json.ts";
import type { JsonObject } from "./collection/json.ts";
import { textOf } from "./collection/values.ts";
import { RECORD_DEPTH_MAX } from "./wire/collection-limits.ts";

export class StableJson {
  /** The last result for each object. It lets an element keep its identity when its index changes. */
  readonly #results = new WeakMap<object, unknown>();
  #unchangedTypes = new WeakSet<object>();

  /** Equals `toJSON()`, with the keys of each Y.Map sorted. `earlier` is the JSON that was in this value's place. */
  of(value: unknown, earlier?: unknown, depth = 0): unknown {
    if (depth > RECORD_DEPTH_MAX) return null;
    if (!isObject(value) || isOpaque(value)) return value;
    if (this.#unchangedTypes.has(value)) return this.#results.get(value);
    const json = this.#convert(value, this.#results.get(value) ?? earlier, depth + 1);
    this.#results.set(value, json);
    if (value instanceof Y.AbstractType) this.#unchangedTypes.add(value);
    return json;
  }

  /** Takes the types that have changed, with all their ancestors. */
  invalidate(types: Iterable<object>): void {
    for (const type of types) this.#unchangedTypes.delete(type);
  }

  invalidateAll(): void {
    this.#unchangedTypes = new WeakSet();
  }

  #convert(value: object, earlier: unknown, depth: number): unknown {
    if (Array.isArray(value)) return this.#list(value, earlier, depth);
    if (value instanceof Y.Array) return this.#list(value.toArray(), earlier, depth);
    // The order of keys in a Y.Map differs between devices, because it depends on the order in which edits arrived.
    if (value instanceof Y.Map) return this.#object([...value.keys()].sort(), (key) => value.get(key), earlier, depth);
    if (value instanceof Y.AbstractType) return textOf(value);
    return this.#object(Object.keys(value), (key) => (value as JsonObject)[key], earlier, depth);
  }

  #list(elements: readonly unknown[], earlier: unknown, depth: number): unknown {
    const before: unknown[] = Array.isArray(earlier) ? earlier : [];
    const list = elements.map((element, at) => this.of(element, before[at], depth));
    const isSame = list.length === before.length && list.every((element, at) => Object.is(element, before[at]));
    return isSame && before === earlier ? earlier : list;
  }

  #object(keys: readonly string[], read: (key: string) => unknown, earlier: unknown, depth: number): unknown {
    const before = isJsonObject(earlier) && !isOpaque(earlier) ? earlier : {};
    const object: JsonObject = {};
    for (const key of keys) setField(object, key, this.of(read(key), fieldOf(before, key), depth));
    const isSame =
      keys.length === Object.keys(before).length &&
      keys.every((key) => Object.hasOwn(before, key) && Object.is(object[key], before[key]));
    return isSame && before === earlier ? earlier : object;
  }
}

/** `toJSON()` passes bytes and subdocuments on as they are. */
function isOpaque(value: object): boolean {
  return value instanceof Uint8Array || value instanceof Y.Doc;
}
