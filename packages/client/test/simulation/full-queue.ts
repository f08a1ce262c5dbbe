/** The peers' queue of devices. In a full one, every turn comes late, and other devices always seem to wait. */
import { DeviceQueue, REAL_TIME, replaceDeviceQueue } from "@yarrow/core/src/documents/feed/device-queue.ts";
import { oneOf } from "./chance.ts";

/** The longest delay of a transfer needs a heartbeat, and that of a poll can outlast its wait. */
const DELAYS_MS = {
  transfer: [...Array(10).fill(20), ...Array(8).fill(100), 400, 2_500],
  poll: [100, 100, 400, 400, 400, 1_500, 1_500, 6_000],
};

class FullQueue extends DeviceQueue {
  override get isLoaded() {
    return true;
  }

  override get hasWaiting() {
    return true;
  }

  override whenTurn(kind, lane) {
    return (wake) => {
      let leave;
      const timer = setTimeout(() => (leave = super.whenTurn(kind, lane)(wake)), oneOf(DELAYS_MS[kind]));
      return () => {
        clearTimeout(timer);
        leave?.();
      };
    };
  }
}

/** Each run needs its own, because the timers that an earlier run has left never fire. */
export function renewQueue(isFull): void {
  replaceDeviceQueue(isFull ? new FullQueue(REAL_TIME) : new DeviceQueue(REAL_TIME));
}
