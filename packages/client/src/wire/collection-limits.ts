/** The limits of collections, on the device and at the peer. */

/** Records in a collection. A prefix or a selection with more is refused. */
export const RECORDS_MAX = 50_000;
/** The records from which a peer reports a collection, and below which an open one asks it to count again. */
export const RECORDS_WARNING = 40_000;
export const RECORDS_RECOUNT = 39_000;
/** The large collections that a peer remembers, and how long it reports one that no device uses. */
export const LARGE_COLLECTIONS_MAX = 100;
export const LARGE_COLLECTION_MS = 86_400_000;
/** A selection that has not been open for this long is removed from the device. */
export const SELECTION_UNUSED_MS = 30 * 86_400_000;
/** Time between the notes in the offline store that a selection is in use. */
export const SELECTION_USE_MS = 3_600_000;
/** The least time between two searches for unused selections and their rows. */
export const EXPIRY_INTERVAL_MS = 86_400_000;
/** The selections of one prefix against which a write tests a row. With more, the row stays until the next such search. */
export const WRITE_SELECTIONS_MAX = 32;
/** Keys in one read of the search for the stored prefixes of a name. Higher: fewer reads, but larger ones. */
export const PREFIX_PAGE_KEYS = 16;
/** The encoded size of the records that stay after they have left a selection, so that a lagging peer does not bring them back. */
export const DEPARTED_BYTES_MAX = 1024 * 1024;
/** Prefixes of which a client remembers the cluster, and how far it has heard of ended records. */
export const PREFIXES_MAX = 1_000;
/** Rows that one transaction reads from the offline store. Higher: longer tasks on a slow device. */
export const STORE_PAGE_ROWS = 400;
/** A first load publishes its records when they have grown by this factor, or when none has arrived for this long. */
export const LOAD_GROWTH = 1.5;
export const LOAD_PAUSE_MS = 500;
/** The filter with which a poll describes the names of a selection. Higher: larger polls, but fewer of them. */
export const NAME_FILTER_BYTES_MAX = 512;
/** Up to that size, about one other name in 30,000 passes the filter. */
export const NAME_FILTER_BYTES_PER_NAME = 12;
/** Time between the empty lines that a peer sends while it searches for a selection. */
export const SEARCH_HEARTBEAT_MS = 2_000;
/** The latest deleted names that a comparison includes while another peer may have missed their deletion. */
export const LATEST_DELETIONS_MAX = 50;
/** Names that a device asks for in one request. */
export const WANTED_NAMES_MAX = 1_000;
/** Deleted names that a client remembers. */
export const DELETED_RECORDS_MAX = 50_000;
/** Records in one line of a response. Higher: a page takes more memory. */
export const PULL_RECORDS = 50;
/** Such lines that may wait for the offline store. Higher: fewer transactions, but more memory. */
export const STORING_LINES_MAX = 8;
/** Changes that one poll covers. */
export const PULL_CHANGES = 5_000;
/** Peers for which a device keeps a cursor, so that a load balancer without affinity causes no repeated comparisons. */
export const PULL_CURSORS_MAX = 8;
/** Writes in one request. */
export const PUSH_WRITES_MAX = 100;
/** The Yjs client ids that one write names. */
export const JOINED_EDITS_MAX = 256;
/** A record up to this size always travels whole. Of a larger one, only the changes do. */
export const RECORD_WHOLE_BYTES_MAX = 768;
/** The state vector and delete set with which a device describes a record, and the size up to which it always does. */
export const EXTENT_BYTES_MAX = 16_384;
export const EXTENT_SMALL_BYTES = 256;
/** How long a device waits for the response to its own write, before it asks for the record that a poll has announced. */
export const OWN_WRITE_MS = 1_000;
/** States of one record that a device keeps apart, because each has content from a different cut-off peer. */
export const ROW_PARTS_MAX = 8;
/** How long stored calls gather before they are folded into their entries. Higher: less work, but other tabs see them later. */
export const FOLD_DELAY_MS = 50;
/** The rough size of a stored call. The calls of a larger entry gather until they match its size, but only up to this number. */
export const NOTE_BYTES = 512;
export const GATHERED_CALLS_MAX = 128;
/** The sources of changes, two for each page, of which the store remembers how far it has run them. */
export const QUEUE_SOURCES_MAX = 128;
/** Prefixes for which the outbox sends records at the same time. */
export const OUTBOX_PREFIXES_MAX = 4;
/** How long a tab leaves a stored call to the tab that has made it. */
export const OTHER_TAB_MS = 2_000;
/** A call that waits for its record replaces the values of that record up to this age. An older one lists them as conflicts. */
export const PROMPT_ANSWER_MS = 60_000;
/** A line of records, or a request with writes, is complete once it has this size. */
export const RECORD_BATCH_BYTES = 262_144;
/** The body of a request with writes. It holds the largest document in Base64. */
export const PUSH_BYTES_MAX = 48 * 1024 * 1024;
/** The response to writes takes no more records once it has this size. The device sends the other writes again. */
export const PUSH_RESPONSE_BYTES = 1024 * 1024;
/** Levels of nesting in a record's value. Deeper values are shown as null. */
export const RECORD_DEPTH_MAX = 256;
/** The size of a record that the device reads without a Y.Doc, and its Yjs items. The time grows with their square. */
export const RECORD_DIRECT_BYTES_MAX = 16_384;
export const RECORD_DIRECT_ITEMS_MAX = 256;
/** A record of at least this size stays loaded on the device between changes, and the peer follows its fields. */
export const LOADED_BYTES_MIN = 4_096;
/** The number and total encoded size of the records that a page keeps loaded. They take about ten times as much memory. */
export const LOADED_RECORDS_MAX = 32;
export const LOADED_BYTES_MAX = 4 * 1024 * 1024;
/** Larger records are encoded in a worker thread. */
export const RECORD_INLINE_BYTES_MAX = 65_536;
/** The edits over which a peer follows the fields of a large record that devices write. */
export const FOLLOWED_EDITS_MAX = 500;
/** How long a peer may be silent beyond the time that it may wait. It grows by this whenever all peers time out. */
export const SILENCE_MS = 5_000;
/** How long an open response may stay silent after its peer has answered a later request. It is then being held back. */
export const HELD_BACK_MS = 1_000;
/** How long a client uses ordinary polls at a peer whose responses cannot stay open. An upgrade or a new network may end that. */
export const UNSUPPORTED_POLLING_MS = 3_600_000;
/** The growth of an open response's delay at which its device is behind, and how long that then uses ordinary polls. */
export const BEHIND_MS = 2_000;
export const BEHIND_POLLING_MS = 30_000;
/** A larger request body is sent in parts: their size until the line has been measured, the smallest and the largest. */
export const BODY_PART_BYTES = 65_536;
export const BODY_PART_BYTES_MIN = 16_384;
export const BODY_PART_BYTES_MAX = 524_288;
/** How long such a part should take, and how long it may take while its peer passes readiness checks. */
export const BODY_PART_MS = 4_000;
export const BODY_PART_MS_MAX = 20_000;
/** How long such a part, or one of a file, waits for a document's large message. */
export const BODY_PART_YIELD_MS_MAX = 30_000;
/** Time between the checks of a write that waits for the offline store. */
export const ATTEMPT_NOTE_MS = 1_000;
/** Time between attempts to send a refused write. Each attempt sends one record, and its success releases the others. */
export const REFUSED_WRITE_RETRY_MS = 10_000;
/** For lost content that the user has had no right to give back, that time doubles up to this. */
export const WITHHELD_RETRY_MS_MAX = 300_000;
/** How long a collection waits for the offline store before it connects or sends without it. */
export const STORE_LOAD_MS = 10_000;
/** Time between attempts to use an offline store that has failed. */
export const STORE_RETRY_MS = 5_000;
/** Time before the first attempt to open a store again whose connection was lost. */
export const STORE_REOPEN_MS = 100;
/**
 * How long a peer that has missed a deletion cannot bring the record back on a device. Afterwards the device follows the
 * peer, because the cluster may have been restored from a backup.
 */
export const DELETION_HOLD_MS = 3_600_000;
/** Records of other clusters that a device keeps hidden: the names per client, and the clusters per name. */
export const ASIDE_NAMES_MAX = 100_000;
export const ASIDE_CLUSTERS_MAX = 4;
/** Prefixes that devices have refilled, which a new peer remembers so that further devices can add their records. */
export const REFILLS_MAX = 1_000;
/** The highest incarnation at which a device may refill a name. */
export const REFILL_INCARNATION_MAX = 1_000_000;
