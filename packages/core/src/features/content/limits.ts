/** Limits on the content work of a peer. `@yarrow/content` has those of a single write. */

/** Characters of content that may wait for the worker thread. Further writes fail with YARROW_PEER_BUSY. */
export const QUEUED_CHARACTERS_MAX = 128 * 1024 * 1024;

/** Content of writes that removed blocks which stays in memory, so that late typing is merged and is no conflict. */
export const REMEMBERED_CHARACTERS_MAX = 16 * 1024 * 1024;

/** From these sizes on, a conversion can take over 100 MB, and waits for its turn (see `large-work.ts`). */
export const LARGE_SOURCE_CHARACTERS = 128 * 1024;
export const LARGE_DOCUMENT_BYTES = 2 * 1024 * 1024;
