/**
 * The results of lib0 that Yarrow stores, sends or hashes. Peers and devices with different versions of lib0 must agree
 * on them. `lib0-versions.e2e.test.ts` runs this file on the oldest and the newest version.
 */
import { createHash } from "node:crypto";
import * as buffer from "lib0/buffer";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { decodeUtf8, encodeUtf8 } from "lib0/string";
import { expect, test } from "vitest";

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const decoderOf = (text: string) => decoding.createDecoder(Uint8Array.from(Buffer.from(text, "hex")));

test.for([
  ["Uint8", 200, "c8"],
  ["Uint32", 0x01020304, "04030201"],
  ["VarUint", 127, "7f"],
  ["VarUint", 128, "8001"],
  ["VarUint", Number.MAX_SAFE_INTEGER, "ffffffffffffff0f"],
  ["VarInt", -65, "c101"],
  ["Float64", 0.1, "3fb999999999999a"],
  ["VarString", "ü🌿", "06c3bcf09f8cbf"],
  ["VarUint8Array", Uint8Array.of(0, 255), "0200ff"],
  ["Any", [undefined, null, true, false], "75047f7e7879"],
  ["Any", 2 ** 31 - 1, "7dbfffffff0f"],
  ["Any", 2 ** 31, "7c4f000000"],
  ["Any", -0, "7d40"],
  ["Any", 0.1, "7b3fb999999999999a"],
  ["Any", 1n, "7a0000000000000001"],
  ["Any", { b: "x", a: Uint8Array.of(1) }, "760201627701780161740101"],
] as const)("[API89] lib0 writes and reads the %s %o with fixed bytes", ([kind, value, bytes]) => {
  expect(hex(encoding.encode((encoder) => encoding[`write${kind}`](encoder, value)))).toBe(bytes);
  expect(decoding[`read${kind}`](decoderOf(bytes))).toEqual(value);
});

test("[API89] lib0 converts text and base64 with fixed results", () => {
  expect(hex(encodeUtf8("a\uD800"))).toBe("61efbfbd");
  expect(decodeUtf8(Uint8Array.of(0xef, 0xbb, 0xbf, 0x61))).toBe("\uFEFFa");
  expect(() => decodeUtf8(Uint8Array.of(0xff))).toThrow("not valid");
  expect(buffer.toBase64(Uint8Array.of(251, 255))).toBe("+/8=");
  expect(buffer.toBase64UrlEncoded(Uint8Array.of(251, 255))).toBe("-_8");
  expect(hex(buffer.fromBase64("+/8="))).toBe("fbff");
});

test.for(["sha256.node.js", "sha256.js"])(
  "[API89] lib0's %s is SHA-256 for each length of the last block",
  async (file) => {
    // Browsers and React Native get the second file.
    const { digest } = await import(new URL(file, import.meta.resolve("lib0/hash/sha256")).href);
    for (let length = 0; length <= 130; length++) {
      const bytes = Uint8Array.from({ length }, (_, at) => 255 - at);
      expect(hex(digest(bytes)), `${length} bytes`).toBe(createHash("sha256").update(bytes).digest("hex"));
    }
  },
);
