/** Limits on the content work of a peer. `@yarrow/content` has those of a single write. */

/** Characters of content that may wait for the worker thread. Further writes fail with YARROW_PEER_BUSY. */
export const QUEUED_CHARACTERS_MAX = 128 * 1024 * 1024;

/** Content of writes that removed blocks which stays in memory, so that late typing is merged and is no conflict. */
export const REMEMBERED_CHARACTERS_MAX = 16 * 1024 * 1024;

/** From these sizes on, a conversion can take over 100 MB, and waits for its turn (see `large-work.ts`). */
export const LARGE_SOURCE_CHARACTERS = 128 * 1024;
export const LARGE_DOCUMENT_BYTES = 2 * 1024 * 1024;

/** A JSON write of at most this size is computed on the main thread, if its document is small too. */
export const SMALL_SOURCE_CHARACTERS_MAX = 2 * 1024;
/** The stored size up to which a write may load its document on the main thread. */
export const SMALL_DOCUMENT_BYTES_MAX = 4 * 1024;
/** The values in such a write, and in its document. Comparing arrays of a thousand numbers can take 100 ms. */
export const SMALL_VALUES_MAX = 128;
/** Small writes yield to live edits after this time. Lower: an import needs more commits. */
export const SMALL_WRITES_SLICE_MS = 8;
