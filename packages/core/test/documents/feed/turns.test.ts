import { expect, it, onTestFinished, vi } from "vitest";
import { createCounters } from "../../../src/base/monitoring/counters.ts";
import { Problems } from "../../../src/base/monitoring/problems.ts";
import { performance } from "../../../src/base/time/performance.ts";
import { DeviceQueue, REAL_TIME, replaceDeviceQueue } from "../../../src/documents/feed/device-queue.ts";
import { PACE_MS_MAX, TURN_MS, UNQUEUED_TURN_MS } from "../../../src/documents/feed/feed-limits.ts";
import { Turns } from "../../../src/documents/feed/turns.ts";
import { WaitingDevices } from "../../../src/documents/feed/waiting-devices.ts";
import { stopQueue } from "../../features/collections/devices.ts";

it.each([false, true])("[DEV1] a turn that the queue has not given is short, loaded: %s", async (isLoaded) => {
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
  expect({ atArrival, atDeadline, given: isShort() }).toEqual({ atArrival: true, atDeadline: true, given: false });
});

it.each([
  { keepsPace: undefined, writersMs: 40, turnMs: TURN_MS },
  { keepsPace: true, writersMs: 0, turnMs: TURN_MS },
  { keepsPace: true, writersMs: 40, turnMs: 40 },
  { keepsPace: true, writersMs: 5_000, turnMs: PACE_MS_MAX },
])("[DEV1] a turn after $writersMs ms of writes lasts $turnMs ms: keepsPace $keepsPace", async (row) => {
  let nowMs = row.writersMs;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const usual = replaceDeviceQueue(new DeviceQueue({ ...REAL_TIME, idleMs: () => 0 }));
  onTestFinished(() => {
    clock.mockRestore();
    replaceDeviceQueue(usual);
  });
  const devices = new WaitingDevices(createCounters(), new Problems(() => {}));
  const turns = new Turns(devices, { prefix: "a/", user: undefined, keepsPace: row.keepsPace });
  await turns.next("transfer");
  while (!turns.isOver) nowMs++;
  expect(nowMs - row.writersMs).toBe(row.turnMs);
});
