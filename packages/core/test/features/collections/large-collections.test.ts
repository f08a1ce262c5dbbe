import { LARGE_COLLECTION_MS } from "@yarrow/client/wire";
import { expect, it, onTestFinished, vi } from "vitest";
import { Problems } from "../../../src/base/monitoring/problems.ts";
import { LargeCollections } from "../../../src/features/collections/large-collections.ts";

it("[COL34] reports a collection from four fifths of its limit, until it is smaller or unused", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const problems = new Problems(() => {});
  const large = new LargeCollections(problems);
  const after = (...use) => (large.note("orders/", ...use), problems.all.map(({ detail }) => detail));
  const reported = ['"orders/" has 40000 of the 50000 records that a collection can have'];
  expect([39_999, 40_000, 39_999, 40_000].map((count) => after([], count))).toEqual([[], reported, [], reported]);
  vi.advanceTimersByTime(LARGE_COLLECTION_MS - 1);
  expect(after([])).toEqual(reported);
  vi.advanceTimersByTime(LARGE_COLLECTION_MS - 1);
  expect(after([{ path: "status", operator: "=", operand: "open" }], 5)).toEqual(reported);
  vi.advanceTimersByTime(1);
  expect(problems.all).toEqual([]);
});
