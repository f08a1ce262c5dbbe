import { expect, test } from "vitest";
import { seeds, sweep } from "@yarrow/testing/rounds";
import { simulateChain } from "../src/simulate-chain.ts";
import { simulateStalls } from "./simulate-stalls.ts";

// In these seeds, a beat overtakes the documents with which a follower has just caught up. In the first two,
// a beat also overtakes a digest that waits behind a rate limit.
test.each(sweep([9, 16, 25]))(
  "[LAG13, ROL14] chained followers bound their lag and keep their viewers, seed %i",
  (seed) => {
    expect(() => simulateChain({ seed })).not.toThrow();
  },
);

test.each(seeds(10))("[LAG20] the lag stays an upper bound in random stalls and partitions, seed %i", (seed) => {
  const samplesBehind = simulateStalls({ seed });
  expect(samplesBehind).toBeGreaterThan(100);
});
