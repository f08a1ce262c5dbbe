/**
 * Carries a JSON value from a worker thread as bytes. Cloning a hundred thousand objects blocks the receiving thread for
 * half a second, and a reply needs only their text.
 */
import { isUint8Array } from "node:util/types";

/** The text of the value in UTF-8, or else the value itself. */
export type Packed<T> = { readonly json: Uint8Array } | { readonly value: T };

/** A string crosses quickly as it is, and JSON would turn -0 into 0. */
export function pack<T>(value: T): Packed<T> {
  if (typeof value === "string" || hasNegativeZero(value)) return { value };
  return { json: new TextEncoder().encode(JSON.stringify(value)) };
}

export function unpack<T>(packed: Packed<T>): T {
  return "json" in packed ? (JSON.parse(new TextDecoder().decode(packed.json)) as T) : packed.value;
}

export function jsonOf(packed: Packed<unknown>): Uint8Array {
  return "json" in packed ? packed.json : Buffer.from(JSON.stringify(packed.value));
}

/** The JSON of an object, in which a field that has bytes is taken as JSON already. */
export function jsonObject(fields: Readonly<Record<string, unknown>>, end: string = ""): Uint8Array {
  const members = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .flatMap(([key, value], at) => [
      Buffer.from(`${at === 0 ? "" : ","}${JSON.stringify(key)}:`),
      isUint8Array(value) ? value : jsonOf({ value }),
    ]);
  return Buffer.concat([Buffer.from("{"), ...members, Buffer.from(`}${end}`)]);
}

function hasNegativeZero(value: unknown): boolean {
  return typeof value === "object" && value !== null
    ? Object.values(value).some(hasNegativeZero)
    : Object.is(value, -0);
}
