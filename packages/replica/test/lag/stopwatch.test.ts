import { expect, it } from "vitest";
import { Stopwatch } from "../../src/lag/stopwatch.ts";

it("a message's age is known within half the fastest round trip, regardless of clock skew", () => {
  const stopwatch = new Stopwatch();
  expect(stopwatch.ageMs(0, 1_000)).toBeUndefined();
  // The other's stopwatch stood at 0 when our clock said 5,000; there takes 3 ms, back 1 ms.
  stopwatch.sample(6_000, 1_003, 6_004, 4);
  expect(stopwatch.ageMs(2_000, 7_050)).toBeCloseTo(50 + 1, 0);
  // An answer that took long says less, and changes nothing.
  stopwatch.sample(8_000, 3_400, 8_410, 4);
  expect(stopwatch.ageMs(2_000, 7_050)).toBeCloseTo(50 + 1, 0);
  stopwatch.sample(9_000, 4_001, 9_002, 2);
  expect(stopwatch.ageMs(2_000, 7_050)).toBe(50);
  expect(stopwatch.ageMs(2_100, 7_050)).toBe(0);
});

it("[LAG13] a first answer that has waited in a queue makes no message look younger", () => {
  const stopwatch = new Stopwatch();
  // The other's stopwatch stood at 0 when our clock said 5,000. Each way takes 10 ms, and the answer waits for 1 s.
  stopwatch.sample(6_000, 1_010, 7_020, 20);
  expect(stopwatch.ageMs(1_050, 7_060)).toBe(1_010);
});

it("the estimate recovers from a paused clock once the earlier samples have expired", () => {
  const stopwatch = new Stopwatch();
  stopwatch.sample(1_000, 500, 1_002, 2);
  for (let i = 0; i < 8; i++) stopwatch.sample(10_000 + i, 1_000 + i, 10_010 + i, 10);
  expect(stopwatch.ageMs(1_100, 10_125)).toBe(20);
});
