/** Limits of `yarrow records`. */

/** The start of a file in which its format and header row are sought, in characters. */
export const HEAD_CHARACTERS = 512 * 1024;

/** The header must be among this many rows at the top of a table. */
export const HEADER_ROWS_MAX = 50;

/** Columns in a table, as in Excel. */
export const COLUMNS_MAX = 16_384;

/** Stored records that are read to learn how their fields are spelled and typed. */
export const SAMPLE_RECORDS = 200;

/** Collections whose samples are kept at a time. */
export const COLLECTIONS_MAX = 100;

/** Recent numbers of all columns whose spelling is remembered, to find different cells that mean the same number. */
export const SPELLINGS_MAX = 200_000;

/** The stamps of an export are padded to one length, up to this many bytes. Higher: one wide record inflates all rows. */
export const STAMP_PADDED_BYTES_MAX = 1_024;

/** A request is sent once its records reach this size, in bytes. */
export const BATCH_BYTES = 1024 * 1024;

/** The length of a value that is quoted in a message, in characters. */
export const EXCERPT_CHARACTERS = 60;

/** The records that `records delete` checks and then deletes in one request. Higher: more time between the two. */
export const DELETED_AT_ONCE = 200;
