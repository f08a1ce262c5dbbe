import { expect, it } from "vitest";
import { decodeMessage, encodeMessage, toHex } from "../src/index.ts";
import { GOLDEN } from "./golden.ts";
import { PEER, SAMPLES } from "./samples.ts";

it("[ROL22] a follower's other writers follow the required fields", () => {
  const report = { ...SAMPLES["lag-report"], otherWriters: [PEER] };
  const encoded = encodeMessage(report);
  expect(toHex(encoded)).toBe(`${GOLDEN["lag-report"]}0901${PEER}`);
  expect(decodeMessage(encoded)).toEqual(report);
});
