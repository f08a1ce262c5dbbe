/**
 * Encodes a stored value as one BLOB: a checksum, the length of a JSON text, that text, and the value's bytes as they
 * are. In the text, an array starts with a tag, and stands for an array or for anything that JSON cannot express.
 *
 * SQLite does not notice damage inside a value, which would then be sent to a peer as the user's work.
 */
import { decodeUtf8, encodeUtf8 } from "lib0/string";

const [ARRAY, BYTES, MAP, NUMBER, UNDEFINED] = [0, 1, 2, 3, 4];
const HEADER_BYTES = 8;

type Tagged = [tag: number, ...rest: unknown[]];

export function encodeValue(value: unknown): Uint8Array {
  const parts: Uint8Array[] = [];
  const text = encodeUtf8(JSON.stringify(toJson(value, parts)));
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, HEADER_BYTES + text.length));
  let at = HEADER_BYTES;
  for (const part of [text, ...parts]) {
    bytes.set(part, at);
    at += part.length;
  }
  const view = new DataView(bytes.buffer);
  view.setUint32(4, text.length);
  view.setInt32(0, checksumOf(view));
  return bytes;
}

/** Returns null for a damaged value, so that the values beside it can still be read. */
export function decodeValue(stored: unknown): unknown {
  const bytes = bytesOf(stored);
  if (!bytes || bytes.length < HEADER_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getInt32(0) !== checksumOf(view)) return null;
  let at = HEADER_BYTES + view.getUint32(4);
  const json: unknown = JSON.parse(decodeUtf8(bytes.subarray(HEADER_BYTES, at)));
  return fromJson(json, (length) => bytes.slice(at, (at += length)));
}

/** Drivers return a BLOB in several types. The result is never a Buffer, whose `slice` does not copy. */
function bytesOf(value: unknown): Uint8Array | undefined {
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  return kindOf(value) === "ArrayBuffer" ? new Uint8Array(value as ArrayBuffer) : undefined;
}

/** Unlike `instanceof`, it also works for objects of another realm, as in Jest. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}

function toJson(value: unknown, parts: Uint8Array[]): unknown {
  if (value === null || typeof value === "string" || typeof value === "boolean") return value;
  if (value === undefined) return [UNDEFINED];
  if (typeof value === "number")
    return Object.is(value, -0) ? [NUMBER, "-0"] : Number.isFinite(value) ? value : [NUMBER, String(value)];
  const list = (tag: number): Tagged => [tag, ...Array.from(value as Iterable<unknown>, (item) => toJson(item, parts))];
  const kind = kindOf(value);
  switch (kind) {
    case "Array":
      return list(ARRAY);
    case "Map":
      return list(MAP);
    case "Uint8Array":
      parts.push(bytesOf(value)!);
      return [BYTES, parts.at(-1)!.length];
    case "Object":
      return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, toJson(field, parts)]));
    default:
      throw new TypeError(`a value of the type ${kind} cannot be stored in SQLite`);
  }
}

function fromJson(json: unknown, take: (length: number) => Uint8Array): unknown {
  if (typeof json !== "object" || json === null) return json;
  if (!Array.isArray(json)) {
    const fields = json as Record<string, unknown>;
    for (const key of Object.keys(fields))
      if (typeof fields[key] === "object") fields[key] = fromJson(fields[key], take);
    return fields;
  }
  const [tag, first] = json as Tagged;
  if (tag === UNDEFINED) return undefined;
  if (tag === NUMBER) return Number(first);
  if (tag === BYTES) return take(first as number);
  const items = json.slice(1).map((item) => fromJson(item, take));
  return tag === MAP ? new Map(items as [unknown, unknown][]) : items;
}

/** Covers all but its own four bytes. It reads whole words, because Hermes interprets this loop, also for photos. */
function checksumOf(view: DataView): number {
  const { byteLength } = view;
  let sum = byteLength;
  for (let at = 4; at < byteLength;) {
    const isWord = at + 4 <= byteLength;
    sum = Math.imul(sum ^ (isWord ? view.getInt32(at) : view.getUint8(at)), 0x9e3779b1);
    sum ^= sum >>> 15;
    at += isWord ? 4 : 1;
  }
  return sum;
}
