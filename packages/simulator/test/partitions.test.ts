import { expect, test } from "vitest";
import { IS_FULL_RUN, LONG } from "@yarrow/testing/rounds";
import { simulatePartition } from "../src/simulate-partition.ts";

const SITES = IS_FULL_RUN ? ["2 2", "3 2 2", "11 2", "7 7", "16 2"] : ["2 2"];

test.each(SITES)("[MEM28] sites that were apart for months find each other again (peers: %s)", LONG, (sizes) => {
  expect(() => simulatePartition({ seed: 1, sites: sizes.split(" ").map(Number) })).not.toThrow();
});
