import { digest as sha256 } from "lib0/hash/sha256";
import { encodeUtf8 } from "lib0/string";
import { expect, it } from "vitest";
import { FINGERPRINT_VERSION, PROTOCOL_VERSION, PROTOCOL_VERSION_MIN, toHex } from "../src/index.ts";
import { TYPE_CODES } from "../src/decode-body.ts";
import { GOLDEN } from "./golden.ts";

/** Of each version the first 8 bytes of SHA-256 over the golden bytes in the order of their type codes. */
const WIRE_FORMATS: { readonly [version: number]: string } = {
  10: "fd7e119d6b7df2d3",
};

it("the wire format cannot change without a new protocol version", () => {
  const types = Object.entries(TYPE_CODES).sort(([, a], [, b]) => a - b);
  const golden = types.map(([type]) => GOLDEN[type as keyof typeof GOLDEN]).join("\n");
  expect(toHex(sha256(encodeUtf8(golden)).subarray(0, 8))).toBe(WIRE_FORMATS[PROTOCOL_VERSION]);
  expect(Object.keys(WIRE_FORMATS).at(-1)).toBe(String(PROTOCOL_VERSION));
  // 5 had a meaning once, and gets no other.
  const codes = Array.from({ length: types.length + 1 }, (_, i) => i + 1).filter((code) => code !== 5);
  expect(types.map(([, code]) => code)).toEqual(codes);
});

it("the protocol version is within the supported range, and the fingerprint version is 1", () => {
  expect(PROTOCOL_VERSION_MIN).toBeLessThanOrEqual(PROTOCOL_VERSION);
  expect(FINGERPRINT_VERSION).toBe(1);
});
