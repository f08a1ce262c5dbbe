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

it.each([undefined, madeOn])("[REL81] the states of segments come last (fingerprint %s)", (fingerprint) => {
  const [segment] = broadcast.segments;
  const plain = { ...broadcast, madeOn: fingerprint, segments: [segment, segment] };
  const message = { ...plain, segments: [segment, { ...segment, state: Uint8Array.of(0xaa, 0xbb) }] };
  expect(toHex(encodeMessage(message))).toBe(`${toHex(encodeMessage(plain))}0a010102aabb`);
  expect(decodeMessage(encodeMessage(message))).toEqual(message);
});

it("[REL81] a state of a segment that does not exist is refused", () => {
  const bytes = Uint8Array.of(...encodeMessage(broadcast), 10, 1, broadcast.segments.length, 0);
  expect(() => decodeMessage(bytes)).toThrow("a state for segment");
});

it.each([
  [{ tags: [] }, "0c00"],
  [{ tags: [0xabcd, 1], base: 300 }, "0c02abcd00010dac02"],
])("[CNF1002] a broadcast ends with the changes that its origin had applied (%j)", (applied, hex) => {
  const encoded = encodeMessage({ ...broadcast, applied });
  expect(toHex(encoded)).toBe(toHex(encodeMessage(broadcast)) + hex);
  expect(decodeMessage(encoded)).toEqual({ ...broadcast, applied });
});
