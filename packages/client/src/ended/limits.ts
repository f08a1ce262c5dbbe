/** The limits of the check for stored copies that have ended. `npm run docs` lists them in the reference. */

/** Time between two checks of all copies, and the shorter time after one in which the user was not logged in. */
export const CHECK_ALL_MS = 24 * 3_600_000;
export const CHECK_LOGGED_OUT_MS = 3_600_000;
/** Delay before a check that has failed is repeated. It doubles up to the maximum. */
export const CHECK_RETRY_MS = 2_000;
export const CHECK_RETRY_MS_MAX = 3_600_000;
/** Checks of a record that has ended, while peers do not know of that. It is then left to the check of all copies. */
export const CHECK_RECORD_TRIES = 6;
/** Requests in each of the two rounds of a check. */
export const CHECK_REQUESTS_MAX = 200;
/** Refusals that end a round for one prefix, and for all. A peer counts each as a failed authentication. */
export const PREFIX_REFUSALS_MAX = 2;
export const CHECK_REFUSALS_MAX = 6;
/** How long a peer may take to answer a request of the check. */
export const CHECK_ANSWER_MS = 30_000;
