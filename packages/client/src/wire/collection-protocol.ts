/**
 * The JSON that a collection exchanges with a peer. `POST /changes` reads records and `POST /documents` writes them.
 * Earlier releases know both paths, so they pass a browser's preflight request and then answer with 405.
 *
 * Yjs updates are in Base64. An odd incarnation is a document that exists, and 0 is a name that was never written.
 */

/** The characters of a digest. */
export const DIGEST_LENGTH = 11;

/** With `since`, the request waits for changes. Otherwise it asks for the records whose digests it does not list. */
export interface PullRequest {
  /** Cursors of different peers, newest first. The peer takes the first one that it has issued. */
  readonly since?: readonly string[] | undefined;
  /** Concatenated. */
  readonly digests?: string | undefined;
}

export interface PullLine {
  readonly records: readonly PeerRecord[];
  /** Only in the last line. */
  readonly cursor?: string | undefined;
  /** With `cursor`: the position of the one in `since` that it replaces. */
  readonly replaces?: number | undefined;
  /** In the last line of a comparison: the positions of the request's digests that match nothing at the peer. */
  readonly unmatched?: readonly number[] | undefined;
}

export interface PeerRecord {
  readonly name: string;
  readonly incarnation: number;
  /** Equal on all peers of a cluster that have the same state under this name. */
  readonly digest: string;
  /** The whole document without deleted content. Missing if the document is deleted. */
  readonly state?: string | undefined;
}

/** An edit, a deletion, or only content that the peer lacks. Sending a write again changes nothing. */
export interface Write {
  readonly name: string;
  /** The incarnation that the device had. It is even if the device is creating the record. */
  readonly incarnation: number;
  /** The whole document as the device had it before. */
  readonly base: string;
  readonly update?: string | undefined;
  /** The Yjs client id of the user's own insertions in `update`. */
  readonly client?: number | undefined;
  /** The Yjs client id of the patch that has created the record, until a peer has confirmed the creation. */
  readonly creator?: number | undefined;
  readonly delete?: boolean | undefined;
}

/**
 * - `later`: another peer, or this one later, may take the write.
 * - `skipped`: send it again. An earlier write of the request to the same name was not saved, or the response is full.
 * - `outdated`: a document has had the name and ended since the device created the record, which must be written again.
 */
export const WRITE_OUTCOMES = [
  "saved",
  "later",
  "skipped",
  "outdated",
  "denied",
  "too-large",
  "invalid",
  "deleted",
] as const;

export interface WriteResult {
  readonly outcome: (typeof WRITE_OUTCOMES)[number];
  readonly message?: string | undefined;
}

export interface PushResponse {
  /** In the order of the writes. */
  readonly results: readonly WriteResult[];
  /** The written names as they are now. */
  readonly records: readonly PeerRecord[];
}

/** The incarnation to which a write belongs: the one that exists, or else the next. */
export function targetOf(incarnation: number): number {
  return incarnation % 2 ? incarnation : incarnation + 1;
}
