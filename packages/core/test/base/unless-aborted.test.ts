import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { unlessAborted } from "../../src/base/concurrency/unless-aborted.ts";

it("leaves no rejection unhandled if the signal has already aborted", async () => {
  const onUnhandled = vi.fn<() => void>();
  process.on("unhandledRejection", onUnhandled);
  onTestFinished(() => void process.off("unhandledRejection", onUnhandled));
  const work = Promise.withResolvers();
  await expect(unlessAborted(work.promise, AbortSignal.abort(new Error("too late")))).rejects.toThrow("too late");
  work.reject(new Error("the work has failed too"));
  // Node.js reports unhandled rejections before the next turn.
  await nextTurn();
  expect(onUnhandled).not.toHaveBeenCalled();
});
