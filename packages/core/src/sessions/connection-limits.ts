/** The peer's limits for shared connections, over a WebSocket or over HTTP. */
import { CHANNELS_MAX, FRAGMENT_BYTES, WINDOW_BYTES } from "@yarrow/client/wire";

/** Documents on one connection. A client with more documents opens another. */
export const CONNECTION_DOCUMENTS_MAX: number = CHANNELS_MAX;
/** Concurrent `authorize` calls for one connection, so that a page with many documents leaves room for other pages. */
export const AUTHORIZATIONS_MAX = 32;
/** Size of the unanswered requests to open a document. A connection with more is closed. */
export const OPENING_BYTES_MAX: number = 2 * WINDOW_BYTES;
/** Bytes that a client may leave unread before its connection is closed. Flow control keeps it far below this. */
export const UNREAD_BYTES_MAX: number = 8 * WINDOW_BYTES;
/** Refusals that a client may leave unread before its connection is closed. It needs no token to cause them. */
export const UNREAD_REFUSALS_MAX: number = CHANNELS_MAX;
/** Connections without an open document, which may belong to anyone. Beyond this, the oldest is closed. */
export const IDLE_CONNECTIONS_MAX = 1_000;
/** A connection without an open document is closed after this time. */
export const IDLE_CONNECTION_MS = 30_000;
/** While a batch is arriving, its client is told so at this interval. Clients wait 3 s for a sign of life. */
export const PROGRESS_MS = 1_000;
/** Over HTTP, each such message costs the upload the headers of a poll. */
export const HTTP_PROGRESS_MS = 1_500;
/** An answer to a poll is sized so that the next poll comes after this time. Clients wait 3 s during a download. */
export const HTTP_ANSWER_MS = 2_000;
/** The size of the first answer, and the least to which it shrinks. */
export const HTTP_ANSWER_BYTES_MIN = 6_144;
/** The paced windows that may wait for polls. Lower: answers cannot grow. Higher: documents take turns less often. */
export const HTTP_WINDOWS = 4;
/** How long an HTTP poll is held when there is nothing to send. It is below the idle timeouts of common proxies. */
export const HTTP_POLL_MS = 8_000;
/** A connection over HTTP is closed after this time without a request. */
export const ABANDONED_MS = 30_000;
/**
 * A connection over HTTP is closed if no request follows a withdrawn poll within this many ticks. Time is counted in ticks,
 * so that a stalled peer does not blame its clients.
 */
export const WITHDRAWN_TICKS = 8;
export const WITHDRAWN_TICK_MS = 500;
/** Size of one HTTP request's body: a full flow-control window, and the frames that do not wait for it. */
export const HTTP_BODY_BYTES_MAX: number = 2 * WINDOW_BYTES;

/**
 * The client is asked for a new token when this share of its grant is left, but no earlier than the maximum. Login
 * libraries return their cached token until shortly before its end. Below the minimum, it is asked only at the end.
 */
export const RENEWAL_LEAD_SHARE: number = 1 / 3;
export const RENEWAL_LEAD_MS_MAX = 10_000;
export const RENEWAL_LEAD_MS_MIN = 150;
/** A token that has overtaken edits waits for them until this long before the grant ends, which is left for its check. */
export const RENEWAL_CHECK_MS = 1_000;
/** How often the client is asked after the end of its grant, and how long each answer may take. */
export const RENEWAL_LATE_ROUNDS = 2;
export const RENEWAL_ROUND_MS = 1_500;
/** What a session may send meanwhile. Beyond this, it is closed, and its client sends the edits again. */
export const RENEWAL_INPUT_BYTES_MAX: number = WINDOW_BYTES;
/** A longer token is ignored. It would not fit into the request that opens a channel either. */
export const RENEWAL_TOKEN_BYTES_MAX: number = FRAGMENT_BYTES;

/** How long a stale tab may stay silent after the peer's request for its edits has reached it. */
export const HAND_OVER_QUIET_MS = 5_000;
/** How long a stale tab may take to hand over its edits, unless they are still arriving. It then reconnects. */
export const HAND_OVER_MS_MAX = 600_000;

/** Pause before the conflicts of a watched document are read again after a failure. */
export const CONFLICTS_RETRY_MS = 2_000;

/** How often the sessions' news of whether the peer is cut off is brought up to date. */
export const CUT_OFF_POLL_MS = 5_000;
