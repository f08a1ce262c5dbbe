/** Reads the root `data` of a document as JSON. */
import { toBase64 } from "lib0/buffer";
import * as Y from "yjs";
import { RECORD_DEPTH_MAX } from "../wire/collection-limits.ts";
import { readRoot } from "./reader.ts";
import { load } from "./updates.ts";

export const ROOT = "data";

/** The JSON value of the root `data`. */
export function valueOf(state: Uint8Array): object {
  const root = readRoot(state, ROOT);
  return JSON.parse(root ? stringify(root) : jsonOf(load(state))) as object;
}

export function jsonOf(doc: Y.Doc): string {
  const root = doc.share.get(ROOT);
  // Yjs does not store the type of a root.
  return stringify(root?._start && !root._map.size ? doc.getArray(ROOT) : doc.getMap(ROOT));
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
function textOf(type: { toJSON(): unknown }): unknown {
  try {
    return type.toJSON();
  } catch {
    return null;
  }
}
