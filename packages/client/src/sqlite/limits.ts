/** Limits of the client's store in SQLite. */

/** Keys or rows in one statement. A row has two parameters, and SQLite before 3.32 allows 999. */
export const STATEMENT_ROWS_MAX = 400;
/** Ranges that one statement reads. */
export const STATEMENT_RANGES_MAX = 50;
/** After a result with this many rows, the application's other tasks get a turn. */
export const PAGE_ROWS_MIN = 200;
/** Waiting transactions of one document that share a commit. */
export const GROUP_TRANSACTIONS_MAX = 1_000;
/** Calls that wait for one SQLite connection. Further ones fail, and the client writes their content again later. */
export const WAITING_CALLS_MAX = 100_000;
/** The size to which SQLite cuts its write-ahead log back after a large write, such as a photo. */
export const LOG_BYTES_KEPT = 4 * 1024 * 1024;
/** Free space that storing a file must leave on the disk, so that the client can still delete. */
export const DISK_RESERVE_BYTES = 512 * 1024;
/** Total size of the small files that are stored between two checks of that space. */
export const UNCHECKED_BYTES_MAX = 64 * 1024;
/** Pages that one commit overwrites or releases after a deletion on a nearly full disk, and the pages of one row. */
export const SCRUB_COMMIT_PAGES_MAX = 1_024;
export const SCRUB_ROW_PAGES = 16;
/** Failed writes of closed documents, lists and files that wait for `idle()` to report them. The oldest are dropped. */
export const LOSSES_MAX = 1_000;
