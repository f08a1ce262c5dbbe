/** Limits on the content work of a peer. `@yarrow/content` has those of a single write. */

/** Characters of content that may wait for the worker thread. Further writes fail with YARROW_PEER_BUSY. */
export const QUEUED_CHARACTERS_MAX = 128 * 1024 * 1024;

/** The size of an imported Markdown file in UTF-8. It may not exceed the limit of one write. */
export const MARKDOWN_FILE_BYTES_MAX = 8 * 1024 * 1024;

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
export const SMALL_WRITES_SLICE_MS = 6;
/** The edits of one batch, and their bytes. Higher: less processor time, but live edits wait longer. */
export const BATCH_EDITS_MAX = 128;
export const BATCH_BYTES_MAX = 128 * 1024;

/** Streams of one user that run on a peer at once. Further ones fail with YARROW_PEER_BUSY. */
export const STREAMS_MAX = 256;
/** The part of the container's memory limit, or of Node's heap limit if that is lower, that all streams share. */
export const STREAMS_MEMORY_PERCENT = 20;
/** How long after a write the next pieces of a stream are gathered. Lower: more commits, which are most of its cost. */
export const STREAM_GATHER_MS = 100;
/** Characters of a stream that are written at once. A faster source waits until they are committed. */
export const STREAM_BATCH_CHARACTERS = 8 * 1024;
/** The same for appended plain text, which needs no parsing. Yjs copies the whole text for each batch. */
export const STREAM_TEXT_BATCH_CHARACTERS = 128 * 1024;
/** The bytes of a large document that a stream loads in one turn of the event loop. Higher: longer pauses. */
export const STREAM_LOAD_BYTES = 128 * 1024;
/** Pieces that are read from a source before the event loop gets a turn. */
export const STREAM_PIECES_PER_TURN = 256;
/** How long the source of a stream may send no text, unless `timeoutMs` is given. */
export const STREAM_SILENCE_MS = 120_000;
/** How long a stream may last. */
export const STREAM_MS_MAX = 3_600_000;
/** How long a finished stream still moves late typing out of the blocks that it replaced. After that it is a conflict. */
export const STREAM_LATE_EDITS_MS = 10_000;
