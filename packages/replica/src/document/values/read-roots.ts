/** Converts a stored document to plain values: strings for text and XML, JSON for maps and arrays. */
import { toBase64 } from "lib0/buffer";
import * as Y from "yjs";
import { inferKind, nestedKind } from "./infer-kind.ts";
import type { RootKind } from "./infer-kind.ts";
import { loadDoc } from "./load-doc.ts";
import { skipTombstones } from "../updates/skip-tombstones.ts";
import type { SharedType } from "./type-name.ts";
import { TYPE_DEPTH_MAX } from "../encoding/update-limits.ts";
import { writeXml } from "./write-xml.ts";
import type { Spend } from "./write-xml.ts";

export interface RootValue {
  readonly kind: RootKind;
  /** A string for text and XML, else a JSON value whose objects have no prototype. */
  readonly value: JsonValue;
}

export type JsonValue = null | boolean | number | string | JsonValue[] | { [key: string]: JsonValue };

interface Reading {
  /** Without it, XML is reduced to its text. */
  readonly markup: boolean;
  /** A Y.Text gets tags for its formatting and embeds. */
  readonly formatting?: boolean | undefined;
  readonly spend?: Spend | undefined;
}

const WITH_MARKUP: Reading = { markup: true };
/** An object without a prototype, a field, and the slots that V8 may reserve for a key that is a small number. */
const BYTES_OF = { object: 200, field: 48, index: 12 } as const;
const INDEX_MAX = 1_024;

/**
 * Returns the document's roots by name, in an object without a prototype. `as` overrides the kind of one root, and
 * includes that root even if it is empty. Yjs throws on content that it cannot read.
 */
export function readRoots(
  parts: readonly Uint8Array[],
  deleteSet: Uint8Array,
  as?: { readonly root: string; readonly kind: RootKind },
): Record<string, RootValue> {
  return rootsOf(loadVisible(parts, deleteSet), as);
}

/** A Y.Doc that may only be read. */
export function loadVisible(parts: readonly Uint8Array[], deleteSet: Uint8Array): Y.Doc {
  return loadDoc(skipTombstones(parts, deleteSet), deleteSet, { gc: false });
}

/** Like {@link readRoots}, for the result of {@link loadVisible}. With `formatting`, every Y.Text shows it as tags. */
export function rootsOf(
  doc: Y.Doc,
  as?: { readonly root: string; readonly kind: RootKind },
  formatting?: boolean,
): Record<string, RootValue> {
  const reading = { markup: true, formatting };
  const kinds = rootKinds(doc);
  if (as !== undefined) kinds.set(as.root, as.kind);
  const roots = nullPrototype<RootValue>();
  for (const [name, kind] of [...kinds].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const root = doc.share.get(name);
    roots[name] = { kind, value: root === undefined ? emptyValue(kind) : typeValue(root, kind, 1, reading) };
  }
  return roots;
}

/** The inferred kind of each root that was ever written. */
export function rootKinds(doc: Y.Doc): Map<string, RootKind> {
  const kinds = new Map<string, RootKind>();
  for (const [name, type] of doc.share) {
    const kind = inferKind(type);
    if (kind !== undefined) kinds.set(name, kind);
  }
  return kinds;
}

/** Reads a root without casting it to a Yjs type, because the inferred kind of a long-lived document may change. */
export function rootValue(root: SharedType, kind: RootKind): JsonValue {
  return typeValue(root, kind, 1, WITH_MARKUP);
}

/** Like {@link rootValue} for XML. */
export function xmlValue(root: SharedType, spend: Spend): JsonValue {
  return typeValue(root, "xml", 1, { markup: true, spend });
}

/** The value of one live entry of a map at this depth. A root has depth 1. */
export function entryValue(entry: Y.Item, depth: number): JsonValue {
  return contentValue(entry.content.getContent().at(-1), depth + 1, WITH_MARKUP);
}

function typeValue(type: SharedType, kind: RootKind, depth: number, reading: Reading): JsonValue {
  if (depth > TYPE_DEPTH_MAX) return null;
  switch (kind) {
    case "text":
      return reading.formatting ? markupOf(type, depth, reading.spend, true) : textValue(type);
    case "xml":
      return reading.markup ? markupOf(type, depth, reading.spend) : textInside(type, depth);
    case "map":
      return mapValue(type, depth, reading);
    case "array":
      return arrayValue(type, depth, reading);
  }
}

function emptyValue(kind: RootKind): JsonValue {
  return kind === "map" ? nullPrototype<JsonValue>() : kind === "array" ? [] : "";
}

function textValue(type: SharedType): string {
  let text = "";
  for (let item = type._start; item !== null; item = item.right) {
    if (!item.deleted && item.content instanceof Y.ContentString) text += item.content.str;
  }
  return text;
}

function textInside(type: SharedType, depth: number): string {
  if (depth > TYPE_DEPTH_MAX) return "";
  let text = "";
  for (let item = type._start; item !== null; item = item.right) {
    if (item.deleted) continue;
    if (item.content instanceof Y.ContentString) text += item.content.str;
    else if (item.content instanceof Y.ContentType) text += textInside(item.content.type as SharedType, depth + 1);
  }
  return text;
}

function mapValue(type: SharedType, depth: number, reading: Reading): JsonValue {
  reading.spend?.(memoryOfObject(type._map.keys()));
  const fields = nullPrototype<JsonValue>();
  for (const [key, item] of type._map) {
    if (!item.deleted) fields[key] = contentValue(item.content.getContent().at(-1), depth + 1, reading);
  }
  return fields;
}

function arrayValue(type: SharedType, depth: number, reading: Reading): JsonValue {
  const elements: JsonValue[] = [];
  for (let item = type._start; item !== null; item = item.right) {
    if (item.deleted || !item.countable) continue;
    for (const element of item.content.getContent()) elements.push(contentValue(element, depth + 1, reading));
  }
  return elements;
}

function contentValue(value: unknown, depth: number, reading: Reading): JsonValue {
  if (!(value instanceof Y.AbstractType)) return plainValue(value, reading.spend);
  return typeValue(value as SharedType, nestedKind(value as SharedType), depth, reading);
}

function markupOf(type: SharedType, depth: number, spend: Spend | undefined, isVerbatim?: boolean): string {
  const inner = { markup: false, spend };
  return writeXml(type, depth, { toJson: (value, at) => contentValue(value, at, inner), spend, isVerbatim });
}

/** Bytes become Base64, a bigint its digits, and a subdocument its guid. Other values that JSON lacks become null. */
export function jsonValue(value: unknown): JsonValue {
  return plainValue(value, undefined);
}

function plainValue(value: unknown, spend: Spend | undefined): JsonValue {
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number") return Number.isFinite(value) ? value : null;
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Uint8Array) return toBase64(value);
  if (value instanceof Y.Doc) return value.guid;
  if (typeof value !== "object" || value === null) return null;
  spend?.(memoryOfObject(Array.isArray(value) ? [] : Object.keys(value)));
  if (Array.isArray(value)) return value.map((element) => plainValue(element, spend));
  const fields = nullPrototype<JsonValue>();
  for (const [key, field] of Object.entries(value)) fields[key] = plainValue(field, spend);
  return fields;
}

function memoryOfObject(keys: Iterable<string>): number {
  let bytes: number = BYTES_OF.object;
  for (const key of keys) bytes += BYTES_OF.field + BYTES_OF.index * Math.min(INDEX_MAX, Math.abs(Number(key)) || 0);
  return bytes;
}

/** JSON text with sorted keys, so that equal values give equal strings. */
export function canonicalJson(value: unknown): string {
  if (typeof value === "bigint") return value.toString();
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  if (value instanceof Y.Doc) return JSON.stringify(value.guid);
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  fields.sort(([left], [right]) => (left < right ? -1 : 1));
  return `{${fields.map(([key, field]) => `${JSON.stringify(key)}:${canonicalJson(field)}`).join(",")}}`;
}

/** Without a prototype, "__proto__" is an ordinary key. */
function nullPrototype<T>(): Record<string, T> {
  return Object.create(null) as Record<string, T>;
}
