/**
 * Limits on Yjs updates. They keep the cost of a hostile update proportional to its size, and exclude values that Yjs
 * could not read back.
 */
import { DOCUMENT_BYTES_MAX } from "@yarrow/protocol";

/** Largest client id. Yjs generates 32-bit ids, but its encoding allows 53 bits, and Yarrow supports all of them. */
export const CLIENT_ID_MAX = Number.MAX_SAFE_INTEGER;

/** Largest clock of a client. The clock advances by one for each character or element that the client writes. */
export const CLOCK_MAX = 2 ** 31;

/**
 * Clients with structs in one update. Every client permanently costs memory on each peer. Its delete set may name as
 * many as a state vector, because a returning client sends all deletions of the document.
 */
const UPDATE_CLIENTS_MAX = 65_536;

/** Nesting depth of arrays and objects in a value. Deeper values could overflow a reader's stack. */
export const VALUE_DEPTH_MAX = 64;

/** Length of a root type's name, in UTF-8 bytes. */
export const ROOT_NAME_BYTES_MAX = 1024;

/**
 * Clients in a state vector, or in a peer's summary of a document. Lower: old documents with many writers cannot be
 * opened.
 */
export const STATE_VECTOR_CLIENTS_MAX = 1_048_576;

/**
 * Nesting depth of shared types that are read as JSON or XML. Deeper content is stored and replicated, but not shown.
 */
export const TYPE_DEPTH_MAX = 256;

export interface UpdateLimits {
  readonly bytesMax: number;
  readonly clientsMax: number;
}

/** For updates from browsers and broadcasts. */
export const UPDATE_LIMITS: UpdateLimits = { bytesMax: DOCUMENT_BYTES_MAX, clientsMax: UPDATE_CLIENTS_MAX };

/** For differences between peers. Over the years a document can collect more clients than one write may contain. */
export const DIFFERENCE_LIMITS: UpdateLimits = { bytesMax: DOCUMENT_BYTES_MAX, clientsMax: STATE_VECTOR_CLIENTS_MAX };

/** For updates that this peer merged from already validated ones. */
export const MERGED_LIMITS: UpdateLimits = { bytesMax: 2 ** 31, clientsMax: STATE_VECTOR_CLIENTS_MAX };
