/**
 * Limits and timeouts for sockets, waits and buffers. Document and message limits are in the protocol package, and
 * engine limits in `ReplicaConfig`. `scripts/docs/common-limits.ts` describes those that users can meet.
 */
import { DOCUMENT_BYTES_MAX, LINK_FRAME_BYTES_MAX } from "@yarrow/protocol";

const KIB = 1024;
const MIB = 1024 * KIB;

/** Default maximum of concurrent client sessions. Further clients get HTTP 503 and retry later. */
export const SESSIONS_MAX = 10_000;

/**
 * Incoming links whose other end is not authenticated yet. Beyond this, the oldest from the address with the most is
 * disconnected. Links that have proved an admitted key in peer TLS do not count.
 */
export const LINK_HANDSHAKES_MAX = 256;

/** Timeout for the `authorize` hook, including time in the queue. After it the client is rejected and may retry. */
export const AUTHORIZE_TIMEOUT_MS = 10_000;
/** Concurrent calls of `authorize`. Higher: more load on its backend when many clients reconnect at once. */
export const AUTHORIZE_RUNNING_MAX = 100;
/** Calls of `authorize` that may wait in the queue. Further clients are rejected and may retry. */
export const AUTHORIZE_WAITING_MAX = 10_000;
/**
 * Memory for the tokens whose signatures have been verified, each counted with its length and 256 bytes. It shrinks with
 * the container's memory limit. Lower: signatures are verified again.
 */
export const VERIFIED_TOKENS_BYTES_MAX = 16 * MIB;
/** How long a verified token is remembered after its last use. It is longer than the longest poll. */
export const VERIFIED_TOKEN_IDLE_MS = 600_000;

/**
 * Rate limit on failed authentications per address and minute. Beyond it, that address gets HTTP 429 without a token
 * check. The refusals of a genuine token count for its user instead, with the same limit. Higher: guessing and flooding
 * cost the peer more.
 */
export const SIGN_IN_FAILURES_MAX = 600;
/**
 * Credentials that a peer remembers having granted, at about 200 bytes each. Lower: the refusal of a token that has not
 * been used for a while counts for its address, unless the peer verifies its signature.
 */
export const GRANTED_CREDENTIALS_MAX = 20_000;

/** How long a peer keeps the parts of a request body while no further byte of it arrives. */
export const BODY_PARTS_IDLE_MS = 120_000;
/** The replies to such bodies that a thread keeps for the same time, and the size of each. */
export const KEPT_REPLIES_MAX = 256;
export const KEPT_REPLY_BYTES_MAX = 32_768;

/** Default per-user limits: concurrent sessions, and documents created per hour. */
export const USER_SESSIONS_MAX = 1_000;
export const USER_DOCUMENTS_MAX = 10_000;
/** Default per-user limit on the bytes sent per hour. */
export const USER_BYTES_MAX = 4_096 * MIB;

/** Documents on one `@hocuspocus/provider` connection. Each counts as a session. */
export const HOCUSPOCUS_DOCUMENTS_MAX = 1_000;
/** Bytes that an authenticated Hocuspocus connection buffers for documents that are not open yet. */
export const HOCUSPOCUS_WAITING_BYTES_MAX = 1 * MIB;
/** Length of a Hocuspocus token, in characters. Equal to the size limit for HTTP headers. */
export const HOCUSPOCUS_TOKEN_LENGTH_MAX = 16 * KIB;
/** Length of the session id that a Hocuspocus provider may append to a document name. */
export const HOCUSPOCUS_SESSION_LENGTH_MAX = 128;
/** A Hocuspocus connection with no open or authenticated document is closed after this time. */
export const HOCUSPOCUS_IDLE_MS = 30_000;
/**
 * Time that a client without a credential has to send its first frame. Lower: Hocuspocus sockets that are opened ahead
 * of their first document reconnect more often.
 */
export const FIRST_FRAME_MS = 60_000;
/** Clients without a credential that have not sent a frame yet. Beyond this, the oldest is disconnected. */
export const FIRST_FRAME_WAITING_MAX = 1_000;
/** Size of a message that the peer reads from a client before authentication. */
export const UNAUTHENTICATED_FRAME_BYTES_MAX = 64 * KIB;
/** Bytes buffered for a Hocuspocus connection before authentication. The peer then stops reading from it. */
export const UNAUTHENTICATED_BUFFER_BYTES_MAX = 128 * KIB;
/** Size of a stateless message that is forwarded to other peers. A larger one reaches only this peer's pages. */
export const STATELESS_BYTES_MAX = 1 * MIB;

/** TCP connections allowed in addition to sessions and open links: handshakes, health checks and rejections. */
export const OTHER_CONNECTIONS_MAX = LINK_HANDSHAKES_MAX + 256;
/** When the port is full, a connection that has sent no complete request for this long makes way for a new one. */
export const REQUEST_GRACE_MS = 1_000;
/** How long an idle HTTP connection from a named proxy stays open. Common load balancers reuse one for up to 600 s. */
export const PROXY_IDLE_MS = 620_000;
/** A request has five minutes to arrive. Each time an authorized one grows by this much, they start again. */
export const REQUEST_PROGRESS_BYTES = 16 * KIB;
/** How long the peer goes on reading a refused upload before it closes the connection: after its last byte, and in all. */
export const LINGER_IDLE_MS = 10_000;
export const LINGER_MAX_MS = 300_000;

/** Interval between pings to a client. A client that has not responded by the next ping is disconnected. */
export const SESSION_HEARTBEAT_MS = 30_000;
/** A client that sends at least this fast has responded too, because its pong waits behind the message that it sends. */
export const SESSION_ALIVE_BYTES_PER_SECOND = 512;
/** A client that has answered no ping for this long gets a large document in one message, without a measured line. */
export const SESSION_PONG_MS = 15_000;

/** Size of a client frame: a whole document plus its header. */
export const SESSION_FRAME_BYTES_MAX = DOCUMENT_BYTES_MAX + 64 * KIB;

/** Bytes that an incoming peer link may send before its handshake has authenticated it. */
export const LINK_HANDSHAKE_BYTES_MAX = 64 * KIB;

/** Size of a frame on a peer link: the protocol's limit plus headers. */
export const LINK_SOCKET_FRAME_BYTES_MAX = LINK_FRAME_BYTES_MAX + 64 * KIB;

/** Received bytes that may wait for the engine. Beyond this, the engine runs before more is read. */
export const BACKLOG_BYTES_MAX = 64 * MIB;

/** After this many bytes of clients' updates in one step, further events wait for the next. Higher: longer pauses. */
export const STEP_UPDATE_BYTES = 512 * KIB;

/** The longest time for which a demotion records the conflicts that are due, before it stores the role. */
export const DEMOTION_SEARCH_MS = 5_000;

/** A peer turns its clients away while a disk sync has been running for this long. */
export const DISK_STALL_MS = 10_000;

/** Unfinished uploads stop growing when the free disk space is below both this size and this share of the disk. */
export const DISK_RESERVE_BYTES = 256 * MIB;
export const DISK_RESERVE_SHARE = 0.1;
/** The problem `disk-space` begins when the free space is below both this size and this share of the disk. */
export const DISK_LOW_BYTES = 1024 * MIB;
export const DISK_LOW_SHARE = 0.05;

/** How long a starting peer holds a request before it answers 503, and how many requests it holds. */
export const EARLY_REQUEST_MS = 5_000;
export const EARLY_REQUESTS_MAX = 1_000;

/** A database transfer that makes no progress for this long is given up, and the new peer syncs as usual. */
export const TRANSFER_STALL_MS = 20_000;
/** How long after its arrival a request may delay a peer that is asked to stop. */
export const LATE_REQUEST_MS = 2_000;
/** How long a stopping peer behind a proxy waits for the writes that it has received completely. */
export const LATE_WRITE_MS = 15_000;
/** How long after edits were kept a restore waits for the state in which another site has deleted the document. */
export const DELETED_STATE_WAIT_MS = 3_000;

/** Backpressure threshold: with this many unsent bytes, the relay stops sending to a session. */
export const SESSION_CONGESTED_BYTES = 1 * MIB;
/**
 * With this many unsent bytes, a session is disconnected immediately. Enough for one whole document plus later updates.
 */
export const SESSION_BUFFER_BYTES_MAX = DOCUMENT_BYTES_MAX + 8 * MIB;
/**
 * Consecutive replies that a Hocuspocus provider may leave unread before it is disconnected. Higher: more memory for
 * clients that never read.
 */
export const SESSION_ANSWERS_UNREAD_MAX = 50_000;
/**
 * Time that a congested session has to drain, plus one second for each `SESSION_DRAIN_BYTES_PER_SECOND` buffered. This
 * is twice the relay's own deadline, and catches sockets that do not even accept a close frame.
 */
export const SESSION_DRAIN_MS = 60_000;
export const SESSION_DRAIN_BYTES_PER_SECOND = 128 * KIB;
/** Interval at which both deadlines start again, if the session has read at `SESSION_ALIVE_BYTES_PER_SECOND`. */
export const SESSION_READING_MS = 5_000;

/** Backpressure threshold: with this many unsent bytes, live updates are no longer pushed to a link. */
export const LINK_CONGESTED_BYTES = 8 * MIB;
/** The same for all links together. The links that have unsent bytes divide it equally. */
export const LINKS_CONGESTED_BYTES = 128 * MIB;

/**
 * With this many unsent bytes, a link is disconnected. Enough for the backpressure threshold, one large message and
 * heartbeats.
 */
export const LINK_BUFFER_BYTES_MAX = 64 * MIB;

/**
 * Timeout for the TCP connection to another peer. Its first answer may take three times as long. Both double after a
 * dial has timed out.
 */
export const DIAL_TIMEOUT_MS = 6_000;
/** The most to which that timeout grows. Higher: a peer notices later that an outage has ended. */
export const DIAL_TIMEOUT_MS_MAX = 20_000;
/** Timeout for TLS and the WebSocket upgrade once the other end has begun to send. */
export const LINK_SETUP_MS_MAX = 60_000;
/** Time after which peer TLS is tried again beside a plaintext link to a trusted key. It doubles up to the maximum. */
export const PEER_TLS_RETRY_MS = 2_000;
export const PEER_TLS_RETRY_MS_MAX = 3_600_000;
/** When a host name has several addresses, the delay after which the next is tried beside the earlier ones. */
export const NEXT_ADDRESS_MS = 250;
/** How long a repeated dial tries only the address whose turn it is. Lower: a near peer hides a distant one of its name. */
export const DIAL_HEAD_START_MS = 1_000;

/** Time that the other side has to answer a close frame before the socket is destroyed. */
export const CLOSE_TIMEOUT_MS = 1_000;

/** Time that a stopping peer spends compacting documents that have many uncompacted updates. */
export const LAST_COMPACTION_MS = 3_000;

/**
 * A worker thread that gives no result for this long is replaced. If it takes this long to start, the job runs on the
 * main thread.
 */
export const WORK_TIMEOUT_MS = 60_000;
/**
 * Delay before the `earlyWorker` thread starts, so that it does not compete with clients reconnecting after a restart.
 */
export const WORK_EARLY_MS = 5_000;
/** An idle worker thread exits after this time to release its memory. */
export const WORK_IDLE_MS = 30_000;
/**
 * The last thread of a kind for small jobs stays this long instead, unless memory is small. Starting a thread costs many
 * times as much as such a job. Higher: an idle peer keeps about 30 MiB for each kind longer.
 */
export const WORK_STANDBY_MS = 180_000;
/** A thread with more heap and buffers than this does not stay on standby. */
export const WORK_STANDBY_HEAP_MIB = 96;
/** A stopping space waits this long for a busy worker thread to close its files. The thread is then replaced. */
export const WORK_RELEASE_MS = 1_000;
/**
 * Database connections that all worker threads together keep between jobs. It shrinks with the limits on memory and open
 * files. Lower: jobs of many spaces open their database again.
 */
export const KEPT_CONNECTIONS_MAX = 512;
/** A connection that has been unused for this long is closed when its thread reads another space. */
export const KEPT_CONNECTION_IDLE_MS = 60_000;
/** The page cache of a kept connection while its thread works for other spaces. */
export const KEPT_CACHE_BYTES = 96 * KIB;
/** When a job has run for this long, the waiting jobs of other spaces get another worker thread. */
export const WORK_LONG_MS = 250;
/** A task is small up to this size of its document and its arguments. It then waits for no larger one. */
export const WORK_SMALL_BYTES_MAX = 256 * KIB;
/** Small tasks that go to a worker thread together, so that their writes also share a commit. */
export const WORK_BATCH_JOBS_MAX = 32;
/** A task whose arguments are larger than this goes to the thread alone. */
export const WORK_BATCH_JOB_BYTES_MAX = 16 * 1024;
/** After this time, the thread returns the results of a batch that it has. The other tasks are sent again. */
export const WORK_BATCH_MS = 10;
/** Worker threads of a process for each kind and size of job. One space uses at most two. Higher: more memory at once. */
export const WORK_THREADS_MAX = 3;
/** Young-generation heap of a worker thread. Higher: more memory is held until the worker exits. */
export const WORK_YOUNG_HEAP_MIB = 16;
/**
 * Heap of a worker thread that converts content. The largest writes take the process to about 1 GB, and to 1.15 GB while
 * the search index is being updated.
 */
export const CONTENT_HEAP_MIB = 600;
/** A worker thread whose heap is larger than this after a job exits at once, to release its memory. */
export const WORK_SPENT_HEAP_MIB = 200;

/** An event loop turn longer than this is logged. */
export const LOOP_BLOCKED_MS = 200;
/** Sampling window for event loop delay. */
export const LOOP_DELAY_WINDOW_MS = 5_000;

/**
 * The write-ahead log is copied after this time without a commit, and a large one is truncated. It is longer than a typing
 * pause because a growing log must also sync the file size, which makes each commit slower.
 */
export const IDLE_CHECKPOINT_MS = 30_000;

/** Changes that one change feed reads from the store at a time. */
export const FEED_PAGE_ROWS = 100;

/**
 * Initial and maximum retry delay for a handle whose document is temporarily unavailable. The delay doubles each time.
 */
export const REATTACH_MIN_MS = 250;
export const REATTACH_MAX_MS = 15_000;

/** Default timeout of `saved({ copies })`. */
export const COPIES_TIMEOUT_MS = 10_000;
/** Default timeout of `waitFor` and `waitUntilFresh`. */
export const WAIT_TIMEOUT_MS = 10_000;
/** Default time that `verify` waits for other peers. */
export const VERIFY_TIMEOUT_MS = 30_000;

/** Default and maximum entries in one page of `history()`. */
export const HISTORY_PAGE = 100;
export const HISTORY_PAGE_MAX = 1_000;

/** Named versions per document. Each one stores the document's whole content on every peer. */
export const VERSIONS_MAX = 100;
/** The size of one version. Higher: saving it blocks the peer for longer. */
export const VERSION_BYTES_MAX = 16 * MIB;
/** The total size of one document's versions. */
export const VERSIONS_BYTES_MAX = 256 * MIB;
/** The default time that `settled` waits. */
export const SETTLED_TIMEOUT_MS = 30_000;
/** How long a consumer looks for its group after a start or an initial sync. Lower: more duplicates. */
export const CONSUMER_DISCOVERY_MS = 3_000;
/** The length of a version's label, in characters. */
export const VERSION_LABEL_MAX = 256;
/** By default, `history()` groups changes within this time into one entry. */
export const TOGETHER_MS = 60_000;

/** Default and maximum documents in one page of `documents()`. */
export const DOCUMENTS_PAGE = 100;
export const DOCUMENTS_PAGE_MAX = 10_000;

/**
 * Documents that `yarrow bridge` keeps open at once, each with a connection to both servers. Higher: more connections.
 * Lower: a list of documents takes longer to copy.
 */
export const BRIDGE_DOCUMENTS_MAX = 200;
/**
 * Time that the peer waits for a bridge that disconnected unexpectedly. Clients that open a locally empty document wait
 * too.
 */
export const BRIDGE_GONE_MS = 30_000;

/** Concurrent command connections to one peer. An import uses up to 16, and other commands use one. */
export const CONTROL_CONNECTIONS_MAX = 64;
/** The longest portable path of a Unix socket. */
export const SOCKET_PATH_BYTES_MAX = 100;

/** A backup is aborted when the write-ahead log, which grows during the backup, reaches this size. */
export const BACKUP_WAL_BYTES_MAX = 4_096 * MIB;

/** Concurrent backups and restores of all spaces in a process. Each takes a thread. Further ones are queued. */
export const BACKUPS_AT_ONCE_MAX = 2;
/** A backup or restore that has run for this long no longer counts, so that it cannot hold up other spaces. */
export const BACKUP_LONG_MS = 30_000;

/** Concurrent connections that the admin listener serves. Requests on further ones get 503. */
export const ADMIN_CONNECTIONS_MAX = 128;
/** Further connections that the admin listener accepts in order to answer with 503. Beyond that, they are reset. */
export const ADMIN_REFUSALS_MAX = 1_024;
/** How long such a connection has to send its request and read the answer. */
export const ADMIN_REFUSAL_MS = 10_000;
/** Default and maximum changes in one response of `GET /changes`. */
export const ADMIN_CHANGES = 1_000;
export const ADMIN_CHANGES_MAX = 10_000;
/** Default and maximum time that `GET /changes` waits for a first change. */
export const ADMIN_WAIT_MS = 30_000;
export const ADMIN_WAIT_MAX_MS = 300_000;
/** Values in the JSON parameters of an HTTP request. It does not apply to the content of a document. */
export const JSON_VALUES_MAX = 65_536;

/** Default backup read rate: a gigabyte in under ten seconds, while leaving disk bandwidth for commits. */
export const BACKUP_BYTES_PER_SECOND = 128 * MIB;

/** Length of the reason for which a rule refuses a write. A longer one is cut. */
export const REASON_CHARACTERS_MAX = 500;

/** How long an ephemeral peer may take to hand over its data by default. Docker kills a container after ten seconds. */
export const HAND_OVER_TIMEOUT_MS = 8_000;
