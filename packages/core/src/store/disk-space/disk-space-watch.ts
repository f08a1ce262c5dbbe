/** Polls a full disk for free space, so that the status shows the recovery before the next client writes. */
import type { LogLine } from "../../base/monitoring/log.ts";
import { onInterval } from "../../base/time/shared-timer.ts";
import type { SqliteStore } from "../sqlite-store.ts";

const POLL_MS = 5_000;

interface DiskSpaceWatch {
  readonly store: Pick<SqliteStore, "full" | "probeSpace" | "syncs">;
  readonly log: (line: LogLine) => void;
  /** Called if the probe fails for a reason other than a full disk. */
  readonly onFailed: (error: unknown) => void;
}

/**
 * Returns a function that stops polling. It logs only a disk that was full at startup, because the engine reports one
 * that fills up later.
 */
export function watchDiskSpace({ store, log, onFailed }: DiskSpaceWatch): () => void {
  let isLogged = store.full;
  if (isLogged) log({ level: "error", message: "the disk is full; writes are rejected, reads still work", fields: {} });
  return onInterval(POLL_MS, () => {
    try {
      // During a sync, the probe would block the event loop until the disk answers.
      if (store.full && !store.syncs.isBusy) store.probeSpace();
    } catch (error) {
      return onFailed(error);
    }
    if (store.full || !isLogged) return;
    isLogged = false;
    log({ level: "info", message: "disk space is available again; writes have resumed", fields: {} });
  });
}
