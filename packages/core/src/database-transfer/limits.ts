/** The limits of a database transfer. The stall timeout is in `base/limits.ts`, because tests replace it. */

/** The bytes in one frame. Higher: encrypting a frame delays the giver's edits for longer. */
export const TRANSFER_CHUNK_BYTES: number = 128 * 1024;
/** Frames that the receiver buffers before it stops reading the socket. */
export const TRANSFER_FRAMES_BUFFERED_MAX = 16;
/** The receiver syncs after this many bytes. Higher: other peers on the same disk wait longer for their own syncs. */
export const TRANSFER_SYNC_BYTES: number = 4 * 1024 * 1024;
/** How long a new peer looks for a giver before it starts an ordinary sync. */
export const TRANSFER_SEARCH_MS = 10_000;
/** The requests for each configured host name. Each starts with another of its addresses. */
export const TRANSFER_TURNS_MAX = 4;
/** The running and waiting requests that a giver has for one space. Further peers sync instead. */
export const TRANSFER_REQUESTS_MAX = 64;
/** How long a request waits for the giver's other transfers. */
export const TRANSFER_QUEUE_MS_MAX = 60_000;
/** How long one transfer may take, on either side. */
export const TRANSFER_MS_MAX = 600_000;
