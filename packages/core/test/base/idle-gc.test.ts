import { performance } from "node:perf_hooks";
import { expect, it, onTestFinished, vi } from "vitest";
import { collectWhenIdle } from "../../src/base/memory/idle-gc.ts";

it("collects once the heap has grown and the thread has been idle for 40 s, at most once in ten minutes", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const loop = vi.spyOn(performance, "eventLoopUtilization");
  const collect = vi.fn<() => void>();
  onTestFinished(collectWhenIdle(collect));
  const collectionsAfter = (seconds, utilization) => {
    loop.mockReturnValue({ utilization });
    vi.advanceTimersByTime(seconds * 1_000);
    return collect.mock.calls.length;
  };
  expect(collectionsAfter(60, 0)).toBe(0);
  const growForAWhile = () => {
    // More than the garbage of other tests, which may go meanwhile; untouched, it takes no memory.
    const held = new ArrayBuffer(2 ** 31);
    collectionsAfter(60, 0.1);
    held.transfer(0);
  };
  growForAWhile();
  expect(collectionsAfter(30, 0.03)).toBe(0);
  expect(collectionsAfter(10, 0.03)).toBe(1);
  growForAWhile();
  expect(collectionsAfter(530, 0)).toBe(1);
  expect(collectionsAfter(10, 0)).toBe(2);
  expect(collectionsAfter(700, 0)).toBe(2);
});
