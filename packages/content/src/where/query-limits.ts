/** The limits of a `where`. */

/** The most fields in the `where` of a request for records, and the longest value, in UTF-16 code units. */
export const WHERE_FIELDS_MAX = 32;
export const WHERE_VALUE_LENGTH_MAX = 64 * 1024;
/** The most values of one `$in` or `$all`, and the total length of all strings in a `where`. */
export const WHERE_VALUES_MAX = 1_000;
export const WHERE_LENGTH_MAX = 2 * 1024 * 1024;
/** The longest dotted path of a field, in UTF-16 code units. */
export const FIELD_PATH_LENGTH_MAX = 256;
