/** Limits of SQL queries and of the projection that they read. */

const KIB = 1024;
const MIB = 1024 * KIB;

/**
 * The shortest interval between updates of the projection that nothing waits for. A change that is left for longer counts
 * as deferred.
 */
export const PROJECTION_INTERVAL_MS = 500;
/**
 * The longest that a change is deferred. Half of the history window applies if it is less. Higher: SQL queries wait
 * longer. Lower: a document that is being edited is written to disk more often.
 */
export const DEFERRAL_MS_MAX = 30_000;
/** A change is overdue after this part of that time. The rest is left for indexing it. */
export const OVERDUE_SHARE = 0.85;
/** The changes that would be overdue within this further part are indexed with it, to share one transaction. */
export const OVERDUE_BATCH_SHARE = 0.1;
/** This many changed documents, or this many new ones, count as an import, which is not deferred. */
export const IMPORT_DOCUMENTS_MIN = 4_096;
export const IMPORT_NEW_DOCUMENTS_MIN = 128;
/** With this many changed documents in memory, the log is read no further until some have been projected. */
export const STALE_DOCUMENTS_MAX = 8_192;
/** The most prefixes that are brought up to date separately. Queries under further ones wait for all documents. */
export const AWAITED_PREFIXES_MAX = 256;
/** The most log rows that the main thread reads to find that a query need not wait for the projection thread. */
export const GLANCE_ROWS_MAX = 256;
/**
 * The stored size of the documents that one pass indexes again, except in a build or an import. Higher: a query waits
 * longer for the running pass. Lower: more transactions.
 */
export const PASS_REINDEXED_BYTES_MAX = 256 * KIB;
/**
 * The most documents, and stored bytes, in one pass of the projection. A pass is one transaction and is held in memory.
 * Higher: more memory.
 */
export const PASS_DOCUMENTS_MAX = 512;
export const PASS_BYTES_MAX = 8 * MIB;
/**
 * The most documents in one pass of a sweep, or fewer under a memory limit. Ids follow no order of names or values, so
 * every pass changes most pages of the indexes. Lower: the first build writes those pages more often. Higher: more
 * memory, and other spaces wait longer for the thread.
 */
export const SWEEP_DOCUMENTS_MAX = 16_384;
/**
 * The most documents, and about the most bytes, that one transaction adds while a full-text index is filled. Higher:
 * other queries wait longer.
 */
export const FILL_DOCUMENTS_MAX = 1_024;
export const FILL_BYTES_MAX = 2 * MIB;
/** The pages that one step of an erasure or a compaction merges or frees. Higher: other spaces wait longer. */
export const CLEANUP_STEP_PAGES = 256;
/** How long one step of an erasure overwrites free space. */
export const SCRUB_STEP_MS = 20;
/**
 * How long an erasure holds back the indexing of its space while queries keep the write-ahead log in use. The time doubles
 * after each failure. A compaction waits once, for the longest time.
 */
export const READER_WAIT_MIN_MS = 100;
export const READER_WAIT_MAX_MS = 5_000;
/** How often they check whether those queries have finished. */
export const READER_POLL_MS = 10;
/** The memory in which each full-text index gathers the terms of a pass. Lower: more index segments to merge. */
export const INDEX_BUFFER_BYTES = 8 * MIB;
/** The most log rows that one pass examines, and how many it reads at a time. */
export const PASS_ROWS_MAX = 65_536;
export const LOG_PAGE_ROWS = 2_048;
/** The largest stored size of a document that is projected. A larger document is recorded as too large. */
export const PROJECTED_DOCUMENT_BYTES_MAX = 8 * MIB;
/** The longest JSON text of a projected document, in UTF-16 code units. */
export const PROJECTED_BODY_LENGTH_MAX = 8 * MIB;
/** Documents smaller than this are not cached but decoded again on every change. */
export const OPEN_BYTES_MIN = 1 * KIB;
/** A document that is indexed for the first time in a while is cached only if less than this part of the cache is used. */
export const OPEN_TRIAL_SHARE = 1 / 8;
/** A cached document that is not indexed for this long makes space for others. */
export const OPEN_LIFETIME_MS = 300_000;
/** A record with more stored updates is projected through a Y.Doc, which can be cached. */
export const DIRECT_UPDATES_MAX = 16;
/** The heap limit of the projection thread. A document that needs more is recorded as unreadable. */
export const PROJECTION_HEAP_MIB = 512;
/** A projection thread with a larger heap drops its cache when it pauses for a large content write. */
export const PROJECTION_PAUSED_HEAP_BYTES_MAX = 64 * MIB;
/** A document that takes longer than this to project is recorded as unreadable. */
export const PROJECTION_STUCK_MS = 30_000;
/** How long a closing space waits for the shared projection thread. Then the thread is restarted for the others. */
export const PROJECTION_LEAVE_MS = 1_000;
/** The first and the longest delay before a failed projection is retried. The delay doubles each time. */
export const PROJECTION_RETRY_MIN_MS = 1_000;
export const PROJECTION_RETRY_MAX_MS = 60_000;
/**
 * How many commit timestamps are kept for computing the projection's lag, and their resolution. With more commits the
 * reported lag becomes less precise, but never too low.
 */
export const COMMIT_MARKS_MAX = 4_096;
export const COMMIT_MARK_MS = 20;

/** The largest SQL text of a query, and the largest size of its parameters as JSON. */
export const QUERY_SQL_BYTES_MAX = 64 * KIB;
export const QUERY_PARAMS_BYTES_MAX = 1 * MIB;
/** The most queries that may wait in the queue. Beyond that, the user with the most loses their newest. */
export const QUERIES_WAITING_MAX = 64;
/** The most further queries in the queue that found space when they were sent, and then waited for the projection. */
export const QUERIES_DELAYED_MAX = 1_024;
/**
 * The most query subprocesses of one space. All spaces of a process together use one more.
 * Higher: each takes another 70 MiB of memory and leaves less for the peer.
 */
export const QUERY_PROCESSES_MAX = 2;
/** How long a query waits behind others of its lane before a second subprocess starts. Lower: bursts take more memory. */
export const QUERY_PROCESS_AFTER_MS = 250;
/**
 * The default and the largest timeout of a query, including time spent in the queue. A query with the default first
 * waits for the projection, for up to the largest timeout.
 */
export const QUERY_TIMEOUT_MS = 5_000;
export const QUERY_TIMEOUT_MAX_MS = 60_000;
/** How long a query waits for indexing that was deferred, before its other waits and its timeout begin. */
export const QUERY_DEFERRED_WAIT_MS = 30_000;
/** The default and the largest number of rows in a result. */
export const QUERY_ROWS = 1_000;
export const QUERY_ROWS_MAX = 100_000;
/** The largest size of a result's rows as JSON. The main thread receives them, so this also limits event loop delay. */
export const QUERY_ANSWER_BYTES_MAX = 4 * MIB;
/** The memory limit of a query subprocess. */
export const QUERY_MEMORY_BYTES_MAX = 512 * MIB;
/**
 * How long identical queries share one result while the projection is unchanged, and the largest result that is kept
 * for this. Higher: queries that use the current time get staler results.
 */
export const QUERY_SHARED_MS = 500;
export const QUERY_SHARED_BYTES_MAX = 64 * KIB;
/** The most results that are kept for sharing. */
export const QUERY_SHARED_MAX = 256;
/** A query subprocess is stopped after being idle for this long. */
export const QUERY_IDLE_MS = 60_000;

/** With fewer candidates for an indexed condition, sorting them is preferred to reading the index of the order. */
export const FEW_CANDIDATES = 1_000;

/** A range uses its index if it fills fewer pages than this, because each page sorts the names of the whole range. */
export const RANGE_PAGES_MAX = 64;
/** How long requests for records share one connection to the projection. */
export const FIND_CONNECTION_MS = 100;
/** The most fields with an index. Each index makes updating the projection slower. */
export const INDEXES_MAX = 32;
/** How much of a value an index and a cursor keep. Longer values that begin alike are compared in the records. */
export const INDEXED_KEY_BYTES_MAX = 256;
/** The most elements of one array in an index. Every search for an element examines the records with more. */
export const INDEXED_ELEMENTS_MAX = 256;
/** The most folders above a name that an index covers. Sorting under a deeper prefix reads all its records. */
export const INDEXED_FOLDERS_MAX = 8;

/** The longest text of a search, in UTF-16 code units. */
export const SEARCH_TEXT_LENGTH_MAX = 256;
/** The default and the largest number of results of a search. */
export const SEARCH_RESULTS = 20;
export const SEARCH_RESULTS_MAX = 100;
/** The longest title that ranks a document, and the most text before a heading that counts as the title. */
export const TITLE_LENGTH_MAX = 160;
/** How much of the beginning of a root is examined for a title, including front matter and tags. */
export const TITLE_REACH_LENGTH = 4_096;
/** The longest excerpt in a search result, in UTF-16 code units. */
export const SNIPPET_LENGTH = 200;
/**
 * The most text of a prefix that a search for the beginning of a word indexes again, to avoid reading the occurrences
 * in other prefixes. Higher: such a search takes more memory.
 */
export const OWN_INDEX_BYTES_MAX = 4 * MIB;
/** Indexing this much text costs about as much as reading one occurrence from the shared index. */
export const OWN_INDEX_BYTES_PER_OCCURRENCE = 4;
/** What each document adds to that cost, in bytes of text. */
export const OWN_INDEX_DOCUMENT_BYTES = 128;
