/** Canonical serialization of the values that Yjs can store. Equal values give equal text, regardless of key order. */
import { toHex } from "@yarrow/protocol";

/** For lib0 `any` values: JSON with sorted keys, extended with undefined, bigint, bytes, NaN and the infinities. */
export function canonicalText(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return String(value); // 0 and −0 are written alike
    case "bigint":
      return `${value}n`;
    case "object":
      if (value === null) return "null";
      if (value instanceof Uint8Array) return `<${toHex(value)}>`;
      if (Array.isArray(value)) return `[${value.map(canonicalText).join(",")}]`;
      return `{${Object.entries(value)
        .sort(([left], [right]) => (left < right ? -1 : 1))
        .map(([key, field]) => `${JSON.stringify(key)}:${canonicalText(field)}`)
        .join(",")}}`;
    default:
      return String(value);
  }
}

/** For values that Yjs encodes as JSON text, where anything JSON cannot represent becomes null. */
export function canonicalTextOfJson(value: unknown): string {
  return value === undefined ? "undefined" : canonicalText(JSON.parse(JSON.stringify(value)));
}
