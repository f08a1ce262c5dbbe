import { expect, test } from "vitest";
import { CONSUMER_RECEIPTS_MAX } from "../../../src/features/consumers/consumer-limits.ts";
import { Receipts, UNKNOWN_MS } from "../../../src/features/consumers/receipts.ts";

test.each([
  ["after the last delivery", 200, true],
  ["before the last delivery", 50, false],
  ["at an unknown time", UNKNOWN_MS, false],
])("[HOOK6] a receipt for a delivery that began %s", (_when, beganMs, counts) => {
  const receipts = new Receipts(undefined);
  receipts.delivered("a", "edited", 100);
  const restarted = new Receipts(receipts.save(0));
  for (const one of [receipts, restarted]) {
    one.add("deleted", beganMs);
    expect([one.isLatest("a", "deleted"), one.isLatest("never delivered", "deleted")]).toEqual([counts, true]);
  }
});

test("[HOOK6] a delivery that memory, the cursor file or a crash has lost still supersedes earlier receipts", () => {
  const busy = new Receipts(undefined);
  busy.delivered("a", "edited", 100);
  for (let key = 0; key < CONSUMER_RECEIPTS_MAX; key++) busy.delivered(String(key), "", 100);
  for (const receipts of [busy, new Receipts(busy.save(0)), new Receipts(new Receipts(undefined).save(100))]) {
    receipts.add("deleted", 50);
    expect(receipts.isLatest("a", "deleted")).toBe(false);
  }
});
