/** Limits and intervals of webhooks and consumer groups. */

/**
 * Changed documents that wait in a consumer's memory for their first attempt, plus at most one page. A scan of existing
 * documents can add as many. Further changes wait on disk.
 */
export const CONSUMER_QUEUE_MAX = 10_000;
/** Failing documents at which a consumer queues no others. Higher: more memory, and a larger cursor file. */
export const CONSUMER_FAILING_MAX = 100_000;
/** One in this many deliveries goes to the oldest reservation instead of the most urgent. Higher: slower scans under load. */
export const CONSUMER_OLDEST_TURN = 4;
/** Log rows or documents that a consumer reads in one turn of the event loop. Higher: longer pauses. */
export const CONSUMER_PAGE_ROWS = 500;
/** Ids of delivered events that a consumer remembers. Lower: more duplicates of documents that change often. */
export const CONSUMER_RECEIPTS_MAX = 20_000;
/** Documents that a consumer reserves in one round. Higher: the reservation no longer fits in an awareness state. */
export const CONSUMER_RESERVATIONS_MAX = 256;
/** How long a consumer waits for other peers to answer a reservation. Lower: duplicates over slow links. */
export const CONSUMER_ANSWER_MS = 3_000;
/** The longest delay between two attempts for one document. Higher: slower recovery after an outage. */
export const CONSUMER_RETRY_MS_MAX = 60_000;
/** After this many failures in a row, the receiver counts as down. Higher: more requests to a failing receiver. */
export const CONSUMER_FAILURES_MAX = 8;
/** The longest pause between attempts while the receiver is down. Higher: slower recovery after an outage. */
export const CONSUMER_PAUSE_MS_MAX = 5_000;
/** The same for the `store` hook, where a run of failures may be the fault of single rows. Higher: those delay the others. */
export const STORE_PAUSE_MS_MAX = 100;
/** Concurrent stores that scans and retries leave to new edits and flushes. Higher: a slower first scan. */
export const STORE_SPARE_SLOTS = 2;
/** The longest `Retry-After` that a webhook honours. Higher: one response can stop deliveries for longer. */
export const WEBHOOK_RETRY_AFTER_MS_MAX = 300_000;
/** A consumer that is further behind than this reports a problem. Lower: alerts during bursts of changes. */
export const CONSUMER_BEHIND_MS = 60_000;
/** Users that one event names as editors. The latest are kept. */
export const CONSUMER_EDITORS_MAX = 100;
/** How long `consumer.flush` waits by default. */
export const CONSUMER_FLUSH_MS = 30_000;
/** How long a closing peer keeps delivering. Higher: a slow receiver delays every restart for longer. */
export const CONSUMER_DRAIN_MS = 5_000;
/** The latest deliveries, and their age, of which a stopping consumer tells its group. Lower: others repeat more. */
export const CONSUMER_LAST_RECEIPTS_MAX = 4_096;
export const CONSUMER_LAST_RECEIPTS_AGE_MS = 60_000;
/** How long it waits for the group to confirm those. Higher: an unreachable member delays a stop for longer. */
export const CONSUMER_LAST_RECEIPTS_MS = 1_000;
/** How long the readiness of an ephemeral peer waits while a consumer asks its group. Lower: old events repeat. */
export const CONSUMER_TAKE_OVER_MS = 60_000;
/** How long it waits meanwhile for one answer. Lower: old events repeat if the old instance is very busy. */
export const CONSUMER_TAKE_OVER_ANSWER_MS = 15_000;
