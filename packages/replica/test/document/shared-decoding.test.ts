import { expect, it } from "vitest";
import { sharedClocks } from "../../src/document/encoding/shared-decoding.ts";
import { encodeStateVector } from "../../src/document/encoding/state-vector.ts";

it("[FAIR11] equal state vectors are decoded once, and a changed or invalid one is not taken for them", () => {
  const clocks = new Map(Array.from({ length: 2_000 }, (_, client) => [client, 1]));
  const bytes = encodeStateVector(clocks);
  const first = sharedClocks(bytes);
  expect(sharedClocks(bytes.slice())).toBe(first);
  bytes[bytes.length - 1] = 2;
  expect([first.get(0), sharedClocks(bytes).get(0)]).toEqual([1, 2]);
  expect(() => sharedClocks(bytes.subarray(0, -1))).toThrow(expect.objectContaining({ code: "YARROW_FRAME_INVALID" }));
});
