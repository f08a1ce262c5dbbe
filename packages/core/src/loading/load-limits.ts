/** Limits of the `load` hook. */

/** Concurrent calls of `load`, for all spaces of a peer together. Higher: more load on the application's database. */
export const LOADS_RUNNING_MAX = 16;
/** Documents of one replica that may be loading or queued. Further loads fail at once. */
export const LOADS_WAITING_MAX = 10_000;
/** The time for the application's answer, and separately for the wait until it is asked. */
export const LOAD_TIMEOUT_MS = 30_000;
/** A name is loaded again no sooner than this after a failure, because some providers reconnect ten times a second. */
export const LOAD_RETRY_MS = 1_000;
/** Time between the empty messages that tell a waiting `@yarrow/core/client` that the peer does not hang. */
export const LOAD_KEEPALIVE_MS = 500;
/** Bytes that one session may send while its document is loading. A session that sends more has to reconnect. */
export const LOAD_SESSION_BYTES_MAX = 1024 * 1024;
/** The same limit for all waiting sessions of one replica together. */
export const LOAD_BUFFER_BYTES_MAX = 64 * 1024 * 1024;
