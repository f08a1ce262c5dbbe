/** A test's control over the pauses and deadlines of one peer. */
import { DELAYS_OPTION } from "../src/base/time/delays.ts";
import { lookUp } from "../src/settling/replicas.ts";

/** Options for `createPeer` that replace some of its delays. */
export const withDelays = (delays) => ({ [DELAYS_OPTION]: delays });

/** For a test that waits for something other than a complete archive. */
export const QUICK_ARCHIVE = withDelays({ archive: { turnMs: 50, ownMs: 100, othersMs: 700, othersYoungestMs: 500 } });

export const QUICK_DISK_STALL = withDelays({ diskStallMs: 200 });

/** A restore waits until the deleting site's state has arrived, however busy the machine is. */
export const AWAIT_DELETED_STATES = withDelays({ deletedStateWaitMs: 120_000 });

/** A demotion waits for its searches, however busy the machine is. */
export const AWAIT_DEMOTION_SEARCH = withDelays({ demotionSearchMs: 120_000 });

/** Use it to `hold` the deadlines of a part, or to `advance` them all. */
export const schedulerOf = (peer) => lookUp(peer).replicas()[0].running.scheduler;
