import { expect, it } from "vitest";
import { decodeMessage, encodeMessage, fromHex, toHex } from "../src/index.ts";
import { GOLDEN } from "./golden.ts";
import { SAMPLES } from "./samples.ts";

const { root } = SAMPLES.digest;

it.each([
  ["digest", ""],
  ["beat", toHex(root)],
])("[CNF35] the search marks of a %s follow the required fields", (type, rootHex) => {
  const writer = "ab".repeat(16);
  const message = { ...SAMPLES[type], progress: { position: 9, conflicts: 7, authors: 0, awaited: [writer], root } };
  const encoded = encodeMessage(message);
  expect(toHex(encoded)).toBe(`${GOLDEN[type]}0a09020901${writer}${rootHex}`);
  expect(decodeMessage(encoded)).toEqual(message);
});

it("[CNF35] a search mark before the start of the log is refused", () => {
  expect(() => decodeMessage(fromHex(`${GOLDEN.digest}0a090a0000`))).toThrow("before the start of the log");
});
