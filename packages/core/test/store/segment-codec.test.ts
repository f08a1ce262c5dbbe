import { expect, test } from "vitest";
import type { LogSegment } from "@yarrow/replica";
import { LONG } from "@yarrow/testing/rounds";
import { plain } from "@yarrow/replica/test/store-samples.ts";
import { decodeSegments, encodeSegments } from "../../src/store/tables/segment-codec.ts";

const SEGMENTS: readonly LogSegment[] = [
  { source: "local", principal: "", update: new Uint8Array(0) },
  { source: "broadcast", principal: "\u{1f33f} ada", update: new Uint8Array(127).fill(1) },
  { source: "repair", principal: "é".repeat(200), update: new Uint8Array(128).fill(2) },
  { source: "local", principal: "x", update: new Uint8Array(3_000_000).fill(3) },
];

test("segments come back from their bytes", LONG, () => {
  for (let count = 0; count <= SEGMENTS.length; count++) {
    const segments = SEGMENTS.slice(0, count);
    expect(plain(decodeSegments(encodeSegments(segments)))).toEqual(plain(segments));
  }
  expect(encodeSegments([])).toHaveLength(0);
});

test("the bytes of a row are pinned: a change of them is a change of the schema", () => {
  const segments: LogSegment[] = [
    { source: "local", principal: "", update: Uint8Array.of(0, 0) },
    { source: "repair", principal: "ada", update: new Uint8Array(130).fill(0xee) },
  ];
  expect(encodeSegments(segments).toString("hex")).toBe(`000002000002036164618201${"ee".repeat(130)}`);
});

test("[STO410] what a sender lacked follows its update, and must be whole", () => {
  const segments: LogSegment[] = [
    { source: "broadcast", principal: "", update: Uint8Array.of(0, 0), unseen: Uint8Array.of(0xaa, 0xbb) },
    { source: "local", principal: "", update: Uint8Array.of(0, 0) },
  ];
  const bytes = encodeSegments(segments);
  expect(bytes.toString("hex")).toBe("810002000002aabb0000020000");
  expect(plain(decodeSegments(bytes))).toEqual(plain(segments));
  for (const length of [5, 6, 7]) expect(decodeSegments(bytes.subarray(0, length))).toBeUndefined();
});

test("[STO410] a segment's sender and its mark come last, and must be whole", () => {
  const update = Uint8Array.of(0, 0);
  const segments: LogSegment[] = [
    { source: "local", principal: "", update, sender: 300, behind: { position: 2 ** 40, isLate: true } },
    {
      source: "broadcast",
      principal: "",
      update,
      behind: { position: 1, isLate: false, repeated: Uint8Array.of(0xaa) },
    },
  ];
  const bytes = encodeSegments(segments);
  expect(bytes.toString("hex")).toBe("6800020000ac0280808080802031000200000101aa");
  expect(plain(decodeSegments(bytes))).toEqual(plain(segments));
  for (const length of [5, 6, 7, 12, 18, 19, 20]) expect(decodeSegments(bytes.subarray(0, length))).toBeUndefined();
});

test("truncated bytes, and bytes without a source, are rejected", () => {
  const bytes = encodeSegments(SEGMENTS.slice(1, 3));
  const whole = [0, 1 + 1 + 8 + 1 + 127, bytes.length];
  for (let length = 0; length <= bytes.length; length++) {
    expect(decodeSegments(bytes.subarray(0, length)) !== undefined).toBe(whole.includes(length));
  }
  expect(decodeSegments(Uint8Array.of(3, 0, 0))).toBeUndefined();
  expect(decodeSegments(Uint8Array.of(0, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0))).toBeUndefined();
});
