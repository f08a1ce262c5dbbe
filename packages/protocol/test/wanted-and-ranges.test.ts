import { expect, it } from "vitest";
import type { CoverAsk, ProcessId, StatementRange, Statements } from "../src/index.ts";
import { decodeMessage, encodeMessage, toHex } from "../src/index.ts";

const ASK: CoverAsk = {
  type: "cover-ask",
  origin: "01".repeat(8) as ProcessId,
  sequence: 2,
  subject: 2,
  name: "n",
  incarnation: 1,
  contribution: new Uint8Array([0, 0]),
};
const STATEMENTS: Statements = { type: "statements", digest: new Uint8Array([9]), statements: [] };
const ID = "ab".repeat(8);
const ids = (length: number): string[] => Array.from({ length }, () => ID);

it.each([
  { before: ASK, field: { wanted: 3 }, bytes: "0703" },
  { before: STATEMENTS, field: { ranges: [{ path: "a", kind: "want", hashes: [ID] }] }, bytes: `070101610201${ID}` },
] as const)("the new field of $before.type follows the required fields", ({ before, field, bytes }) => {
  const message = { ...before, ...field };
  expect(toHex(encodeMessage(message))).toBe(toHex(encodeMessage(before)) + bytes);
  expect(decodeMessage(encodeMessage(message))).toEqual(message);
  expect(decodeMessage(new Uint8Array([...encodeMessage(before), 8, 1]))).toEqual(before);
});

it.each<StatementRange>([
  { path: "", kind: "sums", hashes: ids(15) },
  { path: ID, kind: "sums", hashes: ids(16) },
  { path: "", kind: "have", hashes: ids(17) },
  { path: "g", kind: "have", hashes: [] },
])("an invalid range of statements is rejected: %#", (range) => {
  const bytes = encodeMessage({ ...STATEMENTS, ranges: [range] });
  expect(() => decodeMessage(bytes)).toThrow(expect.objectContaining({ code: "YARROW_FRAME_INVALID" }));
});

it("a request for no acknowledgements is rejected", () => {
  expect(() => decodeMessage(encodeMessage({ ...ASK, wanted: 0 }))).toThrow("0 acknowledgements");
});
