import { expect, it } from "vitest";
import { decodeMessage, encodeMessage, toHex } from "../src/index.ts";
import { SAMPLES } from "./samples.ts";

const { broadcast } = SAMPLES;
const madeOn = "ab".repeat(16);

it("[CNF33] the fingerprint of a broadcast follows the required fields", () => {
  const encoded = encodeMessage({ ...broadcast, madeOn });
  expect(toHex(encoded)).toBe(`${toHex(encodeMessage(broadcast))}08${madeOn}`);
  expect(decodeMessage(encoded)).toEqual({ ...broadcast, madeOn });
});

it.each([
  ["another tag", [9, ...new Uint8Array(16)]],
  ["too few bytes", [8, ...new Uint8Array(15)]],
])("[CNF33] a broadcast that ends with %s has no fingerprint", (_, trailing) => {
  expect(decodeMessage(Uint8Array.of(...encodeMessage(broadcast), ...trailing))).toEqual(broadcast);
});
