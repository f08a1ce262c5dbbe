/**
 * The pauses that a peer makes on purpose, and that a test cannot skip with its scheduler. They are not public options,
 * because the guides state what follows from them, such as how far an archive lags.
 */
import {
  DELETED_STATE_WAIT_MS,
  DEMOTION_SEARCH_MS,
  DISK_STALL_MS,
  EARLY_REQUEST_MS,
  LATE_REQUEST_MS,
  TRANSFER_STALL_MS,
} from "../limits.ts";

export interface ArchiveDelays {
  /** How often the log is polled. */
  readonly turnMs: number;
  /** How long changes from this peer's clients are batched. Lower: less is lost with a site, but more objects are written. */
  readonly ownMs: number;
  /** How long changes from other peers are batched. */
  readonly othersMs: number;
  /** The least time that other peers get to upload their own changes. */
  readonly othersYoungestMs: number;
  /** How long a change may wait before the archive is reported as behind. */
  readonly behindMs: number;
  /** The pause before an erasure searches the archive again. It exceeds the time that merged objects are kept. */
  readonly erasureAgainMs: number;
  /** The pause between two rounds of maintenance. */
  readonly maintenanceMs: number;
}

export interface Delays {
  readonly archive: ArchiveDelays;
  readonly deletedStateWaitMs: number;
  readonly demotionSearchMs: number;
  /** The pause before each part of the check of the database file. */
  readonly fileCheckPauseMs: number;
  readonly diskStallMs: number;
  readonly earlyRequestMs: number;
  readonly lateRequestMs: number;
  /** How long a change of the list of spaces waits for slow ones. They then finish in the background. */
  readonly slowSpaceMs: number;
  readonly transferStallMs: number;
}

/** The key under which a test gives `createPeer` other delays. The package does not export it. */
export const DELAYS_OPTION: unique symbol = Symbol("delays");

export const DEFAULT_DELAYS: Delays = {
  archive: {
    turnMs: 1_000,
    ownMs: 3_000,
    othersMs: 7_000,
    othersYoungestMs: 5_000,
    behindMs: 60_000,
    erasureAgainMs: 600_000,
    maintenanceMs: 120_000,
  },
  deletedStateWaitMs: DELETED_STATE_WAIT_MS,
  demotionSearchMs: DEMOTION_SEARCH_MS,
  fileCheckPauseMs: 60_000,
  diskStallMs: DISK_STALL_MS,
  earlyRequestMs: EARLY_REQUEST_MS,
  lateRequestMs: LATE_REQUEST_MS,
  slowSpaceMs: 10_000,
  transferStallMs: TRANSFER_STALL_MS,
};

export function delaysOf(options: object): Delays {
  return { ...DEFAULT_DELAYS, ...(options as { [DELAYS_OPTION]?: Partial<Delays> })[DELAYS_OPTION] };
}
