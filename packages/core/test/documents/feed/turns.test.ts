import { expect, it, onTestFinished, vi } from "vitest";
import { createCounters } from "../../../src/base/monitoring/counters.ts";
import { Problems } from "../../../src/base/monitoring/problems.ts";
import { performance } from "../../../src/base/time/performance.ts";
import { UNQUEUED_TURN_MS } from "../../../src/documents/feed/feed-limits.ts";
import { Turns } from "../../../src/documents/feed/turns.ts";
import { WaitingDevices } from "../../../src/documents/feed/waiting-devices.ts";
import { stopQueue } from "../../features/collections/devices.ts";

it.each([false, true])("[DEV1] a turn that the queue has not given is short only under load: %s", async (isLoaded) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const { open } = stopQueue({ isLoaded });
  const devices = new WaitingDevices(createCounters(), new Problems(() => {}));
  const turns = new Turns(devices, { prefix: "a/", user: "ann" }, new AbortController().signal);
  const isShort = () => {
    nowMs += UNQUEUED_TURN_MS;
    return turns.isOver;
  };
  const atArrival = isShort();
  await turns.next("poll", (wake) => {
    wake();
    return () => {};
  });
  const atDeadline = isShort();
  open();
  await turns.next("poll");
  expect({ atArrival, atDeadline, given: isShort() }).toEqual({
    atArrival: isLoaded,
    atDeadline: isLoaded,
    given: false,
  });
});
