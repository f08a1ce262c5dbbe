/** The limits of the outbox. `npm run docs` lists them in the reference. */

/** Time between looks for work that another tab has stored without a message, and at storage that has failed. */
export const REFRESH_MS = 5_000;
/** How long another tab gets after its last edit of a document before this one reads the offline copy, and sends it. */
export const OTHER_TAB_MS = 1_000;
/** How long `forget` gives the other tabs to close what they have open. A slower tab finds a mark in the store. */
export const FORGET_NOTICE_MS = 50;
/** The messages of other tabs that an outbox keeps while it loads the code for records or files. */
export const EARLY_MESSAGES_MAX = 64;
