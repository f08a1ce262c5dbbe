/** Limits of the client's store in SQLite. */

/** Keys or rows in one statement. A row has two parameters, and SQLite before 3.32 allows 999. */
export const STATEMENT_ROWS_MAX = 400;
/** Waiting transactions of one document that share a commit. */
export const GROUP_TRANSACTIONS_MAX = 1_000;
/** Calls that wait for one SQLite connection. Further ones fail, and the client writes their content again later. */
export const WAITING_CALLS_MAX = 100_000;
/** The size to which SQLite cuts its write-ahead log back after a large write, such as a photo. */
export const LOG_BYTES_KEPT = 4 * 1024 * 1024;
