/** Limits on content that is written as Markdown, JSON or text. The specification lists them. */

/** The size of the Markdown or JSON in one write, in bytes. */
export const CONTENT_BYTES_MAX = 8 * 1024 * 1024;

/** Nodes in one write, including runs of text. Each takes about a kilobyte of memory while the edit is prepared. */
export const NODES_MAX = 250_000;

/**
 * Yjs items that the content of one write takes: nodes, attributes, keys of a root map, and the two ends of each mark.
 * Every thread that loads the document needs about half a kilobyte for each.
 */
export const ITEMS_MAX = 500_000;

/**
 * Nested objects and arrays of one document that merge if sites create them at the same time. Each costs two Yjs client
 * ids. Further ones are still shared, but one of two that are created concurrently becomes a conflict.
 */
export const CONTAINERS_MAX = 2_000;

/** The same limit for one shared write, so that a large import leaves some for later writes. */
export const CONTAINERS_PER_WRITE_MAX = 250;

/** Objects and arrays in the JSON of one write. Other values take little more memory than their text. */
export const JSON_CONTAINERS_MAX = 2_000_000;

/** Nesting of rich text nodes. A list takes two levels. */
export const NODE_DEPTH_MAX = 100;

/** Nesting of plain JSON values and of attribute values. The replica rejects more than 64 levels. */
export const JSON_DEPTH_MAX = 60;

/** Lines of Markdown in one write. The tokenizer keeps five numbers for each. */
export const LINES_MAX = 1_000_000;

/** Blocks, runs of plain text and special characters that the Markdown tokenizer examines. */
export const MARKDOWN_STEPS_MAX = 3_000_000;

/** Characters in the URLs and titles of one write, after link references have been expanded. */
export const LINK_CHARACTERS_MAX = 2 * CONTENT_BYTES_MAX;

/** Warnings in the result of one write. One more gives the number of those that are left out. */
export const WARNINGS_MAX = 10_000;

/** The JSON of the present value that is listed with a conflict. A larger one is left out. */
export const CONFLICT_VALUE_CHARACTERS_MAX = 16 * 1024;

/** The ranges of ids that a write keeps for late edits. Beyond that, a late edit that touches an older word is a conflict. */
export const KEPT_RANGES_MAX = 1_024;

/**
 * The characters of one text that the search for joined words compares, from the untouched space before the edits of both
 * sides to the one after them. Each takes microseconds. A passage that exceeds the remainder is skipped, and refuses
 * a write with a base.
 */
export const COMPARED_CHARACTERS_MAX = 250_000;

/** The words that the error of a refused write lists. Its message counts all of them. */
export const DISPUTED_WORDS_MAX = 1_000;

/** The characters of a line that such an error shows on each side of a word. */
export const DISPUTED_LINE_CHARACTERS_MAX = 500;
