/** The peers' queue of devices as under overload: every round of turns comes late, and others always seem to wait. */
import { DeviceQueue, REAL_TIME, replaceDeviceQueue } from "@yarrow/core/src/documents/feed/device-queue.ts";
import { oneOf } from "./chance.ts";
import { Lane } from "./time.ts";

/** The longest needs a heartbeat. */
const DELAYS_MS = [20, 20, 100, 100, 100, 400, 400, 2_500];

class FullQueue extends DeviceQueue {
  override get isLoaded() {
    return true;
  }

  override whenTurn(kind, lane) {
    const whenTurn = super.whenTurn(kind, lane);
    return (wake) => {
      // Another space's device, whose turn has just ended, queues again.
      super.whenTurn(kind, [this, "", undefined])(() => {});
      return whenTurn(wake);
    };
  }
}

/** Returns the function that brings back the usual queue. */
export function fillQueue() {
  const lane = new Lane();
  const usual = replaceDeviceQueue(
    new FullQueue({ ...REAL_TIME, soon: (callback) => lane.after(oneOf(DELAYS_MS), callback) }),
  );
  return () => void replaceDeviceQueue(usual);
}
