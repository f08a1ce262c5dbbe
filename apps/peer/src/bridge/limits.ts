/** Limits and intervals of `yarrow bridge`. */
import { BRIDGE_DOCUMENTS_MAX } from "@yarrow/core/command";

/**
 * Documents that a bridge connects at once. The peer accepts a few more, because old connections may still be closing.
 */
export const CONNECTED_MAX = BRIDGE_DOCUMENTS_MAX - 20;

/** Size of one frame: a document and its framing. */
export const FRAME_BYTES_MAX = 64 * 1024 * 1024;
/** Unsent bytes at which a bridge reconnects to a side that reads too slowly. */
export const UNSENT_BYTES_MAX = 128 * 1024 * 1024;

/**
 * Idle time before a bridge compares both sides or treats a document as empty. Old servers report a document as empty
 * until they have loaded it.
 */
export const QUIET_MS = 1_000;

/** Time after which a bridge compares both sides if users never pause. */
export const BUSY_MS = 5_000;

/** Initial delay before a bridge reconnects. It doubles after each failure. */
export const AGAIN_MS = 100;
/** Longest delay before a bridge reconnects. */
export const AGAIN_MS_MAX = 5_000;

/** Time without a frame or pong after which a bridge disconnects from the other server. */
export const SILENT_MS = 30_000;

/** Forwarded edits per document that a bridge remembers in order to recognise their echoes. */
export const ECHOES_MAX = 256;

/** Time without an edit from the other server after which a bridge reports it as unused. */
export const UNUSED_MS = 60_000;

/** Interval at which a bridge revisits an equal document when documents take turns. */
export const TURN_MS = 60_000;

/** Interval between a bridge's connections for documents that no client has open. */
export const VISIT_MS = 50;

/** Time that a bridge waits for the answer to a comparison before it asks again. */
export const ANSWER_MS = 10_000;

/** Time for which a bridge that is ending waits for one more document to become equal. */
export const STALLED_MS = 20_000;

/** Connections to the peer that a bridge opens concurrently. */
export const CONNECTING_MAX = 8;
