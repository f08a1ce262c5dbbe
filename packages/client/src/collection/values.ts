/** Reads the root `data` of a document as JSON. */
import * as Y from "yjs";
import { toBase64 } from "../wire/base64.ts";
import { RECORD_DEPTH_MAX } from "../wire/collection-limits.ts";
import { setField } from "./json.ts";
import type { JsonObject } from "./json.ts";
import { ROOT, borrow, outlineOf } from "./loaded.ts";
import { readRoot } from "./reader.ts";

export { ROOT };

/** The keys that a Y.Map has had, sorted, and its value unless it has changed since. */
type MapValues = WeakMap<object, { readonly keys: readonly string[]; value: JsonObject | undefined }>;

const docValues = new WeakMap<Y.Doc, MapValues>();
const stateValues = new WeakMap<Uint8Array, object>();

/** The JSON value of the root `data`. It must not be changed, because the values of large states share their parts. */
export function valueOf(state: Uint8Array): object {
  const root = readRoot(state, ROOT);
  // Parsing makes the smallest objects, with strings that do not keep the reader's whole text in memory.
  if (root) return JSON.parse(JSON.stringify(plainOf(root as Map<string, unknown>, 1))) as object;
  if (stateValues.has(state)) return stateValues.get(state)!;
  const doc = borrow(state);
  if (!outlineOf(state) || doc.share.get(ROOT)?._start) return JSON.parse(jsonOf(doc)) as object;
  const value = mapValue(doc.getMap(ROOT), 1, docValues.get(doc) ?? watch(doc));
  stateValues.set(state, value);
  return value;
}

export function jsonOf(doc: Y.Doc): string {
  const root = doc.share.get(ROOT);
  // Yjs does not store the type of a root.
  return stringify(root?._start && !root._map.size ? doc.getArray(ROOT) : doc.getMap(ROOT));
}

function watch(doc: Y.Doc): MapValues {
  const values: MapValues = new WeakMap();
  doc.on("afterTransaction", ({ changedParentTypes }) => {
    for (const type of changedParentTypes.keys()) if (values.has(type)) values.get(type)!.value = undefined;
  });
  docValues.set(doc, values);
  return values;
}

/** Equals the parsed result of `stringify`, but converts only the maps that have changed. */
function mapValue(map: Y.Map<unknown>, depth: number, values: MapValues): JsonObject {
  const { keys: known = [], value: unchanged } = values.get(map) ?? {};
  if (unchanged) return unchanged;
  // Yjs only ever appends keys, and sorting a list that is nearly sorted takes linear time.
  const keys = known.concat([...map._map.keys()].slice(known.length)).sort();
  const value: JsonObject = {};
  for (const key of keys) {
    const field = map.get(key);
    if (field !== undefined || map.has(key)) setField(value, key, fieldValue(field, depth, values));
  }
  values.set(map, { keys, value });
  return value;
}

/** Has the same JSON as `stringify`, which takes several times as long without a JIT compiler. */
function plainOf(map: Map<string, unknown>, depth: number): JsonObject {
  const keys = Array.from(map.keys()).sort();
  const value: JsonObject = {};
  for (let at = 0; at < keys.length; at++) {
    const field = map.get(keys[at]!);
    setField(
      value,
      keys[at]!,
      typeof field === "string" && depth <= RECORD_DEPTH_MAX ? field : plainField(field, depth),
    );
  }
  return value;
}

function plainField(field: unknown, depth: number): unknown {
  if (depth > RECORD_DEPTH_MAX) return null;
  if (typeof field === "string" || typeof field === "number" || typeof field === "boolean") return field;
  if (field instanceof Map) return plainOf(field as Map<string, unknown>, depth + 1);
  return Array.isArray(field) ? field.map((one) => plainField(one, depth + 1)) : JSON.parse(stringify(field, depth));
}

function fieldValue(field: unknown, depth: number, values: MapValues): unknown {
  if (depth > RECORD_DEPTH_MAX) return null;
  if (typeof field === "string" || (field && Number.isFinite(field))) return field;
  return field instanceof Y.Map ? mapValue(field, depth + 1, values) : JSON.parse(stringify(field, depth));
}

/** Sorts the keys, because their order in a Y.Map depends on the order in which its edits arrived. */
function stringify(value: unknown, depth = 0): string {
  if (depth > RECORD_DEPTH_MAX) return "null";
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  return stringifyObject(value, depth + 1);
}

function stringifyObject(value: object, depth: number): string {
  if (value instanceof Uint8Array) return `"${toBase64(value)}"`;
  if (value instanceof Y.Array || Array.isArray(value))
    return `[${[...value].map((element) => stringify(element, depth)).join()}]`;
  if (value instanceof Y.Doc) return "null";
  if (value instanceof Y.AbstractType && !(value instanceof Y.Map)) return stringify(textOf(value), depth);
  const fields = value instanceof Map || value instanceof Y.Map ? value : new Map(Object.entries(value));
  const keys = ([...fields.keys()] as string[]).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${stringify(fields.get(key), depth)}`).join()}}`;
}

/** Yjs converts XML recursively. A record that is too deep for that must not stop the collection. */
export function textOf(type: { toJSON(): unknown }): unknown {
  try {
    return type.toJSON();
  } catch {
    return null;
  }
}
