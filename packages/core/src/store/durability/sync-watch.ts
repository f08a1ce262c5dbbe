/** Reports a disk that has stopped responding. The peer itself keeps answering, so nothing else would show it. */
import type { Problems } from "../../base/monitoring/problems.ts";
import { onInterval } from "../../base/time/shared-timer.ts";
import type { SyncSchedule } from "./sync-schedule.ts";

/** A sync that takes this long is reported. It is also the polling interval. */
export const STALLED_SYNC_MS = 5_000;

/** Returns a function that stops watching. */
export function watchSyncs(syncs: Pick<SyncSchedule, "waitingMs">, problems: Problems): () => void {
  return onInterval(STALLED_SYNC_MS, () => {
    if (syncs.waitingMs < STALLED_SYNC_MS) problems.end("disk");
    else
      problems.report("disk", `a sync has not returned within ${STALLED_SYNC_MS} ms; check the data folder's volume`);
  });
}
