/**
 * Counters for the I/O layer of a peer; the engine reports its own activity as facts. This is a plain object that a
 * metrics endpoint can read at any time. Values only increase unless stated otherwise, and never influence behaviour.
 */

/** Upper bounds of the batch duration buckets, in ms. One more bucket counts longer batches. */
export const BATCH_MS_BOUNDS: readonly number[] = [0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000];

export interface Counters {
  sessionsOpened: number;
  sessionsClosed: number;
  /** Sessions that read too slowly and were switched to resync. */
  sessionsCongested: number;
  /** Sessions that were closed because they stayed too slow. */
  sessionsCutOff: number;
  /**
   * Authentication attempts that `authorize` rejected, and attempts that were rate limited after too many failures from
   * one address.
   */
  signInsRefused: number;
  signInsUnheard: number;
  /** Requests rejected by a per-user limit, by limit. */
  readonly userRefusals: { sessions: number; documents: number; bytes: number };
  /** Calls of the application's hooks that gave no usable answer, by hook. `store` is absent without that hook. */
  readonly hookFailures: { authorize: number; load: number; store?: number };
  /** Frames and bytes received from clients. */
  receivedFrames: number;
  receivedBytes: number;
  /** Frames and bytes sent to clients, counted once per recipient. */
  deliveries: number;
  deliveredBytes: number;
  linkReceivedBytes: number;
  linkSentBytes: number;
  /** Engine loop iterations that had events, and the number of those events. */
  batches: number;
  events: number;
  /**
   * Batch counts by duration: one per entry of {@link BATCH_MS_BOUNDS}, and one for longer batches. They are not
   * cumulative.
   */
  readonly batchMsBuckets: number[];
  batchMsTotal: number;
  /** Queries received, queries that failed, and their total duration including time in the queue. */
  queries: number;
  queriesFailed: number;
  queryMsTotal: number;
  /** Documents written to the query index (projection), and its thread's total working time. */
  projectedDocuments: number;
  projectionMsTotal: number;
  /** Changed documents that the query index had to decode in full, because they were not in its cache. */
  projectionCacheMisses: number;
  /** The polls and comparisons that are waiting for the main thread. This is a gauge. */
  devicesWaiting: number;
  /** Their waits for a turn that have ended, and the total duration of those. */
  deviceTurns: number;
  deviceDelayMsTotal: number;
  /** Event loop delay over the last window. These three are gauges. */
  loopDelayP50Ms: number;
  loopDelayP99Ms: number;
  loopDelayMaxMs: number;
  /** The number of event loop delay samples, and their sum. */
  loopLooks: number;
  loopDelayTotalMs: number;
  /** Windows in which the event loop was blocked for longer than the limit. */
  loopBlocked: number;
  /** Time spent in each phase of batches that blocked the loop. `elsewhere` is delay that no batch explains. */
  readonly heldMs: { step: number; commit: number; perform: number; elsewhere: number };
}

export function createCounters(): Counters {
  return {
    sessionsOpened: 0,
    sessionsClosed: 0,
    sessionsCongested: 0,
    sessionsCutOff: 0,
    signInsRefused: 0,
    signInsUnheard: 0,
    userRefusals: { sessions: 0, documents: 0, bytes: 0 },
    hookFailures: { authorize: 0, load: 0 },
    receivedFrames: 0,
    receivedBytes: 0,
    deliveries: 0,
    deliveredBytes: 0,
    linkReceivedBytes: 0,
    linkSentBytes: 0,
    batches: 0,
    events: 0,
    batchMsBuckets: [0, ...BATCH_MS_BOUNDS].map(() => 0),
    batchMsTotal: 0,
    queries: 0,
    queriesFailed: 0,
    queryMsTotal: 0,
    projectedDocuments: 0,
    projectionMsTotal: 0,
    projectionCacheMisses: 0,
    devicesWaiting: 0,
    deviceTurns: 0,
    deviceDelayMsTotal: 0,
    loopDelayP50Ms: 0,
    loopDelayP99Ms: 0,
    loopDelayMaxMs: 0,
    loopLooks: 0,
    loopDelayTotalMs: 0,
    loopBlocked: 0,
    heldMs: { step: 0, commit: 0, perform: 0, elsewhere: 0 },
  };
}

export function countBatch(counters: Counters, events: number, ms: number): void {
  if (events === 0) return;
  counters.batches += 1;
  counters.events += events;
  counters.batchMsTotal += ms;
  const index = BATCH_MS_BOUNDS.findIndex((bound) => ms <= bound);
  const bucket = index === -1 ? BATCH_MS_BOUNDS.length : index;
  counters.batchMsBuckets[bucket] = (counters.batchMsBuckets[bucket] ?? 0) + 1;
}
