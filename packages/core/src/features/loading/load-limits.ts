/** Limits of the `load` and `store` hooks. */

/** Concurrent calls of `load`, for all spaces of a peer together. Higher: more load on the application's database. */
export const LOADS_RUNNING_MAX = 16;
/** Documents of one replica that may be loading or queued. Further loads fail at once. */
export const LOADS_WAITING_MAX = 10_000;
/** How long the application may be silent, and separately how long a load may wait until the application is asked. */
export const LOAD_TIMEOUT_MS = 30_000;
/** The response of a load URL must grow by `REQUEST_PROGRESS_BYTES` in this time, as an upload must. */
export const LOAD_TRICKLE_MS = 300_000;
/** A name is loaded again no sooner than this after a failure, because some providers reconnect ten times a second. */
export const LOAD_RETRY_MS = 1_000;
/** Time between the empty messages that tell a waiting `@yarrow/client` that the peer does not hang. */
export const LOAD_KEEPALIVE_MS = 500;
/** Bytes that one session may send while its document is loading. A session that sends more has to reconnect. */
export const LOAD_SESSION_BYTES_MAX = 1024 * 1024;
/** The same limit for all waiting sessions of one replica together. */
export const LOAD_BUFFER_BYTES_MAX = 64 * 1024 * 1024;
/** How long a user waits for the application's state of a document that the peer has. A later answer is still merged. */
export const RELOAD_WAIT_MS = 1_000;
/** The pauses before the further attempts to get that state. */
export const RELOAD_RETRIES_MS: readonly number[] = [1_000, 5_000, 25_000];
/** Recent loads per replica that events can be marked for. Lower: more loads are reported like edits. */
export const LOADS_REMEMBERED_MAX = 20_000;
/** Characters of a refusal's reason. A WebSocket's close frame has space for the first 123 bytes. */
export const LOAD_REFUSAL_LENGTH_MAX = 500;
/**
 * Documents that are searched for the history of a state that may be a template: this many of the latest loads, and as
 * many from the nearest folders. Higher: slower reloads of documents that another server has edited.
 */
export const TEMPLATE_SEARCH_DOCUMENTS = 2_000;
/** Those among them for which `load` is then asked too, to learn whether it returns the same edits for them. */
export const TEMPLATE_QUESTIONS_MAX = 3;
/** Roots of one answer. Each adds two client ids to the document. */
export const LOAD_ROOTS_MAX = 64;
/** Characters of a row's revision. */
export const REVISION_LENGTH_MAX = 1_024;
/** Reads of a row that changes before each store. The document then waits for the consumer's retry. */
export const STORE_TRIES_MAX = 3;
/**
 * Client ids, in the companions of rows, that a replica keeps in memory so that it can continue its own. Each document
 * counts once more for each process that has stored it. Lower: companions grow faster.
 */
export const ROWS_REMEMBERED_MAX = 2_000;
/** How long a deleting call waits without an answer of the application. It then leaves the row to the consumer group. */
export const DATABASE_SILENCE_MS = 1_000;
/** Rows that the deleting calls of one replica remove at the same time. Higher: more load on the application's database. */
export const REMOVALS_RUNNING_MAX = 8;
/** How long a flush waits for linked peers to learn that a row is gone, before it counts them again. Above a round trip. */
export const ABSENCE_ROUND_MS = 10_000;
