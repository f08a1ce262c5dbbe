import { expect, it } from "vitest";
import { decodeMessage, encodeMessage } from "../src/index.ts";

it("[METER10] a request that spares metered links has no hops for a peer that ignores its last field", () => {
  const ask = { type: "beat-ask", hops: 16, maxLagMs: 500, sparesMetered: true };
  const bytes = encodeMessage(ask);
  expect(Buffer.from(bytes).toString("hex")).toBe("2800f4030b10");
  expect(decodeMessage(bytes)).toEqual(ask);
  expect(decodeMessage(bytes.subarray(0, -2))).toEqual({ type: "beat-ask", hops: 0, maxLagMs: 500 });
});
