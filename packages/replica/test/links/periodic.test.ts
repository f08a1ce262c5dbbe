import { expect, test } from "vitest";
import { nextPeriod } from "../../src/links/periodic.ts";

test.each([
  [10_000, 5_000, 15_000],
  [10_003, 5_000, 15_000],
  [10_999.5, 15_000, 25_000],
  [10_003, 4_999, 15_002],
  [10_003, Infinity, Infinity],
])("at %d, a period of %d ms ends at %d", (now, intervalMs, dueAt) => {
  expect(nextPeriod(now, intervalMs)).toBe(dueAt);
});
