import { expect, it, onTestFinished, vi } from "vitest";
import { ExpiringMap } from "../../src/base/expiring-map.ts";
import { performance } from "../../src/base/performance.ts";

it("forgets an entry a fixed time after it was last set, and the oldest one when it is full", () => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const table = new ExpiringMap(2, 100);
  const values = () => ["a", "b", "c"].map((key) => table.get(key));
  for (const key of ["a", "b", "c"]) table.set(key, 1);
  expect(values()).toEqual([undefined, 1, 1]);
  clock.mockReturnValue(99);
  table.set("b", 2);
  expect(values()).toEqual([undefined, 2, 1]);
  clock.mockReturnValue(100);
  expect(values()).toEqual([undefined, 2, undefined]);
  clock.mockReturnValue(199);
  expect(values()).toEqual([undefined, undefined, undefined]);
});
