import { expect, it } from "vitest";
import { BatchTimer } from "../../src/gossip/batch-timer.ts";

/** The times at which batches go in the first 1.3 s. */
function batchesOf(intervalMs, itemEveryMs) {
  const timer = new BatchTimer(intervalMs);
  const times = [];
  for (let now = 0; now <= 1_300; now++) {
    if (now >= timer.dueAt) {
      timer.sent(now);
      times.push(now);
    }
    if (now % itemEveryMs === 0) timer.added(now);
  }
  return times;
}

it.each([
  ["rare items wait for one interval", 100, 600, [100, 700, 1_300]],
  ["the keys of a lone typist share their batches", 100, 200, [100, 600, 1_100]],
  ["full batches wait for one interval", 300, 10, [300, 600, 900, 1_200]],
  ["a short interval shortens the distance", 80, 200, [80, 480, 880, 1_280]],
  ["a long interval is not extended", 600, 200, [600, 1_200]],
])("%s", (_, intervalMs, itemEveryMs, expected) => {
  expect(batchesOf(intervalMs, itemEveryMs)).toEqual(expected);
});
