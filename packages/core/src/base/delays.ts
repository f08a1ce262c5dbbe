/**
 * The pauses that background work makes on purpose. A part reads them when it starts, so a test can replace them first.
 * They are no options, because the guides state what follows from them, such as how far an archive lags.
 */
import {
  CONSUMER_DISCOVERY_MS,
  DELETED_STATE_WAIT_MS,
  DISK_STALL_MS,
  EARLY_REQUEST_MS,
  LATE_REQUEST_MS,
} from "./limits.ts";

export interface ArchiveDelays {
  /** How often the log is polled. */
  readonly turnMs: number;
  /** How long changes from this peer's clients are batched. Lower: less is lost with a site, but more objects are written. */
  readonly ownMs: number;
  /** How long changes from other peers are batched. */
  readonly othersMs: number;
  /** The least time that other peers get to upload their own changes. */
  readonly othersYoungestMs: number;
}

export interface Delays {
  archive: ArchiveDelays;
  consumerDiscoveryMs: number;
  deletedStateWaitMs: number;
  /** The pause before each part of the check of the database file. */
  fileCheckPauseMs: number;
  diskStallMs: number;
  earlyRequestMs: number;
  lateRequestMs: number;
}

export const delays: Delays = {
  archive: { turnMs: 1_000, ownMs: 3_000, othersMs: 7_000, othersYoungestMs: 5_000 },
  consumerDiscoveryMs: CONSUMER_DISCOVERY_MS,
  deletedStateWaitMs: DELETED_STATE_WAIT_MS,
  fileCheckPauseMs: 60_000,
  diskStallMs: DISK_STALL_MS,
  earlyRequestMs: EARLY_REQUEST_MS,
  lateRequestMs: LATE_REQUEST_MS,
};
