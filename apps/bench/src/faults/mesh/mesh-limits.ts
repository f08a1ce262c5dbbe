/** Numeric targets for the cluster-scale workloads. */

/** Sends per update without packet loss, relative to the minimum of one per receiving peer. */
export const SENDS_SHARE_MAX = 1.15;

/** At a million documents. */
export const SIZE_LIMITS = {
  digestBytes: 100,
  digestMs: 1,
  roundTrips: 5,
  repairBytes: 150_000,
  repairMs: 1_000,
  residentMB: 250,
  startMs: 3_000,
  bookkeepingUs: 100,
  perSecond: 10_000,
  loopMs: 50,
  /** Bytes of an interrupted or three-source initial sync, relative to a plain one. */
  again: 1.1,
} as const;
