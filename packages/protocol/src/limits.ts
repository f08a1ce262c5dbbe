/** Limits of the peer protocol and of documents. `npm run docs` lists them in the reference. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** Length of a document name, in UTF-8 bytes. Part of the wire format, so all peers must agree. */
export const NAME_BYTES_MAX = 256;

/**
 * Size of a document's encoded state. It also limits client frames, because SyncStep2 carries a whole document. Higher:
 * more memory for each tab that joins. Lower: writes to larger documents are refused.
 */
export const DOCUMENT_BYTES_MAX = 32 * MIB;

/**
 * Largest size of the fragments into which large messages between peers are split, so that live updates can pass between
 * them. A slow link uses smaller ones.
 */
export const LINK_FRAME_BYTES = 256 * KIB;

/** Hard limit on a frame between peers: one fragment or one batch, with headers. */
export const LINK_FRAME_BYTES_MAX = 1 * MIB;

/**
 * Size of the state that a late update is broadcast with: about 2,000 writers or 6,000 separate deletions. Beyond it, the
 * update is examined for joined words only at its own peer. Higher: each API write to such a document costs more traffic.
 */
export const BROADCAST_STATE_BYTES_MAX = 16 * 1024;

/**
 * The other peers whose recent changes a broadcast can name. Beyond it, only those peers can find what a hanging link has
 * joined. Higher: each keystroke in a document with that many sites costs two more bytes for each.
 */
export const APPLIED_TAGS_MAX = 32;

/** Size of a reassembled message: one whole document and its metadata. */
export const LINK_MESSAGE_BYTES_MAX = DOCUMENT_BYTES_MAX + 4 * MIB;

/**
 * Unacknowledged fragments of the largest size on a link. Lower: large documents transfer more slowly over high-latency
 * links.
 */
export const FRAGMENTS_IN_FLIGHT_MAX = 4;

/** Interrupted updates whose beginning is kept for each peer. Part of the wire format. */
export const KEPT_UPDATES_MAX = 8;

/**
 * Documents and payload bytes in one anti-entropy batch. Higher: longer pauses and fewer round trips; 1,024 documents
 * did not speed up an initial sync.
 */
export const BATCH_DOCUMENTS_MAX = 256;
export const BATCH_BYTES = 192 * KIB;

/**
 * Updates in one broadcast. A larger batch is split, because each update costs the receiver an object, however small.
 */
export const SEGMENTS_PER_MESSAGE_MAX = 65_536;

/** Origins in one `have`, `graft` or `gone` message, and ordinal ranges per origin. Part of the wire format. */
export const ORIGINS_PER_MESSAGE_MAX = 1024;
export const RANGES_PER_ORIGIN_MAX = 1024;

/** Addresses announced per peer, and the length of one. Part of the wire format. */
export const ADDRESSES_MAX = 64;
export const ADDRESS_BYTES_MAX = 512;

/** Peers in one membership message, and hops in one random walk. Part of the wire format. */
export const VIEW_PEERS_MAX = 64;
export const WALK_MAX = 16;

/** Size of one awareness state between peers, as JSON text. A larger state is sent in pieces of this size. */
export const PRESENCE_STATE_BYTES_MAX = 4 * KIB;
/** Awareness states in one message. */
export const PRESENCE_STATES_MAX = 1024;

/** Documents in one interest announcement. A peer with more open documents receives awareness for all of them. */
export const INTEREST_KEYS_MAX = 4096;

/**
 * Client ids in a document's fence. Each deletion adds the ids that wrote to that incarnation. Lower: stale tabs go
 * undetected for documents that are deleted very often.
 */
export const FENCE_IDS_MAX = 100_000;

/** Set tree nodes in one message. Lower: more round trips. */
export const NODES_PER_MESSAGE_MAX = 256;

/** Writers listed in one `beat`. If there are more, those with the highest lag are listed. */
export const BEAT_WRITERS_MAX = 64;

/** Documents in one page of a verification. */
export const VERIFY_PAGE_MAX = 1024;

/** Length of an author's name, in bytes. */
export const PRINCIPAL_BYTES_MAX = 256;

/** Sizes of the Ed25519 key, challenge and signature in the handshake. */
export const PUBLIC_KEY_BYTES = 32;
export const NONCE_BYTES = 16;
export const SIGNATURE_BYTES = 64;

/** Membership statements per peer, and the sizes of one statement and of their digest. Part of the wire format. */
export const STATEMENTS_MAX = 4096;
export const STATEMENT_BYTES_MAX = 1024;
export const STATEMENTS_DIGEST_BYTES_MAX = 32;

/** Highest number of replica acknowledgements that a write can wait for. */
export const COPIES_MAX = 64;

/** Length of a peer's name, in UTF-16 code units. Part of the wire format, which allows three bytes for each. */
export const PEER_NAME_LENGTH_MAX = 64;

/** Problems in one health report, and the size of each word in it. Part of the wire format. */
export const HEALTH_PROBLEMS_MAX = 64;
export const HEALTH_WORD_BYTES_MAX = 64;
/** The option `appVersion`, which a health report carries. Part of the wire format. */
export const APP_VERSION_BYTES_MAX = 64;

/** Metered links in a row that awareness and the measurement of lag cross. Edits cross any number. */
export const METERED_HOPS_MAX = 7;
