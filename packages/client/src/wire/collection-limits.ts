/** The limits of collections, on the device and at the peer. */

/** Records in a collection. A prefix with more documents is refused. */
export const RECORDS_MAX = 50_000;
/** Deleted names that a device remembers per collection. Further ones are sent to it again whenever it compares. */
export const DELETED_RECORDS_MAX = 50_000;
/** Records in one line of a response, which the device stores in one transaction. Higher: a page takes more memory. */
export const PULL_RECORDS = 50;
/** Changes that one poll covers. */
export const PULL_CHANGES = 5_000;
/** Peers for which a device keeps a cursor, so that a load balancer without affinity causes no repeated comparisons. */
export const PULL_CURSORS_MAX = 8;
/** Writes in one request. */
export const PUSH_WRITES_MAX = 100;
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
/** Larger records are encoded in a worker thread. */
export const RECORD_INLINE_BYTES_MAX = 65_536;
/** How long a peer may be silent beyond the time that it may wait. It grows by this whenever all peers have failed. */
export const SILENCE_MS = 5_000;
/** The slowest upload that is not mistaken for silence. */
export const UPLOAD_BYTES_PER_MS = 16;
/** Time between attempts to send a refused write. Each attempt sends one record, and its success releases the others. */
export const REFUSED_RETRY_MS = 10_000;
/** How long a collection waits for the offline store before it connects without it. */
export const STORE_LOAD_MS = 10_000;
/** Time between attempts to use an offline store that has failed. */
export const STORE_RETRY_MS = 5_000;
/**
 * How long a peer that has missed a deletion cannot bring the record back on a device. Afterwards the device follows the
 * peer, because the cluster may have been restored from a backup.
 */
export const DELETION_HOLD_MS = 3_600_000;
