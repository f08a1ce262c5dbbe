/** Limits on listing and writing many records at once. */

/** The most records in one page, and in one HTTP request that writes records. */
export const RECORDS_PAGE_MAX = 1_000;
/** A page ends with the record that takes it beyond this size. */
export const RECORDS_PAGE_BYTES = 4 * 1024 * 1024;
/** The largest HTTP request that writes records, in bytes and in JSON values. */
export const RECORDS_BYTES_MAX = 8 * 1024 * 1024;
export const RECORDS_VALUES_MAX = 1_000_000;

/** The records, and their stored bytes, that a list reads in one turn of the event loop. Higher: edits wait longer. */
export const TURN_RECORDS_MAX = 100;
export const TURN_RECORD_BYTES = 64 * 1024;
/** The names that a count lists in one turn of the event loop. Higher: edits wait longer. */
export const TURN_NAMES_MAX = 500;

/** The records of one call that are written at once. They fill one batch. Higher: more memory, and other writes wait longer. */
export const RECORDS_WRITING_MAX = 128;
/**
 * The records of one call that may wait for their copies while later ones are written. Higher: a fast peer gets further
 * ahead of a slow one, until its writes time out.
 */
export const RECORDS_UNCONFIRMED_MAX = 2_000;
/** The records of one call that the `authorize` and `load` hooks are asked about at once. */
export const RECORDS_ASKING_MAX = 8;
