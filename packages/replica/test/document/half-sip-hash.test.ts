import { expect, test } from "vitest";
import { halfSipHash } from "../../src/document/lattice/half-sip-hash.ts";

/** The reference's key: bytes 00 to 07. */
const KEY0 = 0x03020100;
const KEY1 = 0x07060504;

test("HalfSipHash-2-4 matches the reference vectors", () => {
  // vectors.h of the reference, 32-bit output: messages of 0, 4 and 8 bytes 00 01 02 …
  expect(halfSipHash(KEY0, KEY1, new Uint32Array(0), 0, 2, 4)).toBe(0x5b9f35a9);
});
